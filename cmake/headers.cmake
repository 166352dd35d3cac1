# Writes the library's headers for other projects. They include each other as <scrimplb/…>, because the
# other project may have its own "base/time.h". The headers of public_headers.txt keep their paths, and
# the headers that they include are written below detail/.

# This file also runs as a script and during an installation, where no policy is set.
cmake_policy(VERSION 3.25)

# scrimp_write_headers(FROM TO): copies the headers from the folder FROM into the folder TO, and sets
# written_headers to their paths below TO.
function(scrimp_write_headers from to)
    file(STRINGS ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/public_headers.txt public REGEX "^[a-z]")
    set(written "")
    set(waiting ${public})
    set(seen ${public})
    while(waiting)
        list(POP_FRONT waiting path)
        string(REGEX REPLACE "^detail/" "" source ${path})
        file(READ ${from}/${source} text)
        string(REGEX MATCHALL "#include \"[a-z_]+/[^\"]+\"" includes "${text}")
        foreach(include IN LISTS includes)
            string(REGEX REPLACE "#include \"(.*)\"" "\\1" included "${include}")
            if(NOT included IN_LIST public)
                set(included detail/${included})
            endif()
            string(REPLACE "${include}" "#include <scrimplb/${included}>" text "${text}")
            if(NOT included IN_LIST seen)
                list(APPEND seen ${included})
                list(APPEND waiting ${included})
            endif()
        endforeach()
        # An unchanged file keeps its modification time, so that nothing is compiled again.
        set(previous "")
        if(EXISTS ${to}/${path})
            file(READ ${to}/${path} previous)
        endif()
        if(NOT previous STREQUAL text)
            file(WRITE ${to}/${path} "${text}")
        endif()
        list(APPEND written ${path})
    endwhile()
    set(written_headers ${written} PARENT_SCOPE)
endfunction()
