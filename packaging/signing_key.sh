# shellcheck shell=bash
# Loads the key that signs the apt repository and a release's checksums. Sourcing this file sets `gpg`,
# `fingerprint`, `key` and `work`, a temporary folder that is removed on exit, and defines `fail`.
#
# SCRIMP_REPOSITORY_KEY in the environment is a file with a secret key, or a key of the user's GnuPG
# keyring. Without it, a key is made once.
default_key=${XDG_CONFIG_HOME:-$HOME/.config}/scrimplb/repository-key.asc
key=${SCRIMP_REPOSITORY_KEY:-$default_key}
work=$(mktemp -d)
trap 'gpgconf --homedir "$work" --kill gpg-agent; rm -rf "$work"' EXIT

fail() {
    echo "packaging/${0##*/}: $*" >&2
    exit 1
}

make_key() (
    umask 077
    gpg --homedir "$work" --quiet --batch --passphrase '' \
        --quick-generate-key 'Scrimp LB repository' ed25519 sign never 2>"$work/log" ||
        fail "cannot make a signing key: $(cat "$work/log")"
    gpg --homedir "$work" --armor --export-secret-keys >"$work/new"
    install -D -m 600 "$work/new" "$key"
    echo "made a new signing key. Keep a copy: machines accept later packages only with this key."
)

# Sets `gpg` to the command that has the key, and `fingerprint`.
load_key() {
    local name=()
    gpg=(gpg --quiet)
    if [ -e "$key" ]; then
        gpg+=(--homedir "$work")
        "${gpg[@]}" --batch --import "$key" || true
    else
        name=("$key")
    fi
    fingerprint=$("${gpg[@]}" --with-colons --list-secret-keys "${name[@]}" 2>/dev/null |
        awk -F : '$1 == "fpr" && !found++ { print $10 }') || true
    [ -n "$fingerprint" ] || fail "'$key' is not a secret key: set SCRIMP_REPOSITORY_KEY to a file" \
        "from 'gpg --export-secret-keys', or to a key that 'gpg --list-secret-keys' shows"
}

[ -e "$key" ] || [ "$key" != "$default_key" ] || make_key
load_key
