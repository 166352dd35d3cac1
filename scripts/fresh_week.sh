# shellcheck shell=bash disable=SC2154
# A user's first week, on machines of scripts/fresh_machines.sh. Sourced by scripts/fresh.sh, which
# sets folder and debs: the folder with the packages, in old/ and new/.
#
#   world    10.0.0.2   the visitors, a name server and the certificate authority
#   vps      10.0.0.5   nginx with the owner's blog and wiki, by certbot; then our balancer
#   second   10.0.0.6   a backend with ufw
#   spare    10.0.0.9   where the balancer is restored

visit='curl --silent --show-error --max-time 10 --cacert /srv/root.pem'

# keep_visiting SITE [PAUSE]: until stop_visiting SITE, which fails if one request has.
# At a reload nginx ends connections of HTTP/2 that have no request yet, and curl does not retry.
keep_visiting() {
    on world bash -c "until [ -e /srv/end-$1 ]; do
        $visit --http1.1 https://$1.example.com/ 2>&1 | cut -c -100; sleep ${2:-0}; done" >"$folder/of-$1" &
    declare -g "visitor_of_$1=$!"
}

stop_visiting() {
    local visitor=visitor_of_$1
    on world touch "/srv/end-$1"
    wait "${!visitor}"
    sort "$folder/of-$1" | uniq -c
    [ "$(sort -u "$folder/of-$1")" = "the $1" ]
}

# add_machine NAME ADDRESS "PACKAGE…"
add_machine() {
    machine "$1" usual
    printf '%s\n' '10.0.0.2 world' "$2 $1" "10.0.0.5 "{blog,wiki,shop,api}.example.com >>"$root/etc/hosts"
    install_here "--no-install-recommends $3"
    boot "$1" "$2"
}

make_the_world() {
    machine usual
    chroot "$root" apt-get -q update >/dev/null
    install_here '--no-install-recommends systemd-sysv dbus iproute2 python3 curl ca-certificates'
    (cd "$debs" && cp --parents {old,new}/*.deb "$root/srv")
    chroot "$root" openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=world \
        -addext subjectAltName=DNS:world -out /srv/world.pem -keyout /srv/world.key 2>/dev/null
    make_switch switch
    add_machine world 10.0.0.2 'pebble bind9'
    echo '{"pebble": {"listenAddress": ":443", "managementListenAddress": ":15000", "httpPort": 80,
        "certificate": "/srv/world.pem", "privateKey": "/srv/world.key"}}' >"$root/srv/pebble.json"
    expect 0 world 'systemd-run -E PEBBLE_VA_NOSLEEP=1 -E PEBBLE_WFE_NONCEREJECT=0 \
        pebble -config /srv/pebble.json'
    soon world 'curl -s --cacert /srv/world.pem https://world:15000/roots/0 | tee /srv/root.pem' END
}

make_the_owners_sites() {
    local site
    add_machine vps 10.0.0.5 'nginx python3-certbot-nginx ssl-cert'
    for site in blog wiki; do
        echo "server { listen 80; server_name $site.example.com; root /srv/$site; }" \
            >"$root/etc/nginx/sites-enabled/$site"
        expect 0 vps "mkdir /srv/$site; echo the $site >/srv/$site/index.html
            REQUESTS_CA_BUNDLE=/srv/world.pem certbot --nginx --quiet --agree-tos \
                --register-unsafely-without-email --server https://world/dir -d $site.example.com"
    done
    keep_visiting blog 0.2
}

ours_for() { echo "/srv/$2/scrimplb-$1_*.deb /srv/$2/scrimplb_*.deb"; }

serve_by_the_last_release() {
    expect 0 vps "apt-get -qq -y --no-install-recommends install $(ours_for nginx old) >/dev/null"
    start_application vps shop 127.0.0.1 8080
    expect 0 vps 'scrimplb setup balancer'
    expect 0 vps "sed -i 's|\"automatic-https\": *{|&\"directory\": \"https://world/dir\", \
        \"ca-location\": \"/srv/world.pem\"|; 1i // By the owner.' /etc/scrimplb/scrimp.json
        systemctl restart scrimplb"
    expect 0 vps 'scrimplb serve shop.example.com 8080'
    soon world "$visit https://shop.example.com/" 'the shop'
}

upgrade_and_change() {
    keep_visiting shop
    expect 0 vps "apt-get -qq -y --no-install-recommends install $(ours_for nginx new) >/dev/null"
    expect 0 vps 'scrimplb set shop.example.com body-limit 50m'
    expect 0 vps 'scrimplb set email ops@example.com'
    expect 0 vps 'scrimplb set trusted-proxies 173.245.48.0/20'
    expect 0 vps 'scrimplb logs shop.example.com'
    expect 0 vps 'grep "By the owner" /etc/scrimplb/scrimp.json; scrimplb status' '1 of 1 site up'
    stop_visiting shop
}

# find_a_failure NAME ADDRESS
find_a_failure() {
    expect 0 "$1" 'systemctl stop shop'
    expect 0 world "$visit --insecure --head --connect-to ::$2 https://shop.example.com/cart" 503
    soon "$1" 'scrimplb logs shop.example.com' '10.0.0.2 503 .*/cart .*onnection refused'
    start_application "$1" shop 127.0.0.1 8080
}

move_the_wiki() {
    keep_visiting wiki
    expect 1 vps 'scrimplb serve blog.example.com/api 8080' /etc/nginx/sites-enabled/blog
    expect 0 vps 'scrimplb set certificate-directory /etc/letsencrypt'
    expect 0 vps 'rm /etc/nginx/sites-enabled/wiki; scrimplb reload' # Which reads nginx's files.
    expect 0 vps 'scrimplb serve wiki.example.com /srv/wiki'
    stop_visiting wiki
}

# with_ufw_advice ADDRESS COMMAND: it fails, and succeeds after the rules that it has printed.
with_ufw_advice() {
    expect 1 second "$2 --timeout 15s" "ufw allow from $1 "
    expect 0 second "ufw allow ${said#*: ufw allow }"
    expect 0 second "$2"
}

# join_second NAME ADDRESS: to that balancer.
join_second() {
    on "$1" scrimplb invite --print >"$folder/second/root/srv/invitation"
    with_ufw_advice "$2" 'scrimplb setup backend file:/srv/invitation'
    with_ufw_advice "$2" 'echo sesame | scrimplb serve api.example.com 8080 --basic-auth admin'
    soon world "$visit --connect-to ::$2 https://admin:sesame@api.example.com/" 'the api'
    expect 0 world "$visit --connect-to ::$2 https://api.example.com/" 401
    expect 28 world 'curl --silent --max-time 2 http://10.0.0.6:8080/'
}

add_the_second_machine() {
    add_machine second 10.0.0.6 'ufw /srv/new/scrimplb_*.deb'
    expect 0 second 'ufw --force enable'
    start_application second api 0.0.0.0 8080
    join_second vps 10.0.0.5
    expect 1 second 'scrimplb serve blog.example.com 8080' /etc/nginx/sites-enabled/blog
}

restore_at_a_new_address() {
    local lexicon=
    [ "$codename" != bookworm ] || lexicon='python3-lexicon python3-dnspython'
    add_machine spare 10.0.0.9 "$(ours_for nginx new) $lexicon"
    expect 0 vps 'tar -czf /root/scrimplb.tgz /etc/scrimplb /var/lib/scrimplb* /etc/letsencrypt /srv/wiki || test $? = 1
        systemctl stop scrimplb'
    cp "$folder/vps/root/root/scrimplb.tgz" "$root/root"
    start_application spare shop 127.0.0.1 8080
    expect 0 spare 'hostname vps; systemctl stop scrimplb; tar -xzf /root/scrimplb.tgz -C /'
    expect 1 spare 'scrimplb setup balancer' 'edited by hand.*--force'
    expect 0 spare 'scrimplb setup balancer --force' 'a new invitation'
    expect 0 world "$visit --connect-to ::10.0.0.9 https://{shop,wiki}.example.com/ | xargs" \
        'the shop the wiki'
    join_second spare 10.0.0.9
}

# On the restored balancer, by a second authority that asks BIND.
get_a_wildcard_by_lexicon() {
    local setup='scrimplb setup balancer --force --public-dns ddns://example.org?ddns-server=10.0.0.2'
    setup+=' --dns-token-file /srv/token'
    printf '%s\n' '@ 60 SOA ns root 1 60 60 600 1' '@ NS ns' 'ns A 10.0.0.2' '* A 10.0.0.9' \
        >"$folder/world/root/var/lib/bind/zone"
    expect 0 world "tsig-keygen lb >/etc/bind/named.conf
        echo 'options { directory \"/var/lib/bind\"; recursion no; dnssec-validation no; };
            zone example.org { type primary; file \"zone\"; update-policy { grant lb zonesub TXT; }; };' \\
            >>/etc/bind/named.conf
        systemctl restart named
        sed 's/:443/:444/; s/15000/15001/' /srv/pebble.json >/srv/second.json
        systemd-run -E PEBBLE_VA_NOSLEEP=1 pebble -config /srv/second.json -dnsserver 10.0.0.2:53"
    soon world 'curl -s --cacert /srv/world.pem https://world:15001/roots/0 | tee -a /srv/root.pem' END
    sed -n 's/.*secret "\(.*\)";/hmac-sha256:lb:\1/p' "$folder/world/root/etc/bind/named.conf" \
        >"$folder/spare/root/srv/token"
    expect 1 vps "$setup" 'apt install python3-lexicon'
    expect 0 spare "echo nameserver 10.0.0.2 >/etc/resolv.conf; $setup" 'added and removed a TXT'
    expect 0 spare 'scrimplb set directory https://world:444/dir'
    # Only a host with the memory controller in cgroup v2 enforces MemoryMax, so it is measured too.
    cat >"$folder/spare/root/srv/sample" <<'SCRIPT'
while sleep 0.05; do
    sed 's|.*|/proc/&/status|' /sys/fs/cgroup/system.slice/scrimplb.service/cgroup.procs |
        xargs cat | awk '/^VmRSS/ { sum += $2 } END { print sum }'
done >/srv/resident
SCRIPT
    expect 0 spare "systemd-run --unit sample sh /srv/sample; scrimplb serve '*.example.org' 8080"
    soon world "$visit --connect-to ::10.0.0.9 https://any.example.org/" 'the shop'
    expect 0 spare 'systemctl stop sample; sort -n /srv/resident | tail -n 1' '^[0-9]+$'
    [ $((said * 1024)) -lt "$(on spare systemctl show --value -p MemoryMax scrimplb)" ]
}

purge() {
    expect 0 vps 'apt-get -qq -y purge scrimplb-nginx scrimplb >/dev/null; systemctl reload nginx'
    expect 0 vps 'find /etc /var/lib /var/log -maxdepth 3 -name "*scrimplb*"' '^$'
    soon world "$visit https://shop.example.com/" 'no alternative certificate'
    expect 0 world "$visit https://blog.example.com/" 'the blog'
    stop_visiting blog
}

# find_a_failure_behind PROXY ADDRESS
find_a_failure_behind() {
    add_machine "$1" "$2" "$(ours_for "$1" new)"
    start_application "$1" shop 127.0.0.1 8080
    expect 0 "$1" 'scrimplb setup balancer; scrimplb serve shop.example.com 8080'
    find_a_failure "$1" "$2"
}

run_week() {
    step "visitors and a certificate authority" make_the_world
    step "a VPS with nginx and certbot" make_the_owners_sites
    step "the last release serves an application on 127.0.0.1" serve_by_the_last_release
    step "an upgrade and four changes, under load" upgrade_and_change
    step "logs finds a failure" find_a_failure vps 10.0.0.5
    step "the blog keeps its domain, and the wiki moves" move_the_wiki
    step "a second machine with ufw" add_the_second_machine
    step "a restore at a new address" restore_at_a_new_address
    if [ "$codename" = bookworm ]; then
        step "a wildcard by lexicon and BIND" get_a_wildcard_by_lexicon
    else
        echo "== left out: a wildcard by lexicon, which $codename does not have"
    fi
    step "a purge" purge
    step "logs behind HAProxy" find_a_failure_behind haproxy 10.0.0.11
    step "logs behind Caddy" find_a_failure_behind caddy 10.0.0.12
}
