#!/usr/bin/env bash
# Everything that README promises, from a clone on a bare Debian: ./dev fresh --help
#
# All runs below one process with mounts and process numbers of its own. When that ends, for whatever
# reason, the kernel ends and unmounts the rest; what is left is a folder and a control group.
set -euo pipefail
here=$(realpath "$(dirname "${BASH_SOURCE[0]}")")
# shellcheck source=scripts/setup.sh
. "$here/setup.sh"
# shellcheck source=scripts/fresh_machines.sh
. "$here/fresh_machines.sh"
# shellcheck source=scripts/fresh_week.sh
. "$here/fresh_week.sh"
# shellcheck source=scripts/fresh_tunnel.sh
. "$here/fresh_tunnel.sh"
# shellcheck source=scripts/fresh_release.sh
. "$here/fresh_release.sh"

usage() {
    cat <<'HELP'
usage: ./dev fresh 12|13 [--sudo] [--only PART,…] [--run COMMAND]… [--at PATH]

Makes a bare Debian of that release, clones the current commit into it, and does there what a new user
does. Nothing of it stays on this machine. Needs root or sudo.

  --only PART,…   some of: demo, test, package, install (default: all)
                    demo      ./dev demo --once
                    test      ./dev test
                    package   ./dev package
                    install   two machines with these packages, started by systemd and set up after README,
                              until a request is answered; then both restart, and are upgraded
                              without losing a request; then balancers with HAProxy and Caddy take over
  --run COMMAND   instead of the parts: a shell's command in the clone, each on a bare Debian of its own
  --week FOLDER   instead of the parts: a user's first week, with the packages in FOLDER/old and
                  FOLDER/new; ./dev e2e week makes them and runs this
  --tunnel FOLDER instead of the parts: machines that join by the tunnel, with the packages in FOLDER;
                  ./dev e2e tunnel makes them and runs this
  --release FOLDER
                  instead of the parts: install.sh and an upgrade, with the releases in FOLDER/old and
                  FOLDER/new; ./dev e2e release_systemd makes them and runs this
  --sudo          as an ordinary user with sudo and without a password, not as root
  --at PATH       where the clone lies in that Debian (default: the user's home)

SCRIMP_FRESH_CCACHE    a folder with a compiler cache (ccache) of this machine; only root fills it
SCRIMP_FRESH_TESTS     a regular expression: ./dev test -R …
HELP
}

refuse() {
    echo "./dev fresh: $*" >&2
    usage >&2
    exit 2
}

parse() {
    codename='' user=root parts=demo,test,package,install place='' story='' debs=''
    commands=()
    while [ $# -gt 0 ]; do
        case $1 in
            12) codename=bookworm ;;
            13) codename=trixie ;;
            --sudo) user=visitor ;;
            --only) parts=${2:-} && shift ;;
            --only=*) parts=${1#*=} ;;
            --run) commands+=("${2:-}") && shift ;;
            --run=*) commands+=("${1#*=}") ;;
            --release | --week | --tunnel) story=${1#--} debs=${2:-} && shift ;;
            --at) place=${2:-} && shift ;;
            --at=*) place=${1#*=} ;;
            -h | --help) usage && exit ;;
            *) refuse "there is no '$1'" ;;
        esac
        shift
    done
    [ -n "$codename" ] || refuse "12 or 13?"
    local part
    for part in ${parts//,/ }; do
        [[ $part =~ ^(demo|test|package|install)$ ]] || refuse "there is no part '$part'"
    done
    home=/root
    [ $user = root ] || home=/home/$user
    place=${place:-$home/scrimplb}
}

# step WORDS COMMAND…: says what is done, and how long it took. A failure ends everything.
step() {
    local begun=$SECONDS
    under_way=$1
    echo "== $1"
    "${@:2}"
    under_way=
    summary+=("$(printf '%6d s  %s' $((SECONDS - begun)) "$1")")
    echo "${summary[-1]}"
}

make_bare_root() {
    local include=git,passwd
    [ $user = root ] || include+=,sudo
    [ -z "${SCRIMP_FRESH_CCACHE:-}" ] || include+=,ccache
    "$here/bare_root.sh" "--include=$include" "$folder/bare" "$codename"
    git clone --quiet "$here/.." "$folder/bare$place"
    [ $user = root ] && return
    chroot "$folder/bare" useradd --create-home --shell /bin/bash $user
    echo "$user ALL=(ALL) NOPASSWD: ALL" >"$folder/bare/etc/sudoers.d/$user"
    chroot "$folder/bare" chown -R $user: "$home" "$place"
}

# manual_command BEGINNING [PAGE]: prints the first command that begins so, without its comment.
# PAGE replaces README.md.
manual_command() {
    awk -v beginning="$1" 'index($0, beginning) == 1 { sub(/ *#.*/, ""); print; found = 1; exit }
        END { exit !found }' "$here/../${2:-README.md}" || {
        echo "./dev fresh: ${2:-README.md} has no command '$1…'" >&2
        return 1
    }
}

# do_part PURPOSE COMMAND…: installs, and then works without any network.
do_part() {
    step "./dev setup $1" as_user connected ./dev setup "$1"
    step "${*:2}" as_user alone "${@:2}"
}

run_commands() {
    local command number=0
    for command in "${commands[@]}"; do
        number=$((number + 1))
        machine "developer$number"
        step "$command" as_user connected bash -c "$command"
    done
}

run_parts() {
    local demo tests package
    demo=$(manual_command './dev demo')
    tests=$(manual_command './dev test')
    package=$(manual_command './dev package')
    machine developer
    # shellcheck disable=SC2086  # Words of a command.
    case ,$parts, in *,demo,*) do_part demo $demo --once ;; esac
    case ,$parts, in
        *,test,*)
            # shellcheck disable=SC2086
            step "$tests" as_user connected $tests ${SCRIMP_FRESH_TESTS:+-R "$SCRIMP_FRESH_TESTS"}
            ;;
    esac
    # shellcheck disable=SC2086
    case ,$parts, in *,package,* | *,install,*) do_part package $package ;; esac
    case ,$parts, in *,install,*) install_on_two_machines ;; esac
}

inside() {
    trap 'exit 130' INT TERM
    trap '[ -z "$under_way" ] || echo "== failed: $under_way" >&2' EXIT
    mount -t proc proc /proc
    summary=()
    step "a bare Debian, $codename, with a clone" make_bare_root
    if [ -n "$story" ]; then
        "run_$story"
    elif [ ${#commands[@]} -gt 0 ]; then
        run_commands
    else
        run_parts
    fi
    echo "== all done on $codename as $user:"
    printf '%s\n' "${summary[@]}"
}

clean_up() {
    trap '' INT TERM
    [ -z "${below:-}" ] || kill -KILL "$below" 2>/dev/null || true
    { wait || true; } 2>/dev/null # Without the shell's word on who was killed.
    [ -z "${control_group:-}" ] || remove_control_group "$control_group"
    rm -rf --one-file-system "$folder"
}

main() {
    parse "$@"
    if [ "$(id -u)" != 0 ]; then
        as_root env "SCRIMP_FRESH_CCACHE=${SCRIMP_FRESH_CCACHE:-}" \
            "SCRIMP_FRESH_TESTS=${SCRIMP_FRESH_TESTS:-}" "$here/fresh.sh" "$@"
        return
    fi
    local package missing=()
    for package in mmdebstrap iproute2 git; do
        is_installed $package || missing+=("$package")
    done
    [ ${#missing[@]} = 0 ] || install_packages "${missing[@]}"
    folder=$(mktemp -d "${TMPDIR:-/var/tmp}/scrimp-fresh-XXXXXX")
    chmod 755 "$folder"
    trap clean_up EXIT
    trap 'exit 130' INT
    trap 'exit 143' TERM HUP
    make_control_group
    export folder control_group
    unshare --mount --pid --fork --kill-child "$here/fresh.sh" --inside "$@" &
    below=$!
    wait "$below"
}

if [ "${1:-}" = --inside ]; then
    shift
    parse "$@"
    inside
else
    main "$@"
fi
