apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster-coordinator
spec:
  serviceName: muster-coordinator
  replicas: 3
  # None is ready until all three have formed the group, so they must start together.
  podManagementPolicy: Parallel
  # Time for a restarted coordinator to catch up before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: { app.kubernetes.io/name: muster-coordinator }
  template:
    metadata:
      labels: { app.kubernetes.io/name: muster-coordinator }
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app.kubernetes.io/name: muster-coordinator }
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: muster-coordinator }
      containers:
        - name: coordinator
          image: muster
          args: [apps/coordinator/dist/main.js]
          ports:
            - { name: http, containerPort: 8081 }
            - { name: raft, containerPort: 7081 }
          envFrom:
            - configMapRef: { name: muster }
          env:
            - name: MUSTER_NODE_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: MUSTER_NODE_ADVERTISE_HOST
              valueFrom: { fieldRef: { fieldPath: status.podIP } }
            - name: MUSTER_NODE_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
            - { name: MUSTER_NODE_TAGS, value: 'host=$(NODE_NAME)' }
            - { name: MUSTER_CLUSTER_SECRET_FILE, value: /etc/muster/cluster-secret }
            - { name: MUSTER_ACCESS_ROLES_FILE, value: /etc/muster/roles }
          startupProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 3
            timeoutSeconds: 3
          resources:
            requests: { cpu: 250m, memory: 256Mi }
            limits: { memory: 512Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/muster }
            - { name: secrets, mountPath: /etc/muster }
      volumes:
        - name: secrets
          secret:
            secretName: muster
            items:
              - { key: cluster-secret, path: cluster-secret }
              - { key: roles, path: roles }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 2Gi }
---
apiVersion: v1
kind: Service
metadata:
  name: muster-coordinator
spec:
  clusterIP: None
  # Coordinators find each other by name before they are ready.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: muster-coordinator }
  ports:
    - { name: http, port: 8081, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: muster-coordinator
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: muster-coordinator }
