# Publishes a tag on GitHub Pages, and its images in the repository's container registry.
# ci.yml calls this workflow after the tests have passed.
# packaging/README.md lists the repository settings that it needs.
name: Release

on:
  workflow_call:
    secrets:
      SCRIMP_SIGNING_KEY:
        description: The ASCII-armored secret key. packaging/release-tag fails if it is missing.
        required: false

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container: debian:12 # Programs built here need only glibc 2.34.
    permissions:
      contents: read
      pages: read
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends git ca-certificates gpg gpg-agent
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # The version comes from the tags.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - id: pages
        uses: actions/configure-pages@v5
      - run: |
          export SCRIMP_PUBLISHED_IMAGE=ghcr.io/${GITHUB_REPOSITORY,,}:latest-full
          packaging/release-tag "$GITHUB_REF_NAME" "$RELEASE_URL"
        shell: bash
        env:
          RELEASE_URL: ${{ steps.pages.outputs.base_url }}
          SCRIMP_SIGNING_KEY: ${{ secrets.SCRIMP_SIGNING_KEY }}
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: build/publish
          if-no-files-found: error

  install:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - runner: ubuntu-24.04
            image: ubuntu:22.04
            prepare: apt-get update && apt-get install -y curl ca-certificates python3
          - runner: ubuntu-24.04
          - runner: ubuntu-24.04-arm
          - runner: ubuntu-24.04
            image: amazonlinux:2023
          - runner: ubuntu-24.04-arm
            image: amazonlinux:2023
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: build/publish
      - if: ${{ !matrix.image }}
        run: sudo packaging/try-release build/publish
      - if: matrix.image
        run: >-
          docker run --rm -v "$PWD:/src:ro" -e DEBIAN_FRONTEND=noninteractive "$IMAGE"
          sh -c "$PREPARE && /src/packaging/try-release /src/build/publish"
        env:
          IMAGE: ${{ matrix.image }}
          PREPARE: ${{ matrix.prepare || 'true' }}

  minimal-image:
    needs: install
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      packages: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - run: |
          version=${GITHUB_REF_NAME#v}
          name=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          for architecture in amd64 arm64; do
            docker load --input "images/scrimplb-$architecture.tar"
            docker tag "scrimplb:$version" "$name-$architecture"
            docker push "$name-$architecture"
          done
          docker buildx imagetools create --tag "$name" "$name"-{amd64,arm64}

  full-image:
    needs: install
    uses: ./.github/workflows/image.yml
    permissions:
      contents: read
      packages: write

  publish:
    needs: full-image # The release's Compose files name it.
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    concurrency: pages
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: build/publish
      - uses: actions/upload-pages-artifact@v3
        with:
          path: build/publish
      - id: deployment
        uses: actions/deploy-pages@v4
