# shellcheck shell=bash disable=SC2154
# Provisions the balancer. NAT comes first, because the backends are waiting for it.
# shellcheck source=deploy/aws/boot/common.sh
. ./common.sh

enable_nat() {
    install_packages nftables procps
    # The link-local range contains the metadata service, and with it the balancer's credentials.
    cat >/etc/nftables.conf <<END
table ip nat_instance
delete table ip nat_instance
table ip nat_instance {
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

install_balancer() {
    install_scrimplb balancer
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
        scrimplb set -- "$1" "$2"
        shift 2
    done
}

step add_swap
step enable_nat
step install_balancer
step fetch_keyring
step restore_certificates
step start_backups
step set_up_node
step apply_settings
touch provision.done
