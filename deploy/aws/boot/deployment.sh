# shellcheck shell=bash disable=SC2154
# Rolls back a deployment that its apply has not accepted. After a successful deployment, keeps the
# site's options equal to the variables, except for guards that `set` has changed.
# shellcheck source=deploy/aws/boot/common.sh
. ./common.sh
# shellcheck source=deploy/aws/boot/report.sh
. ./report.sh
# shellcheck source=deploy/aws/boot/site.sh
. ./site.sh
trap exit TERM

has_other_options() {
    local report
    [ -e provision.done ] && [ ! -e /run/scrimplb-leaving ] || return 1
    report=$(timeout 20 scrimplb status --format json) || [ $? = 3 ] || return 1
    jq --exit-status 'any(.problems[]; .code | IN("option-superseded", "option-conflict"))' \
        <<<"$report" >/dev/null
}

# Succeeds if a node has joined since the last call, which may be the start of another deployment.
# It also succeeds if the members cannot be listed, because restoring could remove a new guard.
may_have_new_member() {
    local before=$members current
    current=$(timeout 20 scrimplb members --format json |
        jq --raw-output '.members[]? | select(.state == "alive") | .name') || return 0
    members=$(sort --unique <<<"$before"$'\n'"$current")
    [ "$members" != "$before" ]
}

await_acceptance() {
    local status deadline=$(($(uptime_seconds) + deployment_seconds + 60))
    while status=$(group_status) || status=unknown; [ "$status" != live ]; do
        if [ "$status" = candidate ] && (($(uptime_seconds) > deadline)); then
            roll_back 'The new backends were not all ready in time, or the apply was interrupted.'
            deadline=$((deadline + deployment_seconds))
        fi
        sleep 10
    done
    # The previous group may have launched an instance during this deployment.
    if has_other_options; then serve_site --all-backends; fi
    touch accepted
}

[ -e accepted ] || await_acceptance
# Other options may belong to the next deployment, so they stay until that must have ended.
matched_at=$(uptime_seconds) members=''
while sleep 10; do
    if ! has_other_options; then
        matched_at=$(uptime_seconds) members=''
    elif may_have_new_member; then
        matched_at=$(uptime_seconds)
    elif (($(uptime_seconds) - matched_at > deployment_seconds + 120)) && [ "$(group_status)" = live ]; then
        echo "Restoring the site's options from the variables."
        if serve_site --all-backends; then
            matched_at=$(uptime_seconds)
        else
            echo 'That failed and will be repeated.' >&2
        fi
    fi
done
