# A fuzz target is a file NAME_fuzz.cc, with its corpus in corpus/NAME_fuzz/. It is linked with the modules
# whose headers it includes, so a new target needs no line here.
file(GLOB fuzz_sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/*_fuzz.cc)

function(scrimp_fuzz_modules source out)
    file(STRINGS ${source} includes REGEX "^#include \"[a-z_]+/")
    set(modules scrimp_base)
    foreach(line IN LISTS includes)
        string(REGEX REPLACE "^#include \"(.+)/.*" "\\1" folder "${line}")
        string(REPLACE "/" "_" module ${folder})
        list(APPEND modules scrimp_${module})
    endforeach()
    list(REMOVE_DUPLICATES modules)
    set(${out} ${modules} PARENT_SCOPE)
endfunction()
