# shellcheck shell=bash disable=SC2154
# The machines of ./dev fresh: each a view of the bare root, whose changes are its own. Sourced by
# scripts/fresh.sh, which sets here, folder, place, user and home.

# remove_control_group PATH
remove_control_group() {
    for _ in {1..50}; do # The kernel takes a moment to end what was below.
        find "$1" -depth -type d -exec rmdir {} + 2>/dev/null || true
        [ -d "$1" ] || return 0
        sleep 0.1
    done
    echo "./dev fresh: $1 is still in use" >&2
}

# systemd wants a part of the second version's tree for itself.
make_control_group() {
    control_group=$(findmnt -n -l -t cgroup2 -o TARGET | head -n 1)/scrimp-fresh-$$
    mkdir "$control_group"
}

# machine NAME [OTHER]: with what another machine has got so far.
machine() {
    "$here/systemd_machine.sh" mount "$folder/$1" "${2:+$folder/$2/changes:}$folder/bare"
    root=$folder/$1/root
    cp --remove-destination /etc/resolv.conf "$root/etc/resolv.conf"
    echo "127.0.0.1 localhost $(hostname)" >"$root/etc/hosts"
    echo "$1" >"$root/etc/hostname"
}

# as_user connected|alone COMMAND…: in the clone, by the user, with this machine's network or with none.
as_user() {
    local network=() environment=(HOME="$home" USER="$user" LANG=C.UTF-8 TERM=dumb
        PATH=/usr/local/bin:/usr/bin:/bin:/usr/local/games:/usr/games)
    [ "$user" != root ] ||
        environment+=(PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin)
    [ "$1" = connected ] || network=(unshare --net sh -c 'ip link set lo up; exec "$@"' sh)
    if [ -n "${SCRIMP_FRESH_CCACHE:-}" ]; then
        mkdir -p "$root/ccache"
        mountpoint -q "$root/ccache" || mount --bind "$SCRIMP_FRESH_CCACHE" "$root/ccache"
        environment+=(CCACHE_DIR=/ccache CCACHE_TEMPDIR=/tmp/ccache)
        [ "$user" = root ] || environment+=(CCACHE_READONLY=1) # It is somebody else's.
    fi
    # shellcheck disable=SC2016  # Expanded in the root.
    "${network[@]}" chroot "$root" env -i "${environment[@]}" \
        setpriv --reuid="$user" --regid="$user" --init-groups \
        bash -c 'cd "$0" && exec "$@"' "$place" "${@:2}" </dev/null
}

# install_here "PACKAGE…": with apt; what they bring starts with the machine, which is still off.
install_here() {
    printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
    chmod 755 "$root/usr/sbin/policy-rc.d"
    chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive \
        sh -c "cd /srv && apt-get -q -y install $1" \
        </dev/null >"$root/srv/log" 2>&1 || {
        tail -n 30 "$root/srv/log"
        return 1
    }
    rm "$root/usr/sbin/policy-rc.d"
}

# make_switch VARIABLE: a network for machines, which stays when one of them is off. The variable
# gets its process; machines are plugged into `switch`.
make_switch() {
    unshare --net sleep infinity &
    while [ "$(readlink "/proc/$!/ns/net")" = "$(readlink /proc/self/ns/net)" ]; do sleep 0.1; done
    nsenter --target $! --net ip link add lan type bridge
    nsenter --target $! --net ip link set lan up
    declare -g "$1=$!"
}

# plug_in NAME ADDRESS: its network card, at the switch, or at its router_of_NAME if it has one.
plug_in() {
    local first=first_of_$1 router=router_of_$1
    local switch=${!router:-$switch}
    # The kernel takes a moment to remove the card of before a restart.
    until nsenter --target "$switch" --net ip link add "$1" type veth peer name eth0 netns "${!first}"; do
        sleep 0.2
    done
    nsenter --target "$switch" --net ip link set "$1" master lan up
    nsenter --target "${!first}" --net ip addr add "$2/24" dev eth0
    nsenter --target "${!first}" --net ip link set eth0 up
    [ -z "${!router:-}" ] || nsenter --target "${!first}" --net ip route add default via "${2%.*}.1"
}

# boot NAME ADDRESS: systemd starts the machine, which has a network with the other one only. It cannot
# restart anything but itself.
boot() {
    local starter first=
    mkdir "$control_group/$1"
    unshare --net "$here/systemd_machine.sh" boot "$folder/$1" "$control_group/$1" \
        </dev/null >"$folder/$1/console" 2>&1 &
    starter=$!
    # Until systemd runs, a command in the new namespaces would still see this machine's files.
    until grep -qsx systemd "/proc/${first:-0}/comm"; do
        sleep 0.1
        first=$(tr -d ' ' <"/proc/$starter/task/$starter/children") || {
            cat "$folder/$1/console"
            return 1
        }
    done
    declare -g "starter_of_$1=$starter" "first_of_$1=$first"
    plug_in "$1" "$2"
    # Of a machine that is degraded systemctl says so and fails.
    until { on "$1" systemctl is-system-running 2>/dev/null || true; } | grep -qE 'running|degraded'; do
        kill -0 $starter || {
            cat "$folder/$1/console"
            return 1
        }
        sleep 0.2
    done
}

# restart NAME ADDRESS: the machine, in order.
restart() {
    local starter=starter_of_$1
    on "$1" systemctl reboot 2>/dev/null || true # It may end with the machine.
    wait "${!starter}" || true
    remove_control_group "$control_group/$1"
    boot "$1" "$2"
}

# on NAME COMMAND…: on a machine that runs.
on() {
    local first=first_of_$1
    nsenter --target "${!first}" --mount --pid --net --uts --ipc --cgroup --root --wd "${@:2}" </dev/null
}

# expect STATUS NAME COMMAND [PATTERN]: what it prints stays in `said`.
expect() {
    local status=0
    echo "$2# $3"
    said=$(on "$2" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive \
        bash -ec "$3" 2>&1) || status=$?
    [ -z "$said" ] || tail -n 15 <<<"$said" | sed 's/^/    /'
    [ "$status" = "$1" ] && grep -qE -- "${4:-}" <<<"$said" && return
    echo "exit status $status; expected $1 and '${4:-}'"
    on "$2" journalctl --no-pager -n 40
    return 1
}

# soon NAME COMMAND PATTERN
soon() {
    expect 0 "$1" "for _ in {1..120}; do $2 2>&1 | grep -E -- '$3' && exit; sleep 0.5; done; $2" "$3"
}

# start_application NAME SITE ADDRESS PORT
start_application() {
    expect 0 "$1" "mkdir -p /srv/$2; echo the $2 >/srv/$2/index.html
        systemd-run --quiet --unit $2 python3 -m http.server --directory /srv/$2 --bind $3 $4"
    soon "$1" "curl --silent http://localhost:$4/" "the $2"
}

request=(curl --insecure --silent --show-error --fail --max-time 10 --connect-to ::10.0.0.5
    https://shop.example.com/)

# type_on NAME BEGINNING: the command of README's first screen that begins so.
type_on() {
    local command
    command=$(manual_command "$2")
    echo "$1# $command" >&2
    on "$1" sh -ec "$command ${3:-}"
}

is_answered() {
    for _ in {1..60}; do
        if on backend "${request[@]}" | grep 'the shop'; then return; fi
        sleep 0.5
    done
    on balancer scrimplb status || true
    on balancer journalctl --no-pager -n 30 -u scrimplb -u scrimplb-activate -u nginx -u haproxy -u caddy
    return 1
}

follow_the_document() {
    mkdir "$folder/backend/root/srv/shop"
    echo 'the shop' >"$folder/backend/root/srv/shop/index.html"
    cat >"$folder/backend/root/etc/systemd/system/shop.service" <<'UNIT'
[Service]
ExecStart=python3 -m http.server --directory /srv/shop 8080
[Install]
WantedBy=multi-user.target
UNIT
    on backend systemctl enable --quiet --now shop
    type_on balancer 'scrimplb setup balancer'
    type_on balancer 'scrimplb invite' >"$folder/backend/root/srv/invitation"
    type_on backend 'scrimplb setup backend' '</srv/invitation'
    type_on backend 'scrimplb serve'
    on backend "${request[@]}" | grep 'the shop'
}

# This machine has no engine, and `status` must say so.
watch_containers() {
    on backend sh -ec 'if systemctl is-active scrimplb-containers; then exit 1; fi
        systemctl start scrimplb-containers
        sleep 2
        scrimplb status | grep "the container engine"
        systemctl stop scrimplb-containers
        rm /etc/scrimplb/applications.d/containers.json'
}

restart_backend() {
    restart backend 10.0.0.6
    is_answered
    on balancer journalctl --no-pager -u scrimplb | grep 'member left: backend'
}

restart_balancer() {
    restart balancer 10.0.0.5
    is_answered
}

# upgrade NAME PACKAGES: while requests are sent, of which none may fail.
upgrade() {
    local asking sent failed end=$folder/backend/root/srv/end
    # shellcheck disable=SC2016  # Expanded on the machine.
    on backend bash -c 'until [ -e /srv/end ]; do
            "$@" 2>&1 | tail -n 1
        done' bash "${request[@]}" >"$folder/answers" &
    asking=$!
    on "$1" sh -c "DEBIAN_FRONTEND=noninteractive apt-get -q -y install $2" >"$folder/upgrade" 2>&1 || {
        tail -n 30 "$folder/upgrade"
        return 1
    }
    sleep 5 # Until what the restart has changed is in the proxy's configuration.
    touch "$end"
    wait $asking
    rm "$end"
    sent=$(wc -l <"$folder/answers")
    failed=$(grep -vc '^the shop$' "$folder/answers" || true)
    echo "   $failed of $sent requests failed"
    [ "$failed" = 0 ] || {
        grep -v '^the shop$' "$folder/answers" | sort | uniq -c
        return 1
    }
}

# of_page PROXY BEGINNING: the command in that proxy's page that begins so.
of_page() {
    grep -o "\`$2[^\`]*" "$here/../docs/$1.md" | head -n 1 | cut -c 2-
}

# replace_balancer PROXY: the balancer is switched off, and the machine PROXY takes its address and key.
replace_balancer() {
    local first=first_of_$1 starter=starter_of_$1 install
    install=$(of_page "$1" 'apt install')
    install_here "${install#apt install }"
    on balancer systemctl poweroff 2>/dev/null || true # It may end with the machine.
    wait "$starter_of_balancer" || true
    boot "$1" 10.0.0.5
    declare -g "first_of_balancer=${!first}" "starter_of_balancer=${!starter}"
    cat "$folder/backend/root/etc/scrimplb/keyring.json" >"$root/etc/scrimplb/keyring.json"
    type_on "$1" 'scrimplb setup balancer'
    on backend ip neighbour flush all # The address has another network card now.
    is_answered
    # shellcheck disable=SC2016  # Expanded on the machine.
    on "$1" sh -c 'stat -c "   the daemon runs as %U" "/proc/$(systemctl show -P MainPID scrimplb)/task"' |
        grep 'as scrimplb$'
    [ "$1" != caddy ] || on caddy grep -qx 1 /proc/sys/net/ipv4/tcp_migrate_req
}

install_on_two_machines() {
    local built=$folder/developer/root$place/build on_backend on_balancer
    on_backend=$(manual_command 'apt install ./scrimplb_')
    on_balancer=$(manual_command 'apt install ./scrimplb-nginx')
    step "packages of a higher version" as_user alone env SCRIMP_PACKAGE_VERSION=99 \
        packaging/build build/release build/newer
    # What a machine has that is more than a root; and what the application and the request need.
    machine usual
    chroot "$root" apt-get -q update >/dev/null
    step "what is on both machines" install_here \
        '--no-install-recommends systemd-sysv dbus iproute2 python3 curl'
    machine backend usual
    cp "$built"/package/scrimplb_*.deb "$root/srv"
    cp -r "$built/newer" "$root/srv"
    step "$on_backend" install_here "${on_backend#apt install }"
    machine balancer usual
    cp "$built"/package/scrimplb*.deb "$root/srv"
    cp -r "$built/newer" "$root/srv"
    step "$on_balancer" install_here "${on_balancer#apt install }"
    make_switch switch
    step "the balancer starts" boot balancer 10.0.0.5
    step "the backend starts" boot backend 10.0.0.6
    step "README's commands, until the application answers" follow_the_document
    step "the watcher of containers runs in its sandbox" watch_containers
    step "the backend's machine restarts" restart_backend
    step "the balancer's machine restarts" restart_balancer
    step "an upgrade of the backend" upgrade backend '/srv/newer/scrimplb_*.deb'
    step "an upgrade of the balancer" upgrade balancer \
        '/srv/newer/scrimplb-nginx_*.deb /srv/newer/scrimplb_*.deb'
    local proxy
    for proxy in haproxy caddy; do
        machine "$proxy" usual
        cp "$built"/package/scrimplb*.deb "$root/srv"
        step "docs/$proxy.md, until the application answers" replace_balancer "$proxy"
    done
}
