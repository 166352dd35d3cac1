# The compiler and linker flags that all targets share.
add_library(scrimp_options INTERFACE)
target_include_directories(scrimp_options INTERFACE ${PROJECT_SOURCE_DIR}/src)
target_compile_definitions(scrimp_options INTERFACE SCRIMP_VERSION="${PROJECT_VERSION}")
foreach(folder IN ITEMS ${MUSTACHE_INCLUDE_DIR} ${TOML_INCLUDE_DIR})
    if(folder)
        target_include_directories(scrimp_options SYSTEM INTERFACE ${folder})
    endif()
endforeach()
# Plain -Wshadow makes g++ compare local names with the private names of all other files in a batch.
set(shadow $<IF:$<CXX_COMPILER_ID:GNU>,-Wshadow=local,-Wshadow>)
set(warnings -Wall -Wextra -Wpedantic ${shadow} -Wconversion -Wsign-conversion -Wnon-virtual-dtor
    -Woverloaded-virtual -Wimplicit-fallthrough -Werror)
if(SCRIMP_WARNINGS)
    target_compile_options(scrimp_options INTERFACE ${warnings})
else()
    # Warnings make the build a seventh slower, and those of a parent project are for its own sources.
    target_compile_options(scrimp_options INTERFACE -w)
endif()
set(fmt_library fmt::fmt-header-only)
if(own)
    target_compile_definitions(scrimp_options INTERFACE
        BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_HAS_STD_INVOKE_RESULT)
    # The functions of these versions come from src/text/format_library.cc, so the linker drops the
    # shared library. That file depends on internals that later versions have changed.
    if(fmt_VERSION VERSION_LESS 11)
        set(fmt_library fmt::fmt)
    endif()
else()
    # A parent project may link our code into a shared library.
    set(CMAKE_POSITION_INDEPENDENT_CODE ON)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # g++ 12 reports false positives of these inside libstdc++ and boost when it inlines.
    target_compile_options(scrimp_options INTERFACE
        -Wno-maybe-uninitialized -Wno-restrict -Wno-stringop-overflow -Wno-array-bounds
        -Wno-free-nonheap-object)
endif()

if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # libstdc++ 12 deprecates a function that its own stable_sort uses, and joined sources shadow each
    # other's private names.
    target_compile_options(scrimp_options INTERFACE -Wno-deprecated-declarations -Wno-shadow)
    # lld is several times faster than the default linker, and merges identical functions.
    include(CheckLinkerFlag)
    check_linker_flag(CXX -fuse-ld=lld SCRIMP_HAS_LLD)
    if(SCRIMP_HAS_LLD AND PROJECT_IS_TOP_LEVEL)
        add_link_options(-fuse-ld=lld $<$<BOOL:${SCRIMP_RELEASE}>:-Wl,--icf=safe>)
    endif()
endif()

if(SCRIMP_QUICK)
    # The linker must drop unused functions, because the precompiled headers define some that refer to
    # libraries which a program does not link.
    add_compile_options(-ffunction-sections)
    add_link_options(-Wl,--gc-sections)
    # Format strings are checked at compile time in all other builds.
    add_compile_definitions(FMT_CONSTEVAL=)
endif()

if(SCRIMP_SANITIZE)
    # These pointer checks would add a third to the build. AddressSanitizer also reports most invalid
    # pointers, and the fuzz targets use all checks.
    set(pointer_checks null,vptr,object-size,alignment,nonnull-attribute,returns-nonnull-attribute)
    add_compile_options(-fsanitize=address,undefined -fno-sanitize=${pointer_checks}
                        -fno-sanitize-recover=all -fno-omit-frame-pointer)
    # Checking each access with a function call is quicker to compile than checking it inline.
    add_compile_options($<$<CXX_COMPILER_ID:Clang>:-fsanitize-address-outline-instrumentation>)
    add_compile_definitions(_GLIBCXX_ASSERTIONS)
    add_link_options(-fsanitize=address,undefined)
endif()

if(SCRIMP_RELEASE)
    # A release is hardened, keeps its assertions, and saves memory: it does not load libstdc++.so, and
    # contains no unused functions.
    add_compile_options(-fstack-protector-strong -fstack-clash-protection -ffunction-sections
                        -fdata-sections)
    if(CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
        add_compile_options(-fcf-protection)
    elseif(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
        add_compile_options(-mbranch-protection=standard)
    endif()
    add_compile_definitions(_FORTIFY_SOURCE=3 _GLIBCXX_ASSERTIONS)
    # Not -static-libgcc: its unwinder needs glibc 2.35, and Amazon Linux 2023 has 2.34.
    add_link_options(-static-libstdc++ -Wl,--gc-sections,--as-needed -Wl,-z,relro,-z,now,-z,noexecstack)
    set(CMAKE_POSITION_INDEPENDENT_CODE ON)
    include(CheckPIESupported)
    check_pie_supported()
endif()
