apiVersion: v1
kind: Service
metadata:
  name: memory-node
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: memory-node
  ports:
    - name: swarm
      port: 7801
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: memory-node
spec:
  serviceName: memory-node
  # Several may share the database.
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: memory-node
  template:
    metadata:
      labels:
        app.kubernetes.io/name: memory-node
    spec:
      automountServiceAccountToken: false
      # Variables that Kubernetes makes of a service called mcp-swarm would be read as settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # Otherwise every new pod opens the keys in its volume to the group, and the node refuses them.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: node
          image: mcp-swarm
          command:
            - /opt/mcp-swarm/bin/mcp-swarm
            - start
            - --role
            - worker
            - --with
            - memory
            - --token-file
            - /run/secrets/memory/swarm-token
          env:
            - name: MCP_SWARM_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # A folder in the volume, which itself belongs to root.
            - name: MCP_SWARM_STATE_DIR
              value: /state/mcp-swarm
            # The service of ../swarm; for another swarm, its address. The addresses in a token end with their pods.
            - name: MCP_SWARM_DISCOVERY_BOOTSTRAP
              value: mcp-swarm:7801
            - name: MCP_SWARM_MEMORY_URL_FILE
              value: /run/secrets/memory/memory-url
          ports:
            - name: swarm
              containerPort: 7801
          # The API listens to the container alone.
          livenessProbe:
            exec:
              command: [/opt/mcp-swarm/bin/mcp-swarm, status]
            initialDelaySeconds: 30
            periodSeconds: 30
            timeoutSeconds: 10
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 1Gi
          volumeMounts:
            - name: state
              mountPath: /state
            - name: temporary
              mountPath: /tmp
            - name: secret
              mountPath: /run/secrets/memory
              readOnly: true
      volumes:
        - name: temporary
          emptyDir: {}
        - name: secret
          secret:
            secretName: memory-node
            # 0440: what reads YAML 1.1 and 1.2 reads this alike.
            defaultMode: 288
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 5Gi
