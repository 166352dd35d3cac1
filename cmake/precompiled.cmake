# Precompiles the headers that most sources include.
#
# There are five sets of headers: plain, small (the same, optimized for size), asio, plain_test and
# asio_test. They contain only the headers of other projects, because g++ gains nothing from ours.
#
# The quick build has two sets, quick.h and quick_test.h, which also contain our most widely used
# headers. clang compiles their inline functions and templates once, instead of in every batch.

option(SCRIMP_PRECOMPILE "Precompile common headers" ${own})

set(plain_headers <algorithm> <array> <charconv> <chrono> <deque> <filesystem> <fstream> <functional>
    <map> <memory> <optional> <set> <span> <sstream> <string> <string_view> <utility> <variant>
    <vector> <nlohmann/json.hpp> <tl/expected.hpp>)
set(asio_headers ${plain_headers} <thread> <boost/asio/buffer.hpp> <boost/asio/io_context.hpp>
    <boost/asio/ip/tcp.hpp> <boost/asio/ip/udp.hpp> <boost/asio/posix/stream_descriptor.hpp>
    <boost/asio/post.hpp> <boost/asio/steady_timer.hpp>)
set(small_headers ${plain_headers})
set(plain_test_headers ${plain_headers} <gtest/gtest.h>)
set(asio_test_headers ${asio_headers} <gtest/gtest.h>)
set(quick_headers ${asio_headers} ${CMAKE_CURRENT_LIST_DIR}/quick.h)
set(quick_test_headers ${quick_headers} ${CMAKE_CURRENT_LIST_DIR}/quick_test.h)

# scrimp_optimize(TARGET SET): a source must be optimized like its precompiled headers. Tests are never
# optimized, because each line runs only once.
function(scrimp_optimize target set)
    if(set MATCHES "_test$")
        target_compile_options(${target} PRIVATE -O0)
        # Otherwise the headers would be compiled with -fPIC, and the program with -fPIE.
        set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    elseif(SCRIMP_RELEASE AND NOT set STREQUAL "plain")
        target_compile_options(${target} PRIVATE -Os)
    endif()
endfunction()

# scrimp_header_library(SET): the target scrimp_SET_headers, which precompiles the set.
function(scrimp_header_library set)
    set(library scrimp_${set}_headers)
    set(empty ${PROJECT_BINARY_DIR}/${set}_headers.cc)
    file(CONFIGURE OUTPUT ${empty} CONTENT "")
    add_library(${library} STATIC EXCLUDE_FROM_ALL ${empty})
    target_link_libraries(${library} PRIVATE scrimp_options tl::expected nlohmann_json::nlohmann_json)
    if(set MATCHES "^(asio|quick)")
        target_link_libraries(${library} PRIVATE Boost::headers Threads::Threads)
    endif()
    if(set MATCHES "_test$")
        target_link_libraries(${library} PRIVATE GTest::gtest)
    endif()
    if(SCRIMP_QUICK)
        # The object of the empty source receives the code of the headers.
        target_compile_options(${library} PRIVATE
            "SHELL:-Xclang -fmodules-codegen" "SHELL:-Xclang -building-pch-with-obj")
        # That code is most of the standard library that we use. Optimizing only this object halves the
        # time of the unit tests. clang would reject the headers, because their flags then differ.
        set_source_files_properties(${empty} PROPERTIES COMPILE_OPTIONS "-O1;-Xclang;-fno-validate-pch")
    endif()
    target_precompile_headers(${library} PRIVATE ${${set}_headers})
    scrimp_optimize(${library} ${set})
endfunction()

# scrimp_precompiled(TARGET SET): each source of the target begins with the headers of the set.
function(scrimp_precompiled target set)
    if(SCRIMP_QUICK)
        string(REGEX REPLACE "plain|small|asio" quick set ${set})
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
        target_link_libraries(${target} PRIVATE scrimp_${set}_headers)
    endif()
endfunction()
