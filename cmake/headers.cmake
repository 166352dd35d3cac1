# The headers as other projects get them. They include each other as <scrimplb/…>, for there may be
# another "base/time.h" in the other project. Three lists beside this file decide what is written:
#
#   public_headers.txt  the interface of the library
#   kept_headers.txt    every path that was once installed; it never grows
#   moved_headers.txt   where the contents of such a path are now; its head has the format
#
# Any other header is written only if one of these includes it, and then below detail/, where no path
# and no name is promised. tests/house/headers_test.py checks the result.

# This file also runs as a script and during an installation, where no policy is set.
cmake_policy(VERSION 3.25)

# scrimp_write_headers(FROM TO [MODULES]): writes the headers of the folder FROM into the folder TO, but
# for those of MODULES, which were not built. written_headers are their names.
function(scrimp_write_headers from to)
    set(lists ${CMAKE_CURRENT_FUNCTION_LIST_DIR})
    list(JOIN ARGN "|" missing)
    set(missing "^(${missing})/")
    file(STRINGS ${lists}/public_headers.txt public REGEX "^[a-z]")
    file(STRINGS ${lists}/kept_headers.txt kept REGEX "^[a-z]")
    set(promised ${public} ${kept})
    list(TRANSFORM promised REPLACE " .*" "")
    list(REMOVE_DUPLICATES promised)
    file(STRINGS ${lists}/moved_headers.txt moved REGEX "^[a-z]")
    foreach(line IN LISTS moved)
        separate_arguments(words UNIX_COMMAND "${line}")
        list(POP_FRONT words old)
        list(APPEND moved_${old} ${words})
    endforeach()

    # A path leads to the headers of its line, or to the header of that path.
    foreach(path IN LISTS promised)
        set(targets ${moved_${path}})
        list(FILTER targets INCLUDE REGEX "\\.h$")
        if(NOT targets)
            set(targets ${path})
        endif()
        list(FILTER targets EXCLUDE REGEX "${missing}")
        list(REMOVE_DUPLICATES targets)
        set(targets_${path} ${targets})
        # A header that was split stays below detail/: its parts may include it.
        if(targets STREQUAL path)
            set(in_place_${path} ON)
        endif()
    endforeach()

    set(written "")
    set(needed "")
    foreach(path IN LISTS promised)
        if(NOT targets_${path})
            continue()
        elseif(in_place_${path})
            scrimp_read_header(text ${from} ${path})
        else()
            set(text "// The declarations are in other headers.\n#pragma once\n\n")
            foreach(target IN LISTS targets_${path})
                if(targets_${target} AND NOT target STREQUAL path)
                    string(APPEND text "#include <scrimplb/${target}>\n")
                else()
                    string(APPEND text "#include \"${target}\"\n")
                endif()
            endforeach()
        endif()
        scrimp_rewrite_includes(text)
        scrimp_old_names(names ${moved_${path}})
        scrimp_write_header(${to}/${path} "${text}${names}")
        list(APPEND written ${path})
    endforeach()
    while(needed)
        list(POP_FRONT needed header)
        scrimp_read_header(text ${from} ${header})
        scrimp_rewrite_includes(text)
        scrimp_write_header(${to}/detail/${header} "${text}")
        list(APPEND written detail/${header})
    endwhile()
    set(written_headers ${written} PARENT_SCOPE)
endfunction()

function(scrimp_read_header out from header)
    if(header MATCHES "^retired/")
        set(from ${CMAKE_CURRENT_FUNCTION_LIST_DIR})
    endif()
    if(NOT EXISTS ${from}/${header})
        message(FATAL_ERROR "${header} is installed, but gone: give it a line in cmake/moved_headers.txt")
    endif()
    file(READ ${from}/${header} text)
    # These headers included registry.h until version 0.4, and programs may rely on that.
    set(registry_includers app/balancer/maintenance.h app/balancer/outlier_driver.h
        app/balancer/upstream_log.h app/cluster/session.h app/state/state_files.h
        proxy/generator/table_diff.h service/queries/rotation_report.h service/routing/route_builder.h
        service/routing/upstream_monitor.h)
    if(header IN_LIST registry_includers)
        string(APPEND text "\n#include \"service/routing/registry.h\"\n")
    endif()
    set(${out} "${text}" PARENT_SCOPE)
endfunction()

# scrimp_rewrite_includes(VARIABLE): gives each #include "…" of the text its installed path, and adds the
# headers that belong below detail/ to the caller's list `needed`, once.
macro(scrimp_rewrite_includes variable)
    string(REGEX MATCHALL "#include \"[a-z_]+/[^\"]+\"" includes "${${variable}}")
    list(TRANSFORM includes REPLACE "#include \"(.*)\"" "\\1")
    foreach(included IN LISTS includes)
        set(installed_as ${included})
        if(NOT in_place_${included})
            set(installed_as detail/${included})
            if(NOT is_needed_${included})
                set(is_needed_${included} ON)
                list(APPEND needed ${included})
            endif()
        endif()
        string(REPLACE "#include \"${included}\"" "#include <scrimplb/${installed_as}>"
               ${variable} "${${variable}}")
    endforeach()
endmacro()

# scrimp_old_names(OUT WORD…): a declaration for each word old=new, by which the old name is the new one.
function(scrimp_old_names out)
    set(names "")
    foreach(word IN LISTS ARGN)
        if("scrimp::${word}" MATCHES "^(.*)::([A-Za-z0-9]+)=(.+)$")
            string(APPEND names "\nnamespace ${CMAKE_MATCH_1} {\n"
                                "using ${CMAKE_MATCH_2} = scrimp::${CMAKE_MATCH_3};\n}\n")
        endif()
    endforeach()
    set(${out} "${names}" PARENT_SCOPE)
endfunction()

# Leaves the file alone if it has the text, so that nothing is compiled again.
function(scrimp_write_header path text)
    set(there "")
    if(EXISTS ${path})
        file(READ ${path} there)
    endif()
    if(NOT there STREQUAL text)
        file(WRITE ${path} "${text}")
    endif()
endfunction()
