# The swarm, open for machines outside the cluster: they join with a token, at the address of the service mcp-swarm-join.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../swarm
  - service.yaml

patches:
  - target:
      kind: NetworkPolicy
      name: mcp-swarm
    patch: |
      - op: add
        path: /spec/ingress/-
        value: { ports: [{ port: 7801 }] }
