# Debian's libcurl gives its symbols a version, and that of Fedora and Amazon Linux does not. There, a
# program that asks for the version prints a warning at each start. So a release is linked against an
# empty library with the same name and symbols. It runs with either libcurl.
set(curl_library CURL::libcurl)
if(SCRIMP_RELEASE AND CURL_LIBRARIES MATCHES "\\.so$")
    execute_process(COMMAND ${CMAKE_NM} --dynamic --defined-only ${CURL_LIBRARIES}
                    OUTPUT_VARIABLE listed COMMAND_ERROR_IS_FATAL ANY)
    string(REGEX MATCHALL " curl_[a-z0-9_]+" functions "${listed}")
    list(TRANSFORM functions REPLACE ".+" "extern \"C\" void\\0() {}\n")
    string(CONCAT source ${functions})
    file(CONFIGURE OUTPUT unversioned/curl.cc CONTENT "${source}")
    set(curl_library scrimp_unversioned_curl)
    add_library(${curl_library} SHARED ${PROJECT_BINARY_DIR}/unversioned/curl.cc)
    target_include_directories(${curl_library} SYSTEM INTERFACE ${CURL_INCLUDE_DIRS})
    set_target_properties(${curl_library} PROPERTIES OUTPUT_NAME curl SOVERSION 4
                          LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/unversioned)
    set(CMAKE_SKIP_BUILD_RPATH ON)
endif()
