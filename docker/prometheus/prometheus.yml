# Finds every replica of every service by its name in the network of the compose stack.
global:
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s
  external_labels: { cluster: muster }

rule_files: [alerts.yml]

# Only docker-compose.full.yml mounts this list.
alerting:
  alertmanagers:
    - file_sd_configs: [{ files: [/etc/muster-alertmanagers.yml] }]

scrape_configs:
  - job_name: muster
    # docker-compose.yml links the token here.
    authorization: { credentials_file: /prometheus/token }
    dns_sd_configs:
      - { names: [coordinator], type: A, port: 8081, refresh_interval: 5s }
      - { names: [producer], type: A, port: 8082, refresh_interval: 5s }
      - { names: [consumer], type: A, port: 8083, refresh_interval: 5s }
      - { names: [gateway], type: A, port: 8080, refresh_interval: 5s }
    relabel_configs:
      # The name that was asked for is the service; each address behind it is one replica of it.
      - { source_labels: [__meta_dns_name], target_label: job }

  - job_name: prometheus
    static_configs:
      - targets: ['127.0.0.1:9090']
