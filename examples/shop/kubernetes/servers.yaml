# PostgreSQL without a password, one Kafka broker, and a Job that creates the tables and the topic. For trials only.
apiVersion: v1
kind: Service
metadata: { name: db }
spec: { selector: { app.kubernetes.io/name: db }, ports: [{ port: 5432 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  selector: { matchLabels: { app.kubernetes.io/name: db } }
  template:
    metadata: { labels: { app.kubernetes.io/name: db } }
    spec:
      shareProcessNamespace: true
      enableServiceLinks: false
      securityContext:
        {
          runAsNonRoot: true,
          runAsUser: 70,
          fsGroup: 70,
          fsGroupChangePolicy: OnRootMismatch,
          seccompProfile: { type: RuntimeDefault },
        }
      containers:
        - name: db
          image: postgres:17-alpine
          env:
            - { name: POSTGRES_HOST_AUTH_METHOD, value: 'trust' }
            - { name: PGDATA, value: '/data/postgres' }
          readinessProbe: { tcpSocket: { port: 5432 }, periodSeconds: 2 }
          resources: { requests: { cpu: 50m } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }]
---
apiVersion: v1
kind: Service
metadata: { name: kafka }
spec: { selector: { app.kubernetes.io/name: kafka }, ports: [{ port: 9092 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: kafka }
spec:
  serviceName: kafka
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  selector: { matchLabels: { app.kubernetes.io/name: kafka } }
  template:
    metadata: { labels: { app.kubernetes.io/name: kafka } }
    spec:
      shareProcessNamespace: true
      enableServiceLinks: false
      securityContext: { runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: kafka
          image: apache/kafka:4.3.2
          env:
            - { name: KAFKA_NODE_ID, value: '1' }
            - { name: KAFKA_PROCESS_ROLES, value: 'broker,controller' }
            - { name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: '1@localhost:9093' }
            - { name: KAFKA_CONTROLLER_LISTENER_NAMES, value: 'CONTROLLER' }
            - { name: KAFKA_LISTENERS, value: 'PLAINTEXT://:9092,CONTROLLER://localhost:9093' }
            - { name: KAFKA_ADVERTISED_LISTENERS, value: 'PLAINTEXT://kafka:9092' }
            - { name: KAFKA_LOG_DIRS, value: '/data/kafka' }
            - { name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: '1' }
            - { name: KAFKA_HEAP_OPTS, value: '-Xmx512m -XX:TieredStopAtLevel=1' }
          readinessProbe: { tcpSocket: { port: 9092 }, periodSeconds: 2 }
          resources: { requests: { cpu: 50m } }
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }]
---
apiVersion: v1
kind: ConfigMap
metadata: { name: shop }
data:
  LISTEN_HOST: 0.0.0.0
  PORT: '3000'
  DATABASE_URL: postgres://postgres@db:5432/postgres
  KAFKA_BROKERS: kafka:9092
  CATALOG_URLS: http://catalog:3000
  ORDERS_URLS: http://orders:3000
---
apiVersion: batch/v1
kind: Job
metadata: { name: setup }
spec:
  activeDeadlineSeconds: 600
  template:
    spec:
      restartPolicy: Never
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: setup
          image: shop:local
          command: [sh, -c, 'until node dist/setup.js; do sleep 5; done']
          envFrom: [{ configMapRef: { name: shop } }]
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
