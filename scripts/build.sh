# shellcheck shell=bash
# Configures and builds the presets of CMakePresets.json. ./dev sources this file.

# One compiler process needs up to this much memory in the presets quick and release.
least_megabytes=700
# The other presets use g++ or sanitizers, and need this much.
most_megabytes=1500
# The presets dev and release are usually built completely, which is quicker in larger batches. They use
# this factor if each CPU has this much memory.
large_batch_factor=4
large_batch_megabytes=3000

# Prints the available memory in MB, or the limit of our control group if that is lower.
available_megabytes() {
    local group file limit least
    least=$(awk '/^MemAvailable:/ { print int($2 / 1024) }' /proc/meminfo)
    while IFS=: read -r _ _ group; do
        group+=/
        while [[ $group = */* ]]; do
            group=${group%/*}
            for file in "/sys/fs/cgroup$group/memory.max" \
                "/sys/fs/cgroup/memory$group/memory.limit_in_bytes"; do
                limit=$(cat "$file" 2>/dev/null) || continue
                [[ $limit = max ]] || ((limit >> 20 >= least)) || least=$((limit >> 20))
            done
        done
    done < <(grep -E '^[0-9]+:(memory)?:' /proc/self/cgroup)
    echo "$least"
}

# build_jobs [PRESET]: prints the number of compiler processes, one per CPU if the memory allows.
build_jobs() {
    local megabytes jobs each=$most_megabytes
    [[ ! ${1:-} =~ ^(quick|release)$ ]] || each=$least_megabytes
    if grep -qsx "SCRIMP_BATCH_FACTOR:STRING=$large_batch_factor" "build/${1:-}/CMakeCache.txt"; then
        each=$large_batch_megabytes
    fi
    megabytes=$(available_megabytes)
    if [ "$megabytes" -lt $each ]; then
        echo "./dev: the compiler needs up to $each MB of memory, and $megabytes MB are" \
            "available. If the build fails, add swap, or build the packages on a larger machine:" \
            "./dev package --arch $(own_architecture)" >&2
    fi
    jobs=$((megabytes / each))
    jobs=$((jobs < $(nproc) ? jobs : $(nproc)))
    echo $((jobs > 0 ? jobs : 1))
}

# Prints Debian's name for this machine's architecture, on any distribution.
own_architecture() {
    dpkg --print-architecture 2>/dev/null || uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/'
}

# configure PRESET: creates build/PRESET, unless it exists. Prints CMake's output only if it fails.
configure() {
    local output options=()
    [ ! -f "build/$1/build.ninja" ] || return 0
    # Other distributions do not have Debian's name for the compiler.
    if [[ $1 =~ ^(quick|dev|release)$ ]] && ! command -v clang++-19 >/dev/null; then
        options+=("-DCMAKE_CXX_COMPILER=$(command -v clang++ || echo g++)")
    elif [[ $1 =~ ^(dev|release)$ ]] && (($(available_megabytes) / $(nproc) >= large_batch_megabytes)); then
        options+=("-DSCRIMP_BATCH_FACTOR=$large_batch_factor")
    fi
    output=$(cmake --preset "$1" "${options[@]}" 2>&1) && return
    echo "$output" >&2
    return 1
}

# with_fast_malloc COMMAND…: makes glibc's allocator use huge pages and larger caches, which speeds up
# clang. That costs some memory, so small machines keep the defaults.
with_fast_malloc() {
    local tunables=glibc.malloc.hugetlb=1:glibc.malloc.tcache_count=1000
    tunables+=:glibc.malloc.top_pad=$((4 << 20)):glibc.malloc.mmap_threshold=$((2 << 20))
    (($(available_megabytes) >= most_megabytes)) || tunables=''
    GLIBC_TUNABLES=${GLIBC_TUNABLES:-$tunables} "$@"
}

# build PRESET [TARGET…]
build() {
    local preset=$1
    shift
    configure "$preset" || return
    NINJA_STATUS='[%p, %f of %t, %es] ' with_fast_malloc cmake --build "build/$preset" \
        --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(build_jobs "$preset")}" ${1:+--target "$@"}
}

# Prints the names of all our C++ files.
cpp_sources() {
    git ls-files --cached --others --exclude-standard '*.cc' '*.h'
}
