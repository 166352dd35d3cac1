# Everything beyond unit tests. What runs the real program takes the release binary, because that is
# what users run.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(SCRIMPLB_BINARY ${PROJECT_SOURCE_DIR}/build/release/scrimplb CACHE FILEPATH
    "The program under test in the interop and end-to-end tests")

# The seconds after which a long suite counts as hung. Beside five others on two slow cores, some take
# more than a quarter of an hour.
set(long_timeout 2400)

# scrimp_python_test(NAME FOLDER MODULES [RUNNER…]): unittest files of a folder, in one process.
function(scrimp_python_test name folder modules)
    add_test(NAME ${name} COMMAND ${ARGN} ${Python3_EXECUTABLE} -m unittest -v ${modules}
             WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/${folder})
    set_tests_properties(${name} PROPERTIES TIMEOUT 900
        ENVIRONMENT "SCRIMPLB=${SCRIMPLB_BINARY};PYTHONDONTWRITEBYTECODE=1")
endfunction()

# scrimp_program_test(NAME FOLDER MODULES [LONG] [ALONE] [ENGINE NAME]): a test of the real program. Its
# label `program` says that it needs nothing of this build. LONG: only ./dev test --all runs it. ALONE: it
# counts lost requests, reloads or bytes under load, so no other test runs beside it.
function(scrimp_program_test name folder modules)
    cmake_parse_arguments(PARSE_ARGV 3 arg "LONG;ALONE" "ENGINE" "")
    scrimp_python_test(${name} ${folder} "${modules}" ${CMAKE_CURRENT_SOURCE_DIR}/e2e/isolated.sh)
    set_tests_properties(${name} PROPERTIES LABELS program)
    if(arg_LONG)
        set_property(TEST ${name} APPEND PROPERTY LABELS long)
        set_tests_properties(${name} PROPERTIES TIMEOUT ${long_timeout})
    endif()
    if(arg_ALONE)
        # First, while the compiler can use the processor that they leave idle.
        set_tests_properties(${name} PROPERTIES RUN_SERIAL ON COST 1000)
    endif()
    if(arg_ENGINE)
        set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT "SCRIMP_ENGINE=${arg_ENGINE}")
    endif()
endfunction()

# scrimp_suites([LONG] [ALONE] [ENGINES NAME…] SUITES NAME…): files of tests/e2e, once for each engine.
function(scrimp_suites)
    cmake_parse_arguments(PARSE_ARGV 0 arg "" "" "ENGINES;SUITES")
    foreach(suite IN LISTS arg_SUITES)
        if(NOT arg_ENGINES)
            scrimp_program_test(e2e_${suite} e2e ${suite}_test ${arg_UNPARSED_ARGUMENTS})
        endif()
        foreach(engine IN LISTS arg_ENGINES)
            scrimp_program_test(e2e_${suite}_${engine} e2e ${suite}_test ENGINE ${engine}
                                ${arg_UNPARSED_ARGUMENTS})
        endforeach()
    endforeach()
endfunction()

scrimp_python_test(house house house_test)
scrimp_python_test(headers house headers_test)
scrimp_python_test(tables house tables_test)
scrimp_python_test(schema house schema_test)
scrimp_python_test(typed e2e typed_test)
scrimp_python_test(dev house dev_test)
scrimp_python_test(skips house skips_test)
scrimp_python_test(e2e_situations e2e situations_test ${CMAKE_CURRENT_SOURCE_DIR}/e2e/isolated.sh)

# Every capability once; what visitors rely on, and the guards, behind each engine.
scrimp_suites(ALONE SUITES haproxy migration traffic)
scrimp_program_test(e2e_caddy e2e caddy_test ALONE ENGINE caddy)
scrimp_suites(ALONE ENGINES nginx haproxy caddy SUITES zero_loss)
scrimp_suites(ENGINES nginx haproxy caddy SUITES applications_contract contract front_contract headers
    guard_matrix isolation logins options route_index uploads)
scrimp_suites(ENGINES nginx SUITES static_site)
scrimp_program_test(e2e_static_site_caddy e2e "static_site_test.Pages;static_site_test.Exports" ENGINE caddy)
scrimp_program_test(e2e_static_site_rules_caddy e2e
    "static_site_test.Caching;static_site_test.ProxiedCaching;static_site_test.Guards" LONG ENGINE caddy)
scrimp_program_test(e2e_static_site_haproxy e2e static_site_test.ProxiedCaching ENGINE haproxy)
scrimp_suites(LONG ENGINES nginx caddy SUITES vite)
scrimp_program_test(e2e_guard_bypass_nginx e2e guard_bypass_test ENGINE nginx)
scrimp_program_test(e2e_guard_bypass_haproxy e2e "guard_bypass_test.Redirects;guard_bypass_test.RateLimit"
                    ENGINE haproxy)
scrimp_program_test(e2e_guard_bypass_caddy e2e guard_bypass_test.Redirects ENGINE caddy)
set(engine_suites access_log closed_places guards hostile_crowd instances openings planning programs requests secrets
    served shares survival)
scrimp_suites(ENGINES nginx SUITES ${engine_suites} deploy entrance one_machine sites)
scrimp_suites(SUITES acme activation addresses admin certificates commands crowd custom dashboard
    debian_nginx detection dns_providers doctor drain encryption exchange explain full_disk glance go_balancers
    hanging_reload health_checks hostile hung_disk image library life live_config lone_restart manual
    monitoring names openapi operator pages reaction replaced resolvers rollout_kill s3_faults s3_signing
    route53_ipv6 seeds_exec stall star store_nodes stores strangers survey)
scrimp_suites(SUITES dry_run operator_days site_files)
scrimp_suites(ENGINES nginx SUITES reach uptime)
scrimp_suites(LONG ENGINES nginx SUITES reach_package)
scrimp_suites(LONG ENGINES haproxy caddy SUITES reach uptime)
scrimp_program_test(e2e_shared_options e2e shared_options_test.Changes)
scrimp_program_test(e2e_shared_options_upgrade e2e shared_options_test.Upgrade LONG)
scrimp_suites(ENGINES nginx SUITES housekeeping)
scrimp_suites(LONG ENGINES haproxy caddy SUITES housekeeping lone_restart)
scrimp_suites(SUITES aws_watchdog conntrack shipped_commands)
scrimp_program_test(e2e_hold e2e hold_test.Short)
scrimp_program_test(e2e_hold_long e2e hold_test.Long LONG)
foreach(engine haproxy caddy)
    scrimp_program_test(e2e_hold_${engine} e2e "hold_test.Short;hold_test.Long" LONG ENGINE ${engine})
endforeach()
foreach(engine nginx haproxy caddy)
    scrimp_program_test(e2e_hold_load_${engine} e2e hold_test.Measurement LONG ALONE ENGINE ${engine})
endforeach()
scrimp_program_test(e2e_switch e2e "switch_test.Checks;switch_test.Drains")
foreach(engine nginx haproxy caddy)
    scrimp_program_test(e2e_switch_${engine} e2e switch_test LONG ALONE ENGINE ${engine})
endforeach()
scrimp_suites(ENGINES nginx SUITES targets)
scrimp_suites(LONG ENGINES haproxy caddy SUITES targets)
scrimp_suites(LONG ENGINES nginx haproxy caddy SUITES real_applications)
# The same with nginx's text for many sites.
scrimp_program_test(e2e_many_form e2e "contract_test;guards_test.Guards;options_test")
scrimp_program_test(e2e_many_form_long e2e
    "applications_contract_test;closed_places_test;front_contract_test;headers_test;logins_test;requests_test"
    LONG)
set_property(TEST e2e_many_form e2e_many_form_long APPEND PROPERTY ENVIRONMENT SCRIMP_FORM=many)
scrimp_program_test(interop interop "interop_test;names_required_test")
scrimp_program_test(e2e_cluster_library e2e cluster_library_test.FromAnInstalledTree)
scrimp_program_test(e2e_containers e2e containers_test.Containers)
scrimp_program_test(e2e_full_image e2e full_image_test.Short)
scrimp_program_test(e2e_full_image_long e2e full_image_test.Long LONG)
scrimp_program_test(e2e_full_image_docker e2e full_image_test LONG)
scrimp_suites(SUITES move_preview)
# In one process, which builds the packages once.
scrimp_program_test(e2e_package e2e "package_test;install_test")
scrimp_program_test(e2e_package_long e2e "package_test;install_test;guides_test;repository_test;release_test"
                    LONG)
# e2e_package_long includes these tests, so ./dev test --all does not repeat them.
set_property(TEST e2e_package APPEND PROPERTY LABELS repeated)
scrimp_program_test(e2e_setup e2e "setup_test;cloud_init_test")
scrimp_program_test(e2e_manual_tasks e2e manual_tasks_test LONG)
scrimp_program_test(e2e_tunnel_setup e2e tunnel_setup_test.Short)
scrimp_program_test(e2e_tunnel_systems e2e tunnel_systems_test.Short LONG)
scrimp_program_test(e2e_setup_names e2e setup_names_test.Short LONG)
scrimp_program_test(e2e_outage e2e outage_test.Short)
scrimp_program_test(e2e_first_weeks e2e first_weeks_test LONG)
scrimp_program_test(e2e_defaults e2e defaults_test LONG)
scrimp_program_test(e2e_hints e2e hints_test)
scrimp_program_test(e2e_https e2e "https_test.Nginx;dns_challenge_test.Nginx;hindered_https_test.Nginx")
scrimp_program_test(e2e_delivery e2e delivery_test.Short)
scrimp_program_test(e2e_proxy_problems e2e proxy_problems_test)
scrimp_program_test(e2e_problem_codes e2e problem_codes_test.Short)
scrimp_program_test(e2e_standby_commands e2e standby_test.Commands)
foreach(engine nginx haproxy caddy)
    scrimp_program_test(e2e_standby_${engine} e2e standby_test.Short ENGINE ${engine})
    scrimp_program_test(e2e_standby_long_${engine} e2e standby_test.Long LONG ENGINE ${engine})
endforeach()

# The visitors keep a quarter of a CPU core busy in nginx, which does not get that beside other suites.
scrimp_suites(ALONE ENGINES nginx SUITES unattended)
scrimp_suites(LONG ALONE ENGINES haproxy caddy SUITES unattended)
scrimp_suites(LONG ENGINES nginx haproxy caddy SUITES proxy_restart)
set_tests_properties(e2e_unattended_nginx PROPERTIES TIMEOUT 1200)

# The rest of the matrix of engines. What else a peer can say, no proxy ever hears.
scrimp_suites(LONG ENGINES haproxy caddy SUITES ${engine_suites})
scrimp_suites(LONG ENGINES haproxy SUITES deploy entrance sites)
scrimp_program_test(e2e_entrance_caddy e2e entrance_test.Records LONG ENGINE caddy)
scrimp_program_test(e2e_logs_caddy e2e one_machine_test.Logs LONG ENGINE caddy)
scrimp_suites(LONG ENGINES nginx haproxy SUITES measured_status)
scrimp_suites(LONG SUITES any_cluster idle_helper many_certificates notify package_upgrade wireguard)
scrimp_program_test(e2e_tunnel_setup_long e2e tunnel_setup_test.Long LONG)
# Alone, because emulation needs a whole processor.
scrimp_suites(LONG ALONE SUITES tunnel_kernel)
scrimp_suites(LONG ALONE SUITES memory_churn small_server)
set_tests_properties(e2e_memory_churn e2e_small_server PROPERTIES TIMEOUT 5400)
scrimp_program_test(e2e_tunnel_systems_long e2e tunnel_systems_test.Long LONG)
scrimp_program_test(e2e_setup_names_long e2e setup_names_test.Long LONG)
scrimp_program_test(e2e_outage_long e2e outage_test.Long LONG)
scrimp_program_test(e2e_problem_codes_long e2e "problem_codes_test.Long;problem_codes_test.Containers" LONG)
scrimp_program_test(e2e_home_problems e2e home_problems_test LONG)
foreach(engine haproxy caddy)
    scrimp_program_test(e2e_hostile_${engine} e2e hostile_test.Announcements LONG ENGINE ${engine})
    scrimp_program_test(e2e_one_machine_${engine} e2e "one_machine_test.Loopback;one_machine_test.Paths"
                        LONG ENGINE ${engine})
    scrimp_program_test(e2e_client_ca_${engine} e2e one_machine_test.ClientCertificates ENGINE ${engine})
    scrimp_program_test(e2e_tls_${engine} e2e certificates_test LONG ENGINE ${engine})
    scrimp_program_test(e2e_acme_${engine} e2e acme_test.Acme LONG ENGINE ${engine})
    scrimp_program_test(e2e_delivery_${engine} e2e "delivery_test.Short;delivery_test.Long" LONG ENGINE ${engine})
    scrimp_program_test(e2e_ports_${engine} e2e proxy_problems_test.Ports LONG ENGINE ${engine})
endforeach()
scrimp_suites(LONG SUITES arm64 churn mixed_partition nano original recipes restarts rotation s3)
scrimp_suites(LONG ALONE SUITES bare_root certificates_upgrade rapid release_systemd scale tunnel upgrade week)
scrimp_program_test(e2e_pages_typed e2e
    "health_page_test;nginx_page_test;other_proxies_test;security_page_test;tls_page_test" LONG)
scrimp_program_test(e2e_delivery_long e2e "delivery_test.Long;delivery_test.EarlierVersions" LONG)
scrimp_program_test(e2e_containers_long e2e containers_test.Long LONG)
scrimp_suites(LONG SUITES move_setup move_upgrade)
scrimp_suites(LONG SUITES aws_module)
scrimp_suites(LONG ALONE SUITES aws_boot aws_deploy aws_nano)
set_tests_properties(e2e_aws_module e2e_aws_boot e2e_aws_deploy e2e_aws_nano PROPERTIES TIMEOUT 3600)
scrimp_program_test(e2e_docker e2e "containers_test;compose_test;move_test;move_preview_test" LONG)
set_property(TEST e2e_docker e2e_full_image_docker APPEND PROPERTY ENVIRONMENT SCRIMP_CONTAINERS=docker)
scrimp_program_test(e2e_https_long e2e "https_test.Long;dns_challenge_test.Long" LONG)
scrimp_program_test(e2e_hindered_https e2e "hindered_https_test.Long;hindered_https_test.Binding" LONG)
scrimp_program_test(e2e_fetched_library e2e cluster_library_test.FromAGitURL LONG)
add_test(NAME entrance_storms COMMAND service_test --gtest_filter=RecordKeeper.storms*)
set_tests_properties(entrance_storms PROPERTIES LABELS long ENVIRONMENT SCRIMP_STORMS=10000)
add_test(NAME orders_year COMMAND nice ${PROJECT_SOURCE_DIR}/build/storm/orders_year
         --gtest_filter=HinderedOrders.none_expires*)
set_tests_properties(orders_year PROPERTIES LABELS long ENVIRONMENT SCRIMP_FOREIGN_NAMES=100)
add_test(NAME swim_hubs_long
         COMMAND swim_test --gtest_also_run_disabled_tests --gtest_filter=*ManySeeds*)
set_tests_properties(swim_hubs_long PROPERTIES LABELS long)
foreach(layer wire swim text)  # `char` is unsigned there.
    add_test(NAME arm64_${layer}
             COMMAND qemu-aarch64 -cpu cortex-a72 ${PROJECT_SOURCE_DIR}/build/arm64/${layer}_test)
    set_tests_properties(arm64_${layer} PROPERTIES LABELS long)
endforeach()
# The main job, which README's ./dev test tries: joining, serving, HTTPS, guards and zero loss.
set_property(TEST e2e_encryption e2e_traffic e2e_one_machine_nginx e2e_certificates e2e_guards_nginx
             e2e_zero_loss_nginx APPEND PROPERTY LABELS main)
# While its proxy is stopped, the balancer takes the group of its files from the proxies of other tests.
set_tests_properties(e2e_secrets_nginx PROPERTIES RUN_SERIAL ON)
# These have long tests that only ./dev test --all runs.
set_tests_properties(e2e_entrance_nginx e2e_package PROPERTIES TIMEOUT ${long_timeout})
# One of Ceph's gateways at a time.
set_tests_properties(e2e_original e2e_restarts e2e_s3 PROPERTIES RESOURCE_LOCK ceph)

# The longest first, so that the rest runs beside them.
set_tests_properties(e2e_package e2e_setup e2e_recipes e2e_pages_typed e2e_original e2e_restarts e2e_s3
                     e2e_fetched_library e2e_first_weeks e2e_https e2e_https_long e2e_nano e2e_defaults
                     e2e_package_long PROPERTIES COST 200)
set_tests_properties(interop e2e_certificates e2e_entrance_nginx e2e_exchange e2e_hung_disk e2e_life e2e_manual
                     e2e_operator_days e2e_seeds_exec PROPERTIES COST 100)

add_subdirectory(bounds)
add_subdirectory(interop)
add_subdirectory(nginx)
add_subdirectory(scenarios)
include(fuzz/replay.cmake)
