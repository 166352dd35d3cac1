# Compiles text files into the programs.

# scrimp_add_text(TARGET SOURCE): the source has a longer string than the standard guarantees to work.
function(scrimp_add_text target source)
    target_sources(${target} PRIVATE ${source})
    set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS -Wno-overlength-strings)
endfunction()

# scrimp_embed(LAYER NAME FILE): compiles the text of FILE into the layer's library, as the
# std::string_view NAME in the layer's namespace. A header must declare it as extern.
function(scrimp_embed layer name file)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/${file})
    file(READ ${PROJECT_SOURCE_DIR}/${file} text)
    set(source ${PROJECT_BINARY_DIR}/embedded/${name}.cc)
    file(CONFIGURE OUTPUT ${source} @ONLY CONTENT [[
#include <string_view>

namespace scrimp::@layer@ {
extern const std::string_view @name@;
const std::string_view @name@ = R"embedded(@text@)embedded";
}
]])
    scrimp_add_text(scrimp_${layer} ${source})
endfunction()

# scrimp_page(TARGET NAME SCRIPT…): joins src/admin/NAME/page.html, style.css and the scripts into one
# document, and compiles it into TARGET.
function(scrimp_page target name)
    set(folder ${PROJECT_SOURCE_DIR}/src/admin/${name})
    list(TRANSFORM ARGN PREPEND ${folder}/)
    list(TRANSFORM ARGN APPEND .js)
    set(parts ${folder}/page.html ${folder}/style.css ${ARGN})
    set(joined ${PROJECT_BINARY_DIR}/pages/${name}.cc)
    add_custom_command(OUTPUT ${joined}
        COMMAND ${CMAKE_COMMAND} -P ${PROJECT_SOURCE_DIR}/cmake/page.cmake ${joined} ${parts}
        DEPENDS ${parts} ${PROJECT_SOURCE_DIR}/cmake/page.cmake
        COMMENT "Joining the page ${name}" VERBATIM)
    scrimp_add_text(${target} ${joined})
endfunction()
