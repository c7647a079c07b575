# Rules for Prometheus: what a person should look at. Each says what to type first.
groups:
  - name: mcp-swarm
    rules:
      - alert: McpSwarmNoLeader
        expr: mcp_swarm_raft_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'No node leads, as {{ $labels.instance }} sees it: settings cannot be changed'
          description: 'mcp-swarm leader says which voters are missing.'
      - alert: McpSwarmDegraded
        expr: mcp_swarm_degraded == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot save or index items, or cannot reach its memory'
          description: 'mcp-swarm doctor has the reason.'
      - alert: McpSwarmDiskFull
        # The limit of mcp-swarm doctor.
        expr: mcp_swarm_disk_free_bytes < 200 * 1024 * 1024
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left: nothing is saved when it is full'
          description: 'mcp-swarm doctor names the state directory. Free some space there.'
      - alert: McpSwarmNodeAway
        expr: mcp_swarm_peers{health="dead"} > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} nodes do not answer {{ $labels.instance }}'
          description: 'mcp-swarm nodes names them.'
      - alert: McpSwarmBehind
        expr: mcp_swarm_items_missing > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} lacks {{ $value }} items that others have'
          description: 'mcp-swarm doctor says what keeps them.'
      - alert: McpSwarmBackupOld
        # Also fires without any backup. A node without items makes none.
        expr: >-
          mcp_swarm_backup_interval_seconds and mcp_swarm_items > 0
          unless time() - mcp_swarm_last_backup_timestamp_seconds < 2 * mcp_swarm_backup_interval_seconds
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has no backup, or has missed the last two'
          description: 'mcp-swarm logs --level warn has the reason.'
      - alert: McpSwarmOverloaded
        expr: rate(mcp_swarm_http_requests_refused_total{reason="overloaded"}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses requests: it has too much to do'
          description: 'Start another node, or ask a gateway.'
      - alert: McpSwarmFault
        expr: increase(mcp_swarm_http_request_faults_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A request failed on {{ $labels.instance }} by a fault of the program'
          description: 'mcp-swarm logs --level error has the details.'
