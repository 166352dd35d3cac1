# shellcheck shell=bash disable=SC2154
# The provisioning steps that the balancer and the backends share.
# shellcheck source=deploy/aws/boot/common.sh
. ./common.sh

# step FUNCTION: runs the function, unless it succeeded in an earlier attempt.
step() {
    [ ! -e "$1.done" ] || return 0
    echo "step: $1"
    current_step=$1
    trap 'echo "$current_step" >failed-step' EXIT
    "$1"
    trap - EXIT
    rm -f failed-step
    sync
    touch "$1.done"
}

# apt and the AWS CLI can exhaust the 512 MB of a nano instance.
add_swap() {
    [ "$(awk '/^MemTotal:/ { print $2 }' /proc/meminfo)" -lt 1048576 ] || return 0
    if ! grep -q '^/swapfile ' /proc/swaps; then
        install -m 600 /dev/null /swapfile
        fallocate --length 1G /swapfile
        mkswap /swapfile
        swapon /swapfile
    fi
    grep -q '^/swapfile ' /etc/fstab || echo '/swapfile none swap sw 0 0' >>/etc/fstab
}

install_packages() {
    dpkg --configure --pending # A reboot may have interrupted the previous attempt.
    apt-get -q -o Acquire::http::Timeout=15 -o Acquire::Retries=0 --error-on=any update
    apt-get -q -y -o DPkg::Lock::Timeout=300 --no-install-recommends install \
        awscli curl unattended-upgrades "$@"
}

# install_scrimplb ROLE
install_scrimplb() {
    dpkg --configure --pending
    download_installer install.sh
    sh install.sh "$1" --url "$release_url"
}

fetch_keyring() {
    local keyring
    keyring=$(aws ssm get-parameter --name "$keyring_parameter" --with-decryption \
        --query Parameter.Value --output text)
    # The package created this file. Writing into it keeps its owner and mode.
    echo "$keyring" >/etc/scrimplb/keyring.json
}

# Exit status 3 means that the node keeps trying, for example until the balancer has started.
allow_pending() {
    scrimplb "$@" --allow-pending || [ $? = 3 ]
}

# start_service NAME DESCRIPTION SCRIPT: runs a script of this folder now and after every boot.
start_service() {
    cat >"/etc/systemd/system/$1.service" <<END
[Unit]
Description=$2
After=network-online.target

[Service]
WorkingDirectory=$PWD
ExecStart=/bin/bash $3
KillMode=mixed
Restart=always
RestartSec=10

[Install]
WantedBy=multi-user.target
END
    systemctl enable --now "$1.service"
}

start_watchdog() {
    start_service scrimplb-watchdog 'Report errors, and replace this instance if it stays broken' watchdog.sh
}

# Without --force, every new instance would send a test message.
enable_notifications() {
    [ -z "$notify" ] || scrimplb set --force notify "$notify"
}

# apt's timer has a random delay of up to an hour, so the instances rarely reboot together.
enable_security_updates() {
    cat >/etc/apt/apt.conf.d/60scrimplb-updates <<'END'
APT::Periodic::Update-Package-Lists "1";
APT::Periodic::Unattended-Upgrade "1";
APT::Periodic::CleanInterval "7";
Unattended-Upgrade::Automatic-Reboot "true";
END
    systemctl enable --now apt-daily.timer apt-daily-upgrade.timer
}

enter_service() {
    complete_hook launch CONTINUE
}
