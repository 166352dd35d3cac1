#!/usr/bin/env bash
# tests/fuzz/run.sh [SECONDS|--full] [TARGET…]: runs libFuzzer on every target, or on those named.
# ./dev fuzz calls this. Each target runs for SECONDS, by default 30. With --full, it runs for 10 million
# executions or 30 minutes.
#
# An input that fails is saved in build/fuzz/artifacts. After the fix, move it to
# tests/fuzz/corpus/NAME_fuzz, where CI replays it.
set -euo pipefail
cd "$(dirname "$0")/../.."
. scripts/build.sh
folder=build/fuzz
seconds=${1:-30} runs=-1
[ "$seconds" != --full ] || seconds=1800 runs=10000000
names=("${@:2}")
[ ${#names[@]} -gt 0 ] || mapfile -t names < <(basename -s _fuzz.cc tests/fuzz/*_fuzz.cc)
for name in "${names[@]}"; do
    if [ ! -f "tests/fuzz/${name}_fuzz.cc" ]; then
        echo "fuzz: there is no target '$name' (no tests/fuzz/${name}_fuzz.cc)" >&2
        exit 2
    fi
done

build fuzz fuzz_canary "${names[@]/%/_fuzz}"
mkdir -p $folder/artifacts $folder/found
limits=(-timeout=10 -rss_limit_mb=1024)

# The canary has a planted bug. If libFuzzer misses it, a run without findings proves nothing.
if $folder/fuzz_canary "${limits[@]}" -artifact_prefix=$folder/found/canary- -max_total_time=60 \
    >$folder/found/canary.log 2>&1; then
    echo "fuzz: the planted bug was not found" >&2
    exit 1
fi
echo "fuzz: the planted bug was found"

status=0
for name in "${names[@]}"; do
    log=$folder/found/$name.log
    mkdir -p "$folder/found/$name"
    if "$folder/${name}_fuzz" "${limits[@]}" -artifact_prefix=$folder/artifacts/ -runs=$runs \
        -max_total_time="$seconds" -print_final_stats=1 "$folder/found/$name" \
        "tests/fuzz/corpus/${name}_fuzz" >"$log" 2>&1; then
        echo "fuzz: $name: no failure in $(sed -n 's/^stat::number_of_executed_units: *//p' "$log") runs"
    else
        echo "fuzz: $name FAILED; see $log and $folder/artifacts"
        tail -25 "$log"
        status=1
    fi
done
exit $status
