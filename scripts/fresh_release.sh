# shellcheck shell=bash disable=SC2154
# Installs a release with install.sh and upgrades it with apt, on machines of scripts/fresh_machines.sh.
# Sourced by scripts/fresh.sh, which sets `debs` to a folder with two releases, old/ and new/.
#
#   world   10.0.0.2   the visitor, the release's web server, a Debian mirror, and Pebble
#   vps     10.0.0.5   the balancer and its application
#   runner  10.0.0.6   runs the check of the GitHub workflow
#
# The machines cannot reach any other network. Their hosts file maps Let's Encrypt's name to Pebble,
# so that the commands of README work unchanged.

acme_host=acme-v02.api.letsencrypt.org

# Prepares a Debian without a compiler, whose only apt source is the mirror on `world`.
make_release_base() {
    machine usual
    chroot "$root" apt-get -q update >/dev/null
    install_here '--no-install-recommends systemd-sysv dbus iproute2 python3 curl ca-certificates'
    chroot "$root" openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=world \
        -addext "subjectAltName=DNS:$acme_host,DNS:packages.example.com" \
        -out /usr/local/share/ca-certificates/world.crt -keyout /srv/world.key 2>/dev/null
    cat "$root/usr/local/share/ca-certificates/world.crt" >>"$root/etc/ssl/certs/ca-certificates.crt"
    cp -R "$debs"/{old,new} "$root/srv"
    chroot "$root" apt-get clean
    install_here '--download-only pebble ./old/pool/*/scrimplb_*.deb ./old/pool/*/scrimplb-nginx_*.deb'
    mkdir "$root/srv/debian"
    mv "$root"/var/cache/apt/archives/*.deb "$root/srv/debian"
    env --chdir="$root/srv/debian" apt-ftparchive packages . >"$root/srv/debian/Packages"
    rm -f "$root"/etc/apt/sources.list.d/* "$root/etc/apt/apt.conf.d/99mmdebstrap"
    echo 'deb [trusted=yes] file:/srv/debian ./' >"$root/etc/apt/sources.list"
    chroot "$root" apt-get -q update >/dev/null 2>&1
}

# add_release_machine NAME
add_release_machine() {
    machine "$1" usual
    printf '%s\n' "10.0.0.2 $acme_host packages.example.com" '10.0.0.5 vps shop.example.com' \
        >>"$root/etc/hosts"
    [ "$1" = world ] ||
        echo 'deb [trusted=yes] http://packages.example.com/debian ./' >"$root/etc/apt/sources.list"
}

start_release_world() {
    local certificate=/usr/local/share/ca-certificates/world.crt
    make_switch switch
    add_release_machine world
    install_here '--no-install-recommends pebble nginx'
    ln -s old "$root/srv/published"
    rm "$root/etc/nginx/sites-enabled/default"
    cat >"$root/etc/nginx/conf.d/world.conf" <<NGINX
ssl_certificate $certificate;
ssl_certificate_key /srv/world.key;
server { listen 80; root /srv; }
server { listen 443 ssl; server_name packages.example.com; root /srv/published; }
server {
    listen 443 ssl;
    server_name $acme_host;
    proxy_set_header Host $acme_host;
    location = /directory { proxy_pass https://127.0.0.1:14000/dir; }
    location / { proxy_pass https://127.0.0.1:14000; }
}
NGINX
    cat >"$root/srv/pebble.json" <<JSON
{"pebble": {"listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80,
            "certificate": "$certificate", "privateKey": "/srv/world.key"}}
JSON
    boot world 10.0.0.2
    expect 0 world 'nginx -t && systemctl is-active nginx'
    expect 0 world 'systemd-run -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 \
        pebble -config /srv/pebble.json'
    soon world "curl -s https://$acme_host:15000/roots/0 | tee /srv/root.pem" END
}

install_and_serve() {
    local started elapsed
    add_release_machine vps
    boot vps 10.0.0.5
    expect 1 vps 'command -v cc gcc g++ clang nginx scrimplb'
    start_application vps shop 127.0.0.1 8080
    started=$SECONDS
    expect 0 vps "$(manual_command 'curl -fsSL' docs/unattended.md)" 'Next: scrimplb setup balancer'
    expect 0 vps "$(manual_command 'scrimplb setup balancer')"
    expect 0 vps "$(manual_command 'scrimplb serve')"
    expect 0 world "$visit https://shop.example.com/" 'the shop'
    elapsed=$((SECONDS - started))
    summary+=("$(printf '%6d s  from install.sh to a trusted HTTPS response (goal: 60 s; load %s on %d CPUs)' \
        $elapsed "$(cut -d ' ' -f 1 /proc/loadavg)" "$(nproc)")")
    echo "${summary[-1]}"
}

upgrade_the_release() {
    expect 0 world 'ln -sfn new /srv/published'
    keep_visiting shop 0.1
    expect 0 vps 'apt-get -qq update --error-on=any && apt-get -qq -y upgrade'
    expect 0 vps 'dpkg-query -W scrimplb scrimplb-nginx | cut -f 2 | xargs' '^99 99$'
    soon vps 'scrimplb status' '1 of 1 site up'
    expect 0 vps "$(manual_command 'curl -fsSL' docs/unattended.md)" 'Next: scrimplb status'
    stop_visiting shop
}

purge_the_release() {
    expect 0 vps 'apt-get -qq -y purge scrimplb-nginx scrimplb'
    # shellcheck disable=SC2016  # Expanded on the machine.
    expect 0 vps 'find /etc /usr /var/lib /var/log -name "*scrimp*" | tee /srv/left; [ ! -s /srv/left ]'
}

run_the_workflow_check() {
    add_release_machine runner
    cp "$here/../packaging/try-release" "$root/srv"
    boot runner 10.0.0.6
    expect 0 runner '/srv/try-release /srv/old' 'installs and serves a site'
}

run_release() {
    step "a Debian without a compiler" make_release_base
    step "a web server and a certificate authority" start_release_world
    step "boot, install.sh, setup and serve" install_and_serve
    step "an upgrade with apt, under load" upgrade_the_release
    step "a purge leaves no files" purge_the_release
    step "the check of the GitHub workflow" run_the_workflow_check
}
