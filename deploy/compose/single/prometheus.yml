global:
  scrape_interval: 15s
  evaluation_interval: 30s

rule_files: [alerts.yml, slo.yml]

scrape_configs:
  # Rules and dashboards ask for this job.
  - job_name: varpulis
    static_configs:
      - targets: ["varpulis:9090"]
