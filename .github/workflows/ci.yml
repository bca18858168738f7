name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: true

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: denoland/setup-deno@v2
        with:
          deno-version-file: .dvmrc
          cache: true
      - run: deno task build
      - run: deno task check

  # The README's two commands. This job was written without a Mac, and has not run yet.
  macos:
    runs-on: macos-15
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Build, serve and answer
        run: |
          npx --yes "deno@$(cat .dvmrc)" task start &
          curl --silent --show-error --fail --output /dev/null --retry 300 \
            --retry-delay 1 --retry-connrefused http://127.0.0.1:8379/
          exec 3<>/dev/tcp/127.0.0.1/6379
          printf 'PING\r\n' >&3
          read -r -t 10 reply <&3
          printf 'SHUTDOWN NOSAVE\r\n' >&3
          wait $!
          test "$reply" = $'+PONG\r'
      - run: npx --yes "deno@$(cat .dvmrc)" task test

  test:
    runs-on: ubuntu-latest
    container:
      # Debian 12 has the Redis 7.0.15 that the differential tests refer to.
      image: node:26-bookworm
      # Tests kill processes and wait until they are gone, so orphans must be reaped.
      options: --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # .ci/run builds the last release from the history.
          fetch-depth: 0
      - name: Let Git read the checkout, which belongs to another user
        run: git config --global --add safe.directory '*'
      # .ci/run installs Redis 8.8, Valkey and the linters with it.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run
