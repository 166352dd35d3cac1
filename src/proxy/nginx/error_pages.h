// The pages for 503 and 504 in nginx: of an application, of the operator, or ours.
//
// nginx refuses a word of 4096 bytes and cannot escape a dollar sign. So a page that others wrote
// is in the constants of `geo` blocks, which may hold any text, in pieces. An application's page is
// answered from a location of its own.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"
#include "service/table/places.h"

namespace scrimp::proxy {

/// Writes to the http block: the pieces of all pages in the table, and the operator's.
void write_pages(Text& text, const RenderOptions& options, const service::RoutingTable& table,
                 const std::vector<service::ClosedPlace>& closed);

/// Returns the name of the location that responds with `page`, or with the page for all sites.
[[nodiscard]] std::string nginx_unavailable_location(std::string_view page);

/// Writes the directive that leads from an open location to the page. `page`: the application's;
/// empty: the one for all.
void write_if_unavailable(Text& text, std::string_view page = {});
/// The same for requests that end with `status`.
void write_as_unavailable(Text& text, int status, std::string_view page);

/// Writes the locations of the page for all, and of the applications' pages in `pages`, each once.
/// A server block with the directive above must have them. `headers` are further lines for them.
void write_unavailable(Text& text, const RenderOptions& options,
                       std::vector<std::string_view> pages = {}, std::string_view headers = {});

/// The operator's page, as a rendered text has it; empty if there is none.
[[nodiscard]] std::string read_operators_page(std::string_view text);

}  // namespace scrimp::proxy
