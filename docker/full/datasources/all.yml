# Replaces docker/grafana/provisioning/datasources. Grafana reads $$ as one $.
apiVersion: 1
datasources:
  - name: Prometheus
    uid: muster-prometheus
    type: prometheus
    access: proxy
    url: http://prometheus:9090
    isDefault: true
    editable: false
    jsonData: { timeInterval: 5s, httpMethod: POST }
  - name: Loki
    uid: muster-loki
    type: loki
    access: proxy
    url: http://loki:3100
    editable: false
    jsonData:
      derivedFields:
        - { name: trace, matcherRegex: '"trace_id":"(\w+)"', url: '$${__value.raw}', datasourceUid: muster-jaeger }
  - name: Jaeger
    uid: muster-jaeger
    type: jaeger
    access: proxy
    url: http://jaeger:16686
    editable: false
    jsonData:
      tracesToLogsV2:
        datasourceUid: muster-loki
        spanStartTimeShift: -1m
        spanEndTimeShift: 1m
        customQuery: true
        query: '{service_name=~".+"} |= "$${__span.traceId}"'
