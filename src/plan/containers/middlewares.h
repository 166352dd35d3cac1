// Turns middlewares of Traefik into options of an application.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "plan/containers/foreign_guards.h"
#include "plan/containers/redirect_pattern.h"
#include "plan/containers/translated_site.h"

namespace scrimp::plan {

struct Middlewares {
    TranslatedSite site{};
    bool redirects_to_tls = false;
    std::vector<std::string> stripped{};  ///< Prefixes.
    std::vector<RedirectPattern> redirects{};
};

/// `settings`: those below `headers`, of which `key` is one. False if it cannot be honoured.
[[nodiscard]] bool take_header_setting(std::string_view key, const Labels& settings,
                                       Middlewares& found);

/// The sites of a router with these places.
[[nodiscard]] TranslatedSites sites_at(const std::set<RulePlace>& places,
                                       const Middlewares& middlewares);

/// `names`: the value of a router's `middlewares`. Each is defined by the container's own labels,
/// or else as definitions.h describes. For `NAME@file` files come first.
[[nodiscard]] Result<Middlewares> read_middlewares(std::string_view names,
                                                   const Container& container,
                                                   std::span<const Container> all);

/// The guards among them, without values. A middleware that is not known may be one.
[[nodiscard]] std::vector<ForeignGuard> middleware_guards(std::string_view names,
                                                          const Container& container,
                                                          std::span<const Container> all);

}  // namespace scrimp::plan
