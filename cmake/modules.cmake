# Turns the folders of src/ into libraries and programs.
#
# A module is one folder of src/, and its layer is the first part of its path. The modules of a layer
# share one static library, such as scrimp_service, so that small modules can be compiled together.
# Each module's name is an alias of its library: service/routing is linked as scrimp_service_routing.

# These layers use the event loop of Boost.Asio.
set(asio_layers cluster runtime providers app)

# Every packet, routing table and configuration passes through these layers, so a release optimizes them
# for speed. The other layers run rarely or wait for system calls, and are optimized for size.
set(fast_layers base text wire swim service proxy)

# The build with sanitizers optimizes these small layers, which shortens the unit tests of gossip.
set(hot_layers base text wire swim)

# scrimp_header_set(OUT LAYER): the precompiled headers that the layer uses (see precompiled.cmake).
function(scrimp_header_set out layer)
    if(layer IN_LIST asio_layers)
        set(${out} asio PARENT_SCOPE)
    elseif(SCRIMP_RELEASE AND NOT layer IN_LIST fast_layers)
        set(${out} small PARENT_SCOPE)
    else()
        set(${out} plain PARENT_SCOPE)
    endif()
endfunction()

# scrimp_module(FOLDER [LIBRARY NAME] [LINKS MODULE…] [WITH LIBRARY…]): declares the module src/FOLDER,
# without its subfolders. LIBRARY puts it into scrimp_NAME instead of its layer's library. It then never
# shares a batch with other modules, and only programs that link it compile it.
function(scrimp_module folder)
    cmake_parse_arguments(PARSE_ARGV 1 arg "" "LIBRARY" "LINKS;WITH")
    string(REPLACE "/" "_" module scrimp_${folder})
    string(REGEX REPLACE "/.*" "" layer ${folder})
    set(library scrimp_${layer})
    if(arg_LIBRARY)
        set(library scrimp_${arg_LIBRARY})
    endif()
    if(NOT TARGET ${library})
        add_library(${library} STATIC)
        # Our headers take precedence over the include folders of a parent project.
        target_include_directories(${library} BEFORE PRIVATE ${PROJECT_SOURCE_DIR}/src)
        target_link_libraries(${library} PUBLIC scrimp_options)
        set_property(DIRECTORY APPEND PROPERTY scrimp_libraries ${library})
    endif()
    if(NOT module STREQUAL library)
        add_library(${module} ALIAS ${library})
    endif()
    set_property(DIRECTORY APPEND PROPERTY scrimp_libraries_of_${layer} ${library})

    file(GLOB sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/${folder}/*.cc)
    list(FILTER sources EXCLUDE REGEX "_test\\.cc$")
    set_property(TARGET ${library} APPEND PROPERTY SCRIMP_SOURCES ${sources})
    set_property(TARGET ${library} PROPERTY SCRIMP_LAYER ${layer})

    foreach(linked IN LISTS arg_LINKS)
        string(REPLACE "/" "_" linked scrimp_${linked})
        get_target_property(linked ${linked} NAME)
        if(NOT linked STREQUAL library)
            target_link_libraries(${library} PUBLIC ${linked})
        endif()
    endforeach()
    target_link_libraries(${library} PUBLIC ${arg_WITH})
endfunction()

# Adds the sources to the libraries. Call this after the last scrimp_module().
function(scrimp_compile_modules)
    get_property(libraries DIRECTORY PROPERTY scrimp_libraries)
    foreach(library IN LISTS libraries)
        get_target_property(sources ${library} SCRIMP_SOURCES)
        get_target_property(layer ${library} SCRIMP_LAYER)
        scrimp_add_sources(${library} ${sources})
        scrimp_header_set(headers ${layer})
        scrimp_precompiled(${library} ${headers})
        if(SCRIMP_QUICK AND SCRIMP_SANITIZE AND layer IN_LIST hot_layers)
            target_compile_options(${library} PRIVATE ${optimize_in_quick_build})
        endif()
    endforeach()
endfunction()

# scrimp_program(NAME MAIN LIBRARY…): one of the product's programs.
function(scrimp_program name main)
    add_executable(${name} ${main})
    target_link_libraries(${name} PRIVATE ${ARGN})
    if(SCRIMP_RELEASE)
        add_custom_command(TARGET ${name} POST_BUILD COMMAND ${CMAKE_STRIP} $<TARGET_FILE:${name}>)
    endif()
endfunction()
