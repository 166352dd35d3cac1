// Finds the requests that Apache's rewrite rules and redirects withhold. We neither rewrite nor
// redirect, so a file that Apache would replace with something else is denied.
#pragma once

#include <span>

#include "service/folders/apache_syntax.h"
#include "service/folders/htaccess_context.h"

namespace scrimp::service {

/// `directives` are the RewriteCond and RewriteRule lines that apply to the context's folder.
[[nodiscard]] RequestTest denied_by_rewrites(std::span<const ApacheDirective* const> directives,
                                             const HtaccessContext& context);

/// Evaluates Redirect or one of its relatives. If it is one of very many, it is skipped unless the
/// path exists.
[[nodiscard]] RequestTest denied_by_redirect(const ApacheDirective& redirect, bool is_one_of_many,
                                             const HtaccessContext& context);

/// A longer list of redirects would slow down every request.
inline constexpr std::size_t few_redirects_max = 40;

}  // namespace scrimp::service
