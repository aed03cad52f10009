# The stack of docker-compose.yml, with traces in Jaeger, logs in Loki and alerts in Alertmanager.
#   docker compose -f docker-compose.full.yml up -d --build --wait
# Name this file alone: it includes the other one, which needs Compose 2.20.3 or later. See docs/operating/tracing.md.
name: muster

include:
  - path: [docker-compose.yml, docker/full/overrides.yml]

x-tool: &tool
  restart: unless-stopped
  stop_grace_period: 10s
  mem_limit: 512m
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  logging: { driver: json-file, options: { max-size: 10m, max-file: '3' } }
  # None of them has a log-in, and `secrets` fails if one is published beyond loopback unasked.
  depends_on: { secrets: { condition: service_completed_successfully } }

x-check: &check { interval: 5s, timeout: 3s, retries: 5, start_period: 120s }

services:
  # Keeps the newest traces in memory.
  jaeger:
    <<: *tool
    image: jaegertracing/jaeger:2.12.0
    command: [--set=extensions.jaeger_storage.backends.some_storage.memory.max_traces=20000]
    ports:
      - '${JAEGER_BIND:-127.0.0.1}:${JAEGER_PORT:-16686}:16686'
      - '${JAEGER_BIND:-127.0.0.1}:${JAEGER_OTLP_PORT:-4318}:4318'
    healthcheck: { <<: *check, test: [CMD, wget, -q, -O, /dev/null, 'http://127.0.0.1:13133/status'] }

  loki:
    <<: *tool
    image: grafana/loki:3.7.8
    command:
      - -config.file=/etc/loki/local-config.yaml
      - -store.retention=7d
      - -compactor.retention-enabled=true
      - -compactor.delete-request-store=filesystem
      - -reporting.enabled=false
    ports: ['${LOKI_BIND:-127.0.0.1}:${LOKI_PORT:-3100}:3100']
    volumes: ['loki-data:/loki']
    # The image has no shell and no wget, so Loki's own program asks whether the server is ready.
    healthcheck: { <<: *check, test: [CMD, /usr/bin/loki, -health, '-health.url=http://127.0.0.1:3100/ready'] }

  alertmanager:
    <<: *tool
    image: prom/alertmanager:v0.28.1
    mem_limit: 128m
    ports: ['${ALERTMANAGER_BIND:-127.0.0.1}:${ALERTMANAGER_PORT:-9093}:9093']
    volumes:
      - ./docker/full/alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro
      - alertmanager-data:/alertmanager
    healthcheck: { <<: *check, test: [CMD, wget, -q, -O, /dev/null, 'http://127.0.0.1:9093/-/ready'] }

volumes:
  loki-data:
  alertmanager-data:
