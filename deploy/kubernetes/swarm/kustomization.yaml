# Three voters, and workers as needed. See ../../README.md for the two secrets and the image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../voters
  - ../workers
  - network.yaml

images:
  - name: mcp-swarm
    newName: registry.example/mcp-swarm
    newTag: 0.4.0

secretGenerator:
  - name: mcp-swarm
    files: [swarm.key, metrics-key]
