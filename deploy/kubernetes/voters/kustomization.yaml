# Nodes that elect the leader. Their number is fixed: 3, or 5 to survive two failures at once.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - ../node
  - budget.yaml

nameSuffix: -voter
labels:
  - pairs:
      app.kubernetes.io/component: voter
    includeSelectors: true
