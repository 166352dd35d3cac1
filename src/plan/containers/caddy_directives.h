// Turns directives and matchers of Caddy into options of an application.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "plan/containers/caddyfile.h"
#include "plan/containers/translated_site.h"

namespace scrimp::plan {

/// All of its members must hold. An empty list holds for every request.
struct CaddyMatcher {
    std::vector<std::string> hosts{};
    std::vector<std::string> paths{};  ///< As written: "/api/*".
    std::vector<std::string> clients{};
    std::vector<std::string> other_clients{};  ///< Networks that the client is not in.
    bool is_upgrade = false;
    friend bool operator==(const CaddyMatcher&, const CaddyMatcher&) = default;
};

[[nodiscard]] TranslatedSites sites_of_block(const Directive& block, const Container& container);

/// `definition`: a directive `@NAME`. Nothing if it has another condition.
[[nodiscard]] std::optional<CaddyMatcher> read_caddy_matcher(const Directive& definition);

// These take a directive without its matcher, and return whether it can be honoured.

/// For one that changes requests or answers, or asks for a login.
[[nodiscard]] bool take_caddy_option(const Directive& directive, TranslatedSite& site);
/// For `reverse_proxy`, which must lead to the container itself.
[[nodiscard]] bool take_caddy_upstream(const Directive& directive, const Container& container,
                                       TranslatedSite& site);

}  // namespace scrimp::plan
