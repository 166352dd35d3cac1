name: Prepare
description: Installs micromamba and ccache in a Debian container, and restores the compiler's cache.

inputs:
  cache:
    description: The name under which this job saves its cache.
    required: true
  fallback:
    description: The name of the cache to start from if this job has none.
    required: true

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --system --add safe.directory "$GITHUB_WORKSPACE"
        apt-get install -y --no-install-recommends ccache bzip2 zstd
        echo "CCACHE_DIR=/var/cache/ccache" >>"$GITHUB_ENV"
        echo "CCACHE_MAXSIZE=800M" >>"$GITHUB_ENV"
    # Ubuntu 24.04 denies user namespaces to ordinary users, and rootless Podman needs them.
    - shell: bash
      run: |
        setting=/proc/sys/kernel/apparmor_restrict_unprivileged_userns
        [ ! -e $setting ] || echo 0 >$setting
    # actionlint, OpenTofu, moto and Traefik come from conda-forge.
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
    - uses: actions/cache@v4
      with:
        path: /var/cache/ccache
        key: ccache-${{ inputs.cache }}-${{ github.sha }}
        restore-keys: |
          ccache-${{ inputs.cache }}-
          ccache-${{ inputs.fallback }}-
