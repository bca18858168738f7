# A master and two replicas at 127.0.0.1:7101 to 7103, each with its etcd member:
#
#   export AIKV_PASSWORD=… AIKV_CLUSTER_SECRET=$(openssl rand -hex 32)
#   docker compose -f deploy/docker/high-availability.yml up --build --wait
#
# Keep both values, for example in .env beside this file. Clients in the same network can
# use one:26379, two:26379 and three:26379 as their sentinels. AIKV_SHARDS sets the number of
# shards of a new cluster.
name: aikv-high-availability

x-machine: &machine
  image: aikv
  pull_policy: never
  command: >-
    aikv-cluster serve /etc/aikv/node.conf
    --machines one,two,three --secret-file /etc/aikv/secret
    ${AIKV_SHARDS:+--shards $AIKV_SHARDS}
  configs:
    - { source: node, target: /etc/aikv/node.conf }
    - { source: secret, target: /etc/aikv/secret }
  networks: { default: { aliases: [nodes] } }
  restart: unless-stopped
  stop_grace_period: 2m
  healthcheck:
    # A node is ready when it is in sync. nodeK answers on port 9120 + K, and the image has no curl.
    test:
      - CMD
      - bash
      - -c
      - |
          for node in /data/aikv-cluster/node[1-9]*/; do
            number=$${node//[^0-9]/}
            exec 3<>/dev/tcp/127.0.0.1/$$((9120 + number)) &&
              printf 'GET /readyz HTTP/1.0\r\nHost: localhost\r\n\r\n' >&3 &&
              head -n 1 <&3 | grep -q ' 200 ' || exit 1
          done
    interval: 2s
    timeout: 5s
    start_period: 1m

services:
  one:
    <<: *machine
    build: ../..
    ports: ["127.0.0.1:7101:6379"]
    volumes: ["one:/data"]
  two:
    <<: *machine
    ports: ["127.0.0.1:7102:6379"]
    volumes: ["two:/data"]
  three:
    <<: *machine
    ports: ["127.0.0.1:7103:6379"]
    volumes: ["three:/data"]

configs:
  node:
    content: |
      requirepass "${AIKV_PASSWORD:?set it to the password of clients}"
      metrics-port 9121
  secret:
    content: ${AIKV_CLUSTER_SECRET:?set it to the output of openssl rand -hex 32}

volumes:
  one:
  two:
  three:
