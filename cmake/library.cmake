# The libraries for other projects. scrimplb::scrimplb contains every module, and scrimplb::cluster those
# that a cluster member needs. Their names and headers are the same with find_package, FetchContent and
# add_subdirectory. See examples/library/README.md.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)
include(${CMAKE_CURRENT_LIST_DIR}/headers.cmake)

set(public_headers ${PROJECT_BINARY_DIR}/include)
if(NOT PROJECT_IS_TOP_LEVEL)
    scrimp_write_headers(${PROJECT_SOURCE_DIR}/src ${public_headers}/scrimplb)
    file(GLOB_RECURSE headers CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/*.h
         ${CMAKE_CURRENT_LIST_DIR}/public_headers.txt)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${headers})
endif()

# scrimp_library(TARGET NAME OBJECTS...): an archive of the objects of other targets.
function(scrimp_library target name)
    add_library(${target} STATIC)
    add_library(scrimplb::${name} ALIAS ${target})
    foreach(objects IN LISTS ARGN)
        target_sources(${target} PRIVATE $<TARGET_OBJECTS:${objects}>)
    endforeach()
    # SYSTEM hides warnings about our headers from other projects.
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

scrimp_library(scrimplb_cluster cluster scrimp_base scrimp_wire scrimp_swim scrimp_cluster)
set_target_properties(scrimplb_cluster PROPERTIES OUTPUT_NAME scrimplb-cluster)

if(SCRIMP_WHOLE)
    get_property(parts DIRECTORY PROPERTY scrimp_libraries)
    list(REMOVE_ITEM parts scrimp_helpers scrimp_text_formats)
    scrimp_library(scrimplb_library scrimplb ${parts})
    set_target_properties(scrimplb_library PROPERTIES OUTPUT_NAME scrimplb)
    target_link_libraries(scrimplb_library INTERFACE
        nlohmann_json::nlohmann_json fmt::fmt-header-only
        "$<BUILD_INTERFACE:${HOGWEED_LIBRARY};${NETTLE_LIBRARY};${GMP_LIBRARY};${ZLIB_ARCHIVE}>"
        "$<BUILD_INTERFACE:${BOOST_JSON_LIBRARY};${BOOST_URL_LIBRARY}>"
        "$<BUILD_INTERFACE:${MBEDX509_LIBRARY};${MBEDCRYPTO_LIBRARY};${PCRE2_LIBRARY}>")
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
    # The daemon looks here for helpers that are not in its own folder.
    install(TARGETS scrimplb-fetch scrimplb-activate scrimplb-containers scrimplb-tunnel
            DESTINATION lib/scrimplb)
    install(PROGRAMS src/programs/scrimplb-lexicon DESTINATION lib/scrimplb)
endif()
install(TARGETS ${libraries} EXPORT scrimplb DESTINATION ${CMAKE_INSTALL_LIBDIR})
set(to "\${CMAKE_INSTALL_PREFIX}/${CMAKE_INSTALL_INCLUDEDIR}/scrimplb")
install(CODE "
    include(\"${PROJECT_SOURCE_DIR}/cmake/headers.cmake\")
    scrimp_write_headers(\"${PROJECT_SOURCE_DIR}/src\" \"\$ENV{DESTDIR}${to}\")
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
