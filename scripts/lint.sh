# shellcheck shell=bash
# Runs the linters. ./dev sources this file.

# run_lint [--all]
run_lint() {
    [ "${1:---all}" = --all ] || refuse "there is no option '$1'; use --all"
    setup lint
    PATH=$PATH:$PWD/build/actionlint/bin with_fast_malloc python3 -B tests/house/lint_test.py --verbose
    [ $# -gt 0 ] || return 0
    git ls-files 'src/*.cc' 'sim/*.cc' | xargs -P "$(build_jobs)" -n 4 clang-tidy-22 --quiet -p build/lint
}
