# Alarms for Prometheus. A table at rest makes a block a minute, so three minutes without one are too many.
groups:
  - name: roundtable
    rules:
      - alert: TableStands
        expr: time() - roundtable_last_block_timestamp_seconds > 180
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Table {{ $labels.table }} has made no block for three minutes"
      # Without figures the other alarms are silent.
      - alert: GatewayGone
        expr: absent(roundtable_streams_open)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "No gateway gives figures to Prometheus"
      - alert: GatewayDown
        expr: up{job="roundtable-gateway"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The gateway {{ $labels.instance }} does not respond"
      # The second part counts the restarts by a service manager, which the gateway itself cannot count.
      - alert: GatewayCrashes
        expr: >-
          increase(roundtable_gateway_restarts_total[1h]) > 2
          or changes(roundtable_process_start_time_seconds{job="roundtable-gateway"}[1h]) > 2
        labels:
          severity: warning
        annotations:
          summary: "The gateway {{ $labels.instance }} has ended more than twice in an hour; its log says why"
      # An average over all reasons, so that a gateway that is ready only now and then also fires the alert.
      - alert: GatewayNotReady
        expr: sum without (reason) (avg_over_time(roundtable_table_not_ready[5m])) > 0.5
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "The gateway {{ $labels.instance }} is not ready; /api/v1/ready?table={{ $labels.table }} says why"
      # Without labels of the table, so that one disk fires one alert.
      - alert: GatewayDiskFull
        expr: >-
          max by (job, instance) (roundtable_table_not_ready{reason="disk-full"}
          or roundtable_database_state{state="full"}) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The disk or the database of {{ $labels.instance }} is full or almost full"
      - alert: GatewayBehind
        expr: roundtable_archive_lag_blocks > 100
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The archive of table {{ $labels.table }} lacks {{ $value }} blocks"
      - alert: TableFault
        expr: roundtable_table_fault == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Table {{ $labels.table }} has the fault {{ $labels.fault }}; the gateway's log says why"
      - alert: LogNearlyFull
        expr: roundtable_log_used_ratio >= 0.8
        labels:
          severity: warning
        annotations:
          summary: "The log of table {{ $labels.table }} is {{ $value | humanizePercentage }} full; plan a new table"
      # Gateways give these two figures at /metrics, and web servers at /api/health?format=prometheus.
      - alert: DatabaseInTrouble
        expr: roundtable_database_state{state!="ok"} == 1
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "The database of {{ $labels.instance }} is in the state {{ $labels.state }}; the process's log says why"
      - alert: DatabaseFailsOften
        expr: increase(roundtable_database_faults_total[15m]) > 5
        labels:
          severity: warning
        annotations:
          summary: "The database of {{ $labels.instance }} has failed more than five times in 15 minutes"
      # The second part covers evidence that arrived before the first scrape.
      - alert: SeatSignedTwice
        expr: >-
          increase(roundtable_evidence_total[1h]) > 0
          or (roundtable_evidence_total > 0 unless roundtable_evidence_total offset 1h)
        labels:
          severity: critical
        annotations:
          summary: "A seat of table {{ $labels.table }} signed two things in one slot"
      # An average, because a Status clears an old mark for a moment.
      - alert: SeatSilent
        expr: avg_over_time(roundtable_silent_seats[5m]) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "A validator of table {{ $labels.table }} has stopped voting"
      - alert: ProposerLate
        expr: roundtable_proposer_late == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Seat {{ $labels.seat }} of table {{ $labels.table }} proposes consistently late"
      - alert: CertificatesStalled
        expr: roundtable_state_certificate_age_seconds > 180
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Table {{ $labels.table }} has no certificate for a recent Ethereum state"
      # A maximum, because a validator with a wrong state soon loads a snapshot and agrees again.
      - alert: SeatStateDiffers
        expr: max_over_time(roundtable_seat_state_differs[15m]) == 1
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.name }} (seat {{ $labels.seat }}) of table {{ $labels.table }} has signed another Ethereum state"
      - alert: GatewayStateDiverged
        expr: roundtable_state_diverged == 1
        labels:
          severity: critical
        annotations:
          summary: "The gateway {{ $labels.instance }} has computed another Ethereum state than table {{ $labels.table }}"
