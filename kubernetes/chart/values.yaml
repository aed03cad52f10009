# The defaults are a trial: the chart then also runs one Kafka broker and one Redis, which keep nothing.
# docs/operating/kubernetes.md explains what to set for production.

image:
  repository: muster
  # Empty: the appVersion of the chart.
  tag: ''
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

coordinator:
  # 1, 3, 5 or 7. Remove a coordinator from its group before you lower this.
  replicas: 3
  # How long a deleted coordinator keeps running while the others are no majority without it. 0: not at all.
  waitForMajoritySeconds: 3600
  storage:
    size: 2Gi
    # Empty: the default storage class.
    className: ''
  # Memory is limited and CPU is not: a throttled process sends late heartbeats.
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 512Mi }
  # Each of the four components takes these, and also podLabels, podAnnotations, nodeSelector, tolerations and affinity.
  extraEnv: []

gateway:
  replicas: 2
  service:
    type: ClusterIP
    port: 8080
    annotations: {}
  # As in a routes file, such as { prefix: /shop, service: shop, allow: anyone }. Changes need no restart.
  routes: []
  # People and API keys besides `operator`: lines that `muster user add` has written.
  users: []
  resources:
    requests: { cpu: 250m, memory: 256Mi }
    limits: { memory: 512Mi }

# Producers take log records in.
producer:
  enabled: false
  replicas: 2
  resources:
    requests: { cpu: 100m, memory: 192Mi }
    limits: { memory: 384Mi }

# Consumers store log records and history. They need `database`.
consumer:
  enabled: false
  replicas: 2
  resources:
    requests: { cpu: 100m, memory: 192Mi }
    limits: { memory: 512Mi }

kafka:
  # Such as [kafka-1:9092, kafka-2:9092]. Empty: the trial broker.
  brokers: []
  tls:
    enabled: false
    # A Secret with the key ca.crt. Empty: public authorities.
    caSecret: ''
    # A Secret with the keys tls.crt and tls.key, for brokers that require a client certificate.
    clientSecret: ''
  sasl:
    # plain, scram-sha-256, scram-sha-512 or oauthbearer.
    mechanism: plain
    # Empty: no log-in.
    username: ''
    password: ''
    # Instead of `password`: a Secret with the key `password`.
    existingSecret: ''

redis:
  # Such as redis://:PASSWORD@redis:6379. With neither this nor existingSecret: the trial Redis.
  url: ''
  # A Secret with the key redis-url.
  existingSecret: ''

database:
  # Such as postgres://muster:PASSWORD@postgres:5432/muster.
  url: ''
  # A Secret with the key database-url.
  existingSecret: ''

# The chart keeps these in a Secret.
notifications:
  slackUrl: ''
  teamsUrl: ''
  discordUrl: ''
  googleChatUrl: ''
  webhookUrl: ''
  webhookSecret: ''
  alertmanagerUrl: ''
  aliveUrl: ''
  smtpUrl: ''
  smtpPassword: ''
  emailFrom: ''
  # Addresses, separated by commas.
  emailTo: ''
  pagerdutyKey: ''
  pagerdutyUrl: ''
  # Named receivers, such as { payments: { team: payments, emailTo: pay@example.com } }.
  receivers: {}
  # Instead: a Secret with any of the keys slack-url, teams-url, discord-url, google-chat-url, webhook-url,
  # webhook-secret, alertmanager-url, alive-url, smtp-url, smtp-password, email-from, email-to, pagerduty-key,
  # pagerduty-url and receivers (YAML or JSON).
  existingSecret: ''

secrets:
  # Empty: a Job makes the Secret at the first install, and keeps its values afterwards.
  existingSecret: ''
  # Names and roles. Each gets the key NAME-token in the Secret; null removes one. Prometheus always gets metrics-token.
  tokens:
    operator: operator
    gateway: agent,viewer,writer,gateway,service:gateway
    producer: agent,service:producer
    consumer: agent,viewer,service:consumer
    # May announce any service. In production, remove it and give each service its own: `billing: agent,service:billing`.
    agent: agent

# Any setting of docs/reference/configuration.md, such as { failure: { timeoutMs: 20000 } }. It is not kept secret.
config: {}
# For the containers of all four components, as in a pod.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# The ids of all pods; `runAsGroup` may be set too. null leaves one out: OpenShift assigns its own, and needs both null.
podSecurityContext:
  runAsUser: 1000
  fsGroup: 1000

# Where members answer probes. 0 takes any free port, which a NetworkPolicy cannot name.
probePort: 7070

# For clusters that do not copy the label topology.kubernetes.io/zone from nodes to pods: an init container reads it from the
# node. That takes a ClusterRole that may get nodes.
zoneFromNode: false

podFacts:
  # Coordinators ask Kubernetes why a member in one of these namespaces has ended: OOMKilled, exit code, eviction.
  # Each must exist, and gets a Role that may get pods. That right also shows the literal values of their variables.
  namespaces: []

upgrade:
  # How long a new gateway, producer or consumer waits for coordinators that still run another image. 0: not at all.
  waitForCoordinatorsSeconds: 480

priority:
  # The PriorityClass of all pods.
  className: ''
  # Whether the chart creates that class, with this value.
  create: false
  value: 1000000

# List the pods of your ingress controller in `config.accounts.proxies`, or your services see its address and plain HTTP.
ingress:
  enabled: false
  host: ''
  className: ''
  annotations: {}
  # The Secret with the certificate of `host`. Empty: plain HTTP.
  tlsSecret: ''

# Who may connect, as peers of a NetworkPolicy. Muster's own pods always may.
networkPolicy:
  enabled: false
  # Your services: to coordinators, producers and probe ports. The default is all pods of this namespace.
  members: [{ podSelector: {} }]
  # To gateways. Empty: everybody.
  gatewayClients: []
  # Prometheus: to all HTTP ports.
  monitoring: []

monitoring:
  # These two need the Prometheus Operator. `labels` are those by which your Prometheus selects them.
  podMonitor: { enabled: false, interval: 5s, labels: {} }
  prometheusRule: { enabled: false, labels: {} }
  # A ConfigMap for the dashboard sidecar of Grafana.
  dashboards: { enabled: false, labels: { grafana_dashboard: '1' }, annotations: {} }

trial:
  kafkaImage: apache/kafka:4.3.2
  redisImage: redis:8-alpine
