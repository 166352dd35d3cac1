# Prometheus for Scrimp LB: its own file, or parts for yours. README.md has the steps.
#
# Each node listens for it where `admin-listen` says, and wants the token of its `admin-token-file`:
# copy that to the file below, readable for Prometheus alone. The nodes of this example share one.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: scrimplb
    authorization: {credentials_file: /etc/prometheus/scrimplb-token}
    static_configs:
      - targets: ["10.0.0.1:9990", "10.0.0.7:9990", "10.0.0.8:9990"]
