#!/bin/sh
# `docker exec` runs a command as root, and without the entry point. The files of a
# cluster belong to the server's user.
exec docker-entrypoint.sh /app/bin/aikv-cluster "$@"
