# Alarms for Prometheus. A table at rest makes a block a minute, so three minutes without one are too many.
groups:
  - name: roundtable
    rules:
      - alert: TableStands
        expr: time() - roundtable_last_block_timestamp_seconds > 180
        for: 1m
        annotations:
          summary: "Table {{ $labels.table }} has made no block for three minutes"
      # Without figures the other alarms are silent.
      - alert: GatewayGone
        expr: absent(roundtable_streams_open)
        for: 2m
        annotations:
          summary: "No gateway gives figures to Prometheus"
      - alert: GatewayCrashes
        expr: increase(roundtable_gateway_restarts_total[1h]) > 2
        annotations:
          summary: "The gateway has ended more than twice in an hour; the web server's output says why"
      - alert: GatewayBehind
        expr: roundtable_archive_lag_blocks > 100
        for: 5m
        annotations:
          summary: "The archive of table {{ $labels.table }} lacks {{ $value }} blocks"
      - alert: LogNearlyFull
        expr: roundtable_log_used_ratio >= 0.8
        annotations:
          summary: "The log of table {{ $labels.table }} is {{ $value | humanizePercentage }} full; plan a new table"
      - alert: SeatSignedTwice
        expr: increase(roundtable_evidence_total[1h]) > 0
        annotations:
          summary: "A seat of table {{ $labels.table }} signed two things in one slot"
