#include "proxy/nginx/closing.h"

#include <fmt/format.h>

#include "proxy/generator/hold.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {

bool closes_before_reload(const RenderOptions& options) {
    return nginx_version(options) < nginx_keeping_idle && !options.has_handover &&
           !options.hold_socket.empty() && !options.is_cache_origin;
}

std::size_t write_closing_maps(Text& text, const RenderOptions& options) {
    text.line(
        "# The node creates this file before a reload. Responses then end their connections.");
    text.open("map $request_method$http2 $scrimp_closing_file");
    // HTTP/2 has no such header, and only the usual location keeps the length in a response to
    // HEAD.
    for (const char* exempt : {"GETh2", "POSTh2", "HEADh2", "HEAD"}) {
        text.line(fmt::format("{} '';", exempt));
    }
    const std::size_t generation = write_zero_generation(
        text, fmt::format("default {}/", closing_folder_of(options.hold_socket)), ";");
    text.close();
    text.open("map $scrimp_traffic $scrimp_closing_in");
    text.line(fmt::format("'' {};", nginx_closing));
    text.line("default $scrimp_traffic;");
    text.close();
    return generation;
}

void write_closing_check(Text& text, std::string_view suffix) {
    // This status turns keep-alive off for the rest of the request.
    write_line_if(text, "-f $scrimp_closing_file", "return 501;");
    text.line(fmt::format("error_page 501 = \"${{scrimp_closing_in}}{}\";", suffix));
}

}  // namespace scrimp::proxy
