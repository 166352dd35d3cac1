# What shortens a build of this project without changing the product.
if(NOT PROJECT_IS_TOP_LEVEL)
    return()
endif()

find_program(CCACHE_PROGRAM ccache)
if(CCACHE_PROGRAM AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
    # Without these settings ccache refuses sources with precompiled headers.
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_DEPEND=1
        ${CCACHE_PROGRAM})
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # g++ spends a tenth of its time collecting garbage, most of it below this size, in kB.
    add_compile_options(--param=ggc-min-heapsize=393216)
endif()

# The tests are some fifty programs.
find_program(MOLD_PROGRAM mold)
if(MOLD_PROGRAM AND SCRIMP_SANITIZE)
    add_link_options(-fuse-ld=mold)
endif()
