#include "proxy/nginx/quoting.h"

#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "proxy/generator/input_note.h"
#include "proxy/nginx/domains.h"
#include "service/application/metadata.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

/// Escaping at most doubles a path, and nginx refuses a parameter of more than 4096 bytes.
constexpr std::size_t path_bytes_max = 2000;

/// Readable on a screen, and below nginx's limit for a line.
constexpr std::size_t note_line_bytes = 1000;

void write_lines(Text& text, std::string_view mark, const std::string& list) {
    for (std::size_t at = 0; at < list.size(); at += note_line_bytes) {
        text.line(std::string(mark) + list.substr(at, note_line_bytes));
    }
}

}  // namespace

std::string nginx_quoted(std::string_view text) {
    std::string quoted = "\"";
    for (const char c : text) {
        if (c == '"' || c == '\\') quoted += '\\';
        quoted += c;
    }
    return quoted + "\"";
}

std::string nginx_pattern(std::string_view text) {
    std::string pattern;
    for (const char c : text) {
        const bool plain = (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') ||
                           (c >= 'a' && c <= 'z') || c == '/' || c == '-' || c == '_';
        if (!plain) pattern += '\\';
        // nginx turns two backslashes into one.
        if (c == '\\') pattern += "\\\\";
        pattern += c;
    }
    return pattern;
}

std::string nginx_name_key(const std::string& name) {
    // nginx rejects a plain key that does not fit into the map's hash bucket.
    return name.size() <= domain_bytes_in_default_bucket ? name : R"("~^\Q)" + name + R"(\E$")";
}

std::string nginx_time(Duration duration) {
    return fmt::format("{}ms", std::chrono::ceil<std::chrono::milliseconds>(duration).count());
}

Result<std::string> quote_nginx_path(std::string_view what, std::string_view path) {
    if (path.empty()) return fail(fmt::format("{} is empty; nginx needs it to speak TLS", what));
    if (path.size() > path_bytes_max) {
        return fail(fmt::format("{} is longer than {} bytes", what, path_bytes_max));
    }
    // nginx does not read these as paths.
    if (path.starts_with("data:") || path.starts_with("engine:")) {
        return fail(fmt::format("{} '{}' is not the path of a file", what, path));
    }
    std::string quoted = "\"";
    for (const char c : path) {
        // nginx reads $ in a certificate's path as a variable, and cannot escape it.
        if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f || c == '$') {
            return fail(
                fmt::format("{} holds a control character or '$', which nginx cannot "
                            "read in a path; give the file a plainer name",
                            what));
        }
        if (c == '"' || c == '\\') quoted += '\\';
        quoted += c;
    }
    return quoted + "\"";
}

void write_note(Text& text, const service::Application& application) {
    write_lines(text, nginx_note_mark, service::render_list({application}, {}));
}

Result<service::Application> read_note(std::string_view note) {
    const auto list = parse_json(note);
    if (!list) return tl::unexpected(list.error());
    if (!list->is_array() || list->size() != 1) return fail("is no list of one application");
    return service::parse_application(list->front());
}

void write_login_note(Text& text, const service::Route& route) {
    write_lines(text, nginx_login_mark, login_note(route));
}

void write_closed_note(Text& text, const std::vector<service::ClosedPlace>& places) {
    std::vector<service::Application> applications;
    const service::Application* latest = nullptr;
    for (const service::ClosedPlace& place : places) {
        if (passes_tls(*place.application)) continue;  // Its route has a note.
        if (std::exchange(latest, place.application) != place.application) {
            applications.push_back(*place.application);
        }
    }
    if (applications.empty()) return;
    write_lines(text, nginx_closed_mark, service::render_list(applications, {}));
}

Result<std::vector<service::Application>> read_closed_note(std::string_view note) {
    const auto list = parse_json(note, {.bytes_max = note.size()});
    if (!list) return tl::unexpected(list.error());
    if (!list->is_array()) return fail("is no list of applications");
    std::vector<service::Application> applications;
    for (const Json& entry : *list) {
        auto application = service::parse_application(entry);
        if (!application) return tl::unexpected(application.error());
        applications.push_back(service::place_of(*application));
    }
    std::ranges::sort(applications);
    return applications;
}

}  // namespace scrimp::proxy
