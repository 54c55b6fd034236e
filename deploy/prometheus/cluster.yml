# Prometheus for a cluster, in place of prometheus.yml. Start each coordinator and each worker with `--metrics --metrics-bind ADDRESS`; two on
# one machine need a --metrics-port each.
global:
  scrape_interval: 15s
  evaluation_interval: 30s

rule_files:
  - alerts.yml
  - slo.yml

scrape_configs:
  # Rules and dashboards ask for this job, and for the label `role`.
  - job_name: varpulis
    static_configs:
      - targets: ["10.0.0.1:9090"] # all coordinators; the one that leads has the cluster, and all pipelines
        labels: {role: coordinator}
      - targets: ["10.0.0.1:9092", "10.0.0.2:9092"] # process, disk, journal and memory of each
        labels: {role: worker}
