# shellcheck shell=bash disable=SC2154
# Functions for a backend's part in the site and in its deployment.

# Succeeds once the balancer serves this backend with exactly the options from the variables. Exit
# status 3 means that it does, but that the site has another problem, such as its certificate.
serve_site() {
    scrimplb serve "${serve_arguments[@]}" --all-backends || [ $? = 3 ]
}

# Prints "candidate" if another group is the last one that was deployed successfully, and otherwise
# "live". The first group counts as live, because there is nothing to roll back to.
group_status() {
    local own live
    own=$(own_group) || return
    [ -n "$own" ] || { echo "The instance metadata does not name this instance's group." >&2 && return 1; }
    if ! live=$(aws ssm get-parameter --name "$live_group_parameter" --query Parameter.Value \
        --output text 2>&1); then
        ignore_error ParameterNotFound "$live" || return
    fi
    # The output may also contain warnings of the AWS CLI.
    if [[ $live != *"$group_prefix"* ]] || grep -qFx -- "$own" <<<"$live"; then
        echo live
    else
        echo candidate
    fi
}

# roll_back REASON: terminates all instances of this group.
roll_back() {
    alert "$1 The deployment is rolled back, and the previous version keeps serving the site."
    aws autoscaling set-desired-capacity --auto-scaling-group-name "$(own_group)" --desired-capacity 0 &&
        complete_hook launch ABANDON
}
