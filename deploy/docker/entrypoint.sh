#!/bin/sh
# Starts what the container is given: a command, or the arguments of the server,
# which begin with an option or a configuration file.
set -eu

readonly user=aikv data=/data

case ${1-} in
  '' | -* | *.conf) set -- aikv-server "$@" ;;
esac

case ${1##*/} in
  aikv-server | redis-server | valkey-server) is_server=yes ;;
  *) is_server=no ;;
esac
case ${1##*/} in
  aikv-cluster) has_data=yes ;;
  *) has_data=$is_server ;;
esac

# Runs a command as the server's user, who gets no more rights than that.
as_user() {
  setpriv --reuid="$user" --regid="$user" --clear-groups --no-new-privs "$@"
}

# A volume may come from a server that ran as root, or from another image. Root
# without the capabilities to change users stays what it is.
if [ "$has_data" = yes ] && [ "$(id -u)" = 0 ] && as_user true 2>/dev/null; then
  # -h: a link in the volume must not give away what it points to.
  find "$data" ! -user "$user" -exec chown -h "$user:$user" '{}' + ||
    echo "Some files in $data cannot be given to the user $user." >&2
  # exec cannot run a function.
  exec setpriv --reuid="$user" --regid="$user" --clear-groups --no-new-privs \
    "$0" "$@"
fi

# Data are the server's alone, unless somebody has set another umask.
if [ "$has_data" = yes ] && [ "$(umask)" = 0022 ]; then umask 0077; fi

if [ "$is_server" = yes ]; then
  # Words that Valkey's image appends, too.
  # shellcheck disable=SC2086
  set -- "$@" ${VALKEY_EXTRA_FLAGS-}
fi

exec "$@"
