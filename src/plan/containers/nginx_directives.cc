#include "plan/containers/nginx_directives.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "base/lines.h"
#include "plan/containers/labels.h"

namespace scrimp::plan {
namespace {

constexpr auto open_directive_prefixes = std::to_array<std::string_view>(
    {"client_", "fastcgi_", "gzip", "http2_", "keepalive_", "large_client_", "limit_conn",
     "limit_rate", "limit_req", "map_hash_", "more_", "proxy_", "real_ip_", "server_names_hash_",
     "ssl_session_", "ssl_stapling", "tcp_", "uwsgi_"});

/// `words` contains the directive's name and its arguments.
bool allows_every_client(const std::vector<std::string>& words) {
    const std::string& name = words.front();
    const std::string argument = words.size() > 1 ? words[1] : "";
    // A location that is passed elsewhere may lead to an authenticating proxy.
    if (name.ends_with("_pass")) return false;
    if (is_any_of(name, {"auth_basic", "auth_request", "ssl_verify_client"}))
        return argument == "off";
    return std::ranges::any_of(open_directive_prefixes,
                               [&name](std::string_view each) { return name.starts_with(each); }) ||
           is_any_of(name, {"access_log",
                            "add_header",
                            "allow",
                            "break",
                            "charset",
                            "chunked_transfer_encoding",
                            "error_log",
                            "expires",
                            "location",
                            "log_format",
                            "resolver",
                            "root",
                            "send_timeout",
                            "sendfile",
                            "server_tokens",
                            "set_real_ip_from",
                            "ssl_ciphers",
                            "ssl_prefer_server_ciphers",
                            "ssl_protocols",
                            "try_files",
                            "underscores_in_headers"});
}

/// Splits the text into directives, and those into words. A comma is a line break.
std::vector<std::vector<std::string>> directives_in(std::string_view text) {
    std::vector<std::vector<std::string>> directives(1);
    while (!text.empty()) {
        const char first = text.front();
        const std::size_t word_size = std::min(text.find_first_of(" \t,;{}"), text.size());
        if (first == '#') {
            // A comment may contain a comma. Its remainder then reads as an unknown directive.
            take_until(text, ',');
        } else if (first == '"' || first == '\'') {
            std::size_t end = 1;
            while (end < text.size() && text[end] != first) end += text[end] == '\\' ? 2U : 1U;
            directives.back().emplace_back(text.substr(1, end - 1));
            text.remove_prefix(std::min(end + 1, text.size()));
        } else if (word_size > 0) {
            directives.back().emplace_back(text.substr(0, word_size));
            text.remove_prefix(word_size);
        } else {
            if (first == ';' || first == '{' || first == '}') directives.emplace_back();
            text.remove_prefix(1);
        }
    }
    std::erase_if(directives, [](const auto& words) { return words.empty(); });
    return directives;
}

}  // namespace

std::set<std::string> restricting_directives(std::string_view lines) {
    std::set<std::string> names;
    bool is_well_known = false;
    for (const std::vector<std::string>& words : directives_in(lines)) {
        if (words.front() == "location")
            is_well_known = words.back().find("/.well-known/") != std::string::npos;
        // Redirects below /.well-known are common. Any other redirect may be meant to hide a path.
        const bool is_redirect = words.front() == "return" && words.size() == 3 &&
                                 words[1].starts_with("30") && std::exchange(is_well_known, false);
        if (!is_redirect && !allows_every_client(words)) names.insert(words.front());
    }
    return names;
}

}  // namespace scrimp::plan
