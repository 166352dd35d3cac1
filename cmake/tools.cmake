# Settings that shorten the build without changing the product.
if(NOT PROJECT_IS_TOP_LEVEL)
    return()
endif()

# A static library does not have to wait for the libraries that it links.
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    # Without these settings, ccache does not cache sources that use precompiled headers.
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1
        ${CCACHE_PROGRAM})
    add_compile_options("$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # g++ spends a tenth of its time collecting garbage, mostly while its heap is below this size in kB.
    add_compile_options(--param=ggc-min-heapsize=393216)
endif()
