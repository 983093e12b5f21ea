# Unit tests for `promtool test rules`: the alerts that fire after 20 minutes.
rule_files: [../alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy standalone node with a refused purchase and an old panic
    interval: 1m
    input_series:
      - {series: 'up{job="g",instance="a"}', values: 1+0x20}
      - {series: 'up{job="other",instance="b"}', values: 0+0x20}
      - {series: 'troupe_ready{job="g",instance="a"}', values: 1+0x20}
      - {series: 'troupe_quorum{job="g"}', values: 0+0x20}
      - {series: 'troupe_members{job="g"}', values: 1+0x20}
      - {series: 'troupe_panics_total{job="g",kind="player"}', values: 0 1+0x19}
      - {series: 'troupe_drops_total{job="g",kind="player",reason="stopped"}', values: 0+1x20}
      - {series: 'troupe_turn_seconds_bucket{job="g",le="0.1"}', values: 0+100x20}
      - {series: 'troupe_turn_seconds_bucket{job="g",le="+Inf"}', values: 0+100x20}
      - {series: 'troupe_orm_oldest_unsaved_seconds{job="g"}', values: 1+0x20}
      - {series: 'troupe_gate_requests_total{job="g",code="0"}', values: 0+100x20}
      - {series: 'troupe_gate_requests_total{job="g",code="1"}', values: 0+100x20}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 20m, exp_samples: []}
  - name: every rule fires for its condition
    interval: 1m
    input_series:
      - {series: 'up{job="g",instance="b"}', values: 1 0+0x19}
      - {series: 'troupe_ready{job="g",instance="b"}', values: 1}
      - {series: 'troupe_ready{job="g",instance="a"}', values: 0+0x20}
      - {series: 'troupe_quorum{job="g"}', values: 0+0x20}
      - {series: 'troupe_members{job="g"}', values: 3+0x20}
      - {series: 'troupe_disk_state{job="g"}', values: 1+0x20}
      - {series: 'troupe_disk_write_seconds{job="g"}', values: 1+0x20}
      - {series: 'troupe_panics_total{job="g",kind="player"}', values: 0+1x20}
      - {series: 'troupe_activation_errors_total{job="g",kind="player"}', values: 0+1x20}
      - {series: 'troupe_drops_total{job="g",kind="player",reason="full"}', values: 0+1x20}
      - {series: 'troupe_turn_seconds_bucket{job="g",le="2"}', values: 0+0x20}
      - {series: 'troupe_turn_seconds_bucket{job="g",le="+Inf"}', values: 0+100x20}
      - {series: 'troupe_mailbox_age_seconds_bucket{job="g",le="2"}', values: 0+0x20}
      - {series: 'troupe_mailbox_age_seconds_bucket{job="g",le="+Inf"}', values: 0+100x20}
      - {series: 'troupe_orm_oldest_unsaved_seconds{job="g"}', values: 0+60x20}
      - {series: 'troupe_orm_refused_total{job="g"}', values: 0+1x20}
      - {series: 'troupe_transactions_in_doubt_seconds{job="g"}', values: 0+60x20}
      - {series: 'troupe_queue_oldest_seconds{job="g"}', values: 0+60x20}
      - {series: 'troupe_queue_dead{job="g"}', values: 1+0x20}
      - {series: 'troupe_gate_requests_total{job="g",code="0"}', values: 0+100x20}
      - {series: 'troupe_gate_requests_total{job="g",code="1001"}', values: 0+5x20}
    promql_expr_test:
      - expr: count(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 20m
        exp_samples: [{labels: '{}', value: 16}]
