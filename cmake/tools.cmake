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
    # g++ collects garbage when its heap has reached this size in kB, and has grown by this percentage.
    # The settings do not affect its output.
    if(SCRIMP_LOW_MEMORY)
        add_compile_options(--param=ggc-min-heapsize=131072 --param=ggc-min-expand=15)
    else()
        add_compile_options(--param=ggc-min-heapsize=393216)
    endif()
endif()

# mold links the large unoptimized programs several times faster than the default linker.
find_program(MOLD_PROGRAM mold)
if(MOLD_PROGRAM AND SCRIMP_QUICK)
    add_link_options(-fuse-ld=mold)
endif()
