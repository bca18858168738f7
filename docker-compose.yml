# A server at 127.0.0.1:6379, with its data in a volume:
#
#   docker compose up
#
# Beside it, a replica (port 6380) or a cluster of four nodes, which forwards commands
# for clients without cluster support (port 7000):
#
#   docker compose --profile replica up
#   docker compose --profile cluster up
#
# The ports are published on this machine only. Before you change that, set a
# password: --requirepass, and --masterauth for the replica.
name: aikv

services:
  aikv: &server
    image: aikv
    build: .
    command: [aikv-server, --appendonly, "yes"]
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
    command: [aikv-server, --appendonly, "yes", --replicaof, aikv, "6379"]
    ports: ["127.0.0.1:6380:6379"]
    volumes: ["replica:/data"]
    depends_on: [aikv]

  cluster:
    <<: *server
    profiles: [cluster]
    command: [aikv-cluster, start, --nodes, "4", --protected-mode, "no"]
    ports: ["127.0.0.1:7000:6379"]
    volumes: ["cluster:/data"]

volumes:
  data:
  replica:
  cluster:
