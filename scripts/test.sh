# shellcheck shell=bash disable=SC2154
# The commands that run tests and linters. Sourced by ./dev, which sets programs and arguments.

# Tests at a time. Most of them wait for other processes: six keep two processors busy.
parallel_tests=6
# The output of all tests of the latest run.
tests_log=build/dev/tests.log

# run_unit [LAYER [FILTER]]
run_unit() {
    local preset=dev layer layers=() filter='*' status=0 runner=()
    take_architecture "$@"
    set -- "${arguments[@]}"
    # A Raspberry Pi's processor: qemu is slow at the pointer authentication of newer ones.
    if is_foreign; then preset=arm64 runner=(qemu-aarch64 -cpu cortex-a72); fi
    for layer in src/* sim; do
        [ -z "$(find "$layer/" -name '*_test.cc' -print -quit)" ] || layers+=("${layer#src/}")
    done
    if [ $# -gt 0 ]; then
        [[ " ${layers[*]} " = *" $1 "* ]] || refuse "there is no layer '$1'; these are: ${layers[*]}"
        layers=("$1")
    fi
    [ $# -lt 2 ] || filter="*$2*"
    setup $preset
    build $preset "${layers[@]/%/_test}"
    for layer in "${layers[@]}"; do
        run_shards "$filter" "${runner[@]}" "build/$preset/${layer}_test" || status=1
    done
    return $status
}

# run_coverage [LAYER…]: the lines of each layer that the unit tests of these layers run.
run_coverage() {
    local layer
    [ $# -gt 0 ] || set -- service app
    for layer in "$@"; do
        [[ $layer != */* && -n $(find src/ -path "src/$layer/*_test.cc" -print -quit) ]] ||
            refuse "there is no layer '$layer' with unit tests in src/"
    done
    install_missing "${unit_packages[@]}" gcovr
    build coverage "${@/%/_test}"
    find build/coverage -name '*.gcda' -delete
    for layer in "$@"; do run_shards '*' "build/coverage/${layer}_test"; done
    for layer in "$@"; do
        echo "src/$layer, file by file in build/coverage/$layer.txt:"
        gcovr --filter "src/$layer/" --sort-percentage --print-summary \
            --output "build/coverage/$layer.txt" "build/coverage/CMakeFiles/scrimp_$layer"*.dir
    done
}

# run_shards FILTER COMMAND…: a GoogleTest program, a part of its tests on each processor.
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

# run_suite NAME [--full]
run_suite() {
    local suite=tests/e2e/${1//-/_}_test.py whole=
    [ -f "$suite" ] || refuse "there is no $suite"
    case ${2:-} in
        '') ;;
        --full) whole=1 ;;
        *) refuse "there is no option '$2'; --full is" ;;
    esac
    setup_suite "$suite"
    case $1 in
        *library) build release ;;
        *) build release "${programs[@]}" ;;
    esac
    case $1 in
        arm64) setup package arm64 && build arm64 "${programs[@]}" ;;
        situations) setup unit && build dev admin_test ;;
    esac
    SCRIMP_WHOLE=$whole PYTHONDONTWRITEBYTECODE=1 env --chdir=tests/e2e \
        ./isolated.sh python3 -m unittest -v "$(basename "$suite" .py)"
}

# run_proxies [SUITE…]
run_proxies() {
    install_missing mmdebstrap "${e2e_packages[@]}"
    build release "${programs[@]}"
    as_root env "PATH=$PATH:/usr/sbin" scripts/proxies.sh "$@"
}

# run_tests [--all] [OPTION of ctest…]
run_tests() {
    local option options=() all='' excluded=long status=0
    for option in "$@"; do
        if [ "$option" = --all ]; then all=1 excluded='^$'; else options+=("$option"); fi
    done
    setup unit
    # What the tests run against arrives while the product is built: apt leaves a core free.
    setup test ${all:+ceph storm arm64} &
    local installation=$!
    build release || status=$?
    if [ $status != 0 ] || [ -n "$all" ]; then wait $installation; fi
    [ $status = 0 ] || return $status
    [ -z "$all" ] || build_for_long_tests
    configure dev
    export SCRIMP_ALL=$all
    : >$tests_log
    if [ "$(count_tests -LE "$excluded")" = 0 ]; then
        wait $installation
        refuse "no test matches; --all has more of them"
    fi

    # The installation and the tests of the program mostly wait. The unit tests are compiled meanwhile.
    echo "building the unit tests in the background; the log is build/dev/build.log"
    { renice --priority 19 --pid $BASHPID && build dev; } >build/dev/build.log 2>&1 &
    local compilation=$!
    wait $installation && run_ctest -L program -LE "$excluded" || status=$?
    if ! wait $compilation; then
        grep -v '^\[' build/dev/build.log >&2
        return 1
    fi
    run_ctest -LE "program|$excluded" || status=$?
    [ -z "$all" ] || [ ${#options[@]} -gt 0 ] || ./dev sim || status=$?
    python3 scripts/skips.py ${SCRIMP_STRICT_SKIPS:+--strict} $tests_log || status=$?
    return $status
}

build_for_long_tests() {
    build storm orders_year
    fetch_docker
    build arm64 "${programs[@]}" wire_test swim_test text_test
    PYTHONPATH=tests/e2e python3 -B -c 'from harness.released import build_releases as build; build()'
}

# These two take further options from run_tests.
count_tests() {
    ctest --test-dir build/dev --show-only "$@" "${options[@]}" | sed -n 's/^Total Tests: //p'
}

run_ctest() {
    local status=0
    [ "$(count_tests "$@")" -gt 0 ] || return 0
    ctest --test-dir build/dev --parallel $parallel_tests --output-on-failure "$@" "${options[@]}" ||
        status=$?
    cat build/dev/Testing/Temporary/LastTest.log >>$tests_log || status=$?
    return $status
}

# run_lint [--all]
run_lint() {
    [ "${1:---all}" = --all ] || refuse "there is no option '$1'; --all is"
    setup lint
    python3 -B tests/house/lint_test.py --verbose
    [ $# -gt 0 ] || return 0
    git ls-files 'src/*.cc' 'sim/*.cc' | xargs -P "$(build_jobs)" -n 4 clang-tidy-19 --quiet -p build/lint
}
