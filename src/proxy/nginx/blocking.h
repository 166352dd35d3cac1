// The requests that nginx turns away with a page of ours: those of banned addresses, of bots, and
// of strangers at a site with links. They are counted apart from a site's other requests.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// A browser has this cookie once it has passed the challenge.
inline constexpr std::string_view browser_cookie = "scrimplb_browser";
/// Follows the status of a blocked request in the traffic log.
inline constexpr char nginx_blocked_mark = 'b';
/// The head of the block that lists the bans.
inline constexpr std::string_view nginx_ban_list = "geo $scrimp_banned";

/// A location that tests for files needs this exactly once, because its server caches such tests.
inline constexpr std::string_view nginx_uncached_files = "open_file_cache off;";

/// What a location, a server or a whole table turns away.
struct NginxBlocking {
    bool has_bans = false;  ///< By the table or by files.
    service::Bots bots = service::Bots::Allow;
    bool has_links = false;

    void add(const service::Options& options);
    [[nodiscard]] bool any() const { return has_bans || has_links || bots != service::Bots::Allow; }
};
[[nodiscard]] NginxBlocking nginx_blocking(const service::RoutingTable& table,
                                           const RenderOptions& options);

/// Returns true if each request is tested against the files of proxy/generator/ban_files.h.
[[nodiscard]] bool tests_ban_files(const RenderOptions& options);

/// Writes to the http block.
void write_blocking_variables(Text& text, const service::RoutingTable& table,
                              const RenderOptions& options);
/// Writes to the http block or the stream block.
void write_ban_list(Text& text, std::span<const Network> bans);

/// Writes the location for ban_probe_path to a server.
void write_ban_probe(Text& text, const RenderOptions& options);

/// Writes to the location at which a site's requests arrive, which must have nginx_uncached_files.
/// `has_bans` says whether the table has any.
void write_blocking(Text& text, const RenderOptions& options, bool has_bans,
                    service::Bots bots = service::Bots::Allow);
/// Likewise. Turns a request away if the variable is empty.
void write_stranger_rejection(Text& text, std::string_view variable);
/// Writes the named locations that those two need to their server.
void write_blocking_locations(Text& text, const NginxBlocking& blocking);

}  // namespace scrimp::proxy
