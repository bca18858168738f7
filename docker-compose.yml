# A cluster of three masters and three replicas at 127.0.0.1:7001 to 7006, and beside
# it a single server at 127.0.0.1:6379, each with its data in a volume:
#
#   docker compose up
#
# Only the single server, with a replica (port 6380), or with a cluster of four nodes
# in one container (port 7000):
#
#   docker compose up aikv
#   docker compose up aikv replica
#   docker compose up aikv cluster
#
# The ports are published on this machine only. Before you change that, set a
# password: --requirepass, and --masterauth for the replica. The six nodes take theirs
# from AIKV_PASSWORD.
#
# deploy/docker/high-availability.yml has a master with two replicas instead.
# docs/operating/containers.md says more.
name: aikv

x-credentials: &credentials credentials:/etc/aikv/credentials:ro

x-node: &node # The service `aikv` builds it.
  image: aikv
  pull_policy: never
  configs: [{ source: node, target: /etc/aikv/node.conf }]
  # The name of all nodes together, for clients in other containers.
  networks: { default: { aliases: [nodes] } }
  depends_on:
    credentials: { condition: service_completed_successfully }
    etcd1: { condition: service_started }
    etcd2: { condition: service_started }
    etcd3: { condition: service_started }
  restart: unless-stopped
  stop_grace_period: 2m
  healthcheck:
    # A node is ready when the cluster is formed and it is in sync. The image has no curl.
    test:
      - CMD
      - bash
      - -c
      - >-
          exec 3<>/dev/tcp/127.0.0.1/9121 &&
          printf 'GET /readyz HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3 &&
          head -n 1 <&3 | grep -q ' 200 '
    interval: 2s
    timeout: 5s
    start_period: 1m

x-etcd: &etcd
  image: aikv
  pull_policy: never
  user: "999:999"
  command: [/app/deploy/docker/etcd.sh]
  depends_on:
    credentials: { condition: service_completed_successfully }
  restart: unless-stopped

x-members: &members
  ETCD_INITIAL_CLUSTER: etcd1=https://etcd1:2381,etcd2=https://etcd2:2381,etcd3=https://etcd3:2381
  ETCDCTL_CACERT: /etc/aikv/credentials/authorities.crt
  ETCDCTL_CERT: /etc/aikv/credentials/own.crt
  ETCDCTL_KEY: /etc/aikv/credentials/own.key

services:
  aikv: &server
    image: aikv
    build: .
    command: [aikv-server, --appendonly, "yes", --protected-mode, "no"]
    ports: ["127.0.0.1:6379:6379"]
    volumes: ["data:/data"]
    restart: unless-stopped
    # Time to save the data.
    stop_grace_period: 2m
    healthcheck:
      # While data are loaded, the server answers, but not with PONG.
      test: redis-cli ping | grep -q PONG
      interval: 5s
      timeout: 3s
      start_period: 1m

  replica:
    <<: *server
    profiles: [replica]
    command: aikv-server --appendonly yes --protected-mode no --replicaof aikv 6379
    ports: ["127.0.0.1:6380:6379"]
    volumes: ["replica:/data"]
    depends_on: [aikv]

  cluster:
    <<: *server
    profiles: [cluster]
    command: [aikv-cluster, start, --nodes, "4", --protected-mode, "no"]
    ports: ["127.0.0.1:7000:6379"]
    volumes: ["cluster:/data"]

  # A node announces its name, because a container can come back with another address.
  node1:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node1]
    ports: ["127.0.0.1:7001:6379"]
    volumes: ["node1:/data", *credentials]
  node2:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node2]
    ports: ["127.0.0.1:7002:6379"]
    volumes: ["node2:/data", *credentials]
  node3:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node3]
    ports: ["127.0.0.1:7003:6379"]
    volumes: ["node3:/data", *credentials]
  node4:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node4]
    ports: ["127.0.0.1:7004:6379"]
    volumes: ["node4:/data", *credentials]
  node5:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node5]
    ports: ["127.0.0.1:7005:6379"]
    volumes: ["node5:/data", *credentials]
  node6:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node6]
    ports: ["127.0.0.1:7006:6379"]
    volumes: ["node6:/data", *credentials]

  # Forms the cluster unless it is formed, and exits. The shards are those that
  # `redis-cli --cluster create` makes of node1 to node6.
  setup:
    image: aikv
    pull_policy: never
    command: >-
      aikv-cluster apply --wait 300
      --shard node1:6379,node5:6379
      --shard node2:6379,node6:6379
      --shard node3:6379,node4:6379
    environment: [AIKV_PASSWORD]
    depends_on: [node1, node2, node3, node4, node5, node6]

  # Generates the secret of the nodes and of etcd unless there is one, and exits.
  credentials:
    image: aikv
    pull_policy: never
    user: "999:999"
    command:
      - sh
      - -ec
      - |
          [ ! -e secret.conf ] || exit 0
          umask 0077
          head -c 33 /dev/urandom | base64 > secret
          aikv-cluster certificates --secret-file secret --dir . --hosts etcd1,etcd2,etcd3,127.0.0.1
          sed -i 's/^/cluster-secret /' secret
          sync secret
          mv secret secret.conf
    volumes: ["credentials:/data"]

  etcd1:
    <<: *etcd
    environment: { <<: *members, ETCD_NAME: etcd1 }
    volumes: ["etcd1:/data", *credentials]
  etcd2:
    <<: *etcd
    environment: { <<: *members, ETCD_NAME: etcd2 }
    volumes: ["etcd2:/data", *credentials]
  etcd3:
    <<: *etcd
    environment: { <<: *members, ETCD_NAME: etcd3 }
    volumes: ["etcd3:/data", *credentials]

configs:
  node:
    content: |
      # aikv: generated
      appendonly yes
      protected-mode no
      requirepass "${AIKV_PASSWORD:-}"
      masterauth "${AIKV_PASSWORD:-}"
      metrics-port 9121
      cluster-enabled yes
      include /etc/aikv/credentials/secret.conf
      cluster-certificates /etc/aikv/credentials
      cluster-store etcds://etcd1,etcd2,etcd3/aikv?cacert=/etc/aikv/credentials/authorities.crt&cert=/etc/aikv/credentials/own.crt&key=/etc/aikv/credentials/own.key
      cluster-forward yes
      cluster-direct-port-offset 5000
      cluster-allow-replica-migration no

volumes:
  data:
  replica:
  cluster:
  credentials:
  node1:
  node2:
  node3:
  node4:
  node5:
  node6:
  etcd1:
  etcd2:
  etcd3:
