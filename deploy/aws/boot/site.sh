# shellcheck shell=bash disable=SC2154
# Functions for a backend's part in the site and in its deployment.

# serve_site [FLAG...]: succeeds once the balancer serves this backend. Exit status 3 means that it
# does, but that the site has another problem, such as its certificate or a superseded guard.
serve_site() {
    scrimplb serve "${serve_arguments[@]}" "$@" || [ $? = 3 ]
}

# Prints the last group that was deployed successfully, or nothing before the first deployment.
live_group() {
    local output
    if ! output=$(aws ssm get-parameter --name "$live_group_parameter" --query Parameter.Value \
        --output text 2>&1); then
        ignore_error ParameterNotFound "$output"
        return
    fi
    # The output may also contain warnings of the AWS CLI.
    grep -F -- "$group_prefix" <<<"$output" || true
}

named_own_group() {
    local own
    own=$(own_group) || return
    [ -n "$own" ] || { echo "The instance metadata does not name this instance's group." >&2 && return 1; }
    echo "$own"
}

# Prints "candidate" if another group is live, and otherwise "live". The first group counts as live,
# because there is nothing to roll back to.
group_status() {
    local own live
    own=$(named_own_group) && live=$(live_group) || return
    if [ "${live:-$own}" = "$own" ]; then echo live; else echo candidate; fi
}

# Prints --all-backends if this group is newer than the live one. A backend of an older or the same
# group only repeats options that may have been replaced since. The last part of a group's name
# begins with the time of its deployment.
deployment_flag() {
    local own live
    own=$(named_own_group) && live=$(live_group) || return
    if [[ ${own##*.} > ${live##*.} ]]; then echo --all-backends; fi
}

# roll_back REASON: terminates all instances of this group.
roll_back() {
    alert "$1 The deployment is rolled back, and the previous version keeps serving the site."
    aws autoscaling set-desired-capacity --auto-scaling-group-name "$(own_group)" --desired-capacity 0 &&
        complete_hook launch ABANDON
}
