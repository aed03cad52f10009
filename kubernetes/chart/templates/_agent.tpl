{{/* A strategic merge patch that makes the Node program of a Deployment or StatefulSet a member. */}}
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
          command: [cp, -f, /opt/muster/register.cjs, /muster]
          volumeMounts: [{ name: muster, mountPath: /muster }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
      containers:
        - name: my-service
          volumeMounts: [{ name: muster, mountPath: /muster, readOnly: true }]
          env:
            - { name: NODE_OPTIONS, value: --require /muster/register.cjs } # add the options that you have now
            - { name: MUSTER_SERVICE, value: my-service }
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
