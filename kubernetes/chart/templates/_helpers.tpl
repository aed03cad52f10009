{{/* Helpers for one component take a list: the root context, then the name of the component. */}}

{{- define "muster.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* Short enough for a tag of a member. */}}
{{- define "muster.imageMark" -}}
{{ include "muster.image" . | sha256sum | trunc 12 }}
{{- end }}

{{- define "muster.secretName" -}}
{{ .Values.secrets.existingSecret | default .Release.Name }}
{{- end }}

{{/* The components that run Muster's image, with their HTTP ports. */}}
{{- define "muster.components" -}}
coordinator: 8081
gateway: 8080
{{- if .Values.producer.enabled }}
producer: 8082
{{- end }}
{{- if .Values.consumer.enabled }}
consumer: 8083
{{- end }}
{{- end }}

{{- define "muster.selector" -}}
app.kubernetes.io/name: {{ (first .).Release.Name }}-{{ last . }}
{{- end }}

{{- define "muster.releaseLabels" -}}
app.kubernetes.io/part-of: muster
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "muster.labels" -}}
{{ include "muster.selector" . }}
app.kubernetes.io/component: {{ last . }}
{{ include "muster.releaseLabels" (first .) }}
{{- end }}

{{- define "muster.metadata" -}}
name: {{ (first .).Release.Name }}-{{ last . }}
labels:
  {{- include "muster.labels" . | nindent 2 }}
{{- end }}

{{/* Selects the pods of all components, and not those of the trial servers. */}}
{{- define "muster.ownPods" -}}
matchLabels:
  {{- include "muster.releaseLabels" . | nindent 2 }}
matchExpressions:
  - { key: app.kubernetes.io/component, operator: In, values: [coordinator, gateway, producer, consumer] }
{{- end }}

{{/* Takes the root context, and what follows the name of the Service. */}}
{{- define "muster.coordinatorUrls" -}}
{{- $service := printf "%s-coordinator" (first .).Release.Name }}
{{- $urls := list }}
{{- range $at := until (int (first .).Values.coordinator.replicas) }}
{{- $urls = append $urls (printf "http://%s-%d.%s%s:8081" $service $at $service (last $)) }}
{{- end }}
{{- join "," $urls }}
{{- end }}

{{- define "muster.hasTrialRedis" -}}
{{ if not (or .Values.redis.url .Values.redis.existingSecret) }}true{{ end }}
{{- end }}

{{- define "muster.ingressUrl" -}}
http{{ if .Values.ingress.tlsSecret }}s{{ end }}://{{ .Values.ingress.host }}
{{- end }}

{{/* The settings file: what follows from other values, with `config` on top. Empty if there is nothing to set. */}}
{{- define "muster.config" -}}
{{- $config := dict }}
{{- if .Values.ingress.enabled }}
{{- $_ := set $config "http" (dict "names" (list .Values.ingress.host)) }}
{{- $_ := set $config "notify" (dict "pageUrl" (include "muster.ingressUrl" .)) }}
{{- end }}
{{- with mergeOverwrite $config (deepCopy .Values.config) }}{{ toYaml . }}{{ end }}
{{- end }}

{{/* The secrets among the values, by their keys in the Secret RELEASE-values. Empty if there are none. */}}
{{- define "muster.givenSecrets" -}}
{{- $given := dict "redis-url" .Values.redis.url "database-url" .Values.database.url "password" .Values.kafka.sasl.password }}
{{- range $name, $value := omit .Values.notifications "existingSecret" }}
{{- $_ := set $given (kebabcase $name) $value }}
{{- end }}
{{- range $key, $value := $given }}
{{- if $value }}
{{ $key }}: {{ kindIs "map" $value | ternary (toJson $value) $value | b64enc | quote }}
{{- end }}
{{- end }}
{{- end }}

{{- define "muster.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities: { drop: [ALL] }
{{- end }}

{{/* What all pods share but their priority. Takes the root context, and an id that replaces the default of 1000, or 0. */}}
{{- define "muster.podSecurity" -}}
{{- $values := (first .).Values -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  {{- /* `helm upgrade --reuse-values` brings no new defaults. */}}
  {{- $ids := hasKey $values "podSecurityContext" | ternary $values.podSecurityContext (dict "runAsUser" 1000 "fsGroup" 1000) }}
  {{- range $name := list "runAsUser" "runAsGroup" "fsGroup" }}
  {{- $id := index $ids $name }}
  {{- if not (kindIs "invalid" $id) }}
  {{ $name }}: {{ eq (int64 $id) 1000 | ternary (last $ | default 1000) (int64 $id) }}
  {{- end }}
  {{- end }}
  seccompProfile: { type: RuntimeDefault }
{{- with $values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The same with the priority. */}}
{{- define "muster.podBasics" -}}
{{ include "muster.podSecurity" . }}
{{- with (first .).Values.priority.className }}
priorityClassName: {{ quote . }}
{{- end }}
{{- end }}

{{/* The namespaces whose pods coordinators may get, separated by commas. `helm upgrade --reuse-values` brings no new defaults. */}}
{{- define "muster.podNamespaces" -}}
{{- (.Values.podFacts | default dict).namespaces | default list | join "," }}
{{- end }}
