# The libraries as others take them: scrimplb::scrimplb holds every module, scrimplb::cluster those
# that a cluster member needs. Names and headers are the same after find_package(scrimplb), FetchContent and
# add_subdirectory. examples/library/README.md is the tour.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
include(${CMAKE_CURRENT_LIST_DIR}/headers.cmake)

set(public_headers ${PROJECT_BINARY_DIR}/include)
set(missing_modules "")
if(NOT SCRIMP_PROGRAMS)
    set(missing_modules app/activator app/cli)
endif()
if(NOT PROJECT_IS_TOP_LEVEL)
    scrimp_write_headers(${PROJECT_SOURCE_DIR}/src ${public_headers}/scrimplb ${missing_modules})
    file(GLOB_RECURSE headers CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/*.h
         ${CMAKE_CURRENT_LIST_DIR}/*_headers.txt)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${headers})
endif()

# scrimp_library(TARGET NAME OBJECTS...): an archive of the objects of other targets.
function(scrimp_library target name)
    add_library(${target} STATIC)
    add_library(scrimplb::${name} ALIAS ${target})
    foreach(objects IN LISTS ARGN)
        target_sources(${target} PRIVATE $<TARGET_OBJECTS:${objects}>)
    endforeach()
    # Warnings about the headers are not for others to see.
    set_target_properties(${target} PROPERTIES EXPORT_NAME ${name} LINKER_LANGUAGE CXX SYSTEM ON)
    if(NOT SCRIMP_INSTALL)
        set_target_properties(${target} PROPERTIES EXCLUDE_FROM_ALL ON)
    endif()
    target_compile_features(${target} INTERFACE cxx_std_20)
    target_include_directories(${target} INTERFACE
        $<BUILD_INTERFACE:${public_headers}> $<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>)
    target_link_libraries(${target} INTERFACE tl::expected Boost::headers Threads::Threads
        "$<BUILD_INTERFACE:${NETTLE_LIBRARY};${ZLIB_ARCHIVE}>")
endfunction()

set(cluster_modules base wire swim)
set(cluster_io_modules runtime_loop runtime_gossip cluster)
list(TRANSFORM cluster_modules PREPEND scrimp_)
list(TRANSFORM cluster_io_modules PREPEND scrimp_)
if(own)
    # Once more, with Boost.Asio as its headers have it by default, like the programs that link it: a
    # program in which some sources compile Asio otherwise has two of its error categories.
    set(sources "")
    foreach(module IN LISTS cluster_io_modules)
        get_target_property(some ${module} SOURCES)
        list(APPEND sources ${some})
    endforeach()
    add_library(scrimplb_cluster_objects OBJECT EXCLUDE_FROM_ALL ${sources})
    target_include_directories(scrimplb_cluster_objects PRIVATE ${PROJECT_SOURCE_DIR}/src)
    target_link_libraries(scrimplb_cluster_objects PRIVATE tl::expected Boost::headers)
    scrimp_unity(scrimplb_cluster_objects)
    if(SCRIMP_RELEASE)
        target_compile_options(scrimplb_cluster_objects PRIVATE -Os)
    endif()
    set(cluster_io_modules scrimplb_cluster_objects)
endif()
scrimp_library(scrimplb_cluster cluster ${cluster_modules} ${cluster_io_modules})
set_target_properties(scrimplb_cluster PROPERTIES OUTPUT_NAME scrimplb-cluster)

if(SCRIMP_WHOLE)
    get_property(modules DIRECTORY PROPERTY scrimp_modules)
    list(REMOVE_ITEM modules helpers text_formats)
    list(TRANSFORM modules PREPEND scrimp_ OUTPUT_VARIABLE objects)
    scrimp_library(scrimplb_library scrimplb ${objects})
    set_target_properties(scrimplb_library PROPERTIES OUTPUT_NAME scrimplb)
    target_link_libraries(scrimplb_library INTERFACE
        nlohmann_json::nlohmann_json spdlog::spdlog_header_only
        "$<BUILD_INTERFACE:${HOGWEED_LIBRARY};${NETTLE_LIBRARY};${GMP_LIBRARY};${ZLIB_ARCHIVE}>"
        "$<BUILD_INTERFACE:${MBEDX509_LIBRARY};${MBEDCRYPTO_LIBRARY}>")
    # What the modules were compiled with and their headers depend on: one definition, one program.
    target_compile_definitions(scrimplb_library INTERFACE SPDLOG_FMT_EXTERNAL_HO)
    if(own)
        target_compile_definitions(scrimplb_library INTERFACE
            BOOST_ASIO_NO_DEPRECATED BOOST_ASIO_HAS_STD_INVOKE_RESULT BOOST_ASIO_SEPARATE_COMPILATION)
        # Hence one program links one of the two: CMake refuses both.
        foreach(library cluster library)
            set_target_properties(scrimplb_${library} PROPERTIES
                INTERFACE_SCRIMPLB_LIBRARY ${library}
                COMPATIBLE_INTERFACE_STRING SCRIMPLB_LIBRARY)
        endforeach()
    endif()
endif()

if(NOT SCRIMP_INSTALL)
    return()
endif()
set(libraries scrimplb_cluster)
set(components cluster)
if(SCRIMP_WHOLE)
    list(APPEND libraries scrimplb_library)
    list(APPEND components scrimplb)
endif()
if(SCRIMP_PROGRAMS)
    install(TARGETS scrimplb DESTINATION ${CMAKE_INSTALL_BINDIR})
    # Where the daemon looks for its helpers when they do not lie beside it.
    install(TARGETS scrimplb-fetch scrimplb-activate scrimplb-containers scrimplb-tunnel
            DESTINATION lib/scrimplb)
    install(PROGRAMS src/programs/scrimplb-lexicon DESTINATION lib/scrimplb)
endif()
install(TARGETS ${libraries} EXPORT scrimplb DESTINATION ${CMAKE_INSTALL_LIBDIR})
set(to "\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_INCLUDEDIR}/scrimplb")
install(CODE "
    include(\"${PROJECT_SOURCE_DIR}/cmake/headers.cmake\")
    scrimp_write_headers(\"${PROJECT_SOURCE_DIR}/src\" \"\$ENV{DESTDIR}${to}\" ${missing_modules})
    list(TRANSFORM written_headers PREPEND \"${to}/\")
    list(APPEND CMAKE_INSTALL_MANIFEST_FILES \${written_headers})")
set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/scrimplb)
install(EXPORT scrimplb NAMESPACE scrimplb:: FILE scrimplb-targets.cmake
        DESTINATION ${package_dir})
configure_package_config_file(
    ${PROJECT_SOURCE_DIR}/cmake/scrimplb-config.cmake.in
    ${CMAKE_CURRENT_BINARY_DIR}/scrimplb-config.cmake INSTALL_DESTINATION ${package_dir})
write_basic_package_version_file(
    ${CMAKE_CURRENT_BINARY_DIR}/scrimplb-config-version.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/scrimplb-config.cmake
              ${CMAKE_CURRENT_BINARY_DIR}/scrimplb-config-version.cmake
        DESTINATION ${package_dir})
