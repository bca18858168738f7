# The cluster store of docker-compose.yml and of the Helm chart: Debian's etcd, which
# AiKv's tests run against, with an entry point that replaces a member whose volume is lost.
#
#   docker build --tag aikv-etcd:3.4 deploy/docker/etcd

FROM debian:12-slim
RUN groupadd --system --gid 999 aikv \
  && useradd --system --uid 999 --gid aikv --home-dir /data --no-create-home aikv \
  && apt-get update \
  && apt-get install --yes --no-install-recommends etcd-server etcd-client \
  && rm -rf /var/lib/apt/lists/* \
  && mkdir /data \
  && chown aikv:aikv /data
COPY entrypoint.sh /usr/local/bin/docker-entrypoint.sh
ENV ETCD_DATA_DIR=/data/etcd \
    ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379 \
    ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380 \
    ETCD_AUTO_COMPACTION_MODE=periodic \
    ETCD_AUTO_COMPACTION_RETENTION=5m \
    ETCD_PRE_VOTE=true \
    ETCD_LOGGER=zap
USER 999:999
VOLUME /data
EXPOSE 2379 2380
ENTRYPOINT ["docker-entrypoint.sh"]
