# shellcheck shell=bash disable=SC2154
# The commands that run the suites of tests/suites.txt. ./dev sources this file, and sets `programs`.

# This file receives the output of all suites of a run.
tests_log=build/tests.log

# Sets `test_build` to the preset that --sanitize selects, and `arguments` to the other words.
take_test_build() {
    local word
    test_build=quick arguments=()
    for word in "$@"; do
        if [ "$word" = --sanitize ]; then test_build=dev; else arguments+=("$word"); fi
    done
}

suites() {
    command -v python3 >/dev/null || install_missing python3 >&2
    python3 -B scripts/suites.py "$@"
}

# needed KIND: prints the rest of those lines of `needs` that begin with KIND.
needed() {
    sed -n "s/^$1 //p" <<<"$needs"
}

is_needed() {
    grep -qx "$1" <<<"$needs"
}

# build_daemon PRESET: builds the programs under test, and exports their path to the suites.
build_daemon() {
    if [ "$1" = release ]; then build release; else build "$1" "${programs[@]}"; fi
    export SCRIMPLB=$PWD/build/$1/scrimplb
}

# Builds the programs of other presets that `needs` names, and the packages that all suites share.
build_other_needs() {
    local preset targets
    for preset in $(needed build | cut -d ' ' -f 1 | sort -u); do
        mapfile -t targets < <(needed "build $preset")
        setup "$preset"
        build "$preset" "${targets[@]}"
    done
    if is_needed packages && [ ! -d "${SCRIMP_PACKAGES:-}" ]; then
        export SCRIMP_PACKAGES=$PWD/build/test-packages
        # The suites install them many times, and xz would take a second each time.
        DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1 \
            packaging/build "${SCRIMPLB%/*}" "$SCRIMP_PACKAGES" >/dev/null
    fi
}

# run_suite [--sanitize] NAME [--full]: runs one file of tests/e2e, and shows its output.
run_suite() {
    local name needs whole='' daemon targets
    take_test_build "$@"
    set -- "${arguments[@]}"
    name=${1:-} && name=${name//-/_}_test
    [ -f "tests/e2e/$name.py" ] || refuse "there is no tests/e2e/$name.py"
    case ${*:2} in
        '') ;;
        --full) whole=1 ;;
        *) refuse "there is no option '${*:2}'; use --full or --sanitize" ;;
    esac
    needs=$(suites file-needs "$name")
    daemon=$test_build
    if [ -n "$whole" ] || is_needed optimized; then
        [ "$test_build" = quick ] || refuse "this suite needs the optimized build; omit --sanitize"
        daemon=release
    fi
    setup "$daemon"
    setup_suite "tests/e2e/$name.py"
    if [ -z "${SCRIMPLB:-}" ]; then build_daemon "$daemon"; fi
    mapfile -t targets < <(needed program)
    if [ ${#targets[@]} -gt 0 ]; then
        setup unit "$test_build"
        build "$test_build" "${targets[@]}"
    fi
    build_other_needs
    SCRIMP_ADMIN_TEST=$PWD/build/$test_build/admin_test SCRIMP_WHOLE=$whole PYTHONDONTWRITEBYTECODE=1 \
        env --chdir=tests/e2e ./isolated.sh python3 -m unittest -v "$name"
}

# run_proxies [SUITE…]
run_proxies() {
    install_missing mmdebstrap "${e2e_packages[@]}"
    setup release
    build_daemon release
    as_root env "PATH=$PATH:/usr/sbin" "SCRIMPLB=$SCRIMPLB" scripts/proxies.sh "$@"
}

# run_tests [--sanitize] [--extended | --all | --job NAME] [OPTION of ctest…]
run_tests() {
    local job jobs=main options=() status=0 known
    take_test_build "$@"
    set -- "${arguments[@]}"
    known=$(suites jobs | paste -sd ' ')
    while [ $# -gt 0 ]; do
        if [[ $1 =~ ^--(extended|all|job(=.*)?)$ && $jobs != main ]]; then
            refuse "choose only one of --extended, --all and --job"
        fi
        case $1 in
            --extended) jobs=ci test_build=dev ;;
            --all) jobs=$known test_build=dev ;;
            --job | --job=*)
                if [ "$1" = --job ]; then jobs=${2:-} && shift; else jobs=${1#*=}; fi
                [[ $jobs =~ ^[a-z]+$ && " $known " = *" $jobs "* ]] ||
                    refuse "there is no job '$jobs'; these are: $known"
                test_build=dev
                ;;
            *) options+=("$1") ;;
        esac
        shift
    done
    # A selection by name searches the chosen jobs together. By default, these are both jobs of CI.
    if [[ " ${options[*]}" =~ \ (-[REL]|--(tests|exclude|label)-) ]]; then
        [ "$jobs" != main ] || jobs='main ci'
        jobs=${jobs// /|}
    fi
    mkdir -p build
    : >$tests_log
    trap 'jobs -p | xargs --no-run-if-empty kill' EXIT
    for job in $jobs; do run_job "$job"; done
    python3 scripts/skips.py ${SCRIMP_STRICT_SKIPS:+--strict} $tests_log || status=$?
    report_step "$([ $status = 0 ] && echo 'all tests passed' || echo 'some tests FAILED')"
    return $status
}

report_step() {
    printf '== [%d:%02d] %s\n' $((SECONDS / 60)) $((SECONDS % 60)) "$1"
}

is_ci_job() {
    [[ $job = main || $job = ci || $job = 'main|ci' ]]
}

# run_job JOB: installs and builds what the job's suites need, and runs them. A failed suite sets
# `status` of run_tests, and a failed build ends the script.
run_job() {
    local job=$1 names needs builder log=build/$test_build/background.log
    report_step "job $job, step 1 of 4: building the product"
    setup unit "$test_build"
    build "$test_build" build.ninja >/dev/null # This registers changes of the table with ctest.
    mapfile -t names < <(selected_names)
    [ ${#names[@]} -gt 0 ] || refuse "no test matches; --all searches the longer jobs too"
    needs=$(suites needs "${names[@]}")
    prepare_job

    # The end-to-end suites mostly wait, so the remaining programs are compiled meanwhile. A longer job
    # may measure times, and waits for the compiler first.
    # shellcheck disable=SC2046  # These are lists of words.
    scripts/idle.sh scripts/prebuild.sh "$test_build" "$(needed program | paste -sd ' ')" $(needed release) \
        >"$log" 2>&1 &
    builder=$!
    if ! is_ci_job; then follow_build "$builder" "$log"; fi
    report_step "job $job, step 2 of 4: running the end-to-end tests"
    run_ctest -L early
    report_step "job $job, step 3 of 4: building the remaining tests"
    if is_ci_job; then follow_build "$builder" "$log"; fi
    report_step "job $job, step 4 of 4: running the remaining tests"
    run_ctest -LE early
}

# Installs the job's packages, and builds everything that its early suites need. The main job and a plain
# selection test the same build as the demo. The other jobs test the optimized build, which users install.
prepare_job() {
    local daemon=$test_build installer
    if is_needed optimized || [[ $job != main && $job != 'main|ci' ]]; then daemon=release; fi
    if is_needed daemon; then setup "$daemon"; fi
    # apt leaves one CPU idle, so it runs beside the compiler.
    install_for_job &
    installer=$!
    if is_needed daemon; then build_daemon "$daemon"; fi
    wait $installer
    build_other_needs
}

install_for_job() {
    local files
    mapfile -t files < <(needed file)
    if [ "$job" = main ]; then
        setup main-test
    else
        setup test
        setup_suite "${files[@]}"
    fi
    if is_needed oldest; then fetch_oldest_nginx; fi
}

# follow_build PID LOG: shows the progress of a build in the background, and fails if the build does.
follow_build() {
    tail --lines 1 --follow --pid "$1" "$2" | grep --line-buffered '^\[' || true
    wait "$1" && return
    grep -v '^\[' "$2" >&2
    return 1
}

# These two take the job and the user's options from run_job and run_tests.
selected_names() {
    ctest --test-dir "build/$test_build" --show-only -L "^job-($job)$" "$@" "${options[@]}" 2>&1 |
        sed -n 's/^ *Test *#[0-9]*: //p'
}

run_ctest() {
    [ -n "$(selected_names "$@")" ] || return 0
    ctest --test-dir "build/$test_build" --parallel "$(suites parallel)" --output-on-failure \
        -L "^job-($job)$" "$@" "${options[@]}" || status=$?
    cat "build/$test_build/Testing/Temporary/LastTest.log" >>$tests_log
}
