apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mcp-swarm
spec:
  # The headless service of ../swarm, by which pods find each other.
  serviceName: mcp-swarm
  podManagementPolicy: Parallel
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: mcp-swarm
  template:
    metadata:
      labels:
        app.kubernetes.io/name: mcp-swarm
    spec:
      automountServiceAccountToken: false
      # Kubernetes would otherwise set MCP_SWARM_* variables for the service mcp-swarm, which look like settings.
      enableServiceLinks: false
      # Time for a leader to hand over, and for running requests to finish.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # Otherwise each mount makes the key files readable by the group, and the node refuses to start.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: mcp-swarm
      initContainers:
        # The key of the swarm makes every pod a member, and the API key lets Prometheus in. Done once per volume.
        - name: keys
          image: mcp-swarm
          command:
            - sh
            - -euc
            - |
              umask 077
              mkdir -p "$MCP_SWARM_STATE_DIR/nodes/$MCP_SWARM_NAME"
              [ -e "$MCP_SWARM_STATE_DIR/swarm.key" ] || cp /run/secrets/swarm/swarm.key "$MCP_SWARM_STATE_DIR/"
              [ -e "$MCP_SWARM_STATE_DIR/nodes/$MCP_SWARM_NAME/keys.json" ] ||
                mcp-swarm keys new --same --label metrics --scope metrics --ttl 3650d </run/secrets/swarm/metrics-key
          env: &env
            - name: MCP_SWARM_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # A subfolder, because the root of the volume belongs to root.
            - name: MCP_SWARM_STATE_DIR
              value: /state/mcp-swarm
            - name: MCP_SWARM_DISCOVERY_BOOTSTRAP
              value: mcp-swarm:7801
            - name: MCP_SWARM_API_LISTEN
              value: 0.0.0.0:7780
          securityContext: &limits
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts: &mounts
            - name: state
              mountPath: /state
            - name: temporary
              mountPath: /tmp
            - name: secret
              mountPath: /run/secrets/swarm
              readOnly: true
      containers:
        - name: node
          image: mcp-swarm
          env: *env
          ports:
            - name: swarm
              containerPort: 7801
            - name: api
              containerPort: 7780
          # None of these needs a leader or a majority.
          startupProbe:
            httpGet: { path: /livez, port: api, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /livez, port: api, scheme: HTTPS }
            periodSeconds: 20
            timeoutSeconds: 10
          readinessProbe:
            httpGet: { path: /readyz, port: api, scheme: HTTPS }
            periodSeconds: 5
          securityContext: *limits
          resources:
            requests:
              cpu: 100m
              memory: 256Mi
            limits:
              memory: 1Gi
          volumeMounts: *mounts
      volumes:
        - name: temporary
          emptyDir: {}
        - name: secret
          secret:
            secretName: mcp-swarm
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
