#!/bin/sh
# Installs or upgrades Scrimp LB. As root: curl -fsSL URL/install.sh | sh -s -- balancer|backend
{ # The shell reads up to the closing brace first, so a truncated download runs nothing.
set -eu
export LC_ALL=C DEBIAN_FRONTEND=noninteractive PATH="$PATH:/usr/sbin:/sbin"
umask 022

# packaging/release fills in these values. Each line of `files` is: FORMAT ARCH PACKAGE SHA256 PATH
url='@URL@'
version='@VERSION@'
glibc='@GLIBC@'
files='@FILES@'
public_key='@KEY@'

usage='usage: install.sh balancer|backend [--proxy nginx|haproxy|caddy] [--url URL]'
supported='Debian 12, Ubuntu 22.04, Amazon Linux 2023, RHEL 9 and later versions'
sources=/etc/apt/sources.list.d/scrimplb.sources
lock_timeout_seconds=600

fail() {
    printf 'install.sh: %s\n' "$*" >&2
    exit 1
}

fail_usage() {
    printf 'install.sh: %s\n%s\n' "$*" "$usage" >&2
    exit 2
}

parse_arguments() {
    role='' proxy=''
    while [ $# -gt 0 ]; do
        case $1 in
            balancer | backend) [ -z "$role" ] || fail_usage "choose only one role"; role=$1 ;;
            --proxy | --url)
                [ -n "${2:-}" ] || fail_usage "$1 needs a value"
                if [ "$1" = --url ]; then url=$2; else proxy=$2; fi
                shift ;;
            --proxy=?*) proxy=${1#*=} ;;
            --url=?*) url=${1#*=} ;;
            -h | --help) echo "$usage" && exit ;;
            *) fail_usage "unknown argument '$1'" ;;
        esac
        shift
    done
    case $role:$proxy in
        :*) fail_usage "choose a role: balancer or backend" ;;
        *: | balancer:nginx | balancer:haproxy | balancer:caddy) ;;
        backend:*) fail_usage "--proxy applies only to a balancer" ;;
        *) fail_usage "unknown proxy '$proxy'" ;;
    esac
    while [ "$url" != "${url%/}" ]; do url=${url%/}; done
    case $url in
        '') fail_usage "this release was built without an address; pass it with --url" ;;
        *[!]A-Za-z0-9._~:/%[-]*) fail_usage "the address '$url' contains an unsupported character" ;;
        http://[!/]* | https://[!/]*) ;;
        *) fail_usage "the address '$url' must start with https:// or http://" ;;
    esac
}

# Sets `format` and `architecture`. The glibc version decides whether a system is recent enough.
detect_system() {
    [ -r /etc/os-release ] || fail "this system is not supported. Supported: $supported."
    system=$(. /etc/os-release && echo "${PRETTY_NAME:-this system}")
    case $(. /etc/os-release && echo " ${ID:-} ${ID_LIKE:-} ") in
        *' debian '* | *' ubuntu '*) format=deb manager=apt-get ;;
        *' amzn '* | *' fedora '* | *' rhel '*) format=rpm manager=dnf ;;
        *) fail "$system is not supported. Supported: $supported." ;;
    esac
    found=$(getconf GNU_LIBC_VERSION 2>/dev/null) || found='glibc 0'
    printf '%s\n' "$glibc" "${found#glibc }" | sort -CV ||
        fail "$system is too old: this release needs glibc $glibc or later."
    for program in $manager curl sha256sum; do
        command -v "$program" >/dev/null || fail "$program is required but is not installed."
    done
    if [ $format = deb ]; then machine=$(dpkg --print-architecture); else machine=$(uname -m); fi
    case $machine in
        x86_64) architecture=amd64 ;;
        aarch64) architecture=arm64 ;;
        *) architecture=$machine ;;
    esac
}

# Prints the version of a package, or nothing if the package is not installed.
installed_version() {
    if [ $format = deb ]; then
        dpkg-query -W -f '${db:Status-Status} ${Version}\n' "$1" 2>/dev/null |
            sed -nE '/^(not-installed|config-files) /!s/.* //p'
    elif rpm -q --quiet "$1"; then
        rpm -q --qf '%{VERSION}' "$1"
    fi
}

# Sets `packages`. An installed proxy package is always included, because its version must match.
choose_packages() {
    previous=$(installed_version scrimplb) installed_proxy=''
    [ -z "$previous" ] || printf '%s\n' "$previous" "$version" | sort -CV ||
        fail "version $previous is installed, which is newer than this release ($version)."
    for name in nginx haproxy caddy; do
        [ -z "$(installed_version scrimplb-$name)" ] || installed_proxy=$name
    done
    if [ -n "$installed_proxy" ]; then
        [ "${proxy:-$installed_proxy}" = "$installed_proxy" ] ||
            fail "scrimplb-$installed_proxy is installed. Remove it before you switch to $proxy."
        proxy=$installed_proxy
    elif [ "$role" = balancer ]; then
        proxy=${proxy:-nginx}
        [ "$(getenforce 2>/dev/null)" != Enforcing ] ||
            fail "SELinux is enforcing, and Scrimp LB has no SELinux policy for a balancer's proxy."
    fi
    packages="scrimplb${proxy:+ scrimplb-$proxy}"
}

download() {
    entry=$(echo "$files" | grep "^$format $architecture $1 ") ||
        fail "this release has no $1 package ($format) for the architecture $architecture."
    path=${entry##* } file=$work/$1.$format
    curl -fsSL --globoff --retry 3 --connect-timeout 20 --speed-limit 1 --speed-time 60 \
        -o "$file" "$url/$path" || fail "cannot download $url/$path. Nothing was changed."
    [ "$format $architecture $1 $(sha256sum <"$file" | cut -d ' ' -f 1) $path" = "$entry" ] ||
        fail "$url/$path is damaged: its checksum does not match. Nothing was changed."
}

# Retries while another program holds a lock. apt's own lock timeout does not cover `update`.
run_apt() {
    until apt-get -q -y "$@" >"$work/log" 2>&1; do
        grep -q '^E: Could not get lock' "$work/log" || return 1
        [ "$waited" -lt $lock_timeout_seconds ] || return 1
        [ "$waited" != 0 ] || echo "Waiting for another package manager to finish..."
        sleep 1
        waited=$((waited + 1))
    done
}

install_packages() {
    if [ $format = rpm ]; then
        dnf install -y "$work"/*.rpm >"$work/log" 2>&1
        return
    fi
    waited=0
    # An unrelated broken source must not prevent the installation.
    run_apt update || grep '^E:' "$work/log" >&2 || true
    run_apt install --no-remove -o Dpkg::Options::=--force-confdef \
        -o Dpkg::Options::=--force-confold "$work"/*.deb
}

add_apt_source() {
    # apt stops working if two sources have the same address and different keys.
    for file in /etc/apt/sources.list /etc/apt/sources.list.d/*.list /etc/apt/sources.list.d/*.sources; do
        if [ "$file" = $sources ] || [ ! -f "$file" ]; then continue; fi
        if sed 's/#.*//' "$file" | tr -s '[:space:]' '\n' | grep -qxF -e "$url" -e "$url/"; then return; fi
    done
    mkdir -p "${sources%/*}"
    printf '%s\n' '# Added by install.sh. Purging scrimplb removes this file.' 'Types: deb' \
        "URIs: $url" 'Suites: stable' 'Components: main' "Architectures: $architecture" \
        'Signed-By:' "$(echo "$public_key" | sed 's/^$/./; s/^/ /')" >$sources
}

# True if `scrimplb setup` has run. A backend that becomes a balancer must be set up again.
is_set_up() {
    [ -e /etc/scrimplb/.scrimp.json.written ] &&
        { [ "$role" = backend ] || grep -qs '"lb": *true' /etc/scrimplb/scrimp.json; }
}

parse_arguments "$@"
detect_system
[ "$(id -u)" = 0 ] || fail "root privileges are required. Run the script with 'sudo sh' instead of 'sh'."
choose_packages
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
chmod 755 "$work" # apt reads the packages as an unprivileged user.
for package in $packages; do download "$package"; done
echo "Installing $packages $version..."
install_packages </dev/null || {
    tail -n 20 "$work/log" >&2
    fail "$manager could not install the packages."
}
echo "$url" >/etc/scrimplb/release-url
if [ $format = deb ]; then
    add_apt_source
    echo "Installed. To upgrade later, run: apt update && apt upgrade"
else
    echo "Installed. To upgrade later, run this script again."
fi
if is_set_up; then echo "Next: scrimplb status"; else echo "Next: scrimplb setup $role"; fi
}
