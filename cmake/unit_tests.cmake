# Builds the unit tests. tests/suites.txt says when they run.

add_custom_target(unit_tests)

# scrimp_test_program(PROGRAM SET SOURCE…): a GoogleTest program. SET is plain or asio.
function(scrimp_test_program program set)
    add_executable(${program})
    scrimp_add_sources(${program} ${ARGN})
    # In a release build, the target `all` builds only the product.
    set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL "${SCRIMP_RELEASE}")
    target_link_libraries(${program} PRIVATE GTest::gtest_main)
    target_compile_definitions(${program} PRIVATE SCRIMP_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
    scrimp_precompiled(${program} ${set}_test)
    add_dependencies(unit_tests ${program})
endfunction()

# scrimp_layer_tests(LAYER…): the program LAYER_test, from all files *_test.cc of the layer.
function(scrimp_layer_tests)
    foreach(layer IN LISTS ARGN)
        file(GLOB_RECURSE tests CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/${layer}/*_test.cc)
        set(set plain)
        if(layer IN_LIST asio_layers)
            set(set asio)
        endif()
        scrimp_test_program(${layer}_test ${set} ${tests})
        get_property(libraries DIRECTORY PROPERTY scrimp_libraries_of_${layer})
        list(REMOVE_DUPLICATES libraries)
        target_link_libraries(${layer}_test PRIVATE ${libraries})
    endforeach()
endfunction()
