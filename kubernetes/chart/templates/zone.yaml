{{- if .Values.zoneFromNode }}
{{- $role := printf "%s-%s-zone" .Release.Namespace .Release.Name }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "muster.metadata" (list . "zone") | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels:
    {{- include "muster.releaseLabels" . | nindent 4 }}
rules:
  - { apiGroups: [''], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels:
    {{- include "muster.releaseLabels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects:
  - { kind: ServiceAccount, name: {{ .Release.Name }}-zone, namespace: {{ quote .Release.Namespace }} }
  {{- if include "muster.podNamespaces" . }}
  - { kind: ServiceAccount, name: {{ .Release.Name }}-coordinator, namespace: {{ quote .Release.Namespace }} }
  {{- end }}
{{- end }}
