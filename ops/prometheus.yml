# Prometheus for three nodes. Its address must be in limits.metrics_readers. Add your Alertmanager under `alerting`.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - alerts.yml
scrape_configs:
  - job_name: boxoffice
    static_configs:
      - targets: ["10.0.0.1:7480", "10.0.0.2:7480", "10.0.0.3:7480"]
  # Front nodes may be off, so the alerts about quorums must not count them.
  - job_name: boxoffice-front
    static_configs:
      - targets: []
