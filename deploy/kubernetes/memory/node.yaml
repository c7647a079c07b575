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
      # Kubernetes would otherwise set MCP_SWARM_* variables for the service mcp-swarm, which look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # Otherwise each mount makes the key files readable by the group, and the node refuses to start.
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
            # A subfolder, because the root of the volume belongs to root.
            - name: MCP_SWARM_STATE_DIR
              value: /state/mcp-swarm
            # The service of ../swarm, or the address of another swarm. The pod addresses in a token do not last.
            - name: MCP_SWARM_DISCOVERY_BOOTSTRAP
              value: mcp-swarm:7801
            - name: MCP_SWARM_MEMORY_URL_FILE
              value: /run/secrets/memory/memory-url
          ports:
            - name: swarm
              containerPort: 7801
          # The API listens only on 127.0.0.1, which an HTTP probe cannot reach.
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
            # 0440 in decimal, because YAML 1.1 and 1.2 write octal numbers differently.
            defaultMode: 288
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 5Gi
