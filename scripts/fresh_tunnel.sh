# shellcheck shell=bash disable=SC2154
# Machines that join by the tunnel, on machines of scripts/fresh_machines.sh. Sourced by
# scripts/fresh.sh, which sets folder and debs. With SCRIMP_WHOLE the goals of time count.
#
#   vps, vps2   203.0.113.5 and .6   balancers with public addresses only; vps has ufw
#   home1       192.168.1.10         an application on 127.0.0.1; WireGuard is not installed
#   home2       192.168.1.10         ufw, and a line with an MTU of 1,400
#   home3       192.168.1.10         a container of Docker without a published port
#
# Each home has a router of its own, at 203.0.113.101 to .103. The visitor is at the switch.

declare -A address_of=([vps]=203.0.113.5 [vps2]=203.0.113.6 [home1]=192.168.1.10 [home2]=192.168.1.10
    [home3]=192.168.1.10 [plain]=203.0.113.7 [plainhome]=192.168.1.10)
declare -A site_of=([home1]=photos [home2]=files [home3]=wiki)

# at_router HOME COMMAND…
at_router() {
    local router=router_of_$1
    nsenter --target "${!router}" --net "${@:2}"
}

# add_router HOME PUBLIC_ADDRESS
add_router() {
    local router=router_of_$1
    make_switch "$router"
    nsenter --target "$switch" --net ip link add "$1" master lan up type veth peer name wan netns "${!router}"
    at_router "$1" sh -ec "ip addr add 192.168.1.1/24 dev lan; ip addr add $2/24 dev wan
        ip link set wan up; echo 1 >/proc/sys/net/ipv4/ip_forward"
    at_router "$1" nft 'table ip router {
        chain out { type nat hook postrouting priority srcnat; oifname wan masquerade random; }
        chain line { type filter hook prerouting priority -500; }
    }'
}

# fetch BALANCER SITE [PATH [OPTION…]]
fetch() {
    nsenter --target "$switch" --net curl --silent --show-error --insecure --fail --max-time 2 \
        --noproxy '*' --connect-to "::${address_of[$1]}" "https://$2.example.com/${3:-}" "${@:4}"
}

# all_answer [BALANCER…]: each site through each, within 30 s.
all_answer() {
    local begun=$SECONDS balancer site
    [ $# -gt 0 ] || set -- vps vps2
    for balancer in "$@"; do
        for site in "${site_of[@]}"; do
            until [ "$(fetch "$balancer" "$site" 2>&1)" = "the $site" ]; do
                ((SECONDS - begun < 120)) || expect 0 "$balancer" 'scrimplb status' "no $site"
                sleep 0.2
            done
        done
    done
    echo "   all sites answer after $((SECONDS - begun)) s"
    [ -z "${SCRIMP_WHOLE:-}" ] || ((SECONDS - begun <= 30))
}

# tunnel_address NAME
tunnel_address() {
    on "$1" ip -o -4 address show dev scrimplb0 | sed 's/.* inet \([0-9.]*\).*/\1/'
}

# is_closed FROM TO PORT: no connection, and no refusal either.
is_closed() {
    expect 28 "$1" "curl --silent --connect-timeout 2 http://$2:$3/"
}

# add_service NAME SITE ADDRESS PORT: an application that starts with the machine.
add_service() {
    expect 0 "$1" "mkdir -p /srv/$2; echo the $2 >/srv/$2/index.html
        printf '%s\n' '[Service]' 'ExecStart=python3 -m http.server --directory /srv/$2 --bind $3 $4' \
            '[Install]' 'WantedBy=multi-user.target' >/etc/systemd/system/$2.service
        systemctl enable --quiet --now $2"
    soon "$1" "curl --silent http://localhost:$4/" "the $2"
}

# add_host NAME "PACKAGE…" [PUBLIC_ADDRESS of its router]
add_host() {
    machine "$1" usual
    [ -z "$2" ] || install_here "--no-install-recommends $2"
    [ -z "${3:-}" ] || add_router "$1" "$3"
    boot "$1" "${address_of[$1]}"
}

# join NAME "ROLE [FLAG…]" [STATUS PATTERN]
join() {
    expect 0 vps 'scrimplb invite --print'
    expect "${3:-0}" "$1" "echo $said | scrimplb setup $2" "${4:-joined}"
}

make_the_hosts() {
    local tools='wireguard-tools wireguard-go nftables' ours='/srv/scrimplb_*.deb'
    machine usual
    chroot "$root" apt-get -q update >/dev/null
    install_here '--no-install-recommends systemd-sysv dbus iproute2 python3 curl procps'
    # The machines do not reach a mirror.
    install_here "--no-install-recommends --download-only $tools"
    cp "$debs"/*.deb "$root/srv"
    make_switch switch
    nsenter --target "$switch" --net ip addr add 203.0.113.2/24 dev lan
    add_host vps "$ours /srv/scrimplb-nginx_*.deb ufw tcpdump"
    add_host vps2 "$ours /srv/scrimplb-nginx_*.deb"
    add_host home1 "$ours" 203.0.113.101
    add_host home2 "$ours ufw" 203.0.113.102
    at_router home2 ip link set wan mtu 1400
    nsenter --target "$switch" --net ip link set home2 mtu 1400
    [ "$codename" = bookworm ] || ours+=' docker-cli'
    # Overlays cannot lie on the machine's own.
    add_host home3 "$ours busybox-static docker.io" 203.0.113.103
    expect 0 home3 "echo '{\"storage-driver\": \"vfs\"}' >/etc/docker/daemon.json
        systemctl reset-failed; systemctl restart docker"
    add_host plain "$tools"
    add_host plainhome "$tools" 203.0.113.104
}

type_three_commands() {
    expect 0 vps 'ufw allow 80/tcp; ufw allow 443/tcp; ufw --force enable'
    expect 0 vps 'scrimplb setup balancer' 'add --tunnel'
    expect 0 vps 'scrimplb setup balancer --tunnel' 'ufw allow 51820/udp'
    expect 0 vps "$(grep -o 'ufw allow in on .*' <<<"$said"); ufw allow 51820/tcp"
    add_service home1 photos 127.0.0.1 2283
    on home1 sh -c 'ip route show default; cat /etc/resolv.conf' >"$folder/before"
    join home1 'backend --timeout 5s' 1 'UDP port 51820 to 203.0.113.5'
    soon home1 'scrimplb status' 'problem .*\[no-balancer\]'
    soon home1 'scrimplb status' 'no handshake'
    expect 1 home1 'scrimplb doctor' 'allows UDP port 51820'
    soon vps 'scrimplb status' 'allows UDP port 51820'
    expect 0 vps 'ufw allow 51820/udp'
    join home1 backend
    expect 0 home1 'scrimplb serve photos.example.com 2283' 'answers 200 through vps'
    [ "$(fetch vps photos)" = 'the photos' ]
    on home1 sh -c 'ip route show default; cat /etc/resolv.conf' | diff "$folder/before" -
    expect 0 home1 'scrimplb status' 'vps .*: last handshake'
    expect 0 vps 'scrimplb doctor || true' 'tunnel .*home1 .*: last handshake'
    expect 0 home1 'ps -o user= -C scrimplb' '^scrimplb$'
}

add_two_homes() {
    add_service home2 files 0.0.0.0 8080
    expect 0 home2 'ufw --force enable'
    join home2 'backend --timeout 10s' 1 'ufw allow in on scrimplb0'
    expect 0 home2 'ufw allow in on scrimplb0; scrimplb setup backend'
    expect 0 home2 'scrimplb serve files.example.com 8080'
    join home3 'backend --containers'
    expect 0 home3 'mkdir -p /srv/image/www; cp /bin/busybox /srv/image; echo the wiki >/srv/image/www/index.html
        tar -C /srv/image -c . | docker import - wiki
        docker run --detach --restart always --stop-timeout 1 --name wiki \
            --label scrimplb.domains=wiki.example.com --label scrimplb.port=80 \
            wiki /busybox httpd -f -h /www'
    all_answer vps
}

add_a_balancer() {
    join vps2 'balancer --join'
    all_answer
    soon home1 'scrimplb status' 'vps2 .*: last handshake'
}

try_other_ports() {
    local home1 home2 vps
    home1=$(tunnel_address home1) home2=$(tunnel_address home2) vps=$(tunnel_address vps)
    start_application home1 private 0.0.0.0 8081
    is_closed vps "$home1" 8081
    is_closed vps "$home1" 2283
    is_closed home1 "$vps" 80
    expect 0 home3 'docker run --detach --name private -p 8082:80 wiki /busybox httpd -f -h /www'
    is_closed vps "$(tunnel_address home3)" 8082
    # A home that sends to another one all the same, through a balancer that forwards.
    expect 0 vps2 'sysctl net.ipv4.ip_forward=1'
    expect 0 home1 "key=\$(wg show scrimplb0 endpoints | awk '/203.0.113.6/ { print \$1 }')
        wg set scrimplb0 peer \$key allowed-ips $(tunnel_address vps2),$home2"
    is_closed home1 "$home2" 8080
    expect 0 home1 'scrimplb serve private.example.com 8081'
    expect 0 vps "curl --silent http://$home1:8081/" 'the private'
    expect 0 home1 'scrimplb unserve private.example.com'
    is_closed vps "$home1" 8081
    expect 0 home1 'systemctl stop scrimplb; nft flush ruleset'
    is_closed vps "$home1" 8081
    soon home1 'nft list tables' scrimplb_fallback
    # While the helper is paused, the interface stays without the table that admits.
    expect 0 home1 'pkill -STOP -x scrimplb-tunnel; pkill -KILL -x nft'
    is_closed vps "$home1" 8081
    expect 0 home1 'pkill -CONT -x scrimplb-tunnel'
    soon home1 'journalctl -u scrimplb-tunnel' 'nft has exited'
    expect 0 home1 'systemctl stop scrimplb-tunnel; systemctl start scrimplb'
    soon home1 'scrimplb status' '\[tunnel-down\]'
    expect 0 home1 'systemctl start scrimplb-tunnel'
    all_answer
}

capture_requests() {
    expect 0 vps "systemd-run --quiet --unit capture tcpdump -Z root --immediate-mode -U -i eth0 \
        -w /srv/capture not host 203.0.113.2"
    soon vps 'journalctl -u capture' 'listening on'
    for _ in {1..20}; do all_answer vps >/dev/null; done
    expect 0 vps 'systemctl stop capture; tcpdump -Z root -r /srv/capture udp port 51820 | wc -l' '^[0-9]{3}'
    expect 1 vps 'grep -a -c -E "GET /|HTTP/1|example\.com|the (photos|files|wiki)" /srv/capture' '^0$'
}

pass_narrow_lines() {
    local sum
    expect 0 home2 'head -c 100000000 /dev/urandom | tee /srv/files/large | sha256sum'
    sum=$(fetch vps files large --max-time 300 | sha256sum)
    [ "$sum" = "$said" ]
    # As a line that passes neither larger packets nor fragments.
    at_router home2 nft 'add rule ip router line ip length > 1290 drop'
    soon home2 'scrimplb status' '\[tunnel-mtu\]'
    expect 1 home2 'scrimplb doctor' 'scrimplb set tunnel.mtu 1180'
    for host in home2 vps vps2; do expect 0 $host 'scrimplb set tunnel.mtu 1180'; done
    sum=$(fetch vps files large --max-time 300 | sha256sum)
    expect 0 home2 'sha256sum </srv/files/large' "^$sum"
    soon home2 'scrimplb status' 'state +well'
    at_router home2 nft 'flush chain ip router line'
    for host in home2 vps vps2; do expect 0 $host 'scrimplb unset tunnel.mtu'; done
}

# By wg-quick. The rules are those of the recipe that --tunnel has replaced, and are not loaded yet.
make_a_tunnel_by_hand() {
    for host in plain plainhome; do
        expect 0 $host 'umask 077; wg genkey | tee /srv/key | wg pubkey'
        declare "key_of_$host=$said"
    done
    expect 0 plain "printf '%s\n' [Interface] Address=10.88.0.1/24 MTU=1280 ListenPort=51820 \
        PrivateKey=\$(cat /srv/key) [Peer] PublicKey=$key_of_plainhome AllowedIPs=10.88.0.2/32 \
        >/etc/wireguard/wg0.conf; systemctl start wg-quick@wg0"
    expect 0 plainhome "printf '%s\n' [Interface] Address=10.88.0.2/24 MTU=1280 \
        PrivateKey=\$(cat /srv/key) [Peer] PublicKey=$key_of_plain AllowedIPs=10.88.0.1/32 \
        Endpoint=203.0.113.7:51820 PersistentKeepalive=25 >/etc/wireguard/wg0.conf
        systemctl start wg-quick@wg0"
    cat >"$folder/plainhome/root/srv/recipe.nft" <<'RULES'
table inet tunnel {
    chain admit {
        type filter hook prerouting priority mangle;
        iifname != "wg0" accept
        ct state established,related accept
        ip daddr 10.88.0.2 udp dport 9999 accept
        ip daddr 10.88.0.2 tcp dport { 9999, 2283 } accept
        drop
    }
}
RULES
    add_service plainhome photos 0.0.0.0 2283
}

# download_seconds FROM ADDRESS:PORT
download_seconds() {
    on "$1" curl --silent --show-error --fail --output /dev/null --write-out '%{time_total}' "http://$2/large"
}

# Two downloads through one tunnel differ by a tenth, so the goal needs many, in random order.
compare_throughput() {
    local home way rounds=3
    [ -z "${SCRIMP_WHOLE:-}" ] || rounds=120
    make_a_tunnel_by_hand
    for host in home1 plainhome; do expect 0 $host 'truncate -s 20MB /srv/photos/large'; done
    expect 0 home1 'truncate -s 20MB /srv/private/large; scrimplb serve private.example.com 8081'
    home=$(tunnel_address home1)
    for _ in $(seq $rounds); do
        for way in $(shuf -e direct forwarded recipe bare); do
            on plainhome nft flush ruleset
            [ "$way" != recipe ] || on plainhome nft -f /srv/recipe.nft
            echo -n "$way "
            case $way in
                direct) download_seconds vps2 "$home:8081" ;;
                forwarded) download_seconds vps2 "$home:61000" ;;
                *) download_seconds plain 10.88.0.2:2283 ;;
            esac
            echo
        done
    done >"$folder/downloads"
    expect 0 home1 'scrimplb unserve private.example.com'
    on plain pgrep -x wireguard-go >/dev/null && echo '   by wireguard-go' || echo "   by the kernel's WireGuard"
    python3 - "$folder/downloads" "${SCRIMP_WHOLE:-}" <<'PYTHON'
import math, statistics, sys
rows = [line.split() for line in open(sys.argv[1])]
seconds = {way: [float(taken) for name, taken in rows if name == way] for way, _ in rows}
is_missed = False
for by_hand in ("recipe", "bare"):
    theirs = seconds[by_hand]
    print(f"   by hand, {by_hand}: {20 / statistics.mean(theirs):.1f} MB/s")
    for way in ("direct", "forwarded"):
        ours = seconds[way]
        ratio = sum(theirs) / sum(ours)
        spread = statistics.stdev(a - ratio * b for a, b in zip(theirs, ours))
        error = spread * math.sqrt(len(ours)) / sum(ours)
        print(f"     ours, {way}: {ratio:.3f} of that, standard error {error:.3f}")
        is_missed |= by_hand == "recipe" and ratio < 0.95
sys.exit(is_missed and bool(sys.argv[2]))
PYTHON
}

change_a_homes_address() {
    at_router home1 sh -ec 'ip addr del 203.0.113.101/24 dev wan; ip addr add 203.0.113.111/24 dev wan'
    all_answer
    soon vps 'wg show scrimplb0 endpoints' 203.0.113.111
}

# restart_host NAME
restart_host() {
    restart "$1" "${address_of[$1]}"
    # Its network card is a new one.
    nsenter --target "$switch" --net ip neighbour flush all
    for host in home1 home2 home3; do at_router $host ip neighbour flush all; done
    all_answer
}

upgrade_under_load() {
    local visitor
    (until [ -e "$folder/end" ]; do fetch vps photos '' --http1.1 2>&1 || true; done >"$folder/answers") &
    visitor=$!
    expect 0 home1 'dpkg -i /srv/scrimplb_*.deb >/dev/null'
    expect 0 vps 'dpkg -i /srv/scrimplb_*.deb >/dev/null'
    soon vps 'scrimplb status' '3 of 3 sites up'
    touch "$folder/end"
    wait $visitor
    sort "$folder/answers" | uniq -c
    [ "$(sort -u "$folder/answers")" = 'the photos' ]
}

revoke_a_home() {
    local home2
    home2=$(tunnel_address home2)
    expect 0 vps2 'scrimplb revoke home2' 'home2 is revoked'
    expect 0 home2 'systemctl restart scrimplb-tunnel scrimplb'
    restart vps "${address_of[vps]}"
    soon home2 'scrimplb status' 'was revoked'
    for host in vps vps2; do
        expect 1 $host "{ wg show scrimplb0 allowed-ips; scrimplb members | grep -v left; } | grep -F $home2"
    done
    at_router home2 ip neighbour flush all
    join home2 backend
    [ "$(tunnel_address home2)" != "$home2" ]
    nsenter --target "$switch" --net ip neighbour flush all
    all_answer
}

purge_hosts() {
    expect 0 home3 'apt-get -qq -y purge scrimplb >/dev/null'
    expect 0 vps 'apt-get -qq -y purge scrimplb-nginx scrimplb >/dev/null; ufw delete allow in on scrimplb0'
    for host in home3 vps; do
        expect 1 $host '{ ip link; ip route; nft list ruleset; iptables -S; ls /etc /run /var/lib
            pgrep -l "wireguard|nft|scrimplb"; } 2>&1 | grep -E "scrimplb|10\.71\.|wireguard-go| nft$"'
    done
}

run_tunnel() {
    local host
    step "two servers and three homes" make_the_hosts
    step "the three commands, and a closed UDP port" type_three_commands
    step "a home with ufw, and one with Docker" add_two_homes
    step "a second balancer" add_a_balancer
    step "other ports stay closed" try_other_ports
    step "a capture has no request in clear" capture_requests
    step "100 MB pass an MTU of 1,400, and a narrower line is named" pass_narrow_lines
    step "throughput beside WireGuard by hand" compare_throughput
    step "a home's address changes" change_a_homes_address
    for host in home1 home2 home3 vps vps2; do step "$host restarts" restart_host $host; done
    step "an upgrade loses no request" upgrade_under_load
    step "a home is revoked, and invited again" revoke_a_home
    step "a purge" purge_hosts
}
