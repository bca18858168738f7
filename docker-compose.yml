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
# from AIKV_PASSWORD, and need an AIKV_CLUSTER_SECRET of your own.
#
# deploy/docker/high-availability.yml has a master with two replicas instead.
# docs/operating/containers.md says more.
name: aikv

x-node: &node # The service `aikv` builds it.
  image: aikv
  pull_policy: never
  configs: [{ source: node, target: /etc/aikv/node.conf }]
  # The name of all nodes together, for clients in other containers.
  networks: { default: { aliases: [nodes] } }
  depends_on: [etcd1, etcd2, etcd3]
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
  image: aikv-etcd:3.4
  pull_policy: never
  restart: unless-stopped

x-members: &members
  ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380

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
    volumes: ["node1:/data"]
  node2:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node2]
    ports: ["127.0.0.1:7002:6379"]
    volumes: ["node2:/data"]
  node3:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node3]
    ports: ["127.0.0.1:7003:6379"]
    volumes: ["node3:/data"]
  node4:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node4]
    ports: ["127.0.0.1:7004:6379"]
    volumes: ["node4:/data"]
  node5:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node5]
    ports: ["127.0.0.1:7005:6379"]
    volumes: ["node5:/data"]
  node6:
    <<: *node
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node6]
    ports: ["127.0.0.1:7006:6379"]
    volumes: ["node6:/data"]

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

  etcd1:
    <<: *etcd
    build: deploy/docker/etcd
    environment: { <<: *members, ETCD_NAME: etcd1 }
    volumes: ["etcd1:/data"]
  etcd2:
    <<: *etcd
    environment: { <<: *members, ETCD_NAME: etcd2 }
    volumes: ["etcd2:/data"]
  etcd3:
    <<: *etcd
    environment: { <<: *members, ETCD_NAME: etcd3 }
    volumes: ["etcd3:/data"]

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
      cluster-store etcd://etcd1,etcd2,etcd3/aikv
      cluster-secret "${AIKV_CLUSTER_SECRET:-only for one machine}"
      cluster-forward yes
      cluster-direct-port-offset 5000
      cluster-allow-replica-migration no

volumes:
  data:
  replica:
  cluster:
  node1:
  node2:
  node3:
  node4:
  node5:
  node6:
  etcd1:
  etcd2:
  etcd3:
