name: CI

on:
  # Other branches are tested through their pull requests, so that no commit is tested twice.
  push:
    branches: [main]
    tags: ['v*']
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
    container:
      image: debian:${{ matrix.debian }}
      # The tests create network namespaces and mount file systems.
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The upgrade tests build the latest release.
      - uses: ./.github/actions/prepare
        with:
          cache: ci-${{ matrix.debian }}
          fallback: ci-${{ matrix.debian }}
      - run: ./dev demo --once
      - run: .ci/run

  # Each job has a runner to itself, so the full forms measure their times undisturbed.
  long:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' || github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 300 # The suites have four hours. The rest is for a build without a cache.
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
        job: ${{ fromJSON(github.event_name == 'schedule' && '["nightly"]' || '["nightly", "compilers", "systems", "aws", "full"]') }}
    container:
      image: debian:${{ matrix.debian }}
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
        with:
          cache: ${{ matrix.job }}-${{ matrix.debian }}
          fallback: ci-${{ matrix.debian }}
      - run: ./dev test --job ${{ matrix.job }}
        env:
          SCRIMP_STRICT_SKIPS: 1

  release:
    if: github.ref_type == 'tag' && startsWith(github.ref_name, 'v')
    needs: [test, long]
    uses: ./.github/workflows/release.yml
    permissions:
      contents: read
      packages: write
      pages: write
      id-token: write
    secrets:
      SCRIMP_SIGNING_KEY: ${{ secrets.SCRIMP_SIGNING_KEY }}
