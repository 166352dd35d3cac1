# Builds the test programs other than the unit tests, and registers the rows of suites.txt with ctest.

# scrimp_test_tool(PROGRAM SET SOURCES FILE… LINKS LIBRARY…): SET names the precompiled headers.
function(scrimp_test_tool program set)
    cmake_parse_arguments(PARSE_ARGV 2 arg "" "" "SOURCES;LINKS")
    add_executable(${program} ${arg_SOURCES})
    target_include_directories(${program} PRIVATE ${PROJECT_SOURCE_DIR})
    target_link_libraries(${program} PRIVATE ${arg_LINKS})
    scrimp_precompiled(${program} ${set})
endfunction()

scrimp_test_tool(bounds plain_test SOURCES bounds/bombs_test.cc bounds/counted_memory.cc
                 LINKS scrimp_swim GTest::gtest_main)
scrimp_test_tool(differential plain SOURCES interop/differential.cc interop/deeds.cc
                 LINKS scrimp_swim nlohmann_json::nlohmann_json)
scrimp_test_tool(render_table plain SOURCES nginx/render_table.cc LINKS scrimp_proxy)
scrimp_test_tool(scenarios asio_test
                 SOURCES scenarios/scenarios_test.cc scenarios/tarantool_test.cc scenarios/socket_stage.cc
                 LINKS scrimp_sim scrimp_runtime_gossip GTest::gtest_main)

# NAME_replay runs a fuzz target on its corpus, without libFuzzer.
include(fuzz/targets.cmake)
add_library(scrimp_replay OBJECT fuzz/replay_main.cc)
target_link_libraries(scrimp_replay PRIVATE scrimp_base)
foreach(source IN LISTS fuzz_sources)
    get_filename_component(target ${source} NAME_WE)
    string(REGEX REPLACE "_fuzz$" "_replay" program ${target})
    scrimp_fuzz_modules(${source} modules)
    scrimp_test_tool(${program} plain SOURCES ${source} LINKS scrimp_replay ${modules})
endforeach()

# ./dev installs Python modules for the system's interpreter, so prefer that to one from pyenv or conda.
find_program(Python3_EXECUTABLE python3 HINTS /usr/bin)
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(registry ${CMAKE_CURRENT_BINARY_DIR}/suites.cmake)
set(script ${PROJECT_SOURCE_DIR}/scripts/suites.py)
execute_process(COMMAND ${Python3_EXECUTABLE} -B ${script} ctest ${PROJECT_BINARY_DIR}
                OUTPUT_FILE ${registry} COMMAND_ERROR_IS_FATAL ANY)
set_property(DIRECTORY PROPERTY TEST_INCLUDE_FILES ${registry})
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS suites.txt ${script})
