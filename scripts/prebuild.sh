#!/usr/bin/env bash
# scripts/prebuild.sh PRESET TARGETS [COMMIT…]: builds test programs and earlier releases. ./dev test
# runs this in the background. TARGETS is one argument, which may be empty.
set -euo pipefail
. scripts/build.sh
PYTHONPATH=tests/e2e with_fast_malloc python3 -B -m harness.released "${@:3}"
# shellcheck disable=SC2086  # This is a list of words.
[ -z "$2" ] || build "$1" $2
