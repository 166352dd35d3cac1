#include "proxy/nginx/plain_sites.h"

#include <fmt/format.h>
#include "proxy/nginx/blocking.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/location.h"
#include "proxy/nginx/request_maps.h"
#include "proxy/nginx/retries.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/uploads.h"
#include "proxy/nginx/variables.h"

namespace scrimp::proxy {
namespace {

/// Responds to the requests for domains that no application has.
void write_unserved(Text& text, const NginxPlainSites& sites) {
    if (sites.otherwise.empty()) return;
    sites.to.empty() ? text.line(sites.otherwise)
                     : write_line_if(text, fmt::format("{} = ''", sites.to), sites.otherwise);
    if (sites.otherwise == to_tls) text.line(fmt::format("error_page 497 = {};", to_tls_location));
}

void write_plain_pass(Text& text, Traffic traffic, const NginxPlainSites& sites) {
    const service::Options defaults;
    write_pass(text, traffic,
               {.first = sites.to,
                .retry = nginx_retry_target(sites.to),
                .separates_long_lived = sites.separates_long_lived,
                .options = defaults});
    write_pauses(text, "proxy", defaults, traffic);
}

void write_traffic_locations(Text& text, const RenderOptions& options,
                             const NginxPlainSites& sites) {
    const bool has_large_buffer = !sites.plain && uses_large_upload_buffers(options);
    for (const Traffic traffic : sorted_traffic(options, has_large_buffer)) {
        text.open(fmt::format("location {}", location_for(traffic)));
        if (traffic == Traffic::Uploads && has_large_buffer)
            write_large_upload_buffer(text, options, nginx_other_uploads);
        if (may_be_silent(traffic)) write_site_share(text, options, /*is_long_lived=*/true);
        write_plain_pass(text, traffic, sites);
        write_if_unavailable(text);
        text.close();
    }
}

void write_not_ours(Text& text, const RenderOptions& options, const NginxPlainSites& sites) {
    text.open(fmt::format("location {}", not_ours_location));
    write_unserved(text, sites);
    if (!sites.to.empty()) {
        text.line(nginx_uncached_files);
        write_blocking(text, options, sites.has_bans);
        write_counted_site(text, sites.to);
        // That location does not count the daemon's try. A proxy_pass here could cost a TLS
        // context.
        text.line(fmt::format("error_page 418 = {};", nginx_uploads));
        text.line("return 418;");
    }
    write_if_unavailable(text);
    text.close();
}

}  // namespace

void write_plain_sites(Text& text, const RenderOptions& options, const NginxPlainSites& sites) {
    const bool forwards = !sites.to.empty();
    write_default_headers(text, sites.plain);
    if (forwards) {
        write_counted_site(text, sites.to);
        write_backend_defaults(text, options, sites.plain, {});
        if (!sites.to.starts_with("http://")) write_backend_tls(text, options, "proxy", {});
    }
    text.open("location /");
    write_unserved(text, sites);
    if (forwards) {
        text.line(nginx_uncached_files);
        write_blocking(text, options, sites.has_bans);
        write_sorting(text, options, "");
        write_plain_pass(text, Traffic::Usual, sites);
    }
    write_if_unavailable(text);
    text.close();
    if (forwards) write_traffic_locations(text, options, sites);
    write_blocking_locations(
        text, {.has_bans = forwards && (sites.has_bans || tests_ban_files(options))});
    write_unavailable(text, options);
    if (sites.has_challenges) write_not_ours(text, options, sites);
}

}  // namespace scrimp::proxy
