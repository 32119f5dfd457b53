# Alert rules for the metrics of headless validators. An idle table makes one block a minute.
groups:
  - name: roundtable-validators
    rules:
      - alert: ValidatorGone
        expr: up{job="roundtable-validator"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The validator {{ $labels.instance }} does not respond"
      - alert: ValidatorCrashes
        expr: changes(roundtable_process_start_time_seconds{job="roundtable-validator"}[1h]) > 2
        labels:
          severity: warning
        annotations:
          summary: "The validator {{ $labels.instance }} has restarted more than twice in an hour"
      # An average, so that a validator that is ready only now and then also fires the alert.
      - alert: ValidatorNotReady
        expr: avg_over_time(roundtable_validator_ready[5m]) < 0.5
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "The validator {{ $labels.instance }} is not ready; its /ready endpoint says why"
      - alert: ValidatorDiskFull
        expr: roundtable_validator_disk_full == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk of the validator {{ $labels.instance }} is full or almost full"
      - alert: ValidatorLostSeat
        expr: roundtable_validator_not_ready{reason="seat-lost"} == 1
        labels:
          severity: critical
        annotations:
          summary: "The validator {{ $labels.instance }} has lost its seat, and no longer votes"
      - alert: ValidatorSawFork
        expr: roundtable_validator_not_ready{reason="fork"} == 1
        labels:
          severity: critical
        annotations:
          summary: "The validator {{ $labels.instance }} has seen two final blocks at one height"
      - alert: ValidatorSeesDoubleSigning
        expr: roundtable_validator_seat_signed_twice == 1
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.name }} (seat {{ $labels.seat }}) has signed two conflicting messages"
      - alert: ValidatorSeesFormerKeys
        expr: roundtable_validator_disputed == 1
        labels:
          severity: warning
        annotations:
          summary: "The validator {{ $labels.instance }} has seen an old block that was forged with former keys"
      - alert: ValidatorStands
        expr: changes(roundtable_validator_height[5m]) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The validator {{ $labels.instance }} has finalized no block for five minutes"
      - alert: TableStuck
        expr: roundtable_validator_stuck == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Lost stores keep the table of {{ $labels.instance }} from a quorum; see roundtable revive"
      - alert: ValidatorsMissing
        expr: roundtable_validator_seat_missing == 1 or max_over_time(roundtable_validator_seat_silent[2m]) == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The validator {{ $labels.instance }} misses {{ $labels.name }} (seat {{ $labels.seat }})"
      - alert: ValidatorClockOff
        expr: abs(roundtable_validator_clock_ahead_seconds) > 10
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The clock of the validator {{ $labels.instance }} is more than ten seconds off"
      - alert: ValidatorLogNearlyFull
        expr: roundtable_validator_log_used_ratio >= 0.8
        labels:
          severity: warning
        annotations:
          summary: "The table of the validator {{ $labels.instance }} has used 80% of its transaction limit"
      - alert: ValidatorSeesLateProposer
        expr: roundtable_validator_proposer_late == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The proposals of seat {{ $labels.seat }} reach the validator {{ $labels.instance }} consistently late"
      - alert: ValidatorExecutorFailed
        expr: roundtable_validator_not_ready{reason="executor-failed"} == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The validator {{ $labels.instance }} cannot execute the Ethereum chain; its log says why"
      - alert: ValidatorCannotReadL1
        expr: roundtable_validator_l1_unreadable == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The validator {{ $labels.instance }} cannot read the Layer 1, and reports no deposits; its log says why"
      - alert: ValidatorLacksCertificates
        expr: roundtable_validator_state_certificate_age_seconds > 180
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The validator {{ $labels.instance }} has no certificate for a recent Ethereum state"
      # A maximum, because a validator with a wrong state soon loads a snapshot and agrees again.
      - alert: ValidatorSeesOtherState
        expr: max_over_time(roundtable_validator_seat_state_differs[15m]) == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} (seat {{ $labels.seat }}) has signed another Ethereum state than {{ $labels.instance }}"
      - alert: ValidatorStateDiverged
        expr: roundtable_validator_state_diverged == 1
        labels:
          severity: critical
        annotations:
          summary: "The validator {{ $labels.instance }} has computed another Ethereum state than the quorum"
