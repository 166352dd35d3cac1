# shellcheck shell=bash disable=SC2154
# Reports this instance to its scaling group if the application or the node stays broken.
# shellcheck source=deploy/aws/boot/common.sh
. ./common.sh
trap exit TERM

# Prints "working", "broken", or nothing if the check could not run. The node checks the
# application even without a balancer. Drains and maintenance are intentional.
check_health() {
    local report
    if report=$(timeout 20 scrimplb apps --format json) || [ $? = 3 ]; then
        jq --raw-output 'if any(.applications[]; .state | IN("healthy", "draining", "maintenance"))
            then "working" else "broken" end' <<<"$report"
        return
    fi
    # The instance receives no requests while its node cannot start. A node that the operator has
    # stopped is "inactive" instead.
    case $(systemctl show --property ActiveState --value scrimplb.service) in
        failed | activating) echo broken ;;
    esac
}

# Without NAT or the release, a new instance could not even be installed. STS is asked too,
# because a release in S3 is reachable without NAT.
can_be_replaced() {
    download_installer /dev/null && timeout 30 aws sts get-caller-identity >/dev/null
}

# The uptime is not affected when the clock is set.
uptime_seconds() {
    cut -d . -f 1 /proc/uptime
}

broken_seconds=0
now=$(uptime_seconds)
while sleep 5; do
    health=$(check_health) || health=
    previous=$now
    now=$(uptime_seconds)
    if [ "$health" = working ]; then
        broken_seconds=0
    elif [ "$health" != broken ]; then
        echo 'The health check could not run. This does not count as a failure.' >&2
    elif ! can_be_replaced; then
        echo 'The backend is not healthy, but the Internet or the release is unreachable. Waiting.'
        broken_seconds=0
    elif (((broken_seconds += now - previous) >= replace_after_seconds)); then
        echo "The backend has not been healthy for $broken_seconds s. Requesting a replacement."
        aws autoscaling set-instance-health --health-status Unhealthy \
            --instance-id "$(cat /var/lib/cloud/data/instance-id)" ||
            echo 'The request failed and will be repeated.' >&2
    fi
done
