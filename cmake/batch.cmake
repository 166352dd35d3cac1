# cmake -P batch.cmake OUT SOURCE…: joins test sources into the file OUT.
#
# Tests often have helpers of the same name. If a source's tests are inside its unnamed namespace, that
# namespace is named after the source, so that the helpers do not collide. Compiler errors and stack
# traces still show the original file and line.
set(joined "")
math(EXPR last "${CMAKE_ARGC} - 1")
foreach(i RANGE 4 ${last})
    set(source "${CMAKE_ARGV${i}}")
    # The folder is part of the name, because nginx/tls_test.cc and haproxy/tls_test.cc both exist.
    get_filename_component(name "${source}" NAME_WE)
    get_filename_component(folder "${source}" DIRECTORY)
    get_filename_component(folder "${folder}" NAME)
    set(name ${folder}_${name})
    file(READ "${source}" text)
    string(FIND "${text}" "\nTEST" last_test REVERSE)
    string(FIND "${text}" "\n}  // namespace\n" end REVERSE)
    if(end GREATER last_test)
        string(REPLACE "\nnamespace {\n" "\nnamespace ${name} {\n" text "${text}")
    endif()
    string(APPEND joined "#line 1 \"${source}\"\n${text}")
endforeach()
file(WRITE "${CMAKE_ARGV3}" "${joined}")
