# shellcheck shell=bash
# Configures and builds the presets of CMakePresets.json. ./dev sources this file.

# One compiler process needs up to this much memory in the presets quick and release.
least_megabytes=700
# The other presets use g++ or sanitizers, and need this much.
most_megabytes=1500
# The presets dev and release are usually built completely, which is quicker in larger batches. This
# lists the factors of the batch size, and the memory that one compiler process then needs. With the
# largest factor, each library is one batch. Only CI uses that factor, because it never rebuilds.
declare -A batch_megabytes=([4]=3000 [20]=6000)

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
    local megabytes jobs factor each=$most_megabytes
    [[ ! ${1:-} =~ ^(quick|release)$ ]] || each=$least_megabytes
    for factor in "${!batch_megabytes[@]}"; do
        if grep -qsx "SCRIMP_BATCH_FACTOR:STRING=$factor" "build/${1:-}/CMakeCache.txt"; then
            each=${batch_megabytes[$factor]}
        fi
    done
    megabytes=$(available_megabytes)
    if [ "$megabytes" -lt "$each" ]; then
        echo "./dev: the compiler needs up to $each MB of memory, and $megabytes MB are" \
            "available. If the build fails, add swap, or build the packages on a larger machine:" \
            "./dev package --arch $(own_architecture)" >&2
    fi
    jobs=$((megabytes / each))
    jobs=$((jobs < $(nproc) ? jobs : $(nproc)))
    echo $((jobs > 0 ? jobs : 1))
}

# Prints the largest batch factor for which each CPU has enough memory.
batch_factor() {
    local factor megabytes=$(($(available_megabytes) / $(nproc)))
    for factor in ${CI:+20} 4; do
        ((megabytes < batch_megabytes[$factor])) || { echo "$factor" && return; }
    done
    echo 1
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
    elif [[ $1 =~ ^(dev|release)$ ]]; then
        options+=("-DSCRIMP_BATCH_FACTOR=$(batch_factor)")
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

# remove_stale_headers PRESET: clang rejects a precompiled header after a package has replaced one of its
# files. ninja does not notice that change, because a package's files have old modification times.
remove_stale_headers() {
    local header files
    for header in "build/$1"/CMakeFiles/*.dir/*.pch; do
        [ -f "$header" ] || continue
        mapfile -t files < <(ninja -C "build/$1" -t deps "${header#"build/$1/"}" | sed -n 's|^ \+/|/|p')
        [ ${#files[@]} = 0 ] || [ -z "$(find -H "${files[@]}" -cnewer "$header" -print -quit)" ] || rm "$header"
    done
}

# build PRESET [TARGET…]
build() {
    local preset=$1
    shift
    configure "$preset" || return
    remove_stale_headers "$preset"
    NINJA_STATUS='[%p, %f of %t, %es] ' with_fast_malloc cmake --build "build/$preset" \
        --parallel "${CMAKE_BUILD_PARALLEL_LEVEL:-$(build_jobs "$preset")}" ${1:+--target "$@"}
}

# Prints the names of all our C++ files.
cpp_sources() {
    git ls-files --cached --others --exclude-standard '*.cc' '*.h'
}
