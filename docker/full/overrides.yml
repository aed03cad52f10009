# What docker-compose.full.yml changes in the services of docker-compose.yml. Paths begin at the repository.
x-observed: &observed
  environment:
    OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: http://jaeger:4318/v1/traces
    OTEL_TRACES_SAMPLER: parentbased_traceidratio
    OTEL_TRACES_SAMPLER_ARG: ${OTEL_TRACES_SAMPLER_ARG:-1}
    OTEL_LOGS_EXPORTER: otlp
    OTEL_EXPORTER_OTLP_LOGS_ENDPOINT: http://loki:3100/otlp/v1/logs

services:
  coordinator-1: *observed
  coordinator-2: *observed
  coordinator-3: *observed
  producer: *observed
  consumer: *observed
  gateway: *observed
  prometheus:
    volumes: ['./docker/full/alertmanagers.yml:/etc/muster-alertmanagers.yml:ro']
  grafana:
    volumes: ['./docker/full/datasources:/etc/grafana/provisioning/datasources:ro']
