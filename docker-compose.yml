# Muster on real Kafka, PostgreSQL and Redis, watched by Prometheus and Grafana.
#   docker compose up -d --build --wait     http://localhost:8080/cluster/status, http://localhost:3000 (admin/admin)
#   docker compose up -d --scale producer=3
#   docker compose run --rm secrets show    passwords, tokens and addresses, for programs outside of the containers
name: muster

x-bounded-logs: &bounded-logs
  driver: json-file
  options: { max-size: 10m, max-file: '3' }

# `npm run release` writes the version here, so that an upgraded checkout builds an image of its own.
x-service: &service
  image: ${MUSTER_IMAGE:-muster:2.0.1-dev}
  # `secrets` builds or pulls it for all.
  pull_policy: never
  entrypoint: [docker/start.sh]
  init: true
  restart: unless-stopped
  # A service gives itself 10 s to leave in order.
  stop_grace_period: 15s
  mem_limit: 256m
  cap_drop: [ALL]
  security_opt: [no-new-privileges:true]
  logging: *bounded-logs
  # A service that runs on this machine, outside of the containers, is reached under this name.
  extra_hosts: ['host.docker.internal:host-gateway']

# The address of every published port, also of docker-compose.full.yml. Any other than loopback requires tokens.
x-access: &access
  BINDS: >-
    GATEWAY_BIND=${GATEWAY_BIND:-127.0.0.1} COORDINATOR_HOST=${COORDINATOR_HOST:-127.0.0.1}
    PRODUCER_BIND=${PRODUCER_BIND:-127.0.0.1} CONSUMER_BIND=${CONSUMER_BIND:-127.0.0.1}
    KAFKA_BIND=${KAFKA_BIND:-127.0.0.1} POSTGRES_BIND=${POSTGRES_BIND:-127.0.0.1} REDIS_BIND=${REDIS_BIND:-127.0.0.1}
    PROMETHEUS_BIND=${PROMETHEUS_BIND:-127.0.0.1} GRAFANA_BIND=${GRAFANA_BIND:-127.0.0.1}
    JAEGER_BIND=${JAEGER_BIND:-127.0.0.1} LOKI_BIND=${LOKI_BIND:-127.0.0.1}
    ALERTMANAGER_BIND=${ALERTMANAGER_BIND:-127.0.0.1}
  REQUIRE_TOKENS: ${REQUIRE_TOKENS:-}

x-environment: &environment
  <<: *access
  KAFKA_BROKERS: kafka:9092
  MUSTER_CLUSTER_COORDINATORS: http://coordinator-1:8081,http://coordinator-2:8081,http://coordinator-3:8081
  MUSTER_LOG_LEVEL: ${MUSTER_LOG_LEVEL:-info}
  MUSTER_HEARTBEAT_INTERVAL_MS: ${MUSTER_HEARTBEAT_INTERVAL_MS:-1000}
  MUSTER_FAILURE_TIMEOUT_MS: ${MUSTER_FAILURE_TIMEOUT_MS:-15000}
  MUSTER_PHI_THRESHOLD: ${MUSTER_PHI_THRESHOLD:-8}
  MUSTER_STABILISATION_PERIOD_MS: ${MUSTER_STABILISATION_PERIOD_MS:-30000}
  MUSTER_GOSSIP_ENABLED: ${MUSTER_GOSSIP_ENABLED:-true}
  MUSTER_GOSSIP_FANOUT: ${MUSTER_GOSSIP_FANOUT:-3}
  MUSTER_GOSSIP_KEY_FILE: /run/muster/gossip/key
  MUSTER_GOSSIP_JOIN: gateway,producer

x-coordinator-environment: &coordinator-environment
  <<: *environment
  MUSTER_GROUPS_KAFKA: kafka:9092
  MUSTER_GROUPS_REMOVE_CRASHED: 'true'
  MUSTER_NOTIFY_WEBHOOK_URL: ${MUSTER_NOTIFY_WEBHOOK_URL:-}
  MUSTER_NOTIFY_WEBHOOK_SECRET: ${MUSTER_NOTIFY_WEBHOOK_SECRET:-}
  MUSTER_NOTIFY_SLACK_URL: ${MUSTER_NOTIFY_SLACK_URL:-}
  MUSTER_NOTIFY_TEAMS_URL: ${MUSTER_NOTIFY_TEAMS_URL:-}
  MUSTER_NOTIFY_DISCORD_URL: ${MUSTER_NOTIFY_DISCORD_URL:-}
  MUSTER_NOTIFY_GOOGLE_CHAT_URL: ${MUSTER_NOTIFY_GOOGLE_CHAT_URL:-}
  MUSTER_NOTIFY_ALERTMANAGER_URL: ${MUSTER_NOTIFY_ALERTMANAGER_URL:-}
  MUSTER_NOTIFY_ALIVE_URL: ${MUSTER_NOTIFY_ALIVE_URL:-}
  MUSTER_NOTIFY_PAGE_URL: ${MUSTER_NOTIFY_PAGE_URL:-http://localhost:${GATEWAY_PORT:-8080}}
  MUSTER_PROBLEMS_MIN_MEMBERS: ${MUSTER_PROBLEMS_MIN_MEMBERS:-}
  # Passed on only if they are set, because an older image refuses their names.
  MUSTER_NOTIFY_SMTP_URL:
  MUSTER_NOTIFY_SMTP_PASSWORD:
  MUSTER_NOTIFY_EMAIL_FROM:
  MUSTER_NOTIFY_EMAIL_TO:
  MUSTER_NOTIFY_PAGERDUTY_KEY:
  MUSTER_NOTIFY_PAGERDUTY_URL:
  MUSTER_NOTIFY_RECEIVERS:
  MUSTER_NOTIFY_LINKS:
  MUSTER_HTTP_PORT: 8081
  MUSTER_RAFT_PORT: 7081
  MUSTER_RAFT_EXPECT: 3
  MUSTER_CLUSTER_SECRET_FILE: /run/muster/cluster/secret

x-coordinator: &coordinator
  <<: *service
  command: [apps/coordinator/dist/main.js]
  mem_limit: 384m
  networks: { default: { aliases: [coordinator] } }
  depends_on:
    kafka: { condition: service_healthy }
    secrets: { condition: service_completed_successfully }

services:
  # Makes what services share and nobody else may know, at the first start. It fails if a port would give data away.
  secrets:
    <<: *service
    # Only here: compose labels an image with the service that builds it, and would recreate the containers of the others.
    build: { context: ., dockerfile: docker/Dockerfile, tags: ['muster:local'] }
    pull_policy: missing
    entrypoint: [node, docker/secrets.mjs]
    restart: 'no'
    healthcheck: { disable: true }
    environment:
      <<: *access
      PUBLISH_WITHOUT_LOGIN: ${PUBLISH_WITHOUT_LOGIN:-}
      GRAFANA_PASSWORD: ${GRAFANA_PASSWORD:-admin}
      MUSTER_CLUSTER_SECRET: ${MUSTER_CLUSTER_SECRET:-}
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-}
      REDIS_PASSWORD: ${REDIS_PASSWORD:-}
      COORDINATORS_OUTSIDE: http://${COORDINATOR_HOST:-127.0.0.1}:${COORDINATOR_1_PORT:-8381},http://${COORDINATOR_HOST:-127.0.0.1}:${COORDINATOR_2_PORT:-8181},http://${COORDINATOR_HOST:-127.0.0.1}:${COORDINATOR_3_PORT:-8281}
      KAFKA_OUTSIDE: ${KAFKA_BIND:-127.0.0.1}:${KAFKA_PORT:-9092}
      POSTGRES_OUTSIDE: 127.0.0.1:${POSTGRES_PORT:-5432}
      GATEWAY_OUTSIDE: http://${GATEWAY_BIND:-127.0.0.1}:${GATEWAY_PORT:-8080}
      REDIS_OUTSIDE: 127.0.0.1:${REDIS_PORT:-6379}
      STACK_INTERFACE: eth0
    volumes:
      - cluster-secrets:/run/muster/cluster
      - gossip-secrets:/run/muster/gossip
      - database-secrets:/run/muster/database
      - redis-secrets:/run/muster/redis
      - access-secrets:/run/muster/access
      - metrics-secrets:/run/muster/metrics
      - accounts:/run/muster/accounts
      # Tells whether this stack is older than its secrets.
      - postgres-data:/old/postgres:ro

  coordinator-1:
    <<: *coordinator
    hostname: coordinator-1
    environment: { <<: *coordinator-environment, MUSTER_NODE_ID: coordinator-1, MUSTER_NODE_ZONE: zone-a }
    ports: ['${COORDINATOR_HOST:-127.0.0.1}:${COORDINATOR_1_PORT:-8381}:8081']
    volumes:
      [
        'coordinator-1-data:/var/lib/muster',
        'cluster-secrets:/run/muster/cluster:ro',
        'gossip-secrets:/run/muster/gossip:ro',
        'access-secrets:/run/muster/access:ro',
      ]

  coordinator-2:
    <<: *coordinator
    hostname: coordinator-2
    environment: { <<: *coordinator-environment, MUSTER_NODE_ID: coordinator-2, MUSTER_NODE_ZONE: zone-b }
    ports: ['${COORDINATOR_HOST:-127.0.0.1}:${COORDINATOR_2_PORT:-8181}:8081']
    volumes:
      [
        'coordinator-2-data:/var/lib/muster',
        'cluster-secrets:/run/muster/cluster:ro',
        'gossip-secrets:/run/muster/gossip:ro',
        'access-secrets:/run/muster/access:ro',
      ]

  coordinator-3:
    <<: *coordinator
    hostname: coordinator-3
    environment: { <<: *coordinator-environment, MUSTER_NODE_ID: coordinator-3, MUSTER_NODE_ZONE: zone-c }
    ports: ['${COORDINATOR_HOST:-127.0.0.1}:${COORDINATOR_3_PORT:-8281}:8081']
    volumes:
      [
        'coordinator-3-data:/var/lib/muster',
        'cluster-secrets:/run/muster/cluster:ro',
        'gossip-secrets:/run/muster/gossip:ro',
        'access-secrets:/run/muster/access:ro',
      ]

  producer:
    <<: *service
    # Node would let garbage grow to the whole `mem_limit`; request bodies and buffers need the rest.
    command: [--max-old-space-size=128, apps/producer/dist/main.js]
    mem_limit: 384m
    environment:
      <<: *environment
      MUSTER_HTTP_PORT: 8082
      MUSTER_PRODUCER_RATE_PER_SECOND: ${MUSTER_PRODUCER_RATE_PER_SECOND:-5}
    deploy: { replicas: 2 }
    volumes: ['gossip-secrets:/run/muster/gossip:ro', 'access-secrets:/run/muster/access:ro']
    depends_on:
      secrets: { condition: service_completed_successfully }
      kafka: { condition: service_healthy }

  consumer:
    <<: *service
    # The largest queries at once keep about 120 MB of the heap alive.
    command: [--max-old-space-size=192, apps/consumer/dist/main.js]
    mem_limit: 512m
    environment:
      <<: *environment
      MUSTER_HTTP_PORT: 8083
      # A database that is there already keeps everything, until the other one of these is set.
      MUSTER_CONSUMER_NEW_LOGS_KEEP_HOURS: 72
      MUSTER_CONSUMER_LOGS_KEEP_HOURS: ${MUSTER_CONSUMER_LOGS_KEEP_HOURS:-}
    deploy: { replicas: 2 }
    volumes:
      [
        'database-secrets:/run/muster/database:ro',
        'gossip-secrets:/run/muster/gossip:ro',
        'access-secrets:/run/muster/access:ro',
      ]
    depends_on:
      kafka: { condition: service_healthy }
      postgres: { condition: service_healthy }

  gateway:
    <<: *service
    command: [apps/gateway/dist/main.js]
    # It takes as many open requests as this memory holds: about 7,000.
    mem_limit: 512m
    # Its requests may finish within `gateway.headersTimeoutMs`.
    stop_grace_period: 70s
    environment:
      <<: *environment
      MUSTER_HTTP_PORT: 8080
      # Who may sign in, the same at all gateways.
      MUSTER_ACCOUNTS_USERS_FILE: /run/muster/accounts/users
      # Only HAProxy reaches them, from a network that Docker chooses.
      MUSTER_ACCOUNTS_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    deploy: { replicas: 2 }
    networks: { default: { aliases: [any-gateway] } }
    volumes:
      [
        'redis-secrets:/run/muster/redis:ro',
        'accounts:/run/muster/accounts',
        'gossip-secrets:/run/muster/gossip:ro',
        'access-secrets:/run/muster/access:ro',
      ]
    depends_on:
      kafka: { condition: service_healthy }
      redis: { condition: service_healthy }

  # What this machine reaches of the services above, however many replicas they have.
  haproxy:
    image: haproxy:3.2
    restart: unless-stopped
    stop_grace_period: 5s
    mem_limit: 256m
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    logging: *bounded-logs
    command: [haproxy, -f, /usr/local/etc/haproxy/haproxy.cfg, -f, /usr/local/etc/haproxy/members.cfg]
    ports:
      - '${GATEWAY_BIND:-127.0.0.1}:${GATEWAY_PORT:-8080}:8080'
      - '${COORDINATOR_HOST:-127.0.0.1}:${COORDINATOR_PORT:-8081}:8081'
      - '${PRODUCER_BIND:-127.0.0.1}:${PRODUCER_PORT:-8082}:8082'
      - '${CONSUMER_BIND:-127.0.0.1}:${CONSUMER_PORT:-8083}:8083'
    volumes: ['./docker/haproxy:/usr/local/etc/haproxy:ro']
    depends_on:
      gateway: { condition: service_healthy }
      # In older stacks it had the port that is taken here.
      coordinator-1: { condition: service_started }
    # Whether it reaches a gateway.
    healthcheck:
      {
        test:
          [
            CMD,
            bash,
            -c,
            'exec 3<>/dev/tcp/127.0.0.1/8080 && printf "GET /api/cluster/health HTTP/1.0\r\n\r\n" >&3 && grep -q "^HTTP/1.. 200 " <&3',
          ],
        interval: 3s,
        timeout: 3s,
        retries: 5,
        start_period: 30s,
      }

  kafka:
    image: apache/kafka:4.3.2
    restart: unless-stopped
    stop_grace_period: 30s
    mem_limit: 1g
    logging: *bounded-logs
    environment:
      CLUSTER_ID: bXVzdGVyLWNvbXBvc2UtMA
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      # Brokers tell their clients where to go on: those outside of the containers have a listener of their own.
      KAFKA_LISTENERS: PLAINTEXT://:9092,OUTSIDE://:9094,CONTROLLER://localhost:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,OUTSIDE://${KAFKA_BIND:-127.0.0.1}:${KAFKA_PORT:-9092}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: PLAINTEXT:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: 'false'
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      # Only the quick compiler runs, because the optimising one competes with the services for CPU after every start.
      KAFKA_HEAP_OPTS: -Xms256m -Xmx512m -XX:TieredStopAtLevel=1
    ports: ['${KAFKA_BIND:-127.0.0.1}:${KAFKA_PORT:-9092}:9094']
    volumes: ['kafka-data:/var/lib/kafka/data']
    depends_on: { secrets: { condition: service_completed_successfully } }
    # The port opens when the broker serves; a check by Kafka's own tools would start a JVM every time.
    healthcheck:
      {
        test: [CMD, bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/9092'],
        interval: 3s,
        timeout: 3s,
        retries: 5,
        start_period: 300s,
      }

  postgres:
    image: postgres:17-alpine
    restart: unless-stopped
    stop_grace_period: 30s
    mem_limit: 512m
    shm_size: 128m
    logging: *bounded-logs
    environment:
      POSTGRES_USER: muster
      POSTGRES_PASSWORD_FILE: /run/muster/database/password
      POSTGRES_DB: muster
    ports: ['${POSTGRES_BIND:-127.0.0.1}:${POSTGRES_PORT:-5432}:5432']
    volumes: ['postgres-data:/var/lib/postgresql/data', 'database-secrets:/run/muster/database:ro']
    depends_on: { secrets: { condition: service_completed_successfully } }
    # Over TCP: the server that sets up a new database listens on its socket only.
    healthcheck:
      {
        test: [CMD, pg_isready, -h, 127.0.0.1, -U, muster, -d, muster],
        interval: 3s,
        timeout: 3s,
        retries: 5,
        start_period: 300s,
      }

  redis:
    image: redis:8-alpine
    restart: unless-stopped
    stop_grace_period: 10s
    # Twice `maxmemory`, for what changes while the append-only file is written anew.
    mem_limit: 256m
    logging: *bounded-logs
    # Holds sessions: when it is full it refuses more, and never drops one.
    command:
      [
        redis-server,
        /run/muster/redis/redis.conf,
        --appendonly,
        'yes',
        --maxmemory,
        96mb,
        --maxmemory-policy,
        noeviction,
      ]
    ports: ['${REDIS_BIND:-127.0.0.1}:${REDIS_PORT:-6379}:6379']
    volumes: ['redis-data:/data', 'redis-secrets:/run/muster/redis:ro']
    depends_on: { secrets: { condition: service_completed_successfully } }
    # Not before its data is loaded.
    healthcheck:
      {
        test:
          [CMD-SHELL, 'REDISCLI_AUTH=$$(cat /run/muster/redis/password) redis-cli -h 127.0.0.1 ping | grep -q PONG'],
        interval: 3s,
        timeout: 3s,
        retries: 5,
        start_period: 300s,
      }

  prometheus:
    image: prom/prometheus:v3.13.5
    restart: unless-stopped
    stop_grace_period: 20s
    mem_limit: 512m
    logging: *bounded-logs
    # The token of PROMETHEUS_TOKEN_FILE comes before the one that `secrets` has made.
    entrypoint:
      - sh
      - -c
      - |
        token=/etc/prometheus/token
        if [ ! -s $$token ] && [ -s /run/muster/metrics/token ]; then token=/run/muster/metrics/token; fi
        ln -sf $$token /prometheus/token && exec /bin/prometheus "$$@"
      - prometheus
    command:
      [
        --config.file=/etc/prometheus/prometheus.yml,
        --storage.tsdb.path=/prometheus,
        --storage.tsdb.retention.time=7d,
        --storage.tsdb.retention.size=2GB,
      ]
    ports: ['${PROMETHEUS_BIND:-127.0.0.1}:${PROMETHEUS_PORT:-9090}:9090']
    volumes:
      - ./docker/prometheus:/etc/prometheus:ro
      - ${PROMETHEUS_TOKEN_FILE:-./docker/prometheus/token}:/etc/prometheus/token:ro
      - metrics-secrets:/run/muster/metrics:ro
      - prometheus-data:/prometheus
    depends_on: { secrets: { condition: service_completed_successfully } }
    healthcheck:
      {
        test: [CMD, wget, -q, -O, /dev/null, 'http://127.0.0.1:9090/-/ready'],
        interval: 5s,
        timeout: 3s,
        retries: 5,
        start_period: 30s,
      }

  grafana:
    image: grafana/grafana:12.4.11
    restart: unless-stopped
    stop_grace_period: 10s
    mem_limit: 512m
    logging: *bounded-logs
    environment:
      GF_SECURITY_ADMIN_USER: admin
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:-admin}
      GF_USERS_ALLOW_SIGN_UP: 'false'
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/muster-overview.json
    ports: ['${GRAFANA_BIND:-127.0.0.1}:${GRAFANA_PORT:-3000}:3000']
    volumes:
      - ./docker/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./docker/grafana/dashboards:/etc/grafana/dashboards:ro
      - grafana-data:/var/lib/grafana
    depends_on: { prometheus: { condition: service_healthy } }
    healthcheck:
      {
        test: [CMD, wget, -q, -O, /dev/null, 'http://127.0.0.1:3000/api/health'],
        interval: 5s,
        timeout: 3s,
        retries: 5,
        start_period: 300s,
      }

volumes:
  cluster-secrets:
  gossip-secrets:
  database-secrets:
  redis-secrets:
  access-secrets:
  metrics-secrets:
  accounts:
  coordinator-1-data:
  coordinator-2-data:
  coordinator-3-data:
  kafka-data:
  postgres-data:
  redis-data:
  prometheus-data:
  grafana-data:
