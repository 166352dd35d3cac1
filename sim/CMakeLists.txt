# The simulator links only modules without I/O. scrimplb-sim also runs the experiments of bench/papers.
file(GLOB sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc
     ${PROJECT_SOURCE_DIR}/bench/papers/*.cc)
set(sim_tests ${sim_sources})
set(sim_program ${sim_sources})
list(FILTER sim_tests INCLUDE REGEX "_test\\.cc$")
list(FILTER sim_program INCLUDE REGEX "/(main|verb_[a-z]+)\\.cc$")
list(FILTER sim_sources EXCLUDE REGEX "(_test|/main|/verb_[a-z]+)\\.cc$")

add_library(scrimp_sim STATIC)
scrimp_add_sources(scrimp_sim ${sim_sources})
target_include_directories(scrimp_sim PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(scrimp_sim PUBLIC scrimp_options scrimp_service_queries scrimp_seed Threads::Threads)
scrimp_precompiled(scrimp_sim plain)

add_executable(scrimplb-sim)
scrimp_add_sources(scrimplb-sim ${sim_program})
target_link_libraries(scrimplb-sim PRIVATE scrimp_sim CLI11::CLI11)
scrimp_precompiled(scrimplb-sim plain)

# This program simulates a year of certificates at full size, which takes hours without optimization.
find_package(GTest QUIET)
if(GTest_FOUND AND NOT SCRIMP_TESTS)
    add_executable(orders_year EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/src/service/acme/hindrances_test.cc)
    target_link_libraries(orders_year PRIVATE scrimp_service_acme GTest::gtest_main)
endif()

if(SCRIMP_TESTS)
    scrimp_test_program(sim_test plain ${sim_tests})
    target_link_libraries(sim_test PRIVATE scrimp_sim)
endif()
