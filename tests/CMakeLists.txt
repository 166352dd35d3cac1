# Everything beyond unit tests. What runs the real program takes the release binary, because that is
# what users run.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(SCRIMPLB_BINARY ${PROJECT_SOURCE_DIR}/build/release/scrimplb CACHE FILEPATH
    "The program under test in the interop and end-to-end tests")

set(as_root ${CMAKE_CURRENT_SOURCE_DIR}/e2e/as_root.sh)

# One unittest file of a folder. With PROGRAM it runs the real thing: alone, since it counts lost
# requests, reloads or bytes and has two cores to share; or, if it is told to be WAITING, beside
# another: it looks at what happens in the end, and most of its time is periods and timeouts. Each has
# addresses of its own (tests/e2e/harness/network.py).
function(scrimp_python_test name folder module)
    cmake_parse_arguments(ARG "PROGRAM;WAITING" "TIMEOUT" "" ${ARGN})
    set(rights "")
    if(ARG_PROGRAM)
        set(rights ${as_root})
    endif()
    add_test(NAME ${name} COMMAND ${rights} ${Python3_EXECUTABLE} -m unittest -v ${module}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/${folder})
    set_tests_properties(${name} PROPERTIES
        ENVIRONMENT "SCRIMPLB=${SCRIMPLB_BINARY};PYTHONDONTWRITEBYTECODE=1")
    if(ARG_PROGRAM)
        set_tests_properties(${name} PROPERTIES TIMEOUT ${ARG_TIMEOUT})
    endif()
    if(ARG_PROGRAM AND NOT ARG_WAITING)
        set_tests_properties(${name} PROPERTIES RUN_SERIAL ON)
    elseif(ARG_PROGRAM)
        set_tests_properties(${name} PROPERTIES LABELS beside-others)  # See ./dev.
    endif()
endfunction()

scrimp_python_test(house house house_test)
scrimp_python_test(tables house tables_test)
scrimp_python_test(schema house schema_test)
scrimp_python_test(lint house lint_test)
set_tests_properties(lint PROPERTIES TIMEOUT 3000)
scrimp_python_test(interop interop "interop_test;names_required_test" PROGRAM WAITING TIMEOUT 400)
foreach(suite caddy debian_nginx haproxy migration scale traffic zero_loss)
    scrimp_python_test(e2e_${suite} e2e ${suite}_test PROGRAM TIMEOUT 300)
endforeach()
foreach(suite acme activation addresses admin certificates commands crowd custom detection doctor drain
        encryption exchange explain glance go_balancers hanging_reload health_checks hostile image library
        life live_config manual monitoring names openapi original pages reaction dashboard replaced resolvers
        restarts rollout_kill seeds_exec s3 s3_faults s3_signing stall store_nodes stores full_disk hung_disk operator strangers
        survey cluster_library situations)
    scrimp_python_test(e2e_${suite} e2e ${suite}_test PROGRAM WAITING TIMEOUT 300)
endforeach()
# What is asked of each engine. What else a peer can say, no proxy ever hears.
function(scrimp_engine_test engine suite module)
    set(test e2e_${suite}_${engine})
    scrimp_python_test(${test} e2e ${module} PROGRAM WAITING TIMEOUT 300)
    set_property(TEST ${test} APPEND PROPERTY ENVIRONMENT "SCRIMP_ENGINE=${engine}")
endfunction()
foreach(engine nginx haproxy caddy)
    foreach(suite access_log closed_places contract guards headers hostile_crowd instances options programs requests
            secrets served shares survival)
        scrimp_engine_test(${engine} ${suite} ${suite}_test)
    endforeach()
endforeach()
foreach(engine haproxy caddy)
    scrimp_engine_test(${engine} hostile hostile_test.Announcements)
    scrimp_engine_test(${engine} tls certificates_test)
    scrimp_engine_test(${engine} acme acme_test.Acme)
    scrimp_engine_test(${engine} zero_loss zero_loss_test)
endforeach()
# One of Ceph's gateways at a time; the longest first, so that the rest runs beside them.
set_tests_properties(e2e_original e2e_restarts e2e_s3 PROPERTIES RESOURCE_LOCK ceph COST 100)
set_tests_properties(interop e2e_exchange e2e_life PROPERTIES COST 50)
# In one process, which builds the packages once.
scrimp_python_test(e2e_package e2e "package_test;install_test;recipes_test;guides_test" PROGRAM WAITING TIMEOUT 600)
scrimp_python_test(e2e_pages_typed e2e
    "health_page_test;nginx_page_test;other_proxies_test;security_page_test;tls_page_test"
    PROGRAM WAITING TIMEOUT 600)
scrimp_python_test(typed e2e typed_test)
set_property(TEST e2e_package APPEND PROPERTY LABELS package)
set_tests_properties(e2e_package PROPERTIES COST 50)
# It compiles the library, with all cores if they are free.
set_tests_properties(e2e_cluster_library PROPERTIES TIMEOUT 900)
scrimp_busy_tests(lint e2e_cluster_library)
# A Debian with what ./dev setup demo installs is made beside other tests; the demo in it measures.
set(bare_root ${PROJECT_SOURCE_DIR}/build/bare-root)
add_test(NAME bare_root_made
         COMMAND ${as_root} ${PROJECT_SOURCE_DIR}/scripts/bare_root.sh --setup=demo ${bare_root})
add_test(NAME bare_root_removed COMMAND ${as_root} rm -rf ${bare_root} ${bare_root}.new)
scrimp_python_test(e2e_bare_root e2e bare_root_test PROGRAM TIMEOUT 600)
set_tests_properties(bare_root_made PROPERTIES FIXTURES_SETUP bare_root TIMEOUT 900 COST 200
                                               SKIP_RETURN_CODE 77)
set_tests_properties(bare_root_removed PROPERTIES FIXTURES_CLEANUP bare_root)
set_tests_properties(e2e_bare_root PROPERTIES FIXTURES_REQUIRED bare_root)

add_subdirectory(bounds)
add_subdirectory(interop)
add_subdirectory(nginx)
add_subdirectory(scenarios)
include(fuzz/replay.cmake)
