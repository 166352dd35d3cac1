# Builds the fuzz targets with libFuzzer, in the preset `fuzz`. All modules are instrumented.
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    message(FATAL_ERROR "libFuzzer comes with clang: configure with --preset fuzz")
endif()

target_compile_options(scrimp_options INTERFACE
    -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize-recover=all
    -fno-omit-frame-pointer)
target_link_options(scrimp_options INTERFACE -fsanitize=address,undefined)

# sim/CMakeLists.txt is not part of this build, but script_fuzz needs the simulator.
file(GLOB sim_sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/sim/*.cc)
list(FILTER sim_sources EXCLUDE REGEX "(_test|/main|/verb_[a-z]+)\\.cc$")
add_library(scrimp_sim STATIC EXCLUDE_FROM_ALL)
scrimp_add_sources(scrimp_sim ${sim_sources})
target_include_directories(scrimp_sim PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(scrimp_sim PUBLIC scrimp_options scrimp_service_queries scrimp_seed Threads::Threads)

include(targets.cmake)
foreach(source IN LISTS fuzz_sources)
    get_filename_component(target ${source} NAME_WE)
    scrimp_fuzz_modules(${source} modules)
    add_executable(${target} ${source})
    target_link_libraries(${target} PRIVATE ${modules})
    target_link_options(${target} PRIVATE -fsanitize=fuzzer)
endforeach()

add_executable(fuzz_canary canary.cc)
target_link_libraries(fuzz_canary PRIVATE scrimp_base)
target_link_options(fuzz_canary PRIVATE -fsanitize=fuzzer)
