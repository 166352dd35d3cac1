# The simulator runs the modules that decide, and never links one that does I/O.
# Reproductions of papers stand in bench/papers; scrimplb-sim runs them too.
file(GLOB sim_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.cc
     ${PROJECT_SOURCE_DIR}/bench/papers/*.cc)
set(sim_tests ${sim_sources})
set(sim_program ${sim_sources})
list(FILTER sim_tests INCLUDE REGEX "_test\\.cc$")
list(FILTER sim_program INCLUDE REGEX "/(main|verb_[a-z]+)\\.cc$")
list(FILTER sim_sources EXCLUDE REGEX "(_test|/main|/verb_[a-z]+)\\.cc$")

add_library(scrimp_sim STATIC ${sim_sources})
target_include_directories(scrimp_sim PUBLIC ${PROJECT_SOURCE_DIR})
target_link_libraries(scrimp_sim PUBLIC scrimp_options scrimp_service_queries scrimp_seed Threads::Threads)
scrimp_precompiled(scrimp_sim plain)
scrimp_unity(scrimp_sim)

add_executable(scrimplb-sim ${sim_program})
target_link_libraries(scrimplb-sim PRIVATE scrimp_sim CLI11::CLI11)
scrimp_unity(scrimplb-sim)  # Nine sources that each include all of CLI11.

# The virtual year of certificates at full size, which would take hours under the sanitizers.
find_package(GTest QUIET)
if(GTest_FOUND AND NOT SCRIMP_TESTS)
    add_executable(orders_year EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/src/service/acme/hindrances_test.cc)
    target_link_libraries(orders_year PRIVATE scrimp_service_acme GTest::gtest_main)
endif()

if(NOT SCRIMP_TESTS)
    return()
endif()
scrimp_test_program(sim_test plain ${sim_tests})
target_link_libraries(sim_test PRIVATE scrimp_sim)
add_dependencies(unit_tests sim_test)
add_dependencies(extended_tests scrimplb-sim)
set(large Exchange.brings_5000_*)  # A third of the time of all.
scrimp_sharded_test(sim sim_test unit 2 --gtest_filter=-${large})
scrimp_busy_test(sim_large sim_test --gtest_filter=${large})
set_tests_properties(sim_large PROPERTIES LABELS long)
# Every scenario keeps its expectations, and what happens is what happened when hashes.txt was
# written, whatever the compiler: ./dev sim hashes sim/scenarios --write sim/hashes.txt renews it.
scrimp_busy_test(sim_scenarios scrimplb-sim hashes ${CMAKE_CURRENT_SOURCE_DIR}/scenarios
                 --expect ${CMAKE_CURRENT_SOURCE_DIR}/hashes.txt)
