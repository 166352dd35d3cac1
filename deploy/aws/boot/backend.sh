# shellcheck shell=bash disable=SC2154
# Provisions a backend. The first download fails until the balancer's NAT works.
# shellcheck source=deploy/aws/boot/common.sh
. ./common.sh

install_backend() {
    download_installer /dev/null # This fails much sooner than apt does.
    install_packages jq
    install_scrimplb backend
}

set_up_node() {
    allow_pending setup backend --seeds "$seeds"
}

start_watchdog() {
    start_service scrimplb-watchdog 'Replace this instance if its application stays broken' watchdog.sh
}

install_application() {
    getent passwd app >/dev/null ||
        useradd --system --home-dir /srv/app --shell /usr/sbin/nologin app
    install -d -o app -g app /srv/app
    env --chdir=/srv/app PORT="$port" bash -e -o pipefail -c "$install_command"
}

start_application() {
    install -m 640 -g app /dev/null /etc/app-start.sh
    printf '%s\n' "$start_command" >/etc/app-start.sh
    cat >/etc/systemd/system/app.service <<END
[Unit]
Description=The application
After=network-online.target
# At shutdown, the node drains the requests before the application stops.
Before=scrimplb.service
StartLimitIntervalSec=0

[Service]
User=app
WorkingDirectory=/srv/app
Environment=PORT=$port
AmbientCapabilities=CAP_NET_BIND_SERVICE
ExecStart=/bin/bash -e /etc/app-start.sh
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
END
    systemctl enable --now app.service
}

serve_application() {
    allow_pending serve "${serve_arguments[@]}"
}

step add_swap
step install_backend
step fetch_keyring
step set_up_node
step start_watchdog
step install_application
step start_application
step serve_application
touch provision.done
