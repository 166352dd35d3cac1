# Compiles several sources as one file, which is called a batch.
#
# Most of the compiler's time goes into headers and templates, and a batch processes those only once.
# The sources of a batch share their unnamed namespace, so private names must be unique within a layer
# (tests/house/batches_test.py). Tests are exempt, because batch.cmake names their namespaces.

option(SCRIMP_UNITY "Compile several sources as one" ON)
# Larger batches shorten a complete build. They need more memory, and make each edit slower to compile.
set(SCRIMP_BATCH_FACTOR 1 CACHE STRING "Multiplies the size of the batches")

# scrimp_batch_bytes(OUT SOURCE): the size limit for the batch that begins with SOURCE. The compiler's
# memory grows with the batch. These limits keep clang below 700 MB.
function(scrimp_batch_bytes out source)
    set(bytes 140000)
    # Tests expand macros, and the layers with Boost.Asio instantiate many templates.
    if(source MATCHES "_test\\.cc$")
        set(bytes 110000)
    endif()
    list(JOIN asio_layers "|" layers)
    if(source MATCHES "^src/(${layers})/")
        math(EXPR bytes "${bytes} * 3 / 5")
    endif()
    math(EXPR bytes "${bytes} * ${SCRIMP_BATCH_FACTOR}")
    set(${out} ${bytes} PARENT_SCOPE)
endfunction()

# scrimp_size(OUT FILE…): the total size of the files in bytes.
function(scrimp_size out)
    set(total 0)
    foreach(file IN LISTS ARGN)
        file(SIZE ${file} bytes)
        math(EXPR total "${total} + ${bytes}")
    endforeach()
    set(${out} ${total} PARENT_SCOPE)
endfunction()

# scrimp_take_batch(OUT LIST LIMIT): moves the sources of the next batch from the variable LIST to OUT.
# The batches are as few as LIMIT allows, and of about equal size.
function(scrimp_take_batch out list limit)
    set(remaining ${${list}})
    scrimp_size(total ${remaining})
    math(EXPR goal "${total} / (${total} / ${limit} + 1)")
    set(batch "")
    set(taken 0)
    foreach(source IN LISTS remaining)
        file(SIZE ${source} bytes)
        math(EXPR middle "${taken} + ${bytes} / 2")
        if(batch AND middle GREATER goal)
            break()
        endif()
        list(APPEND batch ${source})
        math(EXPR taken "${taken} + ${bytes}")
    endforeach()
    list(REMOVE_ITEM remaining ${batch})
    set(${out} ${batch} PARENT_SCOPE)
    set(${list} ${remaining} PARENT_SCOPE)
endfunction()

# scrimp_add_sources(TARGET SOURCE…): adds the sources to the target, in batches. A batch is named after
# its first source.
function(scrimp_add_sources target)
    set(sources ${ARGN})
    if(NOT SCRIMP_UNITY)
        target_sources(${target} PRIVATE ${sources})
        return()
    endif()
    while(sources)
        list(GET sources 0 first)
        cmake_path(RELATIVE_PATH first BASE_DIRECTORY ${PROJECT_SOURCE_DIR})
        string(REPLACE "/" "_" name ${first})
        set(file ${PROJECT_BINARY_DIR}/batches/${name})
        scrimp_batch_bytes(limit ${first})
        scrimp_take_batch(batch sources ${limit})
        if(name MATCHES "_test\\.cc$")
            add_custom_command(OUTPUT ${file}
                COMMAND ${CMAKE_COMMAND} -P ${PROJECT_SOURCE_DIR}/cmake/batch.cmake ${file} ${batch}
                DEPENDS ${batch} ${PROJECT_SOURCE_DIR}/cmake/batch.cmake
                COMMENT "Joining tests into ${name}" VERBATIM)
        else()
            list(JOIN batch "\"\n#include \"" includes)
            file(CONFIGURE OUTPUT ${file} CONTENT "#include \"@includes@\"\n" @ONLY)
        endif()
        target_sources(${target} PRIVATE ${file})
    endwhile()
    # g++ warns about types of an unnamed namespace that are used outside the main file.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
endfunction()
