// Finds what may have restricted access behind the old proxy, but cannot be read or carried over.
// A container with such an unknown stays closed until the operator confirms it.
#pragma once

#include <compare>
#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "plan/containers/container.h"
#include "plan/containers/rule.h"

namespace scrimp::plan {

struct Unknown {
    enum class Kind : std::uint8_t {
        /// There is evidence of a rule or a file that is not carried over.
        Unread,
        /// The old proxy accepted connections only from its own machine.
        LoopbackOnly,
        /// The old proxy or its configuration was not found. That is also true of a machine that
        /// never had one, so this counts only for containers that are known to be moving.
        Missing,
        /// It is not known whether the operator wants the container to be public at all.
        Unapproved,
    };

    Kind kind = Kind::Unread;
    std::string text{};  ///< What is unknown, and how to make it known if that is possible.
    friend auto operator<=>(const Unknown&, const Unknown&) = default;
};

/// The unknowns of a container, by the proxies that its labels are meant for. The result is empty
/// if it has only `scrimplb.*` labels.
[[nodiscard]] std::set<Unknown> unknowns_of(const Container& container,
                                            std::span<const Container> all);

/// The unknown for a result of ForeignGuards::partly_guarded().
[[nodiscard]] Unknown partly_guarded_unknown(const RulePlace& prefix);

/// Whether the container has labels or variables that give it a site in another proxy.
[[nodiscard]] bool has_foreign_labels(const Container& container, std::span<const Container> all);

/// The proxies in `all` that read the container's labels.
[[nodiscard]] std::vector<const Container*> old_proxies_of(const Container& container,
                                                           std::span<const Container> all);

/// Whether the labels for other proxies give both containers the same host.
[[nodiscard]] bool share_foreign_host(const Container& one, const Container& other,
                                      std::span<const Container> all);

}  // namespace scrimp::plan
