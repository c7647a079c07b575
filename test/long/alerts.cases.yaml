# Cases for `promtool test rules`; see alerts.test.ts.
rule_files: [../../deploy/monitoring/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: a node stays down for two days and returns; the other target is no node
    interval: 1m
    input_series:
      - { series: 'up{job="j",instance="a"}', values: 1 0x2880 1x10 }
      - { series: 'mcp_swarm_start_time_seconds{job="j",instance="a"}', values: 1 stale }
      - { series: 'up{job="j",instance="printer"}', values: 0x2890 }
    promql_expr_test:
      - expr: &firing count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 47h
        exp_samples: [{ labels: '{alertname="McpSwarmDown",instance="a"}', value: 1 }]
      - { expr: *firing, eval_time: 48h5m, exp_samples: [] }
  - name: two servers reach each other, and a laptop sleeps
    interval: 1m
    input_series:
      - { series: 'mcp_swarm_start_time_seconds{job="j",instance="a"}', values: 1x20 }
      - { series: 'mcp_swarm_start_time_seconds{job="j",instance="b"}', values: 1x20 }
      - { series: 'mcp_swarm_peers{job="j",instance="a",health="healthy"}', values: 1x20 }
      - { series: 'mcp_swarm_peers{job="j",instance="a",health="dead"}', values: 1x20 }
    promql_expr_test: [{ expr: *firing, eval_time: 20m, exp_samples: [] }]
  - name: a server does not reach the other, and a request fails because of a bug
    interval: 1m
    input_series:
      - { series: 'mcp_swarm_start_time_seconds{job="j",instance="a"}', values: 1x20 }
      - { series: 'mcp_swarm_start_time_seconds{job="j",instance="b"}', values: 1x20 }
      - { series: 'mcp_swarm_peers{job="j",instance="a",health="dead"}', values: 1x20 }
      - { series: 'mcp_swarm_http_request_faults_total{job="j",instance="b"}', values: 0x10 1x9 }
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="McpSwarmNodeAway",instance="a"}', value: 1 }
          - { labels: '{alertname="McpSwarmFault",instance="b"}', value: 1 }
