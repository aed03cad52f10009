{{- with include "muster.givenSecrets" . }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "muster.metadata" (list $ "values") | nindent 2 }}
data:
  {{- trim . | nindent 2 }}
{{- end }}
