#!/bin/bash
# sandbox.sh ROOT CHECKOUT CACHE PATH...: starts a shell in a file system of its own, in
# which examples can use /data or /etc/aikv. It is for new mount, network and PID
# namespaces. The PATHs are read-only there, and changes to CHECKOUT are discarded.
set -eu
[ $$ = 1 ]
root=$1 checkout=$2 cache=$3
shift 3

bind() {
  if [ -d "$2" ]; then mkdir -p "$root$2"; else install -D /dev/null "$root$2"; fi
  mount --bind -o "$1" "$2" "$root$2"
}

mount -t tmpfs root "$root"
mkdir -p "$root"/{backup,data,etc/{aikv,redis},home,proc,run/{upper,work},tmp}
for path in /usr /bin /sbin /lib* /etc/{alternatives,ld.so.cache,passwd,ssl} "$@"; do
  if [ -e "$path" ] && [ ! -e "$root$path" ]; then bind ro "$path"; fi
done
mkdir -p "$root$checkout"
mount -t overlay checkout "$root$checkout" \
  -o "lowerdir=$checkout,upperdir=$root/run/upper,workdir=$root/run/work"
rm -rf "$root$checkout"/{aikv-cluster,appendonlydir,dump.rdb,lsm,nodes.conf*,redis.conf}
for path in /dev/{null,urandom} "$cache"; do bind rw "$path"; done
mount -t proc proc "$root/proc"
ln -s /proc/self/fd "$root/dev/fd"
echo 127.0.0.1 localhost >"$root/etc/hosts"

# The only interface is loopback, and it has all the addresses of the manual's machines.
ip link set lo up
ip address add 10.0.0.9/24 dev lo

exec chroot "$root" env -C "$checkout" bash
