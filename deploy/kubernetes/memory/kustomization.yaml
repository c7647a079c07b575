# kubectl -n NAMESPACE apply -k . ; see ../../README.md for the three secrets and the image.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - postgres.yaml
  - node.yaml

images:
  - name: mcp-swarm
    newName: registry.example/mcp-swarm
    newTag: 0.4.0

secretGenerator:
  - name: memory-postgres
    files: [postgres-password]
  - name: memory-node
    files: [memory-url, swarm-token]

labels:
  - pairs:
      app.kubernetes.io/part-of: mcp-swarm
