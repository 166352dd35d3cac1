#include "plan/containers/nginx_directives.h"

#include <algorithm>
#include <array>
#include <vector>

#include "base/lines.h"
#include "base/strings.h"
#include "plan/containers/labels.h"

namespace scrimp::plan {
namespace {

constexpr auto open_directive_prefixes =
    std::to_array<std::string_view>({"brotli",       "client_",       "fastcgi_",
                                     "grpc_",        "gzip",          "http2",
                                     "keepalive_",   "large_client_", "limit_conn",
                                     "limit_rate",   "limit_req",     "log_",
                                     "map_hash_",    "more_",         "proxy_",
                                     "real_ip_",     "resolver",      "server_names_hash_",
                                     "ssl_session_", "ssl_stapling",  "tcp_",
                                     "types_hash_",  "uwsgi_",        "variables_hash_"});

/// Below /.well-known, files and redirects are common. Elsewhere they may be meant to hide a path.
bool is_well_known_response(const std::vector<std::string>& words) {
    return is_any_of(words.front(), {"alias", "try_files"}) ||
           (words.front() == "return" && words.size() == 3 &&
            (words[1].starts_with("30") || words[1] == "200"));
}

/// The size of the quoted string at the start of the text, without its closing quote.
std::size_t quoted_size(std::string_view text) {
    std::size_t end = 1;
    while (end < text.size() && text[end] != text.front()) end += text[end] == '\\' ? 2U : 1U;
    return std::min(end, text.size());
}

}  // namespace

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
                            "default_type",
                            "error_log",
                            "etag",
                            "expires",
                            "root",
                            "send_timeout",
                            "sendfile",
                            "server_tokens",
                            "set_real_ip_from",
                            "ssl_ciphers",
                            "ssl_dhparam",
                            "ssl_ecdh_curve",
                            "ssl_prefer_server_ciphers",
                            "ssl_protocols",
                            "underscores_in_headers"});
}

std::vector<std::vector<std::string>> directives_in(std::string_view text) {
    std::vector<std::vector<std::string>> directives(1);
    while (!text.empty()) {
        const char first = text.front();
        const std::size_t word_size = std::min(text.find_first_of(" \t,;{}"), text.size());
        if (first == '#') {
            // Earlier versions stored the comments at the end of a line.
            take_until(text, ',');
        } else if (first == '"' || first == '\'') {
            const std::size_t end = quoted_size(text);
            directives.back().emplace_back(text.substr(1, end - 1));
            text.remove_prefix(std::min(end + 1, text.size()));
        } else if (word_size > 0) {
            directives.back().emplace_back(text.substr(0, word_size));
            text.remove_prefix(word_size);
        } else {
            if (first == '}') directives.push_back({"}"});
            if (first == ';' || first == '{' || first == '}') directives.emplace_back();
            text.remove_prefix(1);
        }
    }
    std::erase_if(directives, [](const auto& words) { return words.empty(); });
    return directives;
}

std::string nginx_lines(std::string_view text) {
    std::string plain;
    // As in nginx, a comment or a quoted string can only begin where a word can.
    while (!text.empty()) {
        std::size_t size = std::max<std::size_t>(text.find_first_of(" \t\r\n;{}"), 1);
        if (text.front() == '"' || text.front() == '\'') size = quoted_size(text) + 1;
        if (text.front() == '#') {
            size = text.find('\n');
        } else {
            plain += text.substr(0, size);
        }
        text.remove_prefix(std::min(size, text.size()));
    }
    std::string lines;
    for (std::string_view rest = plain; !rest.empty();) {
        if (const std::string_view line = trimmed(take_line(rest), " \t\r"); !line.empty())
            lines.append(lines.empty() ? "" : ",").append(line);
    }
    return lines;
}

std::set<std::string> restricting_directives(std::string_view lines) {
    std::set<std::string> names;
    bool is_well_known = false;
    bool has_other_location = false;
    for (const std::vector<std::string>& words : directives_in(lines)) {
        if (words.front() == "location") {
            is_well_known = words.back().find("/.well-known") != std::string::npos;
            has_other_location = has_other_location || !is_well_known;
        } else if (words.front() == "}") {
            is_well_known = false;
        } else if (!(is_well_known && is_well_known_response(words)) &&
                   !allows_every_client(words)) {
            names.insert(words.front());
        }
    }
    // A location does not inherit proxy_pass, so its requests never reached the container.
    if (names.empty() && has_other_location) names.insert("location");
    return names;
}

}  // namespace scrimp::plan
