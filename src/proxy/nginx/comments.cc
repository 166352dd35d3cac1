#include "proxy/nginx/comments.h"

#include <cstddef>
#include <string>
#include <utility>

namespace scrimp::proxy {

void write_reading_guide(Text& text) {
    text.line(R"(# How to read this file
#
# Shared variables come first, then the server blocks, then the upstreams with the backends. To
# follow a site, search for its domain in the "Sites" comments. A request starts in the location of
# its path, and can move to a named location (@...). The named locations of a path share a number,
# and paths that forward alike share those locations. If a server block has several sites, maps set
# the variables $scrimp_at_... to the values of the requested one.
#
#   @scrimp_pages        A browser asks for a page, which must start within nginx's read timeout.
#   @scrimp_retries      A backend has failed, so the request goes to the upstream NAME+retry.
#   @scrimp_streams      The response may be an event stream, which needs long timeouts.
#   @scrimp_long_lived   WebSockets and EventSource, which use the upstream NAME+long.
#   @scrimp_uploads      Large bodies, which are forwarded without being saved first.
#   @scrimp_unavailable  The page for status 503 and 504.
#   @scrimp_not_ours     An ACME challenge that Scrimp LB did not request.
#
# nginx has no directive that moves a request to a named location. "return 418" does that, together
# with "error_page 418 = @name", and so do 419, 420, 427, 432 to 436 and 497. No client sees these.
# "try_files /none @name" also moves a request, but only after it has passed the guards.
# "split_clients" with an empty key defines a constant, which a location can override with "set".
)");
}

void open_server(Text& text, std::span<const service::Domain* const> domains) {
    constexpr std::size_t line_bytes = 80;
    std::string line(nginx_sites_comment);
    for (const service::Domain* domain : domains) {
        if (line.size() > line_bytes) text.line(std::exchange(line, nginx_sites_comment));
        line.append(" ").append(domain->text());
    }
    text.line(domains.empty() ? line + " none; this server receives unknown domains." : line);
    text.open("server");
}

}  // namespace scrimp::proxy
