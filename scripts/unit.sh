# shellcheck shell=bash disable=SC2154
# The commands that run unit tests. ./dev sources this file, and sets `arguments` and `test_build`.

# run_unit [--sanitize] [--arch NAME] [LAYER [FILTER]]
run_unit() {
    local preset layer layers=() filter='*' status=0 runner=()
    take_test_build "$@"
    take_architecture "${arguments[@]}"
    set -- "${arguments[@]}"
    preset=$test_build
    # This is a Raspberry Pi's CPU. qemu is slow at the pointer authentication of newer ones.
    if is_foreign; then preset=arm64 runner=(qemu-aarch64 -cpu cortex-a72); fi
    for layer in src/* sim; do
        [ -z "$(find "$layer/" -name '*_test.cc' -print -quit)" ] || layers+=("${layer#src/}")
    done
    if [ $# -gt 0 ]; then
        [[ " ${layers[*]} " = *" $1 "* ]] || refuse "there is no layer '$1'; these are: ${layers[*]}"
        layers=("$1")
    fi
    [ $# -lt 2 ] || filter="*$2*"
    setup unit "$preset"
    build "$preset" "${layers[@]/%/_test}"
    for layer in "${layers[@]}"; do
        run_shards "$filter" "${runner[@]}" "build/$preset/${layer}_test" || status=1
    done
    return $status
}

# run_coverage [LAYER…]: reports which lines of these layers their unit tests run.
run_coverage() {
    local layer
    [ $# -gt 0 ] || set -- service app
    for layer in "$@"; do
        [[ $layer != */* && -n $(find src/ -path "src/$layer/*_test.cc" -print -quit) ]] ||
            refuse "there is no layer '$layer' with unit tests in src/"
    done
    setup unit coverage
    build coverage "${@/%/_test}"
    find build/coverage -name '*.gcda' -delete
    for layer in "$@"; do run_shards '*' "build/coverage/${layer}_test"; done
    for layer in "$@"; do
        echo "src/$layer, file by file in build/coverage/$layer.txt:"
        gcovr --filter "src/$layer/" --sort-percentage --print-summary \
            --output "build/coverage/$layer.txt" build/coverage/CMakeFiles/scrimp_*.dir
    done
}

# run_shards FILTER COMMAND…: runs a GoogleTest program, with a share of its tests on each CPU.
run_shards() {
    local shard shards=() status=0 options=("--gtest_filter=$1" --gtest_brief=1)
    shift
    grep -q '^  ' <<<"$("$@" "${options[@]}" --gtest_list_tests)" ||
        refuse "no test of ${*: -1} matches"
    for shard in $(seq 0 $(($(nproc) - 1))); do
        GTEST_TOTAL_SHARDS=$(nproc) GTEST_SHARD_INDEX=$shard "$@" "${options[@]}" &
        shards+=($!)
    done
    for shard in "${shards[@]}"; do wait "$shard" || status=1; done
    return $status
}
