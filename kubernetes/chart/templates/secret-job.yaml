{{- /*
A Job makes the Secret, because a template cannot read what exists under `helm template` and Argo CD. It runs before the
other resources: `helm install --wait` starts later hooks only when the pods are ready, and those need the Secret.
*/}}
{{- define "muster.secretHook" -}}
labels:
  {{- include "muster.labels" (list (first .) "secret") | nindent 2 }}
annotations:
  helm.sh/hook: pre-install,pre-upgrade,pre-rollback
  helm.sh/hook-weight: {{ last . | quote }}
  helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{/* The roles of each token, by its name, as JSON. */}}
{{- define "muster.tokenRoles" -}}
{{- $tokens := dict "metrics" "metrics" }}
{{- range $name, $roles := .Values.secrets.tokens }}{{ if $roles }}{{ $_ := set $tokens $name $roles }}{{ end }}{{ end -}}
{{ toJson $tokens }}
{{- end }}

{{- define "muster.secretJobSpec" -}}
backoffLimit: 3
# Without Helm nothing else deletes the Job, and the next `kubectl apply` must run it again.
ttlSecondsAfterFinished: 120
template:
  metadata:
    # The proxy of a service mesh would keep the pod from ending.
    labels: {{ merge (include "muster.labels" (list . "secret") | fromYaml) (dict "sidecar.istio.io/inject" "false") | toJson }}
    annotations: { linkerd.io/inject: disabled }
  spec:
    {{- include "muster.podSecurity" (list . 0) | nindent 4 }}
    {{- with pick .Values.coordinator "nodeSelector" "tolerations" }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
    serviceAccountName: {{ .Release.Name }}-secret
    restartPolicy: Never
    containers:
      - name: secret
        image: {{ include "muster.image" . | quote }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        command: [node, --input-type=module, --eval, {{ .Files.Get "files/write-secret.mjs" | toJson }}]
        env:
          - { name: SECRET, value: {{ dict "name" .Release.Name "labels" (include "muster.releaseLabels" . | fromYaml) | toJson | quote }} }
          - { name: TOKENS, value: {{ include "muster.tokenRoles" . | quote }} }
          - { name: API_FOLDER, value: /run/api }
          - { name: NODE_EXTRA_CA_CERTS, value: /run/api/ca.crt }
          - name: NAMESPACE
            valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
        resources:
          requests: { cpu: 10m, memory: 64Mi }
          limits: { memory: 128Mi }
        securityContext:
          {{- include "muster.containerSecurity" . | nindent 10 }}
        volumeMounts: [{ name: api, mountPath: /run/api, readOnly: true }]
    volumes:
      - name: api
        projected:
          sources:
            - serviceAccountToken: { path: token, expirationSeconds: 600 }
            - configMap: { name: kube-root-ca.crt }
{{- end }}

{{- if not .Values.secrets.existingSecret }}
{{- $name := printf "%s-secret" .Release.Name }}
{{- $spec := include "muster.secretJobSpec" . }}
# Argo CD and `helm diff` may compare no hooks. This list shows them a change of tokens, and the sync then runs the Job.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "muster.metadata" (list . "tokens") | nindent 2 }}
data: {{ include "muster.tokenRoles" . }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  {{- include "muster.secretHook" (list . -1) | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  {{- include "muster.secretHook" (list . -1) | nindent 2 }}
rules:
  - { apiGroups: [''], resources: [secrets], resourceNames: [{{ quote .Release.Name }}], verbs: [get, update] }
  # Kubernetes cannot limit this verb to a name.
  - { apiGroups: [''], resources: [secrets], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  {{- include "muster.secretHook" (list . 0) | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
# Without a namespace, the account is that of the binding's own, wherever the rendered chart is applied.
subjects: [{ kind: ServiceAccount, name: {{ $name }} }]
---
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so other values give it another name.
  name: {{ $name }}-{{ sha256sum $spec | trunc 8 }}
  {{- include "muster.secretHook" (list . 1) | nindent 2 }}
spec:
  {{- $spec | nindent 2 }}
{{- end }}
