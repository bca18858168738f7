#!/bin/sh
# Runs Deno for the scripts of package.json. npx only fetches it: npx asks the registry
# at every start, and the shell that it leaves in between does not forward signals.
set -e
version=$(cat .dvmrc)
deno=$(cat node_modules/.deno-path 2>/dev/null) || :
case $("$deno" --version 2>/dev/null) in
  "deno $version "*) ;;
  *)
    echo "Fetching Deno $version" >&2
    deno=$(npx --yes "deno@$version" eval --no-config 'console.log(Deno.execPath())')
    ;;
esac
PATH=${deno%/*}:$PATH
exec "$deno" "$@"
