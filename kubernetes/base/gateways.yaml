# Written by tools/kubernetes.mjs from kubernetes/chart. Change the chart, then run: npm run generate:kubernetes
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: muster-gateway
  labels:
    app.kubernetes.io/name: muster-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: muster
    app.kubernetes.io/instance: muster
spec:
  replicas: 2
  minReadySeconds: 10
  progressDeadlineSeconds: 600
  strategy:
    rollingUpdate: { maxUnavailable: 0, maxSurge: 1 }
  selector:
    matchLabels: { app.kubernetes.io/name: muster-gateway }
  template:
    metadata:
      labels:
        app.kubernetes.io/component: gateway
        app.kubernetes.io/instance: muster
        app.kubernetes.io/name: muster-gateway
        app.kubernetes.io/part-of: muster
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      terminationGracePeriodSeconds: 75
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: muster-gateway }
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: muster-gateway }
      containers:
        - name: gateway
          image: "muster:latest"
          imagePullPolicy: IfNotPresent
          args:
            - apps/gateway/dist/main.js
          ports:
            - { name: http, containerPort: 8080 }
            - { name: probe, containerPort: 7070 }
          envFrom:
            - configMapRef: { name: muster }
          env:
            - name: MUSTER_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MUSTER_NODE_ADVERTISE_HOST
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: MUSTER_NODE_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: MUSTER_NODE_TAGS
              value: host=$(NODE_NAME),namespace=$(POD_NAMESPACE)
            - name: MUSTER_NODE_PROBE_PORT
              value: "7070"
            - name: MUSTER_ACCESS_ROLES_FILE
              value: /etc/muster/roles
            - name: MUSTER_ACCESS_TOKEN_FILE
              value: /etc/muster/gateway-token
            - name: MUSTER_ACCOUNTS_USERS_FILE
              value: /etc/muster/users
            - name: REDIS_URL
              valueFrom:
                secretKeyRef:
                  key: redis-url
                  name: muster
          startupProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 2
            failureThreshold: 90
            terminationGracePeriodSeconds: 30
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            timeoutSeconds: 5
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: { path: /api/cluster/health, port: http }
            periodSeconds: 3
            timeoutSeconds: 3
          # Requests still arrive while the Service learns that the pod is stopping.
          lifecycle:
            preStop: { exec: { command: [ sleep, '5' ] } }
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 250m
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ ALL ] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/muster }
            - { name: secrets, mountPath: /etc/muster }
      volumes:
        - { name: data, emptyDir: {} }
        - name: secrets
          projected:
            sources:
              - secret:
                  name: muster
                  items:
                    - { key: roles, path: roles }
                    - { key: gateway-token, path: gateway-token }
                    - { key: users, path: users }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: muster-gateway
  labels:
    app.kubernetes.io/name: muster-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: muster
    app.kubernetes.io/instance: muster
spec:
  maxUnavailable: 1
  # A pod that is not ready gets no requests, so it need not hold up a node drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: { app.kubernetes.io/name: muster-gateway }
---
apiVersion: v1
kind: Service
metadata:
  name: muster-gateway
  labels:
    app.kubernetes.io/name: muster-gateway
    app.kubernetes.io/component: gateway
    app.kubernetes.io/part-of: muster
    app.kubernetes.io/instance: muster
spec:
  type: ClusterIP
  selector: { app.kubernetes.io/name: muster-gateway }
  ports:
    - { name: http, port: 8080, targetPort: http }
