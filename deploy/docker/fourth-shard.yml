# Adds a fourth shard to the cluster of docker-compose.yml, and rebalances the slots:
#
#   docker compose -f docker-compose.yml -f deploy/docker/fourth-shard.yml up
services:
  node7:
    extends: { file: docker-compose.yml, service: node1 }
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node7]
    ports: !override ["127.0.0.1:7007:6379"]
    volumes: ["node7:/data"]
  node8:
    extends: { file: docker-compose.yml, service: node1 }
    command: [/etc/aikv/node.conf, --cluster-announce-ip, node8]
    ports: !override ["127.0.0.1:7008:6379"]
    volumes: ["node8:/data"]

  setup:
    command: >-
      aikv-cluster apply --wait 300
      --shard node1:6379,node5:6379
      --shard node2:6379,node6:6379
      --shard node3:6379,node4:6379
      --shard node7:6379,node8:6379
    depends_on: [node7, node8]

volumes:
  node7:
  node8:
