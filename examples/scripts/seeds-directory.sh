#!/bin/sh
# An exec seed provider that keeps one file per balancer in a shared directory.
cd /srv/scrimplb || exit 1
request=$(cat)
case $request in
'{"action":"publish",'*)
    self=$(printf '%s' "$request" | sed 's/.*"self":\({[^}]*}\).*/\1/')
    name=$(printf '%s' "$self" | cksum | tr ' ' '-')
    echo "$self" > "$name.new" && mv "$name.new" "$name.seed" && echo '{"version":1}' ;;
'{"action":"fetch",'*)
    seeds=$(find . -name '*.seed' -mmin -10 -exec cat {} + | paste -s -d , -)
    echo "{\"version\":1,\"seeds\":[$seeds]}" ;;
esac
