{{- $monitoring := .Values.monitoring }}
{{- $labels := include "muster.releaseLabels" . | fromYaml }}
{{- /* The generated files select series by this label, with MUSTER_RELEASE in the place of its value. */}}
{{- $release := printf "%s/%s" .Release.Namespace .Release.Name }}
{{- if $monitoring.podMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ merge dict $labels $monitoring.podMonitor.labels | toJson }}
spec:
  selector:
    {{- include "muster.ownPods" . | nindent 4 }}
  # The dashboards take `job` for the name of the service.
  jobLabel: app.kubernetes.io/component
  podMetricsEndpoints:
    - port: http
      path: /metrics
      {{- if ne (dig "access" "openMetrics" false (.Values.config | default dict) | toString) "true" }}
      authorization: { credentials: { name: {{ include "muster.secretName" . }}, key: metrics-token } }
      {{- end }}
      interval: {{ $monitoring.podMonitor.interval }}
      relabelings: [{ action: replace, targetLabel: muster_release, replacement: {{ quote $release }} }]
{{- end }}
{{- if $monitoring.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{ merge dict $labels $monitoring.prometheusRule.labels | toJson }}
spec:
  groups:
    {{- range (.Files.Get "files/generated/alerts.json" | replace "MUSTER_RELEASE" $release | fromJson).groups }}
    {{- range .rules }}
    {{- $_ := merge .labels (dict "muster_release" $release "namespace" $.Release.Namespace) }}
    {{- end }}
    # The rules silence each other, and are tested at this interval.
    - {{ merge . (dict "interval" "5s") | toJson }}
    {{- end }}
{{- end }}
{{- if $monitoring.dashboards.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboards
  labels: {{ merge dict $labels $monitoring.dashboards.labels | toJson }}
  annotations: {{ toJson $monitoring.dashboards.annotations }}
data:
  {{- /* Grafana knows a dashboard by its uid of at most 40 characters, and its sidecar by the name of the file. */}}
  {{- $suffix := sha256sum $release | trunc 8 }}
  {{- range $path, $_ := .Files.Glob "files/generated/muster-*.json" }}
  {{- $board := $.Files.Get $path | replace "MUSTER_RELEASE" $release | fromJson }}
  {{- $tag := printf "muster-%s" $suffix }}
  {{- range $board.links }}{{ $_ := set . "tags" (list $tag) }}{{ end }}
  {{- $_ := set $board "tags" (append $board.tags $tag) }}
  {{- $_ := set $board "title" (printf "%s (%s)" $board.title $release) }}
  {{- $_ := set $board "uid" (printf "%s-%s" $board.uid $suffix) }}
  {{ $board.uid }}.json: {{ toRawJson $board | replace "'" "''" | squote }}
  {{- end }}
{{- end }}
