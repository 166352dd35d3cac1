#include "service/health/fastcgi_check.h"

#include <algorithm>
#include <cctype>
#include <cstdint>

#include "base/lines.h"
#include "service/application/local.h"

namespace scrimp::service {
namespace {

enum class FastCgiRecord : std::uint8_t { Begin = 1, End = 3, Params, Input, Output, Errors };
constexpr std::size_t fastcgi_header_bytes = 8;

/// Every record belongs to request 1.
void add_fastcgi_record(std::string& records, FastCgiRecord type, std::string_view content) {
    records += {1, static_cast<char>(type), 0, 1};
    records += {static_cast<char>(content.size() >> 8U), static_cast<char>(content.size()), 0, 0};
    records += content;
}

std::string fastcgi_length(std::size_t size) {
    return {'\x80', 0, static_cast<char>(size >> 8U), static_cast<char>(size)};
}

}  // namespace

Check at_php_fpm(Check check, const Options& options) {
    check.php_fpm = php_fpm_address(options);
    if (const Result<Endpoint> address = parse_endpoint(check.php_fpm)) {
        check.address = *address;
        check.port = address->port;
        check.is_remote = true;
    }
    return check;
}

std::string fastcgi_request(const Check& check) {
    std::string records;
    add_fastcgi_record(records, FastCgiRecord::Begin, {"\0\1\0\0\0\0\0\0", 8});  // A responder.
    const auto add = [&records](std::string_view name, std::string_view value) {
        add_fastcgi_record(records, FastCgiRecord::Params,
                           (fastcgi_length(name.size()) + fastcgi_length(value.size()))
                               .append(name)
                               .append(value));
    };
    add("REQUEST_METHOD", "GET");
    add("REQUEST_URI", check.path);
    add("QUERY_STRING", "");
    add("SCRIPT_NAME", check.path + "index.php");
    add("SCRIPT_FILENAME", check.script);
    add("DOCUMENT_ROOT", check.script.substr(0, check.script.rfind('/')));
    add("SERVER_PROTOCOL", "HTTP/1.1");
    add("SERVER_NAME", check.host);
    add("HTTP_HOST", check.host);
    add("REMOTE_ADDR", "127.0.0.1");
    for (const auto& [name, value] : headers_of(check)) {
        if (name == "X-Forwarded-Proto" && value == "https") add("HTTPS", "on");
        if (name == "X-Forwarded-Port") add("SERVER_PORT", value);
        add(cgi_variable(name), value);
    }
    add_fastcgi_record(records, FastCgiRecord::Params, "");
    add_fastcgi_record(records, FastCgiRecord::Input, "");
    return records;
}

std::string fastcgi_ping() {
    return {"\1\x09\0\0\0\0\0\0", fastcgi_header_bytes};  // FCGI_GET_VALUES, without a name.
}

std::string cgi_variable(std::string_view header) {
    std::string name = "HTTP_";
    for (const char c : header) name += c == '-' ? '_' : static_cast<char>(std::toupper(c));
    return name;
}

Result<std::string> fastcgi_response_head(const Check& check, std::string_view received) {
    std::string output;
    while (received.size() >= fastcgi_header_bytes) {
        const auto byte = [received](std::size_t at) -> std::size_t {
            return static_cast<unsigned char>(received[at]);
        };
        if (byte(0) != 1) return fail("it does not speak FastCGI");
        const std::size_t size = byte(4) << 8U | byte(5);
        if (static_cast<FastCgiRecord>(byte(1)) == FastCgiRecord::Output)
            output += received.substr(fastcgi_header_bytes, size);
        received.remove_prefix(std::min(received.size(), fastcgi_header_bytes + size + byte(6)));
    }
    const std::size_t head_end = output.find("\r\n\r\n");
    if (head_end == std::string::npos) return "";
    std::string_view head = output;
    const std::string status(skip(head, "Status: ") ? head.substr(0, 3) : "200");
    // php-fpm sends these bodies instead of running the script.
    const std::string body = output.substr(head_end + 4);
    if (status.starts_with('4') && (body == "File not found.\n" || body == "Access denied.\n" ||
                                    body == "No input file specified.\n"))
        return fail("it cannot read " + check.script);
    return "HTTP/1.1 " + status + " \r\n\r\n";
}

}  // namespace scrimp::service
