# What others made. scrimplb::cluster needs little of it; the rest is for load balancing, and where
# neither programs nor tests are built it may be missing: then there is scrimplb::cluster alone.

# Another project may have the target already, built from sources of its own.
macro(scrimp_package target)
    if(NOT TARGET ${target})
        find_package(${ARGN})
    endif()
endmacro()

# Into the programs where there is an archive, so that they need the C library and nothing else. A
# library of another project may be a shared one, which most archives do not fit into.
macro(scrimp_system_library variable name)
    if(SCRIMP_PROGRAMS)
        find_library(${variable} NAMES lib${name}.a ${name} ${ARGN})
    else()
        find_library(${variable} NAMES ${name} ${ARGN})
    endif()
endmacro()

if(NOT PROJECT_IS_TOP_LEVEL)
    # What is found here is linked from the folders of the other project.
    set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)
endif()
scrimp_package(Boost::headers Boost 1.81 REQUIRED CONFIG)
scrimp_package(Threads::Threads Threads REQUIRED)
scrimp_package(tl::expected tl-expected REQUIRED)
scrimp_system_library(NETTLE_LIBRARY nettle REQUIRED)
scrimp_system_library(ZLIB_ARCHIVE z REQUIRED)

if(SCRIMP_CLUSTER_ONLY)
    set(SCRIMP_WHOLE OFF)
    return()
endif()
set(package QUIET)
set(library "")
if(SCRIMP_PROGRAMS)
    set(package REQUIRED)
    set(library REQUIRED)
    find_package(CLI11 REQUIRED)
    find_package(CURL 7.88 REQUIRED)
    find_package(EXPAT REQUIRED)
    find_library(PSL_LIBRARY psl REQUIRED)
    scrimp_system_library(YAML_LIBRARY yaml REQUIRED)
endif()
scrimp_package(nlohmann_json::nlohmann_json nlohmann_json 3.11 ${package})
scrimp_package(fmt::fmt-header-only fmt ${package})
scrimp_package(spdlog::spdlog_header_only spdlog ${package})
find_path(MUSTACHE_INCLUDE_DIR kainjow/mustache.hpp ${library})
# Nettle's public-key half, for permits, and the arithmetic that it stands on.
scrimp_system_library(HOGWEED_LIBRARY hogweed ${library})
scrimp_system_library(GMP_LIBRARY gmp ${library})
# Of mbed TLS what reads certificates and keys, and nothing that speaks TLS.
scrimp_system_library(MBEDX509_LIBRARY mbedx509 ${library})
scrimp_system_library(MBEDCRYPTO_LIBRARY mbedcrypto ${library})

set(missing "")
foreach(target nlohmann_json::nlohmann_json fmt::fmt-header-only spdlog::spdlog_header_only)
    if(NOT TARGET ${target})
        list(APPEND missing ${target})
    endif()
endforeach()
foreach(variable MUSTACHE_INCLUDE_DIR HOGWEED_LIBRARY GMP_LIBRARY MBEDX509_LIBRARY
        MBEDCRYPTO_LIBRARY)
    if(NOT ${variable})
        list(APPEND missing ${variable})
    endif()
endforeach()
if(missing)
    set(SCRIMP_WHOLE OFF)
    list(JOIN missing ", " missing)
    message(STATUS "scrimplb: there is scrimplb::cluster and no scrimplb::scrimplb, "
                   "which also needs ${missing}")
else()
    set(SCRIMP_WHOLE ON)
endif()
