#!/usr/bin/env bash
# Mounts and boots the Debian machines of ./dev fresh and of tests/e2e/harness/machines/systemd.py.
#
#     scripts/systemd_machine.sh mount DISK LAYERS
#     scripts/systemd_machine.sh boot DISK CGROUP [LAYERS CPUS]
#
# `mount` makes DISK/root an overlay of LAYERS (folders, separated by colons), which chroot can use.
# Its changes are kept in DISK/changes.
#
# `boot` runs systemd on DISK/root in the control group CGROUP. Every namespace is new except the
# network, so call it in the machine's network namespace. It returns when the machine is off. With
# LAYERS, only the machine mounts the overlay, and it sees CPUS processors.
set -euo pipefail

mount_overlay() {
    mkdir -p changes work root
    mount -t overlay overlay -o "lowerdir=$1,upperdir=$PWD/changes,workdir=$PWD/work" root
}

mount_system() {
    local device major minor
    mount -t proc proc root/proc
    mount -t sysfs -o ro sysfs root/sys
    mount -t tmpfs -o mode=755 tmpfs root/run
    mount -t tmpfs -o mode=755 tmpfs root/dev
    mkdir root/dev/{pts,shm,net}
    for device in null:1:3 zero:1:5 full:1:7 random:1:8 urandom:1:9 tty:5:0 net/tun:10:200; do
        IFS=: read -r device major minor <<<"$device"
        mknod -m 666 "root/dev/$device" c "$major" "$minor"
    done
    mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts root/dev/pts
    mount -t tmpfs -o mode=1777 tmpfs root/dev/shm
    ln -s pts/ptmx root/dev/ptmx
    for device in fd: stdin:/0 stdout:/1 stderr:/2; do
        ln -s "/proc/self/fd${device#*:}" "root/dev/${device%:*}"
    done
}

# replace_kernel_file PATH TEXT
replace_kernel_file() {
    echo "$2" >"run/${1##*/}"
    mount --bind "run/${1##*/}" "$1"
}

# Runs as the first process of the new namespaces.
run_systemd() {
    if [ $# -gt 0 ]; then mount_overlay "$1"; else umount --recursive root/{proc,sys,run,dev}; fi
    mount_system
    cd root
    mount -t cgroup2 cgroup2 sys/fs/cgroup
    # Of the kernel's settings, only those of the machine's own network are writable.
    mount --bind proc/sys proc/sys
    mount --bind proc/sys/net proc/sys/net
    mount -o remount,bind,ro proc/sys
    replace_kernel_file proc/sys/kernel/random/boot_id "$(cat proc/sys/kernel/random/uuid)"
    [ $# = 0 ] || replace_kernel_file sys/devices/system/cpu/online "$(seq -s , 0 $(($2 - 1)))"
    pivot_root . mnt
    exec env -i container=lxc PATH=/usr/sbin:/usr/bin chroot . \
        setpriv --bounding-set=-sys_boot,-sys_time,-sys_module \
        sh -c 'umount -l /mnt; exec /lib/systemd/systemd --system'
}

case $1 in
    mount)
        mkdir -p "$2"
        cd "$2"
        mount_overlay "$3"
        mount_system
        ;;
    boot)
        # No other child may come first, because callers take the child for the machine.
        echo $$ >"$3/cgroup.procs"
        exec unshare --mount --pid --uts --ipc --cgroup --kill-child "$0" inside "$2" "${@:4}"
        ;;
    inside)
        cd "$2"
        run_systemd "${@:3}"
        ;;
esac
