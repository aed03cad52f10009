# Written by tools/kubernetes.mjs from kubernetes/chart. Change the chart, then run: npm run generate:kubernetes
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: muster-coordinator
  labels:
    app.kubernetes.io/name: muster-coordinator
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/part-of: muster
    app.kubernetes.io/instance: muster
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: muster-coordinator }
---
apiVersion: v1
kind: Service
metadata:
  name: muster-coordinator
  labels:
    app.kubernetes.io/name: muster-coordinator
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/part-of: muster
    app.kubernetes.io/instance: muster
spec:
  clusterIP: None
  # Coordinators find each other by name before they are ready, and answer reads without a majority.
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: muster-coordinator }
  ports:
    - { name: http, port: 8081, targetPort: http }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: muster-coordinator
  labels:
    app.kubernetes.io/name: muster-coordinator
    app.kubernetes.io/component: coordinator
    app.kubernetes.io/part-of: muster
    app.kubernetes.io/instance: muster
spec:
  serviceName: muster-coordinator
  replicas: 3
  # None is ready until all have formed the group, so they must start together.
  podManagementPolicy: Parallel
  # Time for a restarted coordinator to catch up before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: { app.kubernetes.io/name: muster-coordinator }
  template:
    metadata:
      labels:
        app.kubernetes.io/component: coordinator
        app.kubernetes.io/instance: muster
        app.kubernetes.io/name: muster-coordinator
        app.kubernetes.io/part-of: muster
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      terminationGracePeriodSeconds: 3630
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
          image: "muster:latest"
          imagePullPolicy: IfNotPresent
          args:
            - apps/coordinator/dist/main.js
          ports:
            - { name: http, containerPort: 8081 }
            - { name: raft, containerPort: 7081 }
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
            - name: MUSTER_CLUSTER_SECRET_FILE
              value: /etc/muster/cluster-secret
            - name: MUSTER_TOKEN
              valueFrom:
                secretKeyRef:
                  key: operator-token
                  name: muster
                  optional: true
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
            # The disruption budget counts ready pods. One that takes no part in Raft must not count.
            httpGet: { path: '/health/ready?also=quorum', port: http }
            periodSeconds: 3
            timeoutSeconds: 3
          # A rollout ignores the disruption budget, and deletes the last pod even while the first is not ready.
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - |
                    # Keeps a deleted coordinator running while the others are no majority without it. $1: the longest wait in seconds.
                    ready() {
                      timeout 5 bash -c 'exec 3<>"/dev/tcp/${1%:*}/${1##*:}" &&
                        printf "GET /health/ready?also=quorum HTTP/1.0\r\n\r\n" >&3 &&
                        read -r _ status _ <&3 && [ "$status" = 200 ]' - "${1#http://}" 2>/dev/null
                    }
                    IFS=, read -ra all <<<"$MUSTER_CLUSTER_COORDINATORS"
                    while ((${#all[@]} > 1 && SECONDS < $1)); do
                      own=0 others=0
                      for url in "${all[@]}"; do
                        ready "$url" || continue
                        if [[ $url == "http://$MUSTER_NODE_ID."* ]]; then own=1; else others=$((others + 1)); fi
                      done
                      # Without a majority there is none to keep. After an uninstall, its own name no longer resolves.
                      if ((own == 0 || others > ${#all[@]} / 2)); then
                        # Coordinators that were deleted together must all see each other ready, or the last two would wait.
                        sleep 2
                        exit 0
                      fi
                      sleep 1
                    done
                  - await-majority
                  - "3600"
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
        - name: secrets
          projected:
            sources:
              - secret:
                  name: muster
                  items:
                    - { key: roles, path: roles }
                    - { key: cluster-secret, path: cluster-secret }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ ReadWriteOnce ]
        resources:
          requests: { storage: 2Gi }
