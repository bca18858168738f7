#!/bin/bash
# Makes the sandbox's shell act as the terminals of somebody who follows the manual.
set -m -o pipefail

# In a terminal, redis-cli formats replies; in a pipe, it does not.
redis-cli() {
  if [ -p /dev/fd/1 ]; then command redis-cli "$@"; else command redis-cli --no-raw "$@"; fi
}

# Presses Ctrl-C for these jobs, and waits for all their processes.
interrupt() {
  for job; do
    kill -INT -- "-$job"
    while kill -0 -- "-$job"; do sleep 0.05; done
  done 2>/dev/null
}

# Runs a command line until it is ready, and leaves it running. Fails if it ends before.
start() {
  local log
  log=$(mktemp)
  eval "$*" >"$log" 2>&1 &
  until grep -qE 'Ready to accept|^Ready|[+]monitor|ready to serve' "$log"; do
    kill -0 $! 2>/dev/null || break
    sleep 0.05
  done
  cat "$log"
  kill -0 $!
}

# The same in the one terminal for servers, whose last program has to stop first.
serve() {
  interrupt ${server:+"$server"}
  start "$@" && server=$!
}

# await PATTERN COMMAND...: waits until the command prints that.
await() {
  until [[ $("${@:2}" 2>&1) =~ $1 ]]; do sleep 0.1; done
}
