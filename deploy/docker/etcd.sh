#!/bin/sh
# Starts the member ETCD_NAME of the etcd that ETCD_INITIAL_CLUSTER lists, with peers on
# port 2381 and clients on 2379. ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY name the files
# of `aikv-cluster certificates`; both ports admit only holders of such a certificate.
set -eu

peer_url='' others=''
for member in $(echo "$ETCD_INITIAL_CLUSTER" | tr , ' '); do
  url=${member#*=}
  if [ "${member%%=*}" = "$ETCD_NAME" ]; then
    peer_url=$url
  else
    others=${others:+$others,}${url%:*}:2379
  fi
done
: "${peer_url:?ETCD_INITIAL_CLUSTER does not list $ETCD_NAME}"
host=${peer_url#*//}
host=${host%:*}

export ETCD_DATA_DIR=/data/etcd ETCD_LOGGER=zap ETCD_PRE_VOTE=true \
  ETCD_AUTO_COMPACTION_MODE=periodic ETCD_AUTO_COMPACTION_RETENTION=5m \
  ETCD_LISTEN_CLIENT_URLS=https://0.0.0.0:2379 ETCD_ADVERTISE_CLIENT_URLS="https://$host:2379" \
  ETCD_LISTEN_PEER_URLS=https://0.0.0.0:2381 ETCD_INITIAL_ADVERTISE_PEER_URLS="$peer_url" \
  ETCD_CLIENT_CERT_AUTH=true ETCD_PEER_CLIENT_CERT_AUTH=true \
  ETCD_TRUSTED_CA_FILE="$ETCDCTL_CACERT" ETCD_PEER_TRUSTED_CA_FILE="$ETCDCTL_CACERT" \
  ETCD_CERT_FILE="$ETCDCTL_CERT" ETCD_PEER_CERT_FILE="$ETCDCTL_CERT" \
  ETCD_KEY_FILE="$ETCDCTL_KEY" ETCD_PEER_KEY_FILE="$ETCDCTL_KEY"
# A peer may connect before its name resolves to its new address. The option was renamed
# in etcd 3.6, which refuses both names together.
if etcd --peer-skip-client-san-verification --version >/dev/null 2>&1; then
  export ETCD_PEER_SKIP_CLIENT_SAN_VERIFICATION=true
else
  export ETCD_EXPERIMENTAL_PEER_SKIP_CLIENT_SAN_VERIFICATION=true
fi

# ask ENDPOINTS COMMAND...
ask() {
  etcdctl --dial-timeout 2s --command-timeout 3s --endpoints "$@"
}

# Prints a field of this member's line in $members: 1 is the ID, 3 the name, 4 the peer
# URL, and 5 the client URL, which a member publishes when it first runs.
field() {
  echo "$members" | awk -F ', ' -v host="//$host:" -v n="$1" 'index($4, host) { print $n }'
}

# A member that has lost its data must not vote under its old identity, so it has the
# others remove it and joins as a new member. They do not answer while they are starting
# for the first time too. If a step fails, the container is restarted and continues there.
rejoin() {
  members=$(ask "$others" member list 2>/dev/null) || return 0
  if [ -n "$(field 5)" ]; then
    echo "$ETCD_NAME has lost its data, and joins as a new member."
    ask "$others" member remove "$(field 1)"
    members=
  fi
  [ -n "$(field 1)" ] || ask "$others" member add "$ETCD_NAME" --peer-urls "$peer_url"
  [ -n "$(field 3)" ] || export ETCD_INITIAL_CLUSTER_STATE=existing
}

# The data of AiKv 0.6.0 list the members with http://HOST:2380, and changing that takes a
# quorum. So that port stays open until each member has changed its own URL.
migrate_peer_urls() {
  echo "$ETCD_NAME is moving to TLS, and waits for the other members to do so."
  ETCD_LISTEN_PEER_URLS=$ETCD_LISTEN_PEER_URLS,http://0.0.0.0:2380 etcd &
  trap 'kill $!; wait; exit' TERM
  while sleep 1; do
    kill -0 $!
    members=$(ask https://127.0.0.1:2379 member list 2>/dev/null) || continue
    if [ "$(field 4)" != "$peer_url" ]; then
      ask https://127.0.0.1:2379 member update "$(field 1)" --peer-urls "$peer_url" || :
    elif ! echo "$members" | grep -q 'http://[^,]*:2380,'; then
      break
    fi
  done
  # A shutdown would wait for the clients to leave.
  kill -KILL $!
  wait
}

if [ ! -d "$ETCD_DATA_DIR/member/wal" ]; then
  rejoin
elif [ ! -e /data/tls-peers ]; then
  migrate_peer_urls
fi
touch /data/tls-peers
exec etcd
