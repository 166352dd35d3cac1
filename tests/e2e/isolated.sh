#!/bin/sh
# Runs a suite as root and in its own network namespace, so that no other suite takes its ports. Where
# that is not allowed, the suite runs as it is and reports what it skips. The suite fails if any of its
# processes wrote a sanitizer's report.
set -eu
if [ "$(id -u)" != 0 ] && sudo -n true 2>/dev/null; then
    kept=$(env | sed -n 's/^\(SCRIMP[A-Z_]*\)=.*/\1,/p' | tr -d '\n')CI,PYTHONDONTWRITEBYTECODE
    # Go's cache goes to root's home, so that the user's build folder has no files of root.
    exec sudo -n -H "--preserve-env=$kept" GOCACHE=/root/.cache/go-build \
        "PATH=$PATH:/usr/sbin:/sbin" "$0" "$@"
fi

# Succeeds if the suite downloads packages. One that boots machines isolates itself afterwards.
needs_internet() {
    case ${SCRIMP_WHOLE:-}:$* in
    1:* | *package_test* | *week_test* | *release_systemd_test* | *vite_test* | \
        *small_build_test* | *" tunnel_test"*) return ;;
    esac
    for word; do
        if grep -qs '^from harness\.booted ' "./${word%%.*}.py"; then return; fi
    done
    return 1
}

if ! needs_internet "$@" && unshare --net true 2>/dev/null; then
    # When Caddy loads a configuration, the kernel resets the connections that wait at its old
    # listeners. docs/caddy.md recommends this setting against that.
    # shellcheck disable=SC2016  # The shell in the new namespace expands this.
    set -- unshare --net sh -ec 'ip link set lo up
        [ "${SCRIMP_ENGINE:-}" != caddy ] || sysctl --quiet --ignore net.ipv4.tcp_migrate_req=1
        exec "$@"' sh "$@"
fi

# A suite may kill a node or ignore its exit status, and would then miss a report in the node's log.
reports=$(mktemp -d)
trap 'rm -rf "$reports"' EXIT
chmod 1777 "$reports"
status=0
ASAN_OPTIONS=log_path=$reports/report UBSAN_OPTIONS=log_path=$reports/report:print_stacktrace=1 \
    "$@" || status=$?
for report in "$reports"/*; do
    [ -f "$report" ] || continue
    cat "$report" >&2
    status=1
done
exit $status
