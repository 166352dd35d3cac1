// What all proxies share for `redirects` and `redirect-to`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "service/application/options.h"

namespace scrimp::proxy {

/// Returns true if the target has a query of its own. The request's query then follows an
/// ampersand.
[[nodiscard]] inline bool has_own_query(const service::Redirect& redirect) {
    return redirect.to.find('?') != std::string::npos;
}

/// What comes before the path of a request in its redirect.
[[nodiscard]] std::string_view redirect_base(const service::Options& options);

/// Matches the requests at this entry of `paths` that go to the URL exactly as it is written: those
/// for the root and, if the URL names a file, those for the entry itself. PCRE and RE2 understand
/// it. Its group is the query with its question mark. Nothing if there are no such requests.
[[nodiscard]] std::optional<std::string> exact_redirect_pattern(const service::Options& options,
                                                                std::string_view path);

}  // namespace scrimp::proxy
