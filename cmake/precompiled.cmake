# Precompiles the headers that most sources include.
#
# There are five sets of headers: plain, small (the same, optimized for size), asio, plain_test and
# asio_test. With clang, they also contain our most widely used headers and their templates. g++ gains
# nothing from that.
#
# The quick build uses only the two asio sets. It compiles their inline functions and templates into one
# object, instead of into every batch.

option(SCRIMP_PRECOMPILE "Precompile common headers" ${own})

set(plain_headers <algorithm> <array> <charconv> <chrono> <deque> <filesystem> <fstream> <functional>
    <map> <memory> <optional> <set> <span> <sstream> <string> <string_view> <utility> <variant>
    <vector> <nlohmann/json.hpp> <tl/expected.hpp>)
set(test_headers <gtest/gtest.h>)
set(io_headers <thread> <boost/asio/buffer.hpp> <boost/asio/io_context.hpp> <boost/asio/ip/tcp.hpp>
    <boost/asio/ip/udp.hpp> <boost/asio/posix/stream_descriptor.hpp> <boost/asio/post.hpp>
    <boost/asio/steady_timer.hpp>)
# Without the last flag, clang would reject headers that were precompiled without optimization.
set(optimize_in_quick_build -O1 -Xclang=-fno-validate-pch)
set(optimize_for_size -Os)
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    list(APPEND plain_headers ${CMAKE_CURRENT_LIST_DIR}/precompiled.h)
    list(APPEND test_headers ${CMAKE_CURRENT_LIST_DIR}/precompiled_test.h)
    list(APPEND io_headers <runtime/host/log.h> <runtime/loop/timer.h>)
    set(optimize_for_size -Oz)
endif()
if(SCRIMP_QUICK)
    # A third of the batches include these. With more headers, precompiling would exceed 700 MB.
    list(APPEND io_headers <app/config/config.h> <base/ascii.h>)
endif()
set(small_headers ${plain_headers})
set(asio_headers ${plain_headers} ${io_headers})
set(plain_test_headers ${plain_headers} ${test_headers})
set(asio_test_headers ${asio_headers} ${test_headers})

# scrimp_optimize(TARGET SET): a source must be optimized like its precompiled headers. Tests are never
# optimized, because each line runs only once.
function(scrimp_optimize target set)
    if(set MATCHES "_test$")
        target_compile_options(${target} PRIVATE -O0)
        # Otherwise the headers would be compiled with -fPIC, and the program with -fPIE.
        set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    elseif(SCRIMP_RELEASE AND NOT set STREQUAL "plain")
        target_compile_options(${target} PRIVATE ${optimize_for_size})
    endif()
endfunction()

# scrimp_header_library(SET): the target scrimp_SET_headers, which precompiles the set.
function(scrimp_header_library set)
    set(library scrimp_${set}_headers)
    set(empty ${PROJECT_BINARY_DIR}/${set}_headers.cc)
    file(CONFIGURE OUTPUT ${empty} CONTENT "")
    add_library(${library} STATIC EXCLUDE_FROM_ALL ${empty})
    target_link_libraries(${library} PRIVATE scrimp_options tl::expected nlohmann_json::nlohmann_json)
    if(set MATCHES "^asio")
        target_link_libraries(${library} PRIVATE Boost::headers Threads::Threads)
    endif()
    if(set MATCHES "_test$")
        target_link_libraries(${library} PRIVATE GTest::gtest)
    endif()
    if(SCRIMP_QUICK)
        # The object of the empty source receives the code of the headers.
        target_compile_options(${library} PRIVATE
            "SHELL:-Xclang -fmodules-codegen" "SHELL:-Xclang -building-pch-with-obj")
    endif()
    if(SCRIMP_QUICK AND set STREQUAL "asio")
        # That code is most of the standard library that we use. Optimizing only this object halves the
        # time of the unit tests.
        set_source_files_properties(${empty} PROPERTIES COMPILE_OPTIONS "${optimize_in_quick_build}")
    endif()
    target_precompile_headers(${library} PRIVATE ${${set}_headers})
    scrimp_optimize(${library} ${set})
endfunction()

# scrimp_precompiled(TARGET SET): each source of the target begins with the headers of the set.
function(scrimp_precompiled target set)
    if(SCRIMP_QUICK)
        string(REPLACE plain asio set ${set})
    endif()
    scrimp_optimize(${target} ${set})
    if(NOT SCRIMP_PRECOMPILE)
        return()
    endif()
    if(NOT TARGET scrimp_${set}_headers)
        scrimp_header_library(${set})
    endif()
    target_precompile_headers(${target} REUSE_FROM scrimp_${set}_headers)
    if(SCRIMP_QUICK)
        # The optimized object comes first, so that the linker prefers its copy of each function.
        target_link_libraries(${target} PRIVATE scrimp_asio_headers scrimp_${set}_headers)
    endif()
endfunction()
