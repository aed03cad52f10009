{{/*
A strategic merge patch that makes the Node program of a Deployment or StatefulSet a member. It sets no NODE_OPTIONS,
because that would replace those of the pod and of its image. A launcher that is first on the PATH appends to them.
*/}}
{{- define "muster.agentPatch" -}}
spec:
  template:
    spec:
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      volumes: [{ name: muster, emptyDir: {} }]
      initContainers:
        - name: muster
          image: {{ include "muster.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [cp, -f, /opt/muster/register.cjs, /opt/muster/node, /muster]
          volumeMounts: [{ name: muster, mountPath: /muster }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      containers:
        - name: my-service
          volumeMounts:
            - { name: muster, mountPath: /muster, readOnly: true }
            - { name: muster, mountPath: /usr/local/sbin/node, subPath: node, readOnly: true }
          env:
            - { name: MUSTER_SERVICE, value: my-service }
            {{- include "muster.patchEnv" . | nindent 12 }}
{{- end }}

{{/*
A strategic merge patch that adds a sidecar, which reads the OpenTelemetry spans of a program in another language.
The notes indent it, because users' scripts cut out the first patch by its unindented `spec:`.
*/}}
{{- define "muster.spansPatch" -}}
spec:
  template:
    spec:
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets:
        {{- range . }}
        - name: {{ quote . }}
        {{- end }}
      {{- end }}
      containers:
        - name: my-service
          env:
            - { name: OTEL_EXPORTER_OTLP_ENDPOINT, value: 'http://127.0.0.1:4318' }
            - { name: OTEL_BSP_SCHEDULE_DELAY, value: '1000' }
        - name: muster
          image: {{ include "muster.image" . | quote }}
          args: [muster, run, --spans, --service, my-service, --port, '8000',
            --tag, 'pod=$(MUSTER_NODE_ID)', --tag, 'namespace=$(POD_NAMESPACE)', --tag, 'host=$(NODE_NAME)']
          resources: { requests: { cpu: 50m, memory: 128Mi }, limits: { memory: 256Mi } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          env:
            # If the program had an endpoint, give it to the sidecar, which passes everything on.
            # - { name: OTEL_EXPORTER_OTLP_ENDPOINT, value: 'http://my-collector:4318' }
            {{- include "muster.patchEnv" . | nindent 12 }}
{{- end }}

{{/* The variables by which a container names its pod, and finds the coordinators. */}}
{{- define "muster.patchEnv" -}}
- { name: MUSTER_NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
- { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
- { name: NODE_NAME, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
- { name: POD_TEMPLATE_HASH, valueFrom: { fieldRef: { fieldPath: "metadata.labels['pod-template-hash']" } } }
- { name: CONTROLLER_REVISION_HASH, valueFrom: { fieldRef: { fieldPath: "metadata.labels['controller-revision-hash']" } } }
- { name: MUSTER_NODE_TAGS, value: 'pod=$(MUSTER_NODE_ID),namespace=$(POD_NAMESPACE),host=$(NODE_NAME)' }
{{- with .Values.probePort }}
- { name: MUSTER_NODE_PROBE_PORT, value: {{ squote . }} }
{{- end }}
- { name: MUSTER_TOKEN, valueFrom: { secretKeyRef: { name: {{ include "muster.secretName" . }}, key: agent-token, optional: true } } }
- name: MUSTER_CLUSTER_COORDINATORS
  value: {{ include "muster.coordinatorUrls" (list . (printf ".%s" .Release.Namespace)) }}
{{- end }}
