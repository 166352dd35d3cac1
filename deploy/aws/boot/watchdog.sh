# shellcheck shell=bash disable=SC2154
# Reports this instance to its scaling group if the application stays broken.
# shellcheck source=deploy/aws/boot/common.sh
. ./common.sh
trap exit TERM

# The node checks the application even without a balancer. Drains and maintenance are intentional.
is_working() {
    timeout 20 scrimplb apps --json 2>/dev/null | jq --exit-status --slurp \
        'any(.[].applications[]; .state | IN("healthy", "draining", "maintenance"))' >/dev/null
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

since=$(uptime_seconds)
while sleep 5; do
    if is_working; then
        since=$(uptime_seconds)
    elif ! can_be_replaced; then
        echo 'The application is not healthy, but the Internet or the release is unreachable. Waiting.'
        since=$(uptime_seconds)
    elif [ $(($(uptime_seconds) - since)) -ge "$replace_after_seconds" ]; then
        echo "The application has not been healthy for $replace_after_seconds s. Requesting a replacement."
        aws autoscaling set-instance-health --health-status Unhealthy \
            --instance-id "$(cat /var/lib/cloud/data/instance-id)" || true
    fi
done
