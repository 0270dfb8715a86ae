# A cluster on one machine: two balancers, a scaler that starts the servers, Prometheus and Grafana.
# docs/deploying.md explains it. config/policy.yaml refers to the network and a volume by this name.
name: hokmd

x-restricted: &restricted
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  restart: unless-stopped
  logging: {driver: local}
  depends_on:
    setup: {condition: service_completed_successfully}

# The image exists only for amd64. Other machines need an emulator, which Docker Desktop has.
x-image: &image
  image: ${HOKMD_IMAGE}
  platform: linux/amd64

x-node: &node
  <<: [*restricted, *image]
  stop_grace_period: 75s
  depends_on: &prerequisites
    setup: {condition: service_completed_successfully}
    database: {condition: service_healthy, required: false}
  environment:
    HOKMD_CONFIG: /etc/hokmd/hokmd.yaml
    HOKMD_STORE_URL_FILE: ${STORE_URL_FILE:-}

services:
  # Creates the secrets that are missing, and ends.
  setup:
    <<: *image
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    network_mode: none
    entrypoint: [/bin/sh, /compose/setup]
    healthcheck: {disable: true}
    tmpfs: [/var/lib/hokmd]
    volumes: [".:/compose:ro", "secrets:/secrets", "database-secrets:/database"]

  # Its password has a volume of its own, which the servers don't get.
  database:
    <<: *restricted
    profiles: [database]
    image: postgres:17-bookworm
    user: "999:999"
    environment:
      POSTGRES_USER: hokmd
      POSTGRES_PASSWORD_FILE: /database/password
    healthcheck: {test: [CMD, pg_isready, --host, 127.0.0.1, --username, hokmd], interval: 2s, retries: 60}
    tmpfs: ["/tmp:mode=1777", "/var/run/postgresql:uid=999"]
    volumes: ["database-secrets:/database:ro", "database:/var/lib/postgresql/data"]

  balancer-1:
    <<: *node
    command: [--mode, balancer, --name, balancer-1]
    ports: ["${BALANCER_1}:8080"]
    volumes: ["./config:/etc/hokmd:ro", "secrets:/secrets", "database-secrets:/database:ro", "balancer-1:/var/lib/hokmd"]

  balancer-2:
    <<: *node
    command: [--mode, balancer, --name, balancer-2]
    ports: ["${BALANCER_2}:8080"]
    volumes: ["./config:/etc/hokmd:ro", "secrets:/secrets", "database-secrets:/database:ro", "balancer-2:/var/lib/hokmd"]

  # The group of Docker's socket differs between machines. So the container starts as root, and
  # becomes the user hokmd with that group.
  scaler:
    <<: *node
    user: "0:10001"
    cap_add: [SETGID, SETUID]
    working_dir: /
    # The scaler stops before the servers, so that it does not replace them.
    depends_on:
      <<: *prerequisites
      server: {condition: service_started}
    entrypoint:
      - /bin/sh
      - -c
      - exec setpriv --reuid hokmd --groups "$$(stat -c %g /var/run/docker.sock)" tini -- hokmd "$$@"
      - scaler
    command: [--mode, scaler, --name, scaler]
    volumes:
      - ./config:/etc/hokmd:ro
      - secrets:/secrets
      - database-secrets:/database:ro
      - scaler:/var/lib/hokmd
      - ${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock

  # The scaler starts the containers of this service, as config/policy.yaml describes them. They stop
  # before the balancers, which store their rooms.
  server:
    <<: *image
    deploy: {replicas: 0}
    depends_on: [balancer-1, balancer-2]

  prometheus:
    <<: *restricted
    image: prom/prometheus:v3.5.0
    # This group may read the admin token.
    group_add: ["10001"]
    ports: ["127.0.0.1:9090:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring:/monitoring:ro
      - secrets:/secrets:ro
      - prometheus:/prometheus

  grafana:
    <<: *restricted
    image: grafana/grafana:12.1.0
    ports: ["127.0.0.1:3000:3000"]
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /secrets/grafana.password
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /monitoring/grafana-dashboard.json
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    tmpfs: [/tmp]
    volumes:
      - ./grafana/datasource.yaml:/etc/grafana/provisioning/datasources/hokmd.yaml:ro
      - ./grafana/dashboard.yaml:/etc/grafana/provisioning/dashboards/hokmd.yaml:ro
      - ../monitoring:/monitoring:ro
      - secrets:/secrets:ro
      - grafana:/var/lib/grafana

# Without IPv6 here, Docker's proxy would relay all players with IPv6 from one address, and they would share its limits.
networks:
  default:
    enable_ipv6: true
    ipam: {config: [{subnet: "fd68:6f6b:6d64::/64"}]}

volumes:
  secrets:
  database-secrets:
  database:
  balancer-1:
  balancer-2:
  scaler:
  prometheus:
  grafana:
