// The request and the response with which scrimplb-fetch resolves the domains of sites.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "text/struct_fields.h"

namespace scrimp::service {

inline constexpr std::string_view resolve_argument = "resolve";

struct Lookup {
    std::string name{};
    std::set<std::string> addresses{};  ///< Empty if the name has no record.
    std::string error{};                ///< Set if the resolver did not respond.
    /// Whether the DNS has a record. If not, `addresses` come from this machine's own settings,
    /// such as /etc/hosts. Nothing if that is not known.
    std::optional<bool> is_published{};
};

/// A request contains only the names.
struct Lookups {
    std::vector<Lookup> all{};
};

inline void visit_fields(StructFields& json, Lookup& lookup) {
    json.required("name", lookup.name);
    json.unless_empty("addresses", lookup.addresses);
    json.unless_empty("error", lookup.error, {FieldLimits::Text::Escaped});
    json.unless_empty("published", lookup.is_published);
}

inline void visit_fields(StructFields& json, Lookups& lookups) {
    json.required("lookups", lookups.all);
}

}  // namespace scrimp::service
