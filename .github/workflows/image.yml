# Publishes the full image of the newest release. release.yml calls this workflow. It also runs every
# week, so that the image has Debian's security updates.
name: Image

on:
  workflow_call:
  workflow_dispatch:
  schedule:
    - cron: '41 4 * * 1'

permissions:
  contents: read
  packages: write

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      tag: ${{ steps.newest.outputs.tag }}
    steps:
      # A tag whose tests have failed was never published, so the published image names the version.
      - id: newest
        run: |
          tag=$GITHUB_REF_NAME
          if [ "$GITHUB_REF_TYPE" != tag ]; then
            releases=$(gh api "repos/$GITHUB_REPOSITORY/git/matching-refs/tags/v" --jq length)
            [ "$releases" != 0 ] || exit 0
            image=ghcr.io/${GITHUB_REPOSITORY,,}:latest-full
            tag=v$(docker run --rm "$image" /usr/bin/scrimplb --version | grep -oE '[0-9]+(\.[0-9]+){2}')
          fi
          echo "tag=$tag" >>"$GITHUB_OUTPUT"
        env:
          GH_TOKEN: ${{ github.token }}

  build:
    needs: release
    if: needs.release.outputs.tag
    strategy:
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          ref: ${{ needs.release.outputs.tag }}
      - name: Build the image, and wait until it is healthy
        run: docker compose up --build --wait || { docker compose logs; exit 1; }
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - run: |
          name=ghcr.io/${GITHUB_REPOSITORY,,}:${TAG#v}-full-$(dpkg --print-architecture)
          docker tag "scrimplb:${TAG#v}-full" "$name"
          docker push "$name"
        env:
          TAG: ${{ needs.release.outputs.tag }}

  manifest:
    needs: [release, build]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}
          name=$image:${TAG#v}-full
          docker buildx imagetools create --tag "$name" --tag "$image:latest-full" "$name"-{amd64,arm64}
        env:
          TAG: ${{ needs.release.outputs.tag }}
