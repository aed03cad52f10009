{{/* The pod of a component, and its parts. Each takes a list: the root context, then the name of the component. */}}

{{- define "muster.pod" -}}
{{- $root := first . }}
{{- $component := last . }}
{{- $own := get $root.Values $component -}}
metadata:
  labels:
    {{- merge (include "muster.labels" . | fromYaml) ($own.podLabels | default dict) | toYaml | nindent 4 }}
  annotations:
    # A change of what is read only at the start replaces the pods.
    checksum/settings: {{ include "muster.checksum" . | quote }}
    kubectl.kubernetes.io/default-container: {{ $component }}
    {{- with $own.podAnnotations }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "muster.podBasics" (list $root 0) | nindent 2 }}
  {{- if and (eq $component "coordinator") $own.waitForMajoritySeconds }}
  terminationGracePeriodSeconds: {{ add 30 $own.waitForMajoritySeconds }}
  {{- else if eq $component "gateway" }}
  terminationGracePeriodSeconds: {{ include "muster.gatewayGraceSeconds" $root }}
  {{- end }}
  {{- if and (eq $component "coordinator") (include "muster.podNamespaces" $root) }}
  serviceAccountName: {{ $root.Release.Name }}-coordinator
  {{- else if $root.Values.zoneFromNode }}
  serviceAccountName: {{ $root.Release.Name }}-zone
  {{- end }}
  {{- with pick $own "nodeSelector" "tolerations" "affinity" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  topologySpreadConstraints:
    - topologyKey: kubernetes.io/hostname
      maxSkew: 1
      {{- if eq $component "coordinator" }}
      whenUnsatisfiable: DoNotSchedule
      nodeTaintsPolicy: Honor
      {{- else }}
      whenUnsatisfiable: ScheduleAnyway
      {{- end }}
      labelSelector:
        matchLabels: { {{ include "muster.selector" . }} }
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: { {{ include "muster.selector" . }} }
  {{- with include "muster.initContainers" . }}
  initContainers:
    {{- trim . | nindent 4 }}
  {{- end }}
  containers:
    {{- include "muster.container" . | nindent 4 }}
  volumes:
    {{- include "muster.volumes" . | trim | nindent 4 }}
{{- end }}

{{- define "muster.checksum" -}}
{{- $root := first . }}
{{- $values := $root.Values }}
{{- $own := dict "coordinator" $values.notifications "gateway" (list $values.redis $values.gateway.users) "consumer" $values.database }}
{{- list (include "muster.config" $root) $values.kafka.brokers $values.coordinator.replicas (get $own (last .)) | toJson | sha256sum }}
{{- end }}

{{/* The longest time that a request may take, plus the pause before the stop and the gateway's last steps. Takes the root context. */}}
{{- define "muster.gatewayGraceSeconds" -}}
{{- $ms := dig "gateway" "headersTimeoutMs" 60000 (.Values.config | default dict) }}
{{- range concat .Values.extraEnv (.Values.gateway.extraEnv | default list) }}
{{- if eq .name "MUSTER_GATEWAY_HEADERS_TIMEOUT_MS" }}
{{- $ms = max $ms (.value | default 0) }}
{{- end }}
{{- end }}
{{- range .Values.gateway.routes }}
{{- $ms = max $ms (.headersTimeoutMs | default 0) }}
{{- end }}
{{- add 15 (div (add $ms 999) 1000) }}
{{- end }}

{{- define "muster.container" -}}
{{- $root := first . }}
{{- $values := $root.Values }}
{{- $component := last . }}
{{- $own := get $values $component }}
{{- $waits := and (eq $component "coordinator") $own.waitForMajoritySeconds -}}
- name: {{ $component }}
  image: {{ include "muster.image" $root | quote }}
  imagePullPolicy: {{ $values.image.pullPolicy }}
  args:
    {{- if has $component (list "producer" "consumer") }}
    # Node would let garbage grow to the memory limit. Request bodies and buffers need the rest.
    - --max-old-space-size-percentage=40
    {{- end }}
    - apps/{{ $component }}/dist/main.js
  ports:
    - { name: http, containerPort: {{ get (include "muster.components" $root | fromYaml) $component }} }
    {{- if eq $component "coordinator" }}
    - { name: raft, containerPort: 7081 }
    {{- end }}
    {{- with $values.probePort }}
    - { name: probe, containerPort: {{ . }} }
    {{- end }}
  envFrom:
    - configMapRef: { name: {{ $root.Release.Name }} }
  env:
    {{- include "muster.env" . | nindent 4 }}
  startupProbe:
    httpGet: { path: /health/live, port: http }
    periodSeconds: 2
    failureThreshold: 90
    {{- if or $waits (eq $component "gateway") }}
    terminationGracePeriodSeconds: 30
    {{- end }}
  livenessProbe:
    httpGet: { path: /health/live, port: http }
    timeoutSeconds: 5
    failureThreshold: 6
    {{- if or $waits (eq $component "gateway") }}
    terminationGracePeriodSeconds: 30
    {{- end }}
  readinessProbe:
    {{- if eq $component "coordinator" }}
    # The disruption budget counts ready pods. One that takes no part in Raft must not count.
    httpGet: { path: '/health/ready?also=quorum', port: http }
    {{- else }}
    httpGet: { path: {{ eq $component "gateway" | ternary "/api/cluster/health" "/health/ready" }}, port: http }
    {{- end }}
    periodSeconds: 3
    timeoutSeconds: 3
  {{- if has $component (list "gateway" "producer") }}
  # Requests still arrive while the Service learns that the pod is stopping.
  lifecycle:
    preStop: { exec: { command: [sleep, '5'] } }
  {{- else if $waits }}
  # A rollout ignores the disruption budget, and deletes the last pod even while the first is not ready.
  lifecycle:
    preStop:
      exec:
        command:
          - bash
          - -c
          - |
            {{- $root.Files.Get "files/await-majority.sh" | trim | nindent 12 }}
          - await-majority
          - {{ int $own.waitForMajoritySeconds | quote }}
  {{- end }}
  resources:
    {{- toYaml $own.resources | nindent 4 }}
  securityContext:
    {{- include "muster.containerSecurity" . | nindent 4 }}
  volumeMounts:
    - { name: data, mountPath: /var/lib/muster }
    - { name: secrets, mountPath: /etc/muster }
    {{- if include "muster.hasFiles" $root }}
    - { name: files, mountPath: /app/chart }
    {{- end }}
    {{- if $values.zoneFromNode }}
    - { name: zone, mountPath: /run/zone, readOnly: true }
    {{- end }}
    {{- if and (eq $component "coordinator") (include "muster.podNamespaces" $root) }}
    - { name: api, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
    {{- end }}
    {{- with $values.extraVolumeMounts }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}

{{/* Whether the ConfigMap RELEASE-files has anything to hold. */}}
{{- define "muster.hasFiles" -}}
{{- if or (include "muster.config" .) .Values.gateway.routes .Values.upgrade.waitForCoordinatorsSeconds (not .Values.secrets.existingSecret) }}true{{ end }}
{{- end }}

{{- define "muster.initContainers" -}}
{{- $root := first . }}
{{- $values := $root.Values }}
{{- $component := last . }}
{{- if $values.zoneFromNode }}
- name: zone
  image: {{ include "muster.image" $root | quote }}
  imagePullPolicy: {{ $values.image.pullPolicy }}
  args: [muster, zone, --out, /run/zone/zone]
  env:
    - name: NODE_NAME
      valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
  resources:
    {{- toYaml (get $values $component).resources | nindent 4 }}
  securityContext:
    {{- include "muster.containerSecurity" . | nindent 4 }}
  volumeMounts:
    - { name: zone, mountPath: /run/zone }
    - { name: api, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
{{- end }}
{{- $scripts := dict }}
{{- if and (ne $component "coordinator") $values.upgrade.waitForCoordinatorsSeconds }}
{{- $_ := set $scripts "await-coordinators" (list (include "muster.imageMark" $root) (toString (int $values.upgrade.waitForCoordinatorsSeconds)) (printf "/etc/muster/%s-token" $component)) }}
{{- end }}
{{- if and (eq $component "gateway") (not $values.secrets.existingSecret) }}
{{- $_ := set $scripts "write-users" (list "/etc/muster" "/app/chart/users" "/var/lib/muster/users") }}
{{- end }}
{{- range $name, $args := $scripts }}
- name: {{ $name }}
  image: {{ include "muster.image" $root | quote }}
  imagePullPolicy: {{ $values.image.pullPolicy }}
  args: {{ prepend $args (printf "chart/%s.mts" $name) | toJson }}
  envFrom:
    - configMapRef: { name: {{ $root.Release.Name }} }
  resources:
    {{- toYaml (get $values $component).resources | nindent 4 }}
  securityContext:
    {{- include "muster.containerSecurity" . | nindent 4 }}
  volumeMounts:
    - { name: data, mountPath: /var/lib/muster }
    - { name: secrets, mountPath: /etc/muster }
    - { name: files, mountPath: /app/chart }
{{- end }}
{{- end }}

{{/* Each component sees only the secrets that it needs. */}}
{{- define "muster.volumes" -}}
{{- $root := first . }}
{{- $values := $root.Values }}
{{- $component := last . }}
{{- $keys := list "roles" (eq $component "coordinator" | ternary "cluster-secret" (printf "%s-token" $component)) }}
{{- if eq $component "gateway" }}
{{- $keys = concat $keys (empty $values.secrets.existingSecret | ternary (list "operator-password" "operator-salt") (list "users")) }}
{{- end }}
{{- if ne $component "coordinator" }}
- { name: data, emptyDir: {} }
{{- end }}
- name: secrets
  projected:
    sources:
      - secret:
          name: {{ include "muster.secretName" $root }}
          items:
            {{- range $keys }}
            - { key: {{ . }}, path: {{ . }} }
            {{- end }}
      {{- with $values.kafka.tls.caSecret }}
      - secret: { name: {{ . }}, items: [{ key: ca.crt, path: kafka-ca.crt }] }
      {{- end }}
      {{- with $values.kafka.tls.clientSecret }}
      - secret: { name: {{ . }}, items: [{ key: tls.crt, path: kafka.crt }, { key: tls.key, path: kafka.key }] }
      {{- end }}
      {{- if $values.kafka.sasl.username }}
      - secret:
          name: {{ $values.kafka.sasl.existingSecret | default (printf "%s-values" $root.Release.Name) }}
          items: [{ key: password, path: kafka-password }]
      {{- end }}
{{- if include "muster.hasFiles" $root }}
- { name: files, configMap: { name: {{ $root.Release.Name }}-files } }
{{- end }}
{{- if $values.zoneFromNode }}
- { name: zone, emptyDir: {} }
{{- end }}
{{- if or $values.zoneFromNode (and (eq $component "coordinator") (include "muster.podNamespaces" $root)) }}
- name: api
  projected:
    sources:
      - serviceAccountToken: { path: token, expirationSeconds: 600 }
      - configMap: { name: kube-root-ca.crt }
{{- end }}
{{- with $values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}
