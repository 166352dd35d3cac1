#!/usr/bin/env bash
# A bare Debian in a folder, which must not be there yet:
#
#     scripts/bare_root.sh [OPTION of mmdebstrap…] FOLDER [RELEASE]
#
# RELEASE is a code name, by default this machine's. Needs root; exits with 77 without.
set -euo pipefail
if [ "$(id -u)" != 0 ]; then
    echo "scripts/bare_root.sh: only root makes a root" >&2
    exit 77
fi

options=()
while [[ ${1:-} = --* ]]; do
    options+=("$1")
    shift
done
folder=$(realpath -m "$1")
release=${2:-$(. /etc/os-release && echo "$VERSION_CODENAME")}

# What reaches the mirrors from this machine does so from the new root: proxies, authorities.
settings=$(mktemp)
trap 'rm -f "$settings"' EXIT
apt-config dump | grep -E '^Acquire::(https?::|ftp::|Check-|Force|Retries)' >"$settings" || true
# shellcheck disable=SC2016  # Expanded by mmdebstrap's shell.
hook='mkdir -p "$1/usr/local/share"
    cp -R /usr/local/share/ca-certificates "$1/usr/local/share" 2>/dev/null || true'

mkdir -p "$(dirname "$folder")"
rm -rf "$folder.new"
# A half-made root is thrown away, so nothing waits for the disk.
mmdebstrap --quiet --variant=minbase --aptopt="$settings" --dpkgopt=force-unsafe-io \
    --customize-hook="$hook" "${options[@]}" "$release" "$folder.new"
mv "$folder.new" "$folder"
