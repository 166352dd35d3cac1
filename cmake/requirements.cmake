# Finds the dependencies, and names all missing ones at once. scrimplb::cluster needs only the first
# few. If the programs are not built, the others are optional.

set(missing "")

# In these macros, DEBIAN is the package that the error message names.
macro(scrimp_package debian target)
    # A parent project may have built the target from its own sources.
    if(NOT TARGET ${target})
        find_package(${ARGN} QUIET)
    endif()
    if(NOT TARGET ${target})
        string(REPLACE ";" " " wanted "${ARGN}")
        string(REPLACE " CONFIG" "" wanted "${wanted}")
        list(APPEND missing "${wanted} (${debian})")
    endif()
endmacro()

macro(scrimp_header debian variable)
    find_path(${variable} NAMES ${ARGN})
    if(NOT ${variable})
        list(APPEND missing "${ARGV2} (${debian})")
    endif()
endmacro()

# The programs prefer static libraries, so that they need only the C library. A parent project may
# build a shared library, into which most static libraries cannot be linked.
macro(scrimp_system_library debian variable name)
    if(SCRIMP_PROGRAMS AND NOT "${ARGN}" STREQUAL "SHARED")
        find_library(${variable} NAMES lib${name}.a ${name})
    else()
        find_library(${variable} NAMES ${name})
    endif()
    if(NOT ${variable})
        list(APPEND missing "lib${name} (${debian})")
    endif()
endmacro()

function(scrimp_require_all)
    if(missing)
        list(JOIN missing "\n  " lines)
        message(FATAL_ERROR "Install the development files of these libraries. "
                            "Debian's packages are in parentheses.\n  ${lines}")
    endif()
endfunction()

if(NOT PROJECT_IS_TOP_LEVEL)
    # What is found here is linked from the folders of the other project.
    set(CMAKE_FIND_PACKAGE_TARGETS_GLOBAL ON)
endif()
scrimp_package("libboost-dev, or libboost1.81-dev" Boost::headers Boost 1.81 CONFIG)
scrimp_package(libc6-dev Threads::Threads Threads)
scrimp_package(libexpected-dev tl::expected tl-expected)
scrimp_system_library(nettle-dev NETTLE_LIBRARY nettle)
scrimp_system_library(zlib1g-dev ZLIB_ARCHIVE z)
if(SCRIMP_CLUSTER_ONLY OR NOT SCRIMP_PROGRAMS)
    scrimp_require_all()
endif()
set(SCRIMP_WHOLE OFF)
if(SCRIMP_CLUSTER_ONLY)
    return()
endif()

scrimp_package(nlohmann-json3-dev nlohmann_json::nlohmann_json nlohmann_json 3.11)
scrimp_system_library("libboost-json-dev, or libboost-json1.81-dev" BOOST_JSON_LIBRARY boost_json)
scrimp_system_library("libboost-url-dev, or libboost-url1.81-dev" BOOST_URL_LIBRARY boost_url)
scrimp_package(libfmt-dev fmt::fmt-header-only fmt)
scrimp_header(libkainjow-mustache-dev MUSTACHE_INCLUDE_DIR kainjow/mustache.hpp)
# Nettle's public-key half, for permits, and the arithmetic that it stands on.
scrimp_system_library(nettle-dev HOGWEED_LIBRARY hogweed)
scrimp_system_library(libgmp-dev GMP_LIBRARY gmp)
scrimp_system_library(libpcre2-dev PCRE2_LIBRARY pcre2-8)
# Of mbed TLS what reads certificates and keys, and nothing that speaks TLS.
scrimp_system_library(libmbedtls-dev MBEDX509_LIBRARY mbedx509)
scrimp_system_library(libmbedtls-dev MBEDCRYPTO_LIBRARY mbedcrypto)
if(SCRIMP_PROGRAMS)
    scrimp_package(libcli11-dev CLI11::CLI11 CLI11)
    scrimp_package(libcurl4-openssl-dev CURL::libcurl CURL 7.88)
    scrimp_package(libexpat1-dev EXPAT::EXPAT EXPAT)
    scrimp_header(libtomlplusplus-dev TOML_INCLUDE_DIR toml++/toml.h)
    scrimp_system_library(libpsl-dev PSL_LIBRARY psl SHARED)
    scrimp_system_library(libqrcodegen-dev QRCODEGEN_LIBRARY qrcodegen)
    scrimp_system_library(libyaml-dev YAML_LIBRARY yaml)
    scrimp_require_all()
endif()

if(missing)
    list(JOIN missing ", " missing)
    message(STATUS "scrimplb: there is scrimplb::cluster and no scrimplb::scrimplb, "
                   "which also needs ${missing}")
else()
    set(SCRIMP_WHOLE ON)
endif()
