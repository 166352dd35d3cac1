# cmake -P page.cmake OUT PAGE STYLE SCRIPT...: writes the page with its style and its scripts inside
# into a C++ source, and beside it the policy by which a browser runs these and nothing else
# (src/admin/dashboard/dashboard.h).
cmake_policy(VERSION 3.25)

# The Base64 of what stands in hexadecimal digits: CMake makes no other of a hash.
function(base64_of_hex out hex)
    set(alphabet "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/")
    set(text "")
    string(LENGTH "${hex}" digits)
    math(EXPR last "${digits} - 1")
    foreach(at RANGE 0 ${last} 6)  # Six digits are three bytes are four letters.
        string(SUBSTRING "${hex}00000" ${at} 6 group)
        foreach(shift 18 12 6 0)
            math(EXPR letter "(0x${group} >> ${shift}) & 63")
            string(SUBSTRING "${alphabet}" ${letter} 1 letter)
            string(APPEND text "${letter}")
        endforeach()
    endforeach()
    math(EXPR letters "(${digits} * 4 + 5) / 6")
    string(SUBSTRING "${text}" 0 ${letters} text)
    math(EXPR padding "(4 - ${letters} % 4) % 4")
    string(REPEAT "=" ${padding} padding)
    set(${out} "${text}${padding}" PARENT_SCOPE)
endfunction()

file(READ "${CMAKE_ARGV4}" page)
file(READ "${CMAKE_ARGV5}" style)
set(script "")
math(EXPR last "${CMAKE_ARGC} - 1")
foreach(i RANGE 6 ${last})
    file(READ "${CMAKE_ARGV${i}}" text)
    # Indentation, and comments that have a line to themselves, are not sent to browsers.
    string(REGEX REPLACE "\n *(//[^\n]*|/\\*\\*[^\n]*\\*/)" "" text "\n${text}")
    string(REGEX REPLACE "\n +" "\n" text "${text}")
    string(APPEND script "${text}")
endforeach()
foreach(part style script)
    string(SHA256 hash "${${part}}")
    base64_of_hex(${part}_hash ${hash})
    string(TOUPPER ${part} place)
    string(REPLACE "@${place}@" "${${part}}" page "${page}")
endforeach()

file(WRITE "${CMAKE_ARGV3}" "// Written by cmake/page.cmake.
#include \"admin/dashboard/dashboard.h\"

namespace scrimp::admin {

const std::string_view dashboard_style_hash = \"${style_hash}\";
const std::string_view dashboard_script_hash = \"${script_hash}\";
const std::string_view dashboard_html = R\"page(${page})page\";

}  // namespace scrimp::admin
")
