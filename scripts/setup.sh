# shellcheck shell=bash
# Lists the Debian packages for each purpose, and installs those that are missing. ./dev sources this
# file.

# "debian 12", from the machine's os-release.
release=$(. /etc/os-release 2>/dev/null && echo "${ID:-} ${VERSION_ID:-}") || true
# All other packages have the same name on Debian 12 and 13.
case $release in
    'debian 12') boost_packages=(libboost{,-json,-url}1.81-dev) ;; # Its libboost-dev, 1.74, is too old.
    *) boost_packages=(libboost{,-json,-url}-dev) ;;
esac
library_packages=("${boost_packages[@]}" libfmt-dev nettle-dev zlib1g-dev libmbedtls-dev
    libcurl4-openssl-dev libexpat1-dev libpcre2-dev libpsl-dev libqrcodegen-dev libyaml-dev)
build_packages=(cmake ninja-build git python3 "${library_packages[@]}" nlohmann-json3-dev
    libcli11-dev libexpected-dev libkainjow-mustache-dev libtomlplusplus-dev)
clang_packages=(clang-19 lld-19)
quick_packages=("${clang_packages[@]}" libgtest-dev)
# llvm-19 adds file names and line numbers to the reports.
sanitizer_packages=("${quick_packages[@]}" libclang-rt-19-dev llvm-19)
arm64_packages=(g++ g++-aarch64-linux-gnu qemu-user "${library_packages[@]/%/:arm64}" libgtest-dev:arm64)
# The unit tests of check-haproxy run the real program, which reads the system's CA bundle.
unit_packages=(libgtest-dev haproxy ca-certificates)
demo_packages=(nginx libnginx-mod-stream openssl)
package_packages=(build-essential debhelper lintian ca-certificates apt-utils gpg gpg-agent rpm
    debian-archive-keyring)
# The full container image takes its programs from these.
image_packages=(nginx libnginx-mod-stream s6 busybox-static ca-certificates curl iproute2 iptables
    nftables wireguard-tools wireguard-go)
# Since version 22, clang-tidy skips the system headers, which halves its time.
lint_packages=(g++ libgtest-dev clang-format-19 clang-tidy-22 flake8 mypy shellcheck npm)
go_packages=(golang-go golang-github-hashicorp-memberlist-dev golang-golang-x-net-dev)
e2e_packages=("${demo_packages[@]}" iproute2 nftables curl procps)
# For README's ./dev test. The load generator is a Go program, and nmap lists the TLS ciphers.
main_test_packages=("${unit_packages[@]}" "${e2e_packages[@]}" golang-go golang-golang-x-net-dev
    gcc nmap)
# A suite of tests/e2e also needs these packages if its source matches the pattern.
declare -A suite_packages=(
    ['harness\.(go|mixed|traffic)']="${go_packages[*]}"
    ['harness\.(packages|installed|site_case)']="${package_packages[*]} ssl-cert systemd jq certbot
        haproxy caddy"
    ['harness\.(root|packages|installed|site_case)']=mmdebstrap
    ['harness\.acme']='pebble certbot dehydrated dnsmasq-base'
    ['harness\.aws_']="${package_packages[*]} mmdebstrap pebble dnsmasq-base"
    ['harness\.booted']="${package_packages[*]} mmdebstrap"
    ['harness\.unattended']='pebble dnsmasq-base'
    ['harness\.(browser|cached_visits)']='chromium chromium-driver npm'
    ['harness\.caddy']=caddy
    ['harness\.crossed']='podman runc netavark iptables busybox-static wireguard-tools wireguard-go'
    ['harness\.container']='podman runc netavark iptables busybox-static slirp4netns uidmap'
    ['harness\.container_hosts']="${image_packages[*]} docker-compose aardvark-dns pebble dnsmasq-base"
    ['harness\.dns_server']='dnsmasq-base iptables'
    ['harness\.etcd']='etcd-server etcd-client'
    ['harness\.haproxy']=haproxy
    ['harness\.knot']='knot knot-dnsutils'
    ['harness\.openapi']=python3-jsonschema
    ['harness\.php']=php-fpm
    ['harness\.prometheus']=prometheus
    ['import.*javascript']=npm
    ['packaging/release']="${package_packages[*]} mmdebstrap"
    [gunicorn]='gunicorn python3-django python3-aiohttp'
    [apache2]=apache2-bin
    [faketime]=libfaketime
    [goaccess]=goaccess
    ['real jq']=jq
    [keepalived]=keepalived
    [mosquitto]='mosquitto mosquitto-clients'
    [nmap]=nmap
    [rsync]=rsync
    [socat]=socat
    ['harness\.homes']='wireguard-tools wireguard-go'
)
# Debian 13 has no lexicon.
[ "$release" != 'debian 12' ] || suite_packages[lexicon]='python3-lexicon python3-dnspython'
# Only the nightly job uses WordPress and Ceph.
wordpress_packages=(wordpress wordpress-theme-twentytwentythree mariadb-server php-cli php-mysql)
ceph_packages=(radosgw ceph-mon ceph-osd ceph-common)
# shellcheck disable=SC2206  # Names of packages.
test_packages=(g++ "${unit_packages[@]}" "${e2e_packages[@]}" ${suite_packages[@]} serf)
# This npm package checks the dashboard's accessibility (tests/e2e/harness/axe.py).
axe_package=axe-core@4.14.1
bench_packages=(wrk curl nghttp2-client varnish)
storm_packages=(g++ libbenchmark-dev libgtest-dev)

# setup PURPOSE…: installs what is missing for these presets and purposes.
setup() {
    local purpose wanted=()
    for purpose in "$@"; do
        case $purpose in
            quick) wanted+=("${quick_packages[@]}") ;;
            dev | fuzz) wanted+=("${sanitizer_packages[@]}") ;;
            release) wanted+=("${clang_packages[@]}") ;;
            gcc) wanted+=(g++ "${unit_packages[@]}") ;;
            coverage) wanted+=(g++ gcovr) ;;
            arm64) wanted+=("${arm64_packages[@]}") ;;
            unit) wanted+=("${unit_packages[@]}") ;;
            demo) wanted+=("${quick_packages[@]}" "${demo_packages[@]}") ;;
            package) wanted+=("${clang_packages[@]}" "${package_packages[@]}") ;;
            image) wanted+=("${clang_packages[@]}" "${image_packages[@]}") ;;
            main-test) wanted+=("${main_test_packages[@]}") ;;
            test) wanted+=("${test_packages[@]}") ;;
            ceph) wanted+=("${ceph_packages[@]}") ;;
            aws) wanted+=(mmdebstrap apt-utils) ;;
            bench) wanted+=("${bench_packages[@]}") ;;
            storm) wanted+=("${storm_packages[@]}") ;;
            storm-clang) wanted+=("${storm_packages[@]}" "${clang_packages[@]}") ;;
            lint) wanted+=("${lint_packages[@]}" "${go_packages[@]}") ;;
            *)
                echo "./dev: '$purpose' is neither a preset of CMakePresets.json nor one of demo," \
                    "unit, main-test, test, ceph, aws, package, image, bench and lint" >&2
                return 2
                ;;
        esac
    done
    install_missing "${wanted[@]}"
    if [[ " $* " = *' aws '* ]]; then fetch_aws_tools; fi
    if [[ " $* " = *' lint '* ]]; then fetch_actionlint; fi
    if [[ " $* " = *' test '* ]]; then fetch_nginx_headers; fi
}

# Suites build the nginx module in a network namespace, where they cannot download its headers.
fetch_nginx_headers() {
    command -v apt-get >/dev/null || return 0
    install_missing debian-archive-keyring
    nginx-module/headers build/nginx-headers/bookworm bookworm
    nginx-module/headers build/nginx-headers/trixie trixie
}

# Unpacks Debian's PHP applications. Installing them would configure a web server and a database.
fetch_php_applications() {
    local folder=build/php-applications package
    [ ! -d $folder ] || return 0
    mkdir -p $folder.new
    (cd $folder.new && apt-get download wordpress dokuwiki roundcube-core mediawiki cacti \
        ldap-account-manager shaarli)
    for package in "$folder".new/*.deb; do dpkg --extract "$package" $folder.new; done
    mv $folder.new $folder
}

# setup_suite [FILE…]: installs what these suites need, with the proxy that SCRIMP_ENGINE names.
setup_suite() {
    [ $# -gt 0 ] || return 0
    local pattern wanted=(g++ "${e2e_packages[@]}" "${SCRIMP_ENGINE:-nginx}")
    for pattern in "${!suite_packages[@]}"; do
        # shellcheck disable=SC2206  # Names of packages.
        if grep -qE "$pattern" "$@"; then wanted+=(${suite_packages[$pattern]}); fi
    done
    if grep -q 'harness\.radosgw' "$@"; then wanted+=("${ceph_packages[@]}"); fi
    if grep -q /usr/share/wordpress "$@"; then wanted+=("${wordpress_packages[@]}"); fi
    install_missing "${wanted[@]}"
    if grep -q 'harness\.aws_' "$@"; then fetch_aws_tools; fi
    if [ "${SCRIMP_CONTAINERS:-}" = docker ] || grep -q docker-compose "$@"; then fetch_docker; fi
    if grep -q 'which("traefik"' "$@"; then fetch_traefik; fi
    if grep -q nextjs_blog "$@"; then fetch_npm tests/e2e/applications/nextjs_blog build/nextjs; fi
    if grep -q php-applications "$@"; then fetch_php_applications; fi
    if [ -n "${SCRIMP_HANDOVER:-}" ] || grep -qE 'handover|harness\.container_hosts|packaging/build' "$@"; then
        fetch_nginx_headers
    fi
    if grep -q KernelGuest "$@"; then fetch_kernel; fi
    if grep -q SmallServer "$@"; then fetch_server_image; fi
}

# install_missing [PACKAGE…]: installs these packages, and those that every build needs.
install_missing() {
    local package missing=()
    for package in $(printf '%s\n' "${build_packages[@]}" "$@" | sort -u); do
        is_installed "$package" || missing+=("$package")
    done
    [ ${#missing[@]} -eq 0 ] || install_packages "${missing[@]}"
    if [[ " $* " = *' npm '* ]]; then fetch_axe && fetch_npm tests/e2e/programs build/programs; fi
}

# If this download fails, the tests that need it report that they are skipped.
fetch_axe() {
    [ ! -f "build/${axe_package/@/-}.tgz" ] || return 0
    mkdir -p build
    npm pack --silent --pack-destination build "$axe_package" >/dev/null ||
        echo "./dev: no $axe_package from the npm registry" >&2
}

# Debian has no actionlint, which checks the GitHub workflows. Without it, that check fails.
fetch_actionlint() {
    [ ! -x build/actionlint/bin/actionlint ] && ! command -v actionlint >/dev/null || return 0
    if command -v micromamba >/dev/null; then
        micromamba create --yes --quiet --prefix "$PWD/build/actionlint" --channel conda-forge actionlint
    else
        echo "./dev: the check of the workflows will fail; install actionlint or micromamba" >&2
    fi
}

# Debian packages neither OpenTofu nor its AWS provider. Without them, the AWS tests fail.
fetch_aws_tools() {
    if [ ! -x build/aws/tools/bin/tofu ]; then
        if ! command -v micromamba >/dev/null; then
            echo "./dev: the AWS tests will fail; install micromamba, which fetches OpenTofu and moto" >&2
            return 0
        fi
        micromamba create --yes --quiet --prefix "$PWD/build/aws/tools" --channel conda-forge \
            'opentofu>=1.11' terraform-provider-aws=6 moto flask flask-cors
    fi
    [ build/aws/mirror -nt scripts/aws_root.sh ] || as_root scripts/aws_root.sh build/aws
}

# Docker's engine is unpacked, not installed: its package would start a daemon and change the firewall.
fetch_docker() {
    local package packages=(docker.io containerd tini)
    install_missing docker-compose
    [ ! -x build/docker/usr/sbin/dockerd ] || return 0
    mkdir -p build/docker
    [ "$release" = 'debian 12' ] || packages+=(docker-cli)
    env --chdir=build/docker apt-get download --quiet "${packages[@]}"
    for package in build/docker/*.deb; do dpkg-deb --extract "$package" build/docker; done
}

# Debian has no Traefik. Without it, the test of a migration from Traefik is skipped and says so.
fetch_traefik() {
    [ ! -x build/traefik/bin/traefik ] && command -v micromamba >/dev/null || return 0
    micromamba create --yes --quiet --prefix "$PWD/build/traefik" --channel conda-forge traefik
}

# Debian's kernel is unpacked for a qemu guest, not installed: its package would change how this
# machine boots.
fetch_kernel() {
    local package image folder=build/kernel.new
    install_missing qemu-system-x86 busybox-static kmod
    ! compgen -G 'build/kernel/boot/vmlinuz-*' >/dev/null || return 0
    rm -rf build/kernel $folder
    mkdir -p $folder
    as_root apt-get update -qq # The archive drops the kernels that old package lists name.
    package=$(apt-cache depends linux-image-amd64 | awk '/Depends: linux-image-/ { print $2 }')
    env --chdir=$folder apt-get download --quiet "$package"
    dpkg-deb --extract $folder/*.deb $folder
    rm $folder/*.deb
    [ -d $folder/lib ] || ln -s usr/lib $folder/lib # Debian 13 has the modules in /usr/lib.
    image=$(echo $folder/boot/vmlinuz-*)
    /sbin/depmod --basedir $folder "${image##*/vmlinuz-}"
    mv $folder build/kernel
}

fetch_oldest_nginx() {
    [ ! -d build/oldest-nginx ] || return 0
    install_missing debian-archive-keyring
    scripts/oldest_nginx.sh build/oldest-nginx ||
        echo "./dev: the tests with nginx 1.18 will fail. If your mirror no longer has Debian 11," \
            "set SCRIMP_DEBIAN_ARCHIVE to the URL of one that does" >&2
}

# Downloads the system that SmallServer in tests/e2e/harness/machines/qemu.py boots.
fetch_server_image() {
    install_missing qemu-system-x86 e2fsprogs mmdebstrap
    [ -d build/server-image ] || as_root scripts/bare_root.sh \
        --include=linux-image-cloud-amd64,systemd-sysv,dbus,iproute2,procps,ca-certificates,curl \
        --include=libexpat1,nginx,libnginx-mod-stream,ssl-cert,nftables,ufw,wireguard-tools \
        build/server-image trixie
}

# fetch_npm SOURCE FOLDER: installs the packages of SOURCE/package-lock.json into FOLDER. They are
# real applications, such as socket.io and Next.js, that tests run behind the proxy.
fetch_npm() {
    local lock=$1/package-lock.json folder=$2
    ! cmp -s "$lock" "$folder/node_modules/package-lock.json" || return 0
    mkdir -p "$folder"
    cp "$1/package.json" "$lock" "$folder"
    if npm ci --silent --ignore-scripts --no-audit --no-fund --prefix "$folder" >/dev/null; then
        cp "$lock" "$folder/node_modules" # This marks the installation as complete.
    else
        echo "./dev: the npm registry did not deliver the packages of $1" >&2
    fi
}

is_installed() {
    # nginx.org's package has the module in its program, and cannot be installed beside Debian's.
    if [ "$1" = libnginx-mod-stream ] && has_stream_built_in; then return; fi
    if [ "$1" = npm ] && command -v npm >/dev/null; then return; fi
    local architectures="${1#*:}"
    [[ $1 = *:* ]] || architectures="all|$(dpkg --print-architecture 2>/dev/null)"
    grep -qxE "installed ($architectures)" \
        <<<"$(dpkg-query -W -f '${db:Status-Status} ${Architecture}\n' "$1" 2>/dev/null)"
}

has_stream_built_in() {
    grep -qE -- '--with-stream( |$)' <<<"$(/usr/sbin/nginx -V 2>&1)"
}

as_root() {
    if [ "$(id -u)" = 0 ]; then
        "$@"
    elif command -v sudo >/dev/null; then
        sudo "$@"
    else
        echo "./dev: installing packages needs root: run as root, or install sudo" >&2
        return 1
    fi
}

# Installing nginx must not open port 80 on the user's machine. policy-rc.d keeps packages from starting
# their services.
without_starting_services() (
    policy=/usr/sbin/policy-rc.d
    if [ ! -e $policy ]; then
        trap 'as_root rm -f $policy' EXIT
        trap 'exit 130' INT TERM
        printf '#!/bin/sh\nexit 101\n' | as_root tee $policy >/dev/null
        as_root chmod 755 $policy
    fi
    "$@"
)

# Prints the units that start at boot.
starting_units() {
    [ ! -d /run/systemd/system ] ||
        systemctl list-unit-files --state=enabled --no-legend --plain | cut -d ' ' -f 1 | LC_ALL=C sort
}

install_packages() {
    if ! command -v apt-get >/dev/null; then
        echo "./dev: this system has no apt, so nothing is installed. If a later step fails, install" \
            "the equivalents of these Debian packages: $*" >&2
        return 0
    fi
    case $release in
        'debian 12' | 'debian 13') ;;
        *) echo "./dev: tested on Debian 12 and 13 only; trying with the packages of '$release'" >&2 ;;
    esac
    echo "installing: $*" >&2
    if [[ $* = *:arm64* ]]; then
        as_root dpkg --add-architecture arm64
        # Debian 13's libpsl-dev has a different copy for each architecture, which dpkg refuses.
        set -- -o DPkg::Options::=--path-exclude=/usr/share/man/man3/libpsl.3.gz "$@"
    fi
    local log before came
    log=$(mktemp)
    before=$(starting_units)
    if ! { as_root apt-get update -q && without_starting_services as_root env \
        DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends --no-remove \
        -o DPkg::Lock::Timeout=300 "$@"; } >"$log" 2>&1 </dev/null; then
        tail -n 20 "$log" >&2
        echo "./dev: apt-get failed; the whole log is $log" >&2
        return 1
    fi
    rm -f "$log"
    # The new services must not start at the next boot either.
    mapfile -t came < <(LC_ALL=C comm -13 <(echo "$before") <(starting_units))
    [ ${#came[@]} -eq 0 ] || as_root systemctl disable --quiet "${came[@]}" 2>/dev/null || true
}
