{{- if include "muster.podNamespaces" . }}
{{- $role := printf "%s-%s-pod-facts" .Release.Namespace .Release.Name }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "muster.metadata" (list . "coordinator") | nindent 2 }}
automountServiceAccountToken: false
{{- range .Values.podFacts.namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $role }}
  namespace: {{ quote . }}
  labels:
    {{- include "muster.releaseLabels" $ | nindent 4 }}
rules:
  - { apiGroups: [''], resources: [pods], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $role }}
  namespace: {{ quote . }}
  labels:
    {{- include "muster.releaseLabels" $ | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ $.Release.Name }}-coordinator, namespace: {{ quote $.Release.Namespace }} }
{{- end }}
{{- end }}
