# shellcheck shell=bash disable=SC2154
# Provisions the balancer. NAT comes first, because the backends are waiting for it.
# shellcheck source=deploy/aws/boot/provision.sh
. ./provision.sh
# shellcheck source=deploy/aws/boot/report.sh
. ./report.sh

enable_nat() {
    install_packages nftables procps
    # The link-local range contains the metadata service, and with it the balancer's credentials.
    cat >/etc/nftables.conf <<END
table ip nat_instance
delete table ip nat_instance
table ip nat_instance {
    # Only forwarded connections need tracking. Those of the proxy could fill the kernel's table.
    chain untracked_input {
        type filter hook prerouting priority raw;
        ip saddr != $private_subnet tcp dport { 80, 443 } notrack
        ip daddr $balancer_address ip saddr $private_subnet ip protocol tcp notrack
    }
    chain untracked_output {
        type filter hook output priority raw;
        oifname lo notrack
        tcp sport { 80, 443 } notrack
        ip daddr $private_subnet ip protocol tcp notrack
    }
    chain forward {
        type filter hook forward priority filter; policy drop;
        ip daddr 169.254.0.0/16 drop
        ip saddr $private_subnet accept
        ct state established,related accept
    }
    chain postrouting {
        type nat hook postrouting priority srcnat;
        ip saddr $private_subnet masquerade
    }
}
END
    systemctl enable nftables.service
    systemctl restart nftables.service
    echo 'net.ipv4.ip_forward = 1' >/etc/sysctl.d/90-nat-instance.conf
    sysctl --load /etc/sysctl.d/90-nat-instance.conf
}

# The previous balancer is already gone, so a wrong release_url must not keep the site down.
install_balancer() {
    local record=s3://$bucket/balancer/release-url
    if ! download_installer /dev/null && sleep 10 && ! download_installer /dev/null; then
        release_url=$(aws s3 cp "$record" -)
        download_installer /dev/null
        alert 'The release at release_url is unreachable, so the previous release is installed.'
    fi
    install_scrimplb balancer
    aws s3 cp - "$record" <<<"$release_url"
}

restore_certificates() {
    systemctl stop scrimplb.service
    bash certificates.sh restore
}

# This step must follow the restore, or an empty backup would replace the existing one.
start_backups() {
    start_service scrimplb-backup 'Back up the certificates of Scrimp LB' 'certificates.sh watch'
}

set_up_node() {
    allow_pending setup balancer --proxy nginx --seeds "$seeds"
}

apply_settings() {
    set -- "${node_settings[@]}"
    while [ $# -gt 0 ]; do
        scrimplb set --force -- "$1" "$2"
        shift 2
    done
}

step add_swap
step start_watchdog
step enable_nat
step install_balancer
step fetch_keyring
step restore_certificates
step start_backups
step set_up_node
step enable_notifications
step enable_security_updates
step apply_settings
step enter_service
touch provision.done
