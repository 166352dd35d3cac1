# shellcheck shell=bash disable=SC2154
# Loads the settings, and defines the functions that all scripts use.
set -euo pipefail
# shellcheck source=/dev/null
. ./settings
export AWS_DEFAULT_REGION=$region AWS_PAGER='' DEBIAN_FRONTEND=noninteractive

instance_id=$(cat /var/lib/cloud/data/instance-id)

# The uptime is not affected when the clock is set.
uptime_seconds() {
    cut -d . -f 1 /proc/uptime
}

download_installer() {
    curl -fsSL --proto '=https' --connect-timeout 5 --max-time 60 -o "$1" "$release_url/install.sh"
}

# accepts_requests ADDRESS: succeeds if the balancer's web server responds, with any status. This
# path is not logged. With proxy-protocol-from, the server closes the connections of other machines
# instead of responding, for which curl exits with 52 or 56.
accepts_requests() {
    curl -sS --max-time 5 -o /dev/null "http://$1:$http_port/.well-known/scrimplb/generation" ||
        [[ $? = 5[26] && $1 != 127.0.0.1 ]]
}

metadata_service=http://169.254.169.254/latest

metadata_token() {
    curl -fsS --max-time 5 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 21600' \
        $metadata_service/api/token
}

# metadata PATH [TOKEN]: prints an item of the instance metadata, or nothing if there is no such item.
metadata() {
    local token response
    token=${2:-$(metadata_token)} || return
    if response=$(curl -fsS --max-time 5 -H "X-aws-ec2-metadata-token: $token" \
        "$metadata_service/meta-data/$1" 2>&1); then
        echo "$response"
    else
        ignore_error 'error: 404' "$response"
    fi
}

# ignore_error EXPECTED OUTPUT: prints a command's output and fails, unless it contains EXPECTED.
ignore_error() {
    [[ $2 != *"$1"* ]] || return 0
    echo "$2" >&2
    return 1
}

own_group() {
    metadata tags/instance/aws:autoscaling:groupName
}

# call_hook OPERATION HOOK [ARGUMENT...]: a hook that has already ended is not an error.
call_hook() {
    local output
    output=$(aws autoscaling "$1" --lifecycle-hook-name "$2" "${@:3}" --instance-id "$instance_id" \
        --auto-scaling-group-name "$(own_group)" 2>&1) ||
        ignore_error 'No active Lifecycle Action' "$output"
}

# complete_hook HOOK RESULT
complete_hook() {
    call_hook complete-lifecycle-action "$1" --lifecycle-action-result "$2"
}
