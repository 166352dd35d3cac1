#include "proxy/nginx/error_pages.h"

#include <algorithm>
#include <cstddef>
#include <set>

#include <fmt/format.h>

#include "base/bytes.h"
#include "base/lines.h"
#include "proxy/generator/defaults.h"
#include "service/application/option_values.h"

namespace scrimp::proxy {
namespace {

constexpr std::string_view unavailable_location = "@scrimp_unavailable";

/// With its quotes, a piece stays below nginx's limit for a word.
constexpr std::size_t piece_bytes = 4000;

/// Begins the lines that hold the operator's page for read_operators_page().
constexpr std::string_view operators_mark = "#page: ";
/// Below nginx's limit for a line.
constexpr std::size_t mark_line_bytes = 1000;

/// The page in nginx's syntax between double quotes, on one line, in pieces.
std::vector<std::string> pieces_of(std::string_view page) {
    std::vector<std::string> pieces(1);
    for (const char c : page) {
        std::string written(1, c);
        if (c == '"' || c == '\\') written.insert(0, 1, '\\');
        if (c == '\n') written = "\\n";
        if (pieces.back().size() + written.size() > piece_bytes) pieces.emplace_back();
        pieces.back() += written;
    }
    return pieces;
}

std::string variable(std::string_view key, std::size_t number) {
    return fmt::format("$scrimp_page_{}_{}", key, number);
}

void write_pieces(Text& text, std::string_view page) {
    const std::string key = error_page_key(page);
    const std::vector<std::string> pieces = pieces_of(page);
    for (std::size_t i = 0; i < pieces.size(); ++i) {
        text.open(fmt::format("geo {}", variable(key, i)));
        text.line(fmt::format("default \"{}\";", pieces[i]));
        text.close();
    }
}

/// The page as a parameter of `return`; `ours` if it is empty.
std::string body_of(std::string_view page, std::string_view ours) {
    if (page.empty()) return fmt::format("'{}'", ours);
    std::string body;
    for (std::size_t i = 0; i < pieces_of(page).size(); ++i) {
        body += variable(error_page_key(page), i);
    }
    return fmt::format("\"{}\"", body);
}

/// `page` may be empty: ours.
void write_location(Text& text, const std::string& location, std::string_view page,
                    std::string_view headers) {
    const auto write_headers = [&text, headers] {
        text.line("add_header Cache-Control no-store always;");
        for (std::string_view rest = headers; !rest.empty();) text.line(take_line(rest));
    };
    text.open(fmt::format("location {}", location));
    text.line(fmt::format("default_type \"{}\";", unavailable_page_type));
    // The last try timed out, and not while it connected.
    text.line("set $scrimp_tries \"$upstream_status| $upstream_bytes_sent\";");
    text.open("if ($scrimp_tries ~ \"504[|].* [1-9][0-9]*$\")");
    write_headers();
    text.line(fmt::format("return 504 {};", body_of(page, late_page)));
    text.close();
    text.line(fmt::format("add_header Retry-After {} always;", retry_after_seconds));
    write_headers();
    text.line(fmt::format("return 503 {};", body_of(page, unavailable_page)));
    text.close();
}

}  // namespace

void write_pages(Text& text, const RenderOptions& options, const service::RoutingTable& table,
                 const std::vector<service::ClosedPlace>& closed) {
    const std::string coded = base64_encode(options.error_page);
    for (std::size_t at = 0; at < coded.size(); at += mark_line_bytes) {
        text.line(std::string(operators_mark) + coded.substr(at, mark_line_bytes));
    }
    std::set<std::string_view> pages = {options.error_page};
    for (const auto& route : table.routes) pages.insert(route.application.options->error_page);
    for (const auto& place : closed) pages.insert(place.application->options->error_page);
    for (const std::string_view page : pages) {
        if (!page.empty()) write_pieces(text, page);
    }
}

std::string nginx_unavailable_location(std::string_view page) {
    if (page.empty()) return std::string(unavailable_location);
    return fmt::format("{}_{}", unavailable_location, error_page_key(page));
}

void write_if_unavailable(Text& text, std::string_view page) {
    text.line(fmt::format("error_page 502 503 504 = {};", nginx_unavailable_location(page)));
}

void write_as_unavailable(Text& text, int status, std::string_view page) {
    text.line(fmt::format("error_page {} = {};", status, nginx_unavailable_location(page)));
}

void write_unavailable(Text& text, const RenderOptions& options,
                       std::vector<std::string_view> pages, std::string_view headers) {
    write_location(text, nginx_unavailable_location({}), options.error_page, headers);
    std::ranges::sort(pages);
    const auto repeated = std::ranges::unique(pages);
    pages.erase(repeated.begin(), repeated.end());
    for (const std::string_view page : pages) {
        if (!page.empty()) write_location(text, nginx_unavailable_location(page), page, headers);
    }
}

std::string read_operators_page(std::string_view text) {
    std::string coded;
    while (!text.empty()) {
        std::string_view line = take_line(text);
        if (line.starts_with(operators_mark)) {
            coded += line.substr(operators_mark.size());
        } else if (!coded.empty()) {
            break;
        }
    }
    return base64_decode(coded)
        .and_then([](const std::string& page) { return service::parse_error_page(page); })
        .value_or("");
}

}  // namespace scrimp::proxy
