# Programs as they were written against the first release, which must keep compiling: do not edit them.
# NAMES is a source that uses every kept header and class name; tests/e2e/library_test.py writes it.
cmake_minimum_required(VERSION 3.25)
project(scrimplb_released_programs LANGUAGES CXX)

find_package(scrimplb 0.1 REQUIRED)

foreach(program cluster_events domain_map)
    add_executable(${program} ${program}.cc)
    target_link_libraries(${program} PRIVATE scrimplb::scrimplb)
endforeach()

add_library(names OBJECT ${NAMES})
target_link_libraries(names PRIVATE scrimplb::scrimplb)
