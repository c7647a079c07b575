# Prometheus alerting rules. Each description names the first command to run.
groups:
  - name: mcp-swarm
    rules:
      - alert: McpSwarmDown
        # Selects targets that were a node within the last day, whatever the name of the job. ALERTS keeps it firing after that day.
        expr: >-
          up == 0 and on (job, instance)
          (last_over_time(mcp_swarm_start_time_seconds[1d]) or ALERTS{alertname="McpSwarmDown"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot be scraped: the node is down, or the metrics key has expired'
          description: 'Run mcp-swarm status and mcp-swarm keys on that machine.'
      - alert: McpSwarmNoLeader
        expr: mcp_swarm_raft_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} sees no leader: settings cannot be changed'
          description: 'Run mcp-swarm leader to see which voters are missing.'
      - alert: McpSwarmDegraded
        expr: mcp_swarm_degraded == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot save or index items, or cannot reach its memory'
          description: 'Run mcp-swarm doctor to see the reason.'
      - alert: McpSwarmDiskFull
        # The same limit as in mcp-swarm doctor.
        expr: mcp_swarm_disk_free_bytes < 200 * 1024 * 1024
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The disk of {{ $labels.instance }} has {{ $value | humanize1024 }}B left: nothing is saved when it is full'
          description: 'Run mcp-swarm doctor to see the state directory, and free some space there.'
      - alert: McpSwarmNodeAway
        # Fires only if a node reaches fewer nodes than Prometheus does, so a laptop that is not scraped may sleep.
        expr: >-
          mcp_swarm_peers{health="dead"} > 0 and on (job, instance)
          sum by (job, instance) (mcp_swarm_peers{health="healthy"} or 0 * mcp_swarm_start_time_seconds) + 1
          < scalar(count(mcp_swarm_start_time_seconds))
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} nodes do not answer {{ $labels.instance }}'
          description: 'Run mcp-swarm nodes to see which.'
      - alert: McpSwarmBehind
        expr: mcp_swarm_items_missing > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} lacks {{ $value }} revisions that other nodes have'
          description: 'Run mcp-swarm doctor to see why they are not fetched.'
      - alert: McpSwarmBackupOld
        # Also fires if there is no backup at all, except on a node without items, which makes none.
        expr: >-
          mcp_swarm_backup_interval_seconds and mcp_swarm_items > 0
          unless time() - mcp_swarm_last_backup_timestamp_seconds < 2 * mcp_swarm_backup_interval_seconds
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has no backup, or has missed the last two'
          description: 'Run mcp-swarm logs --level warn to see the reason.'
      - alert: McpSwarmOverloaded
        expr: rate(mcp_swarm_http_requests_refused_total{reason="overloaded"}[5m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is overloaded and refuses requests'
          description: 'Run mcp-swarm top to see the load. Add a worker, and send requests to a gateway.'
      - alert: McpSwarmFault
        expr: increase(mcp_swarm_http_request_faults_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A request failed on {{ $labels.instance }} because of a bug'
          description: 'Run mcp-swarm logs --level error to see the details.'
