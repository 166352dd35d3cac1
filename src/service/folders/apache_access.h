// Evaluates the directives with which Apache grants and denies access, and those that decide
// whether it runs a PHP script.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "service/folders/apache_syntax.h"
#include "service/folders/htaccess_context.h"

namespace scrimp::service {

/// A directive, and the requests to which the <Limit> sections around it restrict it.
struct LimitedDirective {
    const ApacheDirective* directive;
    RequestTest limit;
    std::vector<LimitedDirective> children{};
};

/// The settings of a folder, or of a <Files> or <If> section. Each replaces the earlier value where
/// it is set.
struct AccessSettings {
    struct Setting {
        RequestTest is_set{};
        RequestTest value{};
    };
    Setting is_unauthorized{};  ///< By Require.
    Setting is_host_denied{};   ///< By Order, Allow and Deny.
    Setting satisfies_any{};
    Setting is_php_off{};
    RequestTest rejected{};  ///< A malformed directive has closed these requests.
};

/// Reads the directives of one block, without its <Files> and <If> sections. They apply where
/// `scope` holds, and for a visitor with a listed address only where `if_listed` holds too.
/// `name` is the argument of a <Files> section.
[[nodiscard]] AccessSettings read_access(std::span<const LimitedDirective> block,
                                         const RequestTest& scope, const RequestTest& if_listed,
                                         std::string_view name, const HtaccessContext& context);

/// `settings` are in the order in which Apache merges them.
[[nodiscard]] RequestTest denied_by_access(std::span<const AccessSettings> settings);

}  // namespace scrimp::service
