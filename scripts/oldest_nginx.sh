#!/usr/bin/env bash
# Unpacks Debian 11's nginx 1.18, the oldest that Scrimp LB supports, with the libraries that later
# releases lack. The program is then FOLDER/usr/bin/nginx. This does not need root.
#
#     scripts/oldest_nginx.sh FOLDER
#
# The packages come from this machine's mirror, or from the URL in SCRIMP_DEBIAN_ARCHIVE.
set -euo pipefail
folder=$(realpath -m "$1")
rm -rf "$folder.new"
mkdir -p "$folder.new"/apt/{lists/partial,empty}
cd "$folder.new/apt"

# shellcheck disable=SC2016  # apt expands this.
mirror=${SCRIMP_DEBIAN_ARCHIVE:-$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)}
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror bullseye main" >sources.list
# With its own lists, apt neither reads nor changes what this machine has installed.
apt=(apt-get -qq -o "Dir::Etc::sourcelist=$PWD/sources.list" -o "Dir::Etc::sourceparts=$PWD/empty"
    -o "Dir::State::lists=$PWD/lists" -o Dir::State::status=/dev/null -o "Dir::Cache=$PWD/empty"
    -o "APT::Sandbox::User=$(id -un)" -o Acquire::Retries=3)
"${apt[@]}" update
"${apt[@]}" download nginx-core libnginx-mod-stream libssl1.1 libpcre3
for package in *.deb; do dpkg-deb --extract "$package" ..; done
cd ..
rm -r apt

mkdir -p usr/bin
cat >usr/bin/nginx <<'WRAPPER'
#!/bin/sh
root=${0%/usr/bin/nginx}
export LD_LIBRARY_PATH
for each in "$root"/lib/*-linux-* "$root"/usr/lib/*-linux-*; do
    LD_LIBRARY_PATH=$each${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}
done
exec "$root/usr/sbin/nginx" "$@"
WRAPPER
chmod +x usr/bin/nginx
mv "$folder.new" "$folder"
