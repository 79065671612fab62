# For "promtool test rules".
rule_files: [../../../../../../docs/operations/alerts.yml]
evaluation_interval: 1m
tests:
  - name: A due run does not start
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_overdue_seconds{job="app",instance="app-1",name="bill"}', values: '0+60x10 0x5'}
      - {series: 'omnipaxos_job_overdue_seconds{job="app",instance="app-2",name="bill"}', values: '0+60x10 0x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: OmniPaxosJobOverdue, exp_alerts: []}
      - {eval_time: 12m, alertname: OmniPaxosJobOverdue, exp_alerts: []}
      - eval_time: 6m
        alertname: OmniPaxosJobOverdue
        exp_alerts:
          - exp_labels: {job: app, name: bill, severity: warning}
            exp_annotations:
              summary: The job bill is overdue by 6m 0s
              description: The log and the health details of the nodes with this job name the cause and the fix.
  - name: Only a node with a stale record sees the job as overdue
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_overdue_seconds{job="app",instance="app-1",name="bill"}', values: '0x10'}
      - {series: 'omnipaxos_job_overdue_seconds{job="app",instance="app-2",name="bill"}', values: '0+60x10'}
    alert_rule_test:
      - {eval_time: 10m, alertname: OmniPaxosJobOverdue, exp_alerts: []}
  - name: A running leader counts a missed time, and skipped times do not matter
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_runs_total{job="app",instance="app-1",name="bill",outcome="missed"}', values: '0x70 1x80'}
      - {series: 'omnipaxos_job_runs_total{job="app",instance="app-1",name="bill",outcome="skipped"}', values: '0+1x150'}
    alert_rule_test:
      - {eval_time: 69m, alertname: OmniPaxosJobMissed, exp_alerts: []}
      - {eval_time: 140m, alertname: OmniPaxosJobMissed, exp_alerts: []}
      - eval_time: 72m
        alertname: OmniPaxosJobMissed
        exp_alerts:
          - exp_labels: {job: app, name: bill, severity: warning, instance: app-1, outcome: missed}
            exp_annotations:
              summary: The job bill missed a scheduled time
              description: No node led within the grace period. The log names the time; the endpoint action rerun-job runs it now.
  - name: A new leader counts a missed time before its first scrape
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_runs_total{job="app",instance="app-1",name="bill",outcome="missed"}', values: '_x5 1x80'}
    alert_rule_test:
      - {eval_time: 3m, alertname: OmniPaxosJobMissed, exp_alerts: []}
      - {eval_time: 70m, alertname: OmniPaxosJobMissed, exp_alerts: []}
      - eval_time: 6m
        alertname: OmniPaxosJobMissed
        exp_alerts:
          - exp_labels: {job: app, name: bill, severity: warning, instance: app-1, outcome: missed}
            exp_annotations:
              summary: The job bill missed a scheduled time
              description: No node led within the grace period. The log names the time; the endpoint action rerun-job runs it now.
  - name: One failure is followed by a success, a later one is not
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_failures{job="app",instance="app-1",name="bill"}', values: '1x5 0x10 1x15 0x5'}
      - {series: 'omnipaxos_job_failures{job="app",instance="app-2",name="bill"}', values: '1x5 0x10 1x15 0x5'}
    alert_rule_test:
      - {eval_time: 2m, alertname: OmniPaxosJobFailing, exp_alerts: []}
      - {eval_time: 12m, alertname: OmniPaxosJobFailing, exp_alerts: []}
      - {eval_time: 19m, alertname: OmniPaxosJobFailing, exp_alerts: []}
      - {eval_time: 35m, alertname: OmniPaxosJobFailing, exp_alerts: []}
      - eval_time: 29m
        alertname: OmniPaxosJobFailing
        exp_alerts:
          - exp_labels: {job: app, name: bill, severity: warning}
            exp_annotations:
              summary: The job bill has not succeeded since its last failure
              description: Its last run failed, timed out or was interrupted. The endpoint shows the exception under jobs.
  - name: One node cannot list the keys, and a key is invalid
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_problem_seconds{job="app",instance="app-1",name="export",reason="keys_not_listed"}', values: '0+60x6 0x5'}
      - {series: 'omnipaxos_job_problem_seconds{job="app",instance="app-2",name="export",reason="keys_not_listed"}', values: '0x12'}
      - {series: 'omnipaxos_job_problem_seconds{job="app",instance="app-2",name="export",reason="invalid_key"}', values: '0+60x6 0x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: OmniPaxosJobKeysNotListed, exp_alerts: []}
      - {eval_time: 8m, alertname: OmniPaxosJobKeysNotListed, exp_alerts: []}
      - {eval_time: 8m, alertname: OmniPaxosJobKeyInvalid, exp_alerts: []}
      - eval_time: 5m
        alertname: OmniPaxosJobKeysNotListed
        exp_alerts:
          - exp_labels: {job: app, name: export, severity: warning}
            exp_annotations:
              summary: A node has not listed the keys of the job export for 5m 0s
              description: It keeps its last list, so new and changed keys may not run. Its log and health details have the error.
      - eval_time: 5m
        alertname: OmniPaxosJobKeyInvalid
        exp_alerts:
          - exp_labels: {job: app, name: export, severity: warning}
            exp_annotations:
              summary: The job export has an invalid key, which does not run
              description: The endpoint and the health details name the key and its error.
  - name: A node without a list of keys does not hide an overdue key
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_overdue_seconds{job="app",instance="app-1",name="export"}', values: 'NaN NaN NaN NaN NaN NaN'}
      - {series: 'omnipaxos_job_overdue_seconds{job="app",instance="app-2",name="export"}', values: '0+60x5'}
    alert_rule_test:
      - eval_time: 5m
        alertname: OmniPaxosJobOverdue
        exp_alerts:
          - exp_labels: {job: app, name: export, severity: warning}
            exp_annotations:
              summary: The job export is overdue by 5m 0s
              description: The log and the health details of the nodes with this job name the cause and the fix.
  - name: Unfinished times matter only for a schedule that is not frequent
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_unfinished{job="app",instance="app-1",name="bill",frequent="false"}', values: '3x30 0x5'}
      - {series: 'omnipaxos_job_unfinished{job="app",instance="app-2",name="bill",frequent="false"}', values: '3x30 0x5'}
      - {series: 'omnipaxos_job_unfinished{job="app",instance="app-1",name="poll",frequent="true"}', values: '7x35'}
    alert_rule_test:
      - {eval_time: 10m, alertname: OmniPaxosJobUnfinished, exp_alerts: []}
      - {eval_time: 33m, alertname: OmniPaxosJobUnfinished, exp_alerts: []}
      - eval_time: 20m
        alertname: OmniPaxosJobUnfinished
        exp_alerts:
          - exp_labels: {job: app, name: bill, severity: warning}
            exp_annotations:
              summary: The job bill has unfinished times (3)
              description: The live view lists them. Use the action rerun-unfinished, or dismiss-unfinished if the work is no longer needed.
  - name: A standby is forgotten
    interval: 1m
    input_series:
      - {series: 'omnipaxos_standby_seconds{job="app",instance="app-1"}', values: '0+60x420'}
    alert_rule_test:
      - {eval_time: 5h, alertname: OmniPaxosStandbyForgotten, exp_alerts: []}
      - eval_time: 7h
        alertname: OmniPaxosStandbyForgotten
        exp_alerts:
          - exp_labels: {job: app, instance: app-1, severity: warning}
            exp_annotations:
              summary: app-1 has been on standby for 7h 0m 0s
              description: It takes no work until the action resume-node or a restart.
  - name: The wait for a silent node lasts longer than after a crash
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_problem_seconds{job="app",instance="app-1",name="bill",reason="waiting_for_node"}', values: '0 30 0 30+60x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: OmniPaxosJobWaitsForNode, exp_alerts: []}
      - eval_time: 6m
        alertname: OmniPaxosJobWaitsForNode
        exp_alerts:
          - exp_labels: {job: app, name: bill, severity: warning}
            exp_annotations:
              summary: The job bill waits for the run of a node that does not respond
              description: If that node has ended for good, the endpoint action cancel-job ends the wait.
  - name: A run that a retry follows raises no alert
    interval: 1m
    input_series:
      - {series: 'omnipaxos_job_runs_total{job="app",instance="app-1",name="bill",outcome="retried"}', values: '0+1x10'}
    alert_rule_test:
      - {eval_time: 8m, alertname: OmniPaxosJobRunFailed, exp_alerts: []}
