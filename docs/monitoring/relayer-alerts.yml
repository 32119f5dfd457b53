# Alert rules for the metrics of `roundtable relay`. A freeze is permanent, so act on these alerts at once.
groups:
  - name: roundtable-relayers
    rules:
      - alert: RelayerGone
        expr: up{job="roundtable-relayer"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "The relayer {{ $labels.instance }} does not respond"
      # An average, so that a relayer that is ready only now and then also fires the alert.
      - alert: RelayerNotReady
        expr: avg_over_time(roundtable_relayer_ready[5m]) < 0.5
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: "The relayer {{ $labels.instance }} is not ready; its /ready endpoint says why"
      - alert: PortalNearFreeze
        expr: roundtable_relayer_freeze_seconds < roundtable_relayer_deadline_seconds / 2 and roundtable_relayer_frozen == 0
        labels:
          severity: critical
        annotations:
          summary: "A deposit waits, and any account can freeze the portal in {{ $value | humanizeDuration }}"
      - alert: PortalFrozen
        expr: roundtable_relayer_frozen == 1
        labels:
          severity: critical
        annotations:
          summary: "The portal is frozen, and users must escape"
      - alert: RelayerLowOnFunds
        expr: predict_linear(roundtable_relayer_balance_ether[6h], 86400) < 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The relayer {{ $labels.instance }} runs out of ether within a day"
