{{- if not .Values.secrets.existingSecret }}
{{- /* `lookup` finds nothing under `helm template`, so every rendering there has new values. */}}
{{- $kept := (lookup "v1" "Secret" .Release.Namespace .Release.Name).data | default dict }}
{{- $data := dict }}
{{- range list "cluster-secret" "operator-password" "operator-salt" "redis-password" }}
{{- $_ := set $data . (get $kept . | default (randAlphaNum 32 | b64enc)) }}
{{- end }}
{{- $lines := list }}
{{- range $name, $roles := merge (dict "metrics" (include "muster.metricsRoles" .)) (.Values.secrets.tokens | default dict) }}
{{- if $roles }}
{{- $key := printf "%s-token" $name }}
{{- $_ := set $data $key (get $kept $key | default (randAlphaNum 48 | b64enc)) }}
{{- $lines = append $lines (printf "%s %s\n" $roles (get $data $key | b64dec | trim)) }}
{{- end }}
{{- end }}
{{- $_ := set $data "roles" (join "" $lines | b64enc) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "muster.releaseLabels" . | nindent 4 }}
  annotations:
    # The volumes of the coordinators outlive `helm uninstall`, and so do the tokens that your services hold.
    helm.sh/resource-policy: keep
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}
{{- with include "muster.givenSecrets" . }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "muster.metadata" (list $ "values") | nindent 2 }}
data:
  {{- trim . | nindent 2 }}
{{- end }}
