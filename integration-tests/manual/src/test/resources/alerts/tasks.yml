# For "promtool test rules".
rule_files: [../../../../../../docs/operations/alerts.yml]
evaluation_interval: 1m
tests:
  - name: One task fails for a minute, one keeps failing, and one is stuck
    interval: 1m
    input_series:
      - {series: 'omnipaxos_task_failures_total{instance="app-1",task="brief"}', values: '0 0 9x10'}
      - {series: 'omnipaxos_task_failures_total{instance="app-1",task="failing"}', values: '0+6x12'}
      - {series: 'omnipaxos_task_stuck{instance="app-2",task="stuck"}', values: '1x12'}
    alert_rule_test:
      - eval_time: 7m
        alertname: OmniPaxosTaskUnhealthy
        exp_alerts:
          - exp_labels: {instance: app-1, task: failing, severity: warning}
            exp_annotations:
              summary: Leader task failing on app-1 keeps failing or does not stop
              description: &advice The log of that node has its exception or its stack.
          - exp_labels: {instance: app-2, task: stuck, severity: warning}
            exp_annotations:
              summary: Leader task stuck on app-2 keeps failing or does not stop
              description: *advice
