// Finds the requests that Apache's rewrite rules and redirects withhold. We neither rewrite nor
// redirect, so a file that Apache would replace with something else is denied.
#pragma once

#include <span>
#include <string_view>

#include "service/folders/apache_syntax.h"
#include "service/folders/htaccess_context.h"

namespace scrimp::service {

/// The <Files> and <If> sections around a directive.
struct ApacheSection {
    bool is_nested = false;  ///< False at the top of a file.
    RequestTest scope{true};
    RequestTest if_listed{true};  ///< See read_access().
    bool chooses_host = false;    ///< A condition names the host or the scheme.
};

/// Takes the subject of a RewriteCond, or an expression.
[[nodiscard]] bool names_host_or_scheme(std::string_view condition);

/// `directives` are the RewriteCond and RewriteRule lines of the context's folder, or of a section.
[[nodiscard]] RequestTest denied_by_rewrites(std::span<const ApacheDirective* const> directives,
                                             const HtaccessContext& context,
                                             const ApacheSection& section = {});

/// Evaluates Redirect or one of its relatives. If it is one of very many, it is skipped unless the
/// path exists.
[[nodiscard]] RequestTest denied_by_redirect(const ApacheDirective& redirect, bool is_one_of_many,
                                             const HtaccessContext& context,
                                             const ApacheSection& section);

/// A longer list of redirects would slow down every request.
inline constexpr std::size_t few_redirects_max = 40;

}  // namespace scrimp::service
