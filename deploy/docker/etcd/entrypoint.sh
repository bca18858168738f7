#!/bin/sh
# Starts the member ETCD_NAME of the etcd that ETCD_INITIAL_CLUSTER lists, with peers on
# port 2380 and clients on 2379. A member that has lost its data must not vote under its
# old identity, so it has the others remove it and joins as a new member.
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

ask() {
  etcdctl --endpoints "$others" --dial-timeout 2s --command-timeout 3s "$@"
}

# Prints a field of this member's line in $members: 1 is the ID, 3 the name, and 5 the
# client URL, which a member publishes when it first runs.
field() {
  echo "$members" | awk -F ', ' -v url="$peer_url" -v n="$1" '$4 == url { print $n }'
}

# The others do not answer while they are starting for the first time too. If a step
# fails, the container is restarted and continues from there.
if [ ! -d "$ETCD_DATA_DIR/member/wal" ] && members=$(ask member list 2>/dev/null); then
  if [ -n "$(field 5)" ]; then
    echo "$ETCD_NAME has lost its data, and joins as a new member."
    ask member remove "$(field 1)"
    members=
  fi
  [ -n "$(field 1)" ] || ask member add "$ETCD_NAME" --peer-urls "$peer_url"
  [ -n "$(field 3)" ] || export ETCD_INITIAL_CLUSTER_STATE=existing
fi

export ETCD_INITIAL_ADVERTISE_PEER_URLS="$peer_url"
export ETCD_ADVERTISE_CLIENT_URLS="${peer_url%:*}:2379"
exec etcd "$@"
