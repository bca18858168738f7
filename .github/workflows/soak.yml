name: soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat; a fresh one if empty
        type: string

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-latest
    container:
      image: node:26-bookworm
      # The crash tests mount small disks and create network namespaces.
      options: --init --privileged
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          # .ci/run builds the last release from the history.
          fetch-depth: 0
      - name: Let Git read the checkout, which belongs to another user
        run: git config --global --add safe.directory '*'
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - run: .ci/run
        env:
          AIKV_CI_TIER: soak
          AIKV_CI_MINUTES: 320
          AIKV_TEST_SEED: ${{ inputs.seed }}
