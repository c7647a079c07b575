# Nodes that answer questions and never vote. They scale with the load.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../node
  - autoscaler.yaml

nameSuffix: -worker
labels:
  - pairs:
      app.kubernetes.io/component: worker
    includeSelectors: true

patches:
  - target:
      kind: StatefulSet
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value: { name: MCP_SWARM_ROLE, value: worker }
      # The autoscaler sets the number of replicas.
      - op: remove
        path: /spec/replicas
