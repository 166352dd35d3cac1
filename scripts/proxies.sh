#!/usr/bin/env bash
# The contract of docs/requests.md behind newer proxies than this machine's: ./dev proxies [SUITE…]
#
# Debian's proxies run in a root of their release. conda-forge's are tried if micromamba is on the PATH.
# Both are kept in build/proxies for a day. Needs root.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
folder=$PWD/build/proxies
suites=("${@:-contract}")
[ $# -gt 0 ] || suites+=(access_log applications_contract cache front_contract headers nginx_passwords)
packages=nginx,libnginx-mod-stream,haproxy,caddy,python3,curl,openssl,ca-certificates,iproute2,procps,goaccess
results=()

is_recent() {
    [ -n "$(find "$1" -maxdepth 0 -mtime 0 2>/dev/null)" ]
}

# make_root RELEASE [OPTION of mmdebstrap…]
make_root() {
    if is_recent "$folder/$1"; then return; fi
    rm -rf --one-file-system "${folder:?}/$1"
    scripts/bare_root.sh --include=$packages "${@:2}" "$folder/$1" "$1"
    touch "$folder/$1"
}

# in_root RELEASE COMMAND…: with this clone at its own path.
in_root() {
    # shellcheck disable=SC2016  # Expanded among the new mounts.
    unshare --mount sh -ec 'mkdir -p "$0$PWD"
        for each in "$PWD" /proc /sys /dev; do mount --rbind "$each" "$0$each"; done
        exec chroot "$0" env --chdir="$PWD" "$@"' "$folder/$1" "${@:2}"
}

in_conda() {
    env "PATH=$folder/conda/bin:$PATH" "NGINX=$folder/conda/bin/nginx" \
        "CADDY=$folder/conda/bin/caddy" "$@"
}

# try SOURCE ENGINE RUNNER…
try() {
    local version word=-v verdict=passed
    [ "$2" != caddy ] || word=version
    version=$("${@:3}" "$2" $word 2>&1 | grep -oE '[0-9]+[.][0-9]+[.][0-9]+' | sed -n 1p)
    echo "== $2 $version of $1"
    "${@:3}" env --chdir=tests/e2e "SCRIMP_ENGINE=$2" ./isolated.sh \
        python3 -B -m unittest "${suites[@]/%/_test}" || verdict=FAILED
    results+=("$(printf '%-8s %-8s %-22s %s' "$2" "$version" "$1" $verdict)")
}

make_root trixie
# shellcheck disable=SC2016  # Expanded by mmdebstrap's shell.
make_root sid --customize-hook='sed -n "1s/ sid / experimental /p" "$1/etc/apt/sources.list" \
    >"$1/etc/apt/sources.list.d/experimental.list" && chroot "$1" apt-get -qq update &&
    chroot "$1" apt-get -qq install --no-install-recommends -t experimental nginx haproxy caddy >/dev/null'
for engine in nginx haproxy caddy; do
    try 'Debian 13' $engine in_root trixie
    try 'Debian unstable' $engine in_root sid
done
if command -v micromamba >/dev/null; then
    if ! is_recent "$folder/conda"; then
        rm -rf "$folder/conda"
        micromamba create --yes --quiet --prefix "$folder/conda" --channel conda-forge nginx caddy \
            oauth2-proxy
    fi
    for engine in nginx caddy; do try conda-forge $engine in_conda; done
fi
printf '%s\n' "${results[@]}"
[[ ${results[*]} != *FAILED* ]]
