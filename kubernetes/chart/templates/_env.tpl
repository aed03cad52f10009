{{/* The variables of a component. Each helper takes a list: the root context, then the name of the component. */}}

{{/* A variable in `extraEnv` replaces ours: server-side apply refuses a name that occurs twice. */}}
{{- define "muster.env" -}}
{{- $values := (first .).Values }}
{{- $ours := printf "%s\n%s\n%s" (include "muster.memberEnv" .) (include "muster.kafkaEnv" .) (include (printf "muster.%sEnv" (last .)) .) | fromYamlArray }}
{{- $all := list }}
{{- $names := list }}
{{- range concat $ours $values.extraEnv ((get $values (last .)).extraEnv | default list) | reverse }}
{{- if not (has .name $names) }}
{{- $names = append $names .name }}
{{- $all = prepend $all . }}
{{- end }}
{{- end }}
{{- toYaml $all }}
{{- end }}

{{- define "muster.memberEnv" -}}
{{- $root := first . }}
- name: MUSTER_NODE_ID
  valueFrom: { fieldRef: { fieldPath: metadata.name } }
- name: MUSTER_NODE_ADVERTISE_HOST
  valueFrom: { fieldRef: { fieldPath: status.podIP } }
- name: MUSTER_NODE_ZONE
  valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
{{- if $root.Values.zoneFromNode }}
- { name: MUSTER_NODE_ZONE_FILE, value: /run/zone/zone }
{{- end }}
- name: POD_NAMESPACE
  valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
- name: NODE_NAME
  valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
- name: MUSTER_NODE_TAGS
  value: host=$(NODE_NAME),namespace=$(POD_NAMESPACE){{ if $root.Values.upgrade.waitForCoordinatorsSeconds }},image={{ include "muster.imageMark" $root }}{{ end }}
{{- with $root.Values.probePort }}
- { name: MUSTER_NODE_PROBE_PORT, value: {{ quote . }} }
{{- end }}
{{- if include "muster.config" $root }}
- { name: MUSTER_CONFIG, value: /app/chart/muster.yaml }
{{- end }}
- { name: MUSTER_ACCESS_ROLES_FILE, value: /etc/muster/roles }
{{- if ne (last .) "coordinator" }}
- { name: MUSTER_ACCESS_TOKEN_FILE, value: /etc/muster/{{ last . }}-token }
{{- end }}
{{- end }}

{{- define "muster.kafkaEnv" -}}
{{- $kafka := (first .).Values.kafka }}
{{- if $kafka.tls.enabled }}
- { name: MUSTER_KAFKA_TLS, value: 'true' }
{{- end }}
{{- if $kafka.tls.caSecret }}
- { name: MUSTER_KAFKA_TLS_CA_FILE, value: /etc/muster/kafka-ca.crt }
{{- end }}
{{- if $kafka.tls.clientSecret }}
- { name: MUSTER_KAFKA_TLS_CERT_FILE, value: /etc/muster/kafka.crt }
- { name: MUSTER_KAFKA_TLS_KEY_FILE, value: /etc/muster/kafka.key }
{{- end }}
{{- if $kafka.sasl.username }}
- { name: MUSTER_KAFKA_SASL_MECHANISM, value: {{ $kafka.sasl.mechanism }} }
- { name: MUSTER_KAFKA_USERNAME, value: {{ $kafka.sasl.username | replace "$" "$$" | quote }} }
- { name: MUSTER_KAFKA_PASSWORD_FILE, value: /etc/muster/kafka-password }
{{- end }}
{{- end }}

{{- define "muster.coordinatorEnv" -}}
{{- $root := first . }}
{{- $notifications := $root.Values.notifications }}
- { name: MUSTER_CLUSTER_SECRET_FILE, value: /etc/muster/cluster-secret }
{{- with include "muster.podNamespaces" $root }}
- { name: MUSTER_POD_FACTS_NAMESPACES, value: {{ quote . }} }
- { name: MUSTER_POD_FACTS_API_HOST, value: $(KUBERNETES_SERVICE_HOST) }
- { name: MUSTER_POD_FACTS_API_PORT, value: $(KUBERNETES_SERVICE_PORT) }
{{- end }}
# For `kubectl exec … muster`. The coordinator itself uses the secret of the cluster.
- name: MUSTER_TOKEN
  valueFrom: { secretKeyRef: { name: {{ include "muster.secretName" $root }}, key: operator-token, optional: true } }
{{- if and (compact (values $notifications)) (not $root.Values.ingress.enabled) (not (dig "notify" "pageUrl" "" $root.Values.config)) }}
# Links in messages lead to `kubectl port-forward`. No browser reaches the address of a pod.
- { name: MUSTER_NOTIFY_PAGE_URL, value: 'http://127.0.0.1:8080' }
{{- end }}
{{- range $name, $value := omit $notifications "existingSecret" }}
{{- if $value }}
- name: MUSTER_NOTIFY_{{ snakecase $name | upper }}
  valueFrom: { secretKeyRef: { name: {{ $root.Release.Name }}-values, key: {{ kebabcase $name }} } }
{{- else if $notifications.existingSecret }}
- name: MUSTER_NOTIFY_{{ snakecase $name | upper }}
  valueFrom: { secretKeyRef: { name: {{ $notifications.existingSecret }}, key: {{ kebabcase $name }}, optional: true } }
{{- end }}
{{- end }}
{{- end }}

{{- define "muster.gatewayEnv" -}}
{{- $root := first . }}
- name: MUSTER_ACCOUNTS_USERS_FILE
  value: {{ empty $root.Values.secrets.existingSecret | ternary "/var/lib/muster/users" "/etc/muster/users" }}
{{- if $root.Values.gateway.routes }}
- { name: MUSTER_GATEWAY_ROUTES_FILE, value: /app/chart/routes.yaml }
{{- end }}
{{- if include "muster.hasTrialRedis" $root }}
- name: REDIS_PASSWORD
  valueFrom: { secretKeyRef: { name: {{ include "muster.secretName" $root }}, key: redis-password } }
- { name: REDIS_URL, value: 'redis://:$(REDIS_PASSWORD)@{{ $root.Release.Name }}-redis:6379' }
{{- else }}
- name: REDIS_URL
  valueFrom:
    secretKeyRef:
      name: {{ $root.Values.redis.existingSecret | default (printf "%s-values" $root.Release.Name) }}
      key: redis-url
{{- end }}
{{- end }}

{{- define "muster.producerEnv" -}}
{{- end }}

{{- define "muster.consumerEnv" -}}
{{- $root := first . }}
- name: DATABASE_URL
  valueFrom:
    secretKeyRef:
      name: {{ $root.Values.database.existingSecret | default (printf "%s-values" $root.Release.Name) }}
      key: database-url
{{- end }}
