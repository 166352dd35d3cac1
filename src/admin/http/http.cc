#include "admin/http/http.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/strings.h"
#include "proxy/generator/generator.h"
#include "text/json_writer.h"

namespace scrimp::admin {
namespace {

/// Twice the length of a sentence with a path and a name.
constexpr std::size_t detail_chars_max = 2000;

struct Status {
    int code;
    std::string_view title;
    std::string_view reason{};  ///< The default for problems with this status.
};

constexpr std::array statuses{
    Status{200, "OK"},
    Status{304, "Not Modified"},
    Status{400, "Bad Request", reason::bad_request},
    Status{401, "Unauthorized", reason::no_token},
    Status{403, "Forbidden", reason::cross_site},
    Status{404, "Not Found", reason::not_found},
    Status{405, "Method Not Allowed", reason::wrong_method},
    Status{409, "Conflict", reason::conflict},
    Status{412, "Precondition Failed", reason::changed_meanwhile},
    Status{413, "Content Too Large", reason::body_too_large},
    Status{431, "Request Header Fields Too Large", reason::header_too_large},
    Status{500, "Internal Server Error", reason::internal_error},
    Status{501, "Not Implemented", reason::not_implemented},
    Status{503, "Service Unavailable", reason::busy},
};

Status status_of(int code) {
    const auto* const found = std::ranges::find(statuses, code, &Status::code);
    return found == statuses.end() ? Status{code, {}} : *found;
}

}  // namespace

std::string_view title_of(int status) {
    return status_of(status).title;
}

Response problem(int status, std::string_view detail, std::string_view reason) {
    const Status known = status_of(status);
    JsonWriter json;
    json.begin_object();
    json.field("type", "about:blank");
    json.field("title", known.title);
    json.field("status", status);
    json.field("reason", reason.empty() ? known.reason : reason);
    json.field("detail", printable(detail, detail_chars_max));
    json.end_object();
    return {.status = status,
            .content_type = std::string(problem_type),
            .body = std::move(json).take()};
}

Result<Format> format_of(const Request& request) {
    const auto given = request.query.find("format");
    if (given == request.query.end() || given->second == "json") return Format::Json;
    if (given->second == "text") return Format::Text;
    return fail("format: '" + printable(given->second, 40) + "' is neither text nor json");
}

std::string entity_tag(std::string_view body) {
    return '"' + proxy::fingerprint(body) + '"';
}

/// A tag contains no quotes, so a match that includes the quotes is a whole tag. A proxy that
/// compresses may put W/ before it; that is ignored, since the body was the same.
bool names_tag(std::string_view field, std::string_view tag) {
    return field == "*" || field.find(tag) != std::string_view::npos;
}

Response tagged(const Request& request, Response page) {
    if (page.status != 200) return page;
    std::string& tag = page.headers["ETag"];
    if (tag.empty()) tag = entity_tag(page.body);
    const auto known = request.headers.find("if-none-match");
    if (known != request.headers.end() && names_tag(known->second, tag)) {
        page.status = 304;
        page.body.clear();
    }
    return page;
}

}  // namespace scrimp::admin
