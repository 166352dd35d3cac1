# shellcheck shell=bash disable=SC2154
# Reports lasting errors, and has this instance replaced if it stays broken.
# shellcheck source=deploy/aws/boot/common.sh
. ./common.sh
# shellcheck source=deploy/aws/boot/report.sh
. ./report.sh
# shellcheck source=deploy/aws/boot/site.sh
[ "$role" = balancer ] || . ./site.sh
trap exit TERM

# Prints "working", "broken", or nothing if the check could not run. A backend's node checks the
# application even without a balancer. Drains and maintenance are intentional.
check_health() {
    local report
    if [ "$role" = balancer ]; then
        accepts_requests 127.0.0.1 || { echo broken && return; }
    elif [ ! -e serve_application.done ]; then
        echo broken
        return
    fi
    if report=$(timeout 20 scrimplb apps --format json) || [ $? = 3 ]; then
        [ "$role" = backend ] || { echo working && return; }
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

# Without the balancer or the release, a new instance could not become ready either.
can_be_replaced() {
    { [ "$role" = balancer ] || accepts_requests "$balancer_address"; } && download_installer /dev/null
}

is_launching_backend() {
    [ "$role" = backend ] && [ ! -e provision.done ]
}

# Succeeds only if the balancer confirms that another backend serves the site.
is_dispensable() {
    local output
    output=$(timeout 60 scrimplb drain --wait --force) &&
        [[ $output != *'no other backend'* ]] && return
    scrimplb undrain
    return 1
}

request_replacement() {
    local status=live reason="The $role has not been healthy for $broken_seconds s."
    if is_launching_backend; then status=$(group_status) || return; fi
    [ "$status" = candidate ] || ((has_alerted)) || alert "$reason Requesting a replacement."
    has_alerted=1
    if [ "$status" = candidate ]; then
        roll_back "$reason"
    elif is_launching_backend; then
        complete_hook launch ABANDON
    elif ((has_requested)) && [ "$role" = backend ] && is_dispensable; then
        # The replacement is launched first, which a new account's quota of 5 vCPUs does not allow.
        alert 'No replacement has arrived, so this backend shuts down to free its vCPUs.'
        systemctl poweroff
    else
        aws autoscaling set-instance-health --health-status Unhealthy --instance-id "$instance_id" &&
            has_requested=1
    fi
}

# An error is reported once it has lasted half a minute, and then every five minutes. Before the node
# is set up, nothing else would notify the owner, so the second report does.
report_lasting_error() {
    local error=
    [ "$health" != broken ] || [ ! -e provision.done ] || error="The $role is not healthy."
    [ ! -e failed-step ] || error="The step $(<failed-step) fails, and is being retried."
    if [ -z "$error" ] || ((has_alerted)); then
        report_at=$((now + 30)) reports=0
    elif ((now >= report_at)); then
        if ((++reports == 2)) && [ ! -e set_up_node.done ]; then alert "$error"; else report "$error"; fi
        report_at=$((now + 300))
    fi
}

extend_launch() {
    is_launching_backend && ((now >= heartbeat_at)) || return 0
    if call_hook record-lifecycle-action-heartbeat launch --cli-connect-timeout 5; then
        heartbeat_at=$((now + 300))
    fi
}

now=$(uptime_seconds)
broken_seconds=0 waiting_seconds=0 has_alerted=0 has_requested=0 reports=0
health='' report_at=$((now + 30)) heartbeat_at=$((now + 300))
while sleep 5; do
    previous=$now
    now=$(uptime_seconds)
    [ ! -e /run/scrimplb-leaving ] || continue
    report_lasting_error
    # Until the node is set up, the launch hook's timeout applies.
    [ -e set_up_node.done ] || continue
    health=$(check_health) || health=
    [ "$health" != broken ] || extend_launch
    if [ "$health" = working ]; then
        # A new application that keeps crashing must not restart the timer.
        is_launching_backend || broken_seconds=0 waiting_seconds=0 has_alerted=0 has_requested=0
    elif [ "$health" != broken ]; then
        echo 'The health check could not run. This does not count as a failure.' >&2
    elif ! can_be_replaced; then
        obstacle="The $role is not healthy, but a new instance could not reach the release. Waiting."
        if ((waiting_seconds < replace_after_seconds &&
            (waiting_seconds += now - previous) >= replace_after_seconds)); then
            alert "$obstacle"
        else
            echo "$obstacle"
        fi
        broken_seconds=0
    elif (((broken_seconds += now - previous) >= replace_after_seconds)); then
        if request_replacement; then
            broken_seconds=0
        else
            echo 'The request failed and will be repeated.' >&2
        fi
    fi
done
