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
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: denoland/setup-deno@v2
        with:
          deno-version: 2.9.6
          cache: true
      - run: deno task build
      - run: deno task check

  test:
    runs-on: ubuntu-latest
    container:
      # Debian 12 has the Redis 7.0.15 that the differential tests refer to.
      # Node 20 is the oldest supported line.
      image: node:20-bookworm
      # Tests kill processes and wait until they are gone, so orphans must be reaped.
      options: --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # .ci/run builds the last release from the history.
          fetch-depth: 0
      - name: Let Git read the checkout, which belongs to another user
        run: git config --global --add safe.directory '*'
      # .ci/run installs Redis 8.8, Valkey and the linters with it.
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: .ci/run
