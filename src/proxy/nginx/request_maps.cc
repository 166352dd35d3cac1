#include "proxy/nginx/request_maps.h"

#include <fmt/format.h>

#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

void write_port_maps(Text& text) {
    text.line("# The port that the client has named. nginx removes it from $host.");
    text.open("map $http_host $scrimp_port");
    text.line(R"("~(:[0-9]+)$" $1;)");
    text.close();
    text.open("map $scheme$scrimp_port $scrimp_port_number");
    text.line("http 80;");
    text.line("https 443;");
    text.line(R"re("~:(.*)" $1;)re");
    text.close();
}

void write_destination_map(Text& text) {
    text.line("# A WebDAV server without TLS recognizes its own URLs only with http://.");
    text.open(R"(map "$http_destination $http_host $scrimp_site" $scrimp_destination)");
    text.line("default $http_destination;");
    text.line(R"re("~*^https://([^/ ]+?)(?::443)?(/.*) \1(?::443)? (?!https:)" http://$1$2;)re");
    text.close();
}

void write_traffic_map(Text& text) {
    text.line("# The location for a request that needs other timeouts or buffers.");
    // No header can contain a line break. The second line is the value for $scrimp_connection.
    text.open(R"(map "$http_upgrade\nupgrade\n)"
              R"($content_length $http_transfer_encoding $server_protocol $request_method\n)"
              R"($http_accept" $scrimp_traffic)");
    const auto rule = [&text](std::string_view comment, std::string_view pattern,
                              std::string_view location) {
        text.line(fmt::format("# {}", comment));
        text.line(fmt::format("\"{}\" '{}';", pattern, location));
    };
    rule("A browser's GET for a page.",
         R"(~^\nupgrade\n  [^ ]++ GET\ntext/html[^-]*+(?:-[^-sS][^-]*+)?\z)", nginx_pages);
    rule("Most requests are GETs that none of the following rules can match.",
         R"(~^\nupgrade\n  [^ ]++ GET\n[^-]*+(?:-[^-sS][^-]*+)?\z)", "");
    rule("An upgrade, except to h2c, whose requests would bypass this configuration.",
         R"(~*^(?!.*h2c)(?<scrimp_upgrade>.+)\n(?<scrimp_connection>.+))", nginx_long_lived);
    rule("A browser's EventSource.", R"(~ GET\ntext/event-stream\z)", nginx_long_lived);
    static_assert(nginx_body_buffer_bytes >= 60'000);
    rule("A body of 60,000 bytes or more, or of unknown length.",
         R"re(~^.*+\n.*+\n(?:[0-9]{6}|[6-9][0-9]{4}| [^ ]|  HTTP/[23][.]0 P))re", nginx_uploads);
    rule("Any other request that accepts an event stream.", R"(~*^(?:.*+\n){3}.*text/event-stream)",
         nginx_streams);
    rule("A method that nginx would repeat after status 500, although it may have had an effect.",
         R"(~^.*+\n.*+\n.* (?!(?:GET|HEAD|POST|PATCH)\n)[^ \n]++\n)", nginx_writes);
    rule("A browser's form.", R"(~ POST\ntext/html)", nginx_pages);
    text.close();
}

void write_pass_map(Text& text) {
    for (const char* name : {"scrimp_first", "scrimp_second", "scrimp_choice"})
        write_nginx_variable(text, name, "");
    text.line("# The second upstream receives retries, and uploads that no limit has counted.");
    text.open("map $scrimp_choice $scrimp_pass");
    text.line("volatile;");
    text.line("'' $scrimp_first;");
    text.line("PASSED $scrimp_first;");
    text.line("default $scrimp_second;");
    text.close();
}

}  // namespace

void write_request_maps(Text& text) {
    write_port_maps(text);
    write_destination_map(text);
    write_traffic_map(text);
    write_pass_map(text);
}

}  // namespace scrimp::proxy
