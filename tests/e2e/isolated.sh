#!/bin/sh
# Runs a test as root and in a network of its own, so that no other test takes its ports. Where that is
# not allowed the test runs as it is, and says what it leaves out.
set -eu
if [ "$(id -u)" != 0 ] && sudo -n true 2>/dev/null; then
    kept=$(env | sed -n 's/^\(SCRIMP[A-Z_]*\)=.*/\1,/p' | tr -d '\n')CI,PYTHONDONTWRITEBYTECODE
    # What Go compiled is kept where root has it, and not in the user's build folder.
    exec sudo -n -H "--preserve-env=$kept" GOCACHE=/root/.cache/go-build \
        "PATH=$PATH:/usr/sbin:/sbin" "$0" "$@"
fi
# Tests at full size, and those that make a Debian, fetch packages.
case ${SCRIMP_WHOLE:-}:$* in
1:* | *bare_root_test* | *package_test* | *week_test* | *release_systemd_test* | *vite_test* | *" tunnel_test"*)
    exec "$@" ;;
esac
# Many of the other suites build the Debian packages, and compression dominates that time. The suites
# above cover the packages as they are released.
export DPKG_DEB_COMPRESSOR_LEVEL=0
# Suites that boot machines may have to download an image. They then enter a network of their own.
for word; do
    if grep -qs '^from harness\.booted ' "./${word%%.*}.py"; then exec "$@"; fi
done
unshare --net true 2>/dev/null || exec "$@"
# Caddy replaces its listeners when it loads a configuration, and the kernel resets the connections that
# wait at the old ones. docs/caddy.md names this limit, and this setting against it.
# shellcheck disable=SC2016  # Expanded in the new network.
exec unshare --net sh -ec 'ip link set lo up
    [ "${SCRIMP_ENGINE:-}" != caddy ] || sysctl --quiet --ignore net.ipv4.tcp_migrate_req=1
    exec "$@"' sh "$@"
