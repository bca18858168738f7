# syntax=docker/dockerfile:1
#
#   docker build --tag aikv .
#   docker run --rm --publish 127.0.0.1:6379:6379 aikv --requirepass secret
#
# It starts as the images of Redis and Valkey do. Several nodes in one container,
# for more cores and more memory:
#
#   docker run --rm --publish 127.0.0.1:6379:6379 \
#     aikv aikv-cluster start --nodes 4 --requirepass secret
#
# docs/operating/containers.md says more, and on what it was tried.

FROM denoland/deno:debian-2.9.11 AS build
WORKDIR /app
COPY deno.json deno.lock ./
COPY asm ./asm
COPY bin ./bin
COPY bundle ./bundle
COPY npm ./npm
COPY console ./console
# The console's page reads commands and knows the options as the server does.
COPY src ./src
RUN deno task build

FROM denoland/deno:debian-2.9.11
LABEL org.opencontainers.image.title="AiKv" \
      org.opencontainers.image.description="A Redis-compatible key-value server on Deno and WebAssembly" \
      org.opencontainers.image.version="0.7.0" \
      org.opencontainers.image.licenses="MIT"

# The user has the numbers that the server's has in the images of Redis and Valkey:
# their volumes fit. Probes and scripts ask for redis-cli, or for valkey-cli.
# `aikv-cluster serve`, Compose and the Helm chart run etcd.
RUN groupadd --system --gid 999 aikv \
  && useradd --system --uid 999 --gid aikv --home-dir /data --no-create-home aikv \
  && apt-get update \
  && apt-get install --yes --no-install-recommends redis-tools etcd-server etcd-client \
  && rm -rf /var/lib/apt/lists/* \
  && ln -s redis-cli /usr/bin/valkey-cli \
  && mkdir /data \
  && chown aikv:aikv /data

WORKDIR /app
COPY deno.json LICENSE ./
COPY bin ./bin
COPY src ./src
COPY --from=build /app/dist/server ./dist/server
COPY --from=build /app/console/dist ./console/dist
COPY --from=build /app/wasm/aikv.wasm /app/wasm/aikv_lsm.wasm /app/wasm/aikv_search.wasm /app/wasm/constants.ts ./wasm/
COPY --from=build /app/node_modules ./node_modules
COPY deploy/docker/entrypoint.sh /usr/local/bin/docker-entrypoint.sh
COPY deploy/docker/etcd.sh ./deploy/docker/
COPY deploy/docker/aikv-cluster.sh ./as-user/aikv-cluster
RUN ln -s aikv-server bin/redis-server && ln -s aikv-server bin/valkey-server

# The program is root's and read-only to the user who runs it: the entry point
# becomes that user. AiKv may write where data and sockets belong, and read what the
# user may: configuration and certificates are put into containers at any place.
ENV PATH=/app/as-user:/app/bin:$PATH \
    DENO_DIR=/deno-dir \
    AIKV_ALLOW_WRITE=/data,/run,/tmp
# The server's user cannot write Deno's cache, so the tools are transpiled here.
RUN deno cache --no-lock --node-modules-dir=manual src/bin/*.ts \
  && aikv-server --version
VOLUME /data
WORKDIR /data
EXPOSE 6379
STOPSIGNAL SIGTERM
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["aikv-server"]
