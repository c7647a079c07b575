# Lists all pods, also those that are not ready, because they must find each other first.
apiVersion: v1
kind: Service
metadata:
  name: mcp-swarm
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: mcp-swarm
  ports:
    - name: swarm
      port: 7801
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mcp-swarm
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: mcp-swarm
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: mcp-swarm
        # The node of ../memory.
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: memory-node
      ports:
        - port: 7801
    # API and metrics; both need a key.
    - ports:
        - port: 7780
