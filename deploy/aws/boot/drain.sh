# shellcheck shell=bash disable=SC2154
# Drains a backend before its group terminates it, or before AWS interrupts the spot instance.
# shellcheck source=deploy/aws/boot/common.sh
. ./common.sh
trap exit TERM

is_terminating() {
    [ "$(metadata autoscaling/target-lifecycle-state "$token")" = Terminated ]
}

has_other_backend() {
    timeout 20 scrimplb members --format json | jq --exit-status \
        'any(.members[]; .state == "alive" and .applications > 0 and (.self | not))' >/dev/null
}

# A spot notice arrives two minutes ahead. The last healthy backend serves for most of that time.
hand_over() {
    local output deadline=$(($(uptime_seconds) + 90))
    if has_other_backend && output=$(timeout 60 scrimplb drain --wait --force); then
        echo "$output"
        [[ $output = *'no other backend'* ]] || return 0
        scrimplb undrain
    fi
    while (($(uptime_seconds) < deadline)); do sleep 1; done
}

# The node's drain does not wait for running requests. nginx closes its connections after them.
await_requests() {
    local deadline=$(($(uptime_seconds) + 60))
    while [ -n "$(ss -Htn state established "sport = :$port" dst "$balancer_address")" ] &&
        (($(uptime_seconds) < deadline)); do
        sleep 1
    done
}

# The token is reused, because every process uses up a small instance's CPU credits.
for ((round = 0; ; ++round)); do
    ((round % 720 != 0)) || token=$(metadata_token)
    notice=$(metadata spot/instance-action "$token")
    if [ -n "$notice" ] || is_terminating; then break; fi
    sleep 5
done
echo "This instance will be terminated. $notice"
touch /run/scrimplb-leaving
systemctl stop scrimplb-provision.service
[ -z "$notice" ] || [ ! -e provision.done ] || hand_over
timeout 90 scrimplb leave || echo 'The node did not leave the cluster.' >&2
await_requests
echo 'The backend is drained.'
# The metadata can announce the termination before the hook is ready, so the call is repeated.
while true; do
    # The group starts no replacement for an instance that still waits in its launch hook.
    [ -e provision.done ] || complete_hook launch ABANDON || echo 'The call will be repeated.' >&2
    if is_terminating; then complete_hook drain CONTINUE || echo 'The call will be repeated.' >&2; fi
    sleep 10
done
