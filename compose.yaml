# Three nodes behind HAProxy, on one machine: see docs/containers.md. It needs Docker 26 or later.
#   docker compose run --rm --build init    # once: writes the configuration, the secret and the certificates
#   docker compose up -d
#   docker compose run --rm bootstrap       # once: creates the cluster
name: boxoffice

x-boxoffice: &boxoffice
  image: boxoffice
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *boxoffice
  restart: unless-stopped
  stop_grace_period: 30s
  ulimits: {nofile: 65536}
  # Your settings, such as BOXOFFICE_MAIL__SMTP: see docs/settings.md.
  env_file: [{path: boxoffice.env, required: false}]

# Only the nodes' part of the volume. The key of the CA is beside it.
x-config: &config {type: volume, source: config, target: /etc/boxoffice, read_only: true, volume: {subpath: nodes}}

services:
  n1:
    <<: *node
    environment: {BOXOFFICE_NODE: "1"}
    volumes: [*config, "n1:/var/lib/boxoffice", "backups:/mnt/backups"]
    networks: {default: {ipv4_address: 172.30.74.11}}
  n2:
    <<: *node
    environment: {BOXOFFICE_NODE: "2"}
    volumes: [*config, "n2:/var/lib/boxoffice", "backups:/mnt/backups"]
    networks: {default: {ipv4_address: 172.30.74.12}}
  n3:
    <<: *node
    environment: {BOXOFFICE_NODE: "3"}
    volumes: [*config, "n3:/var/lib/boxoffice", "backups:/mnt/backups"]
    networks: {default: {ipv4_address: 172.30.74.13}}

  haproxy:
    image: haproxy:2.8
    restart: unless-stopped
    environment:
      NODE1: 172.30.74.11:7480
      NODE2: 172.30.74.12:7480
      NODE3: 172.30.74.13:7480
      HTTP: ":8080"
      NO_TLS: "1"
      UNPRIVILEGED: "1"
    ulimits: {nofile: 65536}
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["./ops/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    networks: {default: {ipv4_address: 172.30.74.10}}

  init:
    <<: *boxoffice
    build: {context: ., args: [BOXOFFICE_COMMIT]}
    profiles: [once]
    command: >-
      cluster init --dir /var/lib/boxoffice --shared --cluster boxoffice --node n1 --node n2 --node n3
      --config-dir /etc/boxoffice --data-dir /var/lib/boxoffice --backup-dir /mnt/backups
      --public-url http://localhost:8080 --proxy 172.30.74.10
    volumes: ["config:/var/lib/boxoffice"]

  # Never part of `up`: after the loss of all volumes, it would create an empty cluster where you need a restore.
  bootstrap:
    <<: *boxoffice
    profiles: [once]
    command: cluster bootstrap
    volumes: [*config]

volumes: {config: {}, backups: {}, n1: {}, n2: {}, n3: {}}

# Fixed addresses, because the nodes trust the proxy by its address.
networks:
  default:
    ipam:
      config: [{subnet: 172.30.74.0/24, ip_range: 172.30.74.128/25}]
