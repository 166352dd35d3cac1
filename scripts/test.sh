# shellcheck shell=bash disable=SC2154
# The commands that run tests and linters. Sourced by ./dev, which sets programs and arguments.

# Tests at a time. Most of them wait for other processes: six keep two processors busy.
parallel_tests=6
# The output of all tests of the latest run.
tests_log=build/tests.log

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
        *library | full?image) build release ;;
        *) build release "${programs[@]}" ;;
    esac
    case $1 in
        arm64) setup package arm64 && build arm64 "${programs[@]}" ;;
        situations) setup unit && configure_tests && build release admin_test ;;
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

# run_tests [--extended | --all] [OPTION of ctest…]
run_tests() {
    local option options=() scope=main status=0
    for option in "$@"; do
        case $option in
            --all | --extended) scope=${option#--} ;;
            *) options+=("$option") ;;
        esac
    done
    # A selection by name or label applies to every test that is not long.
    if [[ $scope = main && " ${options[*]}" =~ \ (-[REL]|--(tests|exclude|label)-) ]]; then
        scope=selected
    fi
    case $scope in
        main) run_scope release main-test long 'unit|main' unit_tests ;;
        extended) run_scope dev test 'unit|main|long' '' extended_tests ;;
        selected) run_scope dev test 'subset|long' '' all ;;
        all) SCRIMP_ALL=1 run_scope dev 'test ceph aws storm arm64' 'subset|repeated' '' all ;;
    esac
    [ "$scope" != all ] || [ ${#options[@]} -gt 0 ] || ./dev sim || status=$?
    python3 scripts/skips.py ${SCRIMP_STRICT_SKIPS:+--strict} $tests_log || status=$?
    report_step "$([ $status = 0 ] && echo 'all tests passed' || echo 'some tests FAILED')"
    return $status
}

report_step() {
    printf '== [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
}

# run_scope PRESET PURPOSES EXCLUDED INCLUDED TARGET: builds TARGET of PRESET, and runs the tests whose
# labels match INCLUDED, if that is given, and not EXCLUDED. A failed test sets `status` of run_tests.
run_scope() {
    local preset=$1 excluded=$3 included=(${4:+-L "$4"}) target=$5 installation compilation
    report_step 'step 1 of 4: building the product'
    setup unit
    # What the tests run against arrives while the product is built: apt leaves a core free.
    # shellcheck disable=SC2086  # Several words.
    setup $2 &
    installation=$!
    configure_tests
    build release "${programs[@]}" || status=$?
    wait $installation
    [ "$status" = 0 ] || return "$status"
    # Other suites also need the libraries, and the program that prints the dashboard's situations.
    [ "$preset" = release ] || build release all admin_test
    [ "$scope" != all ] || build_for_long_tests
    # ctest reads the list of tests from the build folder, so regenerate it if CMakeLists.txt changed.
    build "$preset" build.ninja
    : >$tests_log
    [ "$(count_tests -LE "$excluded")" != 0 ] || refuse "no test matches; --all has more of them"

    # The end-to-end tests mostly wait, so the other tests are compiled meanwhile.
    report_step 'step 2 of 4: running the end-to-end tests'
    { renice --priority 19 --pid $BASHPID && build "$preset" "$target"; } >"build/$preset/build.log" 2>&1 &
    compilation=$!
    run_ctest -L program -LE "$excluded" || status=$?
    report_step 'step 3 of 4: building the remaining tests'
    tail --lines 1 --follow --pid $compilation "build/$preset/build.log" | grep --line-buffered '^\[' || true
    if ! wait $compilation; then
        grep -v '^\[' "build/$preset/build.log" >&2
        return 1
    fi
    report_step 'step 4 of 4: running the remaining tests'
    run_ctest -LE "program|$excluded" || status=$?
}

build_for_long_tests() {
    build storm orders_year
    fetch_docker
    fetch_kernel
    fetch_server_image
    fetch_traefik
    build arm64 "${programs[@]}" wire_test swim_test text_test
    PYTHONPATH=tests/e2e python3 -B -c 'from harness.released import build_releases as build; build()'
}

# These two take the preset and further options from run_scope and run_tests.
count_tests() {
    ctest --test-dir "build/$preset" --show-only "${included[@]}" "$@" "${options[@]}" |
        sed -n 's/^Total Tests: //p'
}

run_ctest() {
    local status=0
    [ "$(count_tests "$@")" -gt 0 ] || return 0
    ctest --test-dir "build/$preset" --parallel $parallel_tests --output-on-failure \
        "${included[@]}" "$@" "${options[@]}" || status=$?
    cat "build/$preset/Testing/Temporary/LastTest.log" >>$tests_log || status=$?
    return $status
}

# run_lint [--all]
run_lint() {
    [ "${1:---all}" = --all ] || refuse "there is no option '$1'; --all is"
    setup lint
    python3 -B tests/house/lint_test.py --verbose
    if command -v actionlint >/dev/null; then
        actionlint
    else
        echo "./dev: the GitHub workflows were not checked; install actionlint, which Debian lacks" >&2
    fi
    [ $# -gt 0 ] || return 0
    git ls-files 'src/*.cc' 'sim/*.cc' | xargs -P "$(build_jobs)" -n 4 clang-tidy-19 --quiet -p build/lint
}
