// The server that decides which responses the cache stores, and for how long (proxy/nginx/cache.h).
// One serves all sites. It is separate from the origins, because nginx before 1.23 cannot both read
// and remove several Cache-Control lines.
//
// nginx cannot delete a copy. If a page with a copy is withdrawn, its new response is therefore
// stored as a tombstone: it has expired in 1970, and so is never served.
//
// The cache sends these request headers:
//   Scrimp-Origin     the name of the site's origin
//   Scrimp-Cache      such as "MISS 0.000 0.501 check": the cache's status, the request's age
//                     before and after it has waited for another one, and its purpose
//   Scrimp-Lifetime   `cache-lifetime` in seconds, or 0
//   Scrimp-Cache-Control, Scrimp-Vary    the values in the site's `response-headers`
#pragma once

#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The first label of the judge's host names. The rest is the site's domain, for the error log.
inline constexpr std::string_view nginx_judge_name = "_cache";

/// The request was not forwarded, and must go on without the cache.
inline constexpr int judge_rejects_status = 590;
/// The cache must repeat the request as if it had no copy. See hides_withdrawn_pages().
inline constexpr int judge_withdraws_status = 592;

/// Returns true if this nginx would serve an expired copy in place of status 403 or 404.
[[nodiscard]] bool hides_withdrawn_pages(const RenderOptions& options);

/// Returns true if this nginx's variables contain only the first Vary line of a response. The judge
/// cannot restore the others, so it forwards all lines, and adds the one for the cache at the end.
[[nodiscard]] bool reads_one_vary_line(const RenderOptions& options);

/// Writes the judge, its maps, and the default server of its address to the http block. Nothing is
/// stored while `pause_file` exists.
void write_cache_judge(Text& text, const RenderOptions& options, std::string_view pause_file);

}  // namespace scrimp::proxy
