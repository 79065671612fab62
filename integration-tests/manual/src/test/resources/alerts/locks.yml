# For "promtool test rules". The value is the age of the lock.
rule_files: [../../../../../../docs/operations/alerts.yml]
evaluation_interval: 1m
tests:
  - name: A holder works for 50 minutes, and a key is orphaned for three
    interval: 1m
    input_series:
      - {series: 'omnipaxos_locks_stuck_seconds{job="app",instance="app-1",reason="held"}', values: '60+60x49 0x30'}
      - {series: 'omnipaxos_locks_stuck_seconds{job="app",instance="app-1",reason="orphaned"}', values: '420+60x2 0x77'}
      - {series: 'omnipaxos_locks_stuck_seconds{job="app",instance="app-1",reason="revoked"}', values: '0x80'}
    alert_rule_test:
      - {eval_time: 2m, alertname: OmniPaxosLockStuck, exp_alerts: []}
      - {eval_time: 49m, alertname: OmniPaxosLockStuck, exp_alerts: []}
  - name: A holder hangs until minute 70, and only one node has refused callers
    interval: 1m
    input_series:
      - {series: 'omnipaxos_locks_stuck_seconds{job="app",instance="app-1",reason="held"}', values: '0x80'}
      - {series: 'omnipaxos_locks_stuck_seconds{job="app",instance="app-2",reason="held"}', values: '0+60x70 0x10'}
    alert_rule_test:
      - eval_time: 66m
        alertname: OmniPaxosLockStuck
        exp_alerts:
          - exp_labels: {job: app, reason: held, severity: warning}
            exp_annotations:
              summary: A lock of app is held, and has been taken for 1h 6m 0s
              description: &advice Other callers do not get its key. The live view and the endpoint's overview name it, and the action release-lock frees it.
      - {eval_time: 72m, alertname: OmniPaxosLockStuck, exp_alerts: []}
  - name: Two nodes see an orphaned key, and a release does not complete
    interval: 1m
    input_series:
      - {series: 'omnipaxos_locks_stuck_seconds{job="app",instance="app-1",reason="orphaned"}', values: '120+60x10'}
      - {series: 'omnipaxos_locks_stuck_seconds{job="app",instance="app-2",reason="orphaned"}', values: '120+60x10'}
      - {series: 'omnipaxos_locks_stuck_seconds{job="app",instance="app-2",reason="revoked"}', values: '60+60x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OmniPaxosLockStuck
        exp_alerts:
          - exp_labels: {job: app, reason: orphaned, severity: warning}
            exp_annotations: {summary: 'A lock of app is orphaned, and has been taken for 7m 0s', description: *advice}
          - exp_labels: {job: app, reason: revoked, severity: warning}
            exp_annotations: {summary: 'A lock of app is revoked, and has been taken for 6m 0s', description: *advice}
