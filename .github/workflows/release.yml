name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  binaries:
    # Each executable is built where it can run, so that each is tested.
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    strategy:
      matrix:
        include:
          - { target: x86_64-unknown-linux-gnu, runner: ubuntu-24.04 }
          - { target: aarch64-unknown-linux-gnu, runner: ubuntu-24.04-arm }
          - { target: x86_64-apple-darwin, runner: macos-15-intel }
          - { target: aarch64-apple-darwin, runner: macos-15 }
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: denoland/setup-deno@v2
        with:
          deno-version-file: .dvmrc
      - name: Check that the tag is the version
        run: grep -F "AIKV_VERSION = \"${GITHUB_REF_NAME#v}\"" src/base/version.ts
      - run: deno task compile
        env:
          AIKV_COMPILE_OPTIONS: --target ${{ matrix.target }}
      - name: Smoke-test the executable
        env:
          AIKV_TEST_SERVER: ${{ github.workspace }}/dist/aikv-server
        run: deno test --allow-all --no-check tests/e2e/offline_start_test.ts tests/e2e/busy_master_test.ts
      - name: Pack
        env:
          NAME: aikv-${{ github.ref_name }}-${{ matrix.target }}
        run: |
          mkdir "$NAME"
          cp dist/aikv-server LICENSE README.md CHANGELOG.md "$NAME"
          tar -czf "$NAME.tar.gz" "$NAME"
          shasum -a 256 "$NAME.tar.gz" > "$NAME.tar.gz.sha256"
      - name: Make the Debian package
        if: endsWith(matrix.target, 'linux-gnu')
        run: |
          deploy/debian/build.sh "" .
          for package in aikv_*.deb; do
            sha256sum "$package" > "$package.sha256"
          done
      - name: Smoke-test the Debian package
        if: endsWith(matrix.target, 'linux-gnu')
        env:
          AIKV_TEST_SERVER: ${{ runner.temp }}/root/usr/bin/aikv-server
        run: |
          dpkg-deb --extract aikv_*.deb "$RUNNER_TEMP/root"
          deno test --allow-all --no-check tests/e2e/offline_start_test.ts
      - uses: actions/upload-artifact@v7
        with:
          name: aikv-${{ matrix.target }}
          path: |
            aikv-*.tar.gz*
            aikv_*.deb*
          if-no-files-found: error

  npm:
    needs: binaries
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: read
      # npm trusts this workflow, and needs no token after the first publication.
      id-token: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: denoland/setup-deno@v2
        with:
          deno-version-file: .dvmrc
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: deno task build-npm
      - name: Name the repository, which --provenance compares with this workflow's
        working-directory: dist/npm
        run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - name: Smoke-test the package
        env:
          AIKV_TEST_SERVER: ${{ github.workspace }}/dist/npm/cli.cjs
        run: deno test --allow-all --no-check tests/e2e/offline_start_test.ts
      - name: Publish
        env:
          FIRST_TOKEN: ${{ secrets.NPM_TOKEN }}
        # npm can trust a workflow only for a package that exists.
        run: |
          if [ -n "$FIRST_TOKEN" ]; then
            registry=$(npm config get registry)
            npm config set "${registry#https:}:_authToken" "$FIRST_TOKEN"
          elif ! npm view aikv version; then
            echo "::error::The first publication needs the secret NPM_TOKEN. See CONTRIBUTING.md."
            exit 1
          fi
          npm publish ./dist/npm --access public --provenance

  publish:
    needs: binaries
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - name: Check and publish
        env:
          GH_TOKEN: ${{ github.token }}
          TAG: ${{ github.ref_name }}
        run: |
          sha256sum --check aikv*.sha256
          gh release create "$TAG" aikv* --repo "$GITHUB_REPOSITORY" \
            --title "AiKv $TAG" --verify-tag --generate-notes
