#!/bin/sh
# scripts/idle.sh COMMAND…: runs a command with only the CPU time that no other process wants, so that
# it does not disturb tests. The command ends when this script receives a signal.
set -eu
# The kernel may divide CPU time between sessions before it looks at a process's priority. The command
# therefore has its own session, with the lowest priority for that session too.
# shellcheck disable=SC2016  # The new session's shell expands this.
setsid sh -ec '[ ! -w /proc/self/autogroup ] || echo 19 >/proc/self/autogroup || true
    exec chrt --idle 0 "$@"' sh "$@" &
trap 'kill -TERM "-$!"' HUP INT TERM
wait $!
