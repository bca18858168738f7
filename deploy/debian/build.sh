#!/bin/sh
# Builds dist/aikv_VERSION_ARCHITECTURE.deb:
#
#   deploy/debian/build.sh [EXECUTABLE [FOLDER [ARCHITECTURE]]]
#
# Without EXECUTABLE, or with an empty one, the package has all programs, the
# Node.js library, and this machine's Deno binary to run the programs. With the
# result of `deno task compile`, it has that server alone.
set -eu
root=$(CDPATH='' cd -P -- "$(dirname -- "$0")/../.." && pwd)
executable=${1-}
output=${2:-$root/dist}
architecture=${3:-$(dpkg --print-architecture)}
version=$(sed -n 's/^export const AIKV_VERSION = "\(.*\)";$/\1/p' "$root/src/base/version.ts")

[ -z "$executable" ] || [ -f "$executable" ] || {
  echo "$executable is missing: run deno task compile" >&2
  exit 1
}

# Directories get the modes of a system, whatever the user's umask.
umask 022
tree=$(mktemp -d)
trap 'rm -rf "$tree"' EXIT
chmod 755 "$tree"

put() { install -D -m "$1" "$2" "$tree/$3"; }

run_deno() {
  if command -v deno >/dev/null; then deno "$@"; else npm/deno.sh "$@"; fi
}

# A built checkout in /usr/lib/aikv, so each program runs with the launcher's permissions.
put_programs() {
  for task in build-server build-npm; do
    (cd "$root" && run_deno task -q --node-modules-dir=manual "$task")
  done
  mkdir -p "$tree/usr/lib/aikv" "$tree/usr/bin" "$tree/usr/share/nodejs"
  tar -C "$root" --exclude=.deno-path -cf - bin src node_modules deno.json \
    console/dist wasm/aikv.wasm wasm/aikv_lsm.wasm wasm/aikv_search.wasm \
    wasm/constants.ts dist/server/main.mjs dist/server/aikv.bundle |
    tar -C "$tree/usr/lib/aikv" -xf -
  put 755 "$(cat "$root/node_modules/.deno-path")" usr/lib/aikv/deno
  for program in "$root"/bin/*; do
    ln -s "../lib/aikv/bin/${program##*/}" "$tree/usr/bin/"
  done
  put 644 "$root/deploy/systemd/aikv-cluster.service" usr/lib/systemd/system/aikv-cluster.service
  cp -R "$root/dist/npm" "$tree/usr/share/nodejs/aikv"
  chmod -R u=rwX,go=rX "$tree/usr"
}

if [ -n "$executable" ]; then
  put 755 "$executable" usr/bin/aikv-server
  ln -s aikv-server "$tree/usr/bin/aikv"
else
  case $architecture in
    "$(dpkg --print-architecture)") put_programs ;;
    *)
      echo "Build the package for $architecture on a machine of that architecture." >&2
      exit 1
      ;;
  esac
fi
put 644 "$root/deploy/systemd/aikv.service" usr/lib/systemd/system/aikv.service
put 644 "$root/deploy/systemd/aikv@.service" usr/lib/systemd/system/aikv@.service
put 644 "$root/deploy/debian/aikv.sysusers" usr/lib/sysusers.d/aikv.conf
put 640 "$root/deploy/debian/aikv.conf" etc/aikv/aikv.conf
put 644 "$root/LICENSE" usr/share/doc/aikv/copyright
put 644 "$root/CHANGELOG.md" usr/share/doc/aikv/changelog
gzip -9n "$tree/usr/share/doc/aikv/changelog"
put 755 "$root/deploy/debian/postinst" DEBIAN/postinst
put 755 "$root/deploy/debian/prerm" DEBIAN/prerm
put 755 "$root/deploy/debian/postrm" DEBIAN/postrm
echo /etc/aikv/aikv.conf >"$tree/DEBIAN/conffiles"
cat >"$tree/DEBIAN/control" <<END
Package: aikv
Version: $version
Architecture: $architecture
Maintainer: AiKv maintainers <maintainers@users.noreply.github.com>
Section: database
Priority: optional
Installed-Size: $(du -sk "$tree" | cut -f 1)
Depends: libc6 (>= 2.31), libgcc-s1, init-system-helpers, systemd | systemd-standalone-sysusers
Suggests: etcd-server, redis-tools, nodejs (>= 26)
Description: Redis-compatible key-value server
 Redis data types, scripts, JSON documents, persistence, replication and clusters,
 over the Redis protocol. redis-cli and Redis client libraries work with it.
END

mkdir -p "$output"
dpkg-deb --root-owner-group --build "$tree" \
  "$output/aikv_${version}_$architecture.deb"
