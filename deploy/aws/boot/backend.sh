# shellcheck shell=bash disable=SC2154
# Provisions a backend, which enters service once the balancer serves its application.
# shellcheck source=deploy/aws/boot/provision.sh
. ./provision.sh
# shellcheck source=deploy/aws/boot/site.sh
. ./site.sh

start_lifecycle_services() {
    start_service scrimplb-drain 'Drain this backend before it is terminated' drain.sh
    start_service scrimplb-deployment 'Roll back a failed deployment' deployment.sh
}

# Downloads need the balancer's NAT, which is enabled before its web server is installed.
await_balancer() {
    until accepts_requests "$balancer_address"; do sleep 2; done
}

install_backend() {
    install_packages jq
    install_scrimplb backend
}

set_up_node() {
    allow_pending setup backend --seeds "$seeds"
}

install_application() {
    getent passwd app >/dev/null ||
        useradd --system --home-dir /srv/app --shell /usr/sbin/nologin app
    install -d -o app -g app /srv/app
    env --chdir=/srv/app PORT="$port" APP_VERSION="$app_version" bash -e -o pipefail -c "$install_command"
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
Environment=PORT=$port APP_VERSION=$app_version
AmbientCapabilities=CAP_NET_BIND_SERVICE
ExecStart=/bin/bash -e /etc/app-start.sh
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
END
    systemctl enable --now app.service
}

# The dry run checks the application before it is announced, so a version that does not start
# neither receives requests nor changes the site's options.
serve_application() {
    local flag
    sleep 2 # Most applications need a moment, and the next attempt would take longer.
    flag=$(deployment_flag)
    if [ "$flag" = --all-backends ]; then
        serve_site --all-backends --dry-run
        serve_site --all-backends
    else
        serve_site --dry-run
        serve_site
    fi
}

application_state() {
    systemctl show --property NRestarts app.service
    scrimplb apps --format json | jq --compact-output '[.applications[] | {state, since}]'
}

# This catches an application that crashes at its first requests.
observe_application() {
    local before after
    before=$(application_state)
    sleep 20
    after=$(application_state)
    [[ $after = "$before" && $after = *'"healthy"'* ]] || {
        echo "The application has not stayed healthy: $after" >&2
        return 1
    }
}

step add_swap
step start_watchdog
step start_lifecycle_services
step await_balancer
step install_backend
step fetch_keyring
step set_up_node
step enable_notifications
step install_application
step start_application
step serve_application
step observe_application
step enable_security_updates
step enter_service
touch provision.done
