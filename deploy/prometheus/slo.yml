# Objectives of one server over 30 days, and how fast their budgets burn. 1: a budget lasts exactly so long.
#
# | slo          | objective                                                  |
# | availability | it answers Prometheus 99.5 % of the time                   |
# | requests     | 99.9 % of the HTTP requests do not end with its fault      |
# | latency      | 99 % of the steps take 0.1 s at most                       |
# | errors       | 99.9 % of the events come through without an error         |
# | dead_letters | 99.5 % of the records are events                           |
groups:
  - name: varpulis_objectives
    rules:
      - record: varpulis:slo_burn:rate5m
        labels: {slo: availability}
        expr: (1 - avg_over_time(up{job="varpulis"}[5m])) / 0.005
      - record: varpulis:slo_burn:rate5m
        labels: {slo: requests}
        expr: |
          (sum by (job, instance) (rate(varpulis_http_requests_total{status=~"5..",route!="/ready"}[5m])) or 0 * sum by (job, instance) (rate(varpulis_http_requests_total[5m])))
            / (sum by (job, instance) (rate(varpulis_http_requests_total[5m])) > 0) / 0.001
      - record: varpulis:slo_burn:rate5m
        labels: {slo: latency}
        expr: |
          (1 - sum by (job, instance) (rate(varpulis_processing_latency_seconds_bucket{le="0.1"}[5m]))
            / (sum by (job, instance) (rate(varpulis_processing_latency_seconds_count[5m])) > 0)) / 0.01
      - record: varpulis:slo_burn:rate5m
        labels: {slo: errors}
        expr: |
          sum by (job, instance) (rate(varpulis_events_errors_total[5m]))
            / (sum by (job, instance) (rate(varpulis_events_total[5m])) > 0) / 0.001
      - record: varpulis:slo_burn:rate5m
        labels: {slo: dead_letters}
        expr: |
          sum by (job, instance) (rate(varpulis_dlq_events_total[5m]))
            / ((sum by (job, instance) (rate(varpulis_events_total[5m])) + sum by (job, instance) (rate(varpulis_dlq_events_total[5m]))) > 0) / 0.005

  - name: varpulis_budgets
    interval: 5m
    rules:
      # What is left of each budget: 1 is all of it, below 0 the objective is missed.
      - record: varpulis:slo_budget_left:30d
        expr: 1 - avg_over_time(varpulis:slo_burn:rate5m[30d])

  # The short time makes an alert end soon after its cause.
  - name: varpulis_budget_alerts
    rules:
      - alert: VarpulisBudgetBurnsInTwoDays
        expr: avg_over_time(varpulis:slo_burn:rate5m[1h]) > 14.4 and varpulis:slo_burn:rate5m > 14.4
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: An SLO error budget will be exhausted within 2 days
          description: "{{ $labels.instance }} {{ $labels.slo }}: the burn rate is {{ $value | humanize }} times the sustainable rate."
          runbook: docs/runbook/alerts.md#varpulisbudgetburnsintwodays

      - alert: VarpulisBudgetBurnsInFiveDays
        expr: avg_over_time(varpulis:slo_burn:rate5m[6h]) > 6 and avg_over_time(varpulis:slo_burn:rate5m[30m]) > 6
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: An SLO error budget will be exhausted within 5 days
          description: "{{ $labels.instance }} {{ $labels.slo }}: the burn rate is {{ $value | humanize }} times the sustainable rate."
          runbook: docs/runbook/alerts.md#varpulisbudgetburnsinfivedays

      - alert: VarpulisBudgetBurnsInTenDays
        expr: avg_over_time(varpulis:slo_burn:rate5m[1d]) > 3 and avg_over_time(varpulis:slo_burn:rate5m[2h]) > 3
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: An SLO error budget will be exhausted within 10 days
          description: "{{ $labels.instance }} {{ $labels.slo }}: the burn rate is {{ $value | humanize }} times the sustainable rate."
          runbook: docs/runbook/alerts.md#varpulisbudgetburnsintendays

      - alert: VarpulisBudgetBurnsTooFast
        expr: avg_over_time(varpulis:slo_burn:rate5m[3d]) > 1 and avg_over_time(varpulis:slo_burn:rate5m[6h]) > 1
        for: 3h
        labels: {severity: warning}
        annotations:
          summary: An SLO error budget will be exhausted within 30 days
          description: "{{ $labels.instance }} {{ $labels.slo }}: the burn rate is {{ $value | humanize }} times the sustainable rate."
          runbook: docs/runbook/alerts.md#varpulisbudgetburnstoofast
