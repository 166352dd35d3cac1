name: CI

on:
  push:
  pull_request:
  schedule:
    - cron: '17 2 * * *'

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ github.event_name == 'schedule' && 240 || 90 }}
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
    container:
      image: debian:${{ matrix.debian }}
      # The tests make network namespaces and mount file systems.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The test of upgrades builds a released commit.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      # A shared runner is too unsteady for the demo's goals of time.
      - run: ./dev demo --once --allowance 100
      - run: .ci/run
      - if: github.event_name == 'schedule'
        run: ./dev test --all

  package:
    if: github.ref_type == 'tag'
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      matrix:
        architecture: [amd64, arm64]
    container: debian:12 # Its packages install on Debian 13, too.
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The version comes from the tags.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: ./dev package --arch ${{ matrix.architecture }}
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.architecture }}
          path: build/package*/*.deb
          if-no-files-found: error
