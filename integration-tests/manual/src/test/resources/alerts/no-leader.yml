# For "promtool test rules". In all of it node 1 is no longer scraped after minute 5.
rule_files: [../../../../../../docs/operations/alerts.yml]
evaluation_interval: 15s
tests:
  - name: Node 1 leads on, and the others know it
    interval: 15s
    input_series:
      - {series: 'omnipaxos_leader{job="app",instance="app-1"}', values: '1x20 stale'}
      - {series: 'omnipaxos_leader{job="app",instance="app-2"}', values: '0x60'}
      - {series: 'omnipaxos_leader{job="app",instance="app-3"}', values: '0x60'}
      - {series: 'omnipaxos_leaderless_seconds{job="app",instance="app-1"}', values: '0x20 stale'}
      - {series: 'omnipaxos_leaderless_seconds{job="app",instance="app-2"}', values: '0x60'}
      - {series: 'omnipaxos_leaderless_seconds{job="app",instance="app-3"}', values: '0x60'}
    alert_rule_test:
      - {eval_time: 4m, alertname: OmniPaxosNoLeader, exp_alerts: []}
      - {eval_time: 8m, alertname: OmniPaxosNoLeader, exp_alerts: []}
  - name: Node 1 is gone, and the others find no leader
    interval: 15s
    input_series:
      - {series: 'omnipaxos_leader{job="app",instance="app-1"}', values: '1x20 stale'}
      - {series: 'omnipaxos_leader{job="app",instance="app-2"}', values: '0x60'}
      - {series: 'omnipaxos_leader{job="app",instance="app-3"}', values: '0x60'}
      - {series: 'omnipaxos_leaderless_seconds{job="app",instance="app-1"}', values: '0x20 stale'}
      - {series: 'omnipaxos_leaderless_seconds{job="app",instance="app-2"}', values: '0x20 1+15x40'}
      - {series: 'omnipaxos_leaderless_seconds{job="app",instance="app-3"}', values: '0x20 2+15x40'}
    alert_rule_test:
      - {eval_time: 4m, alertname: OmniPaxosNoLeader, exp_alerts: []}
      - eval_time: 8m
        alertname: OmniPaxosNoLeader
        exp_alerts:
          - exp_labels: {job: app, severity: critical}
            exp_annotations:
              summary: app has no leader
              description: Leader-only work has stopped. Check that enough nodes are running and reach each other. The omnipaxos endpoint shows each peer's last error.
