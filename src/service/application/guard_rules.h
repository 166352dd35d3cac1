// What each access rule means: how the values of several backends combine, and when one value
// admits more clients than another. The row of a guard names its rule (option_rows.h), and
// access_control.h applies the rules of all rows.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "service/application/options.h"

namespace scrimp::service {

/// Which exceptions a rule allows.
enum class GuardKind : std::uint8_t {
    Absolute,  ///< None.
    Address,   ///< With `satisfy` `any`, a login is enough instead.
    Login,     ///< With `satisfy` `any`, an address is enough. Preflight requests may skip it.
    Link,      ///< A link passes the two kinds above. Without those, only links pass.
};

template <class Member>
struct GuardRule {
    GuardKind kind;
    /// `values`: one or more that are set, in the order of the vote. Nothing: no client is
    /// admitted. The option's codec can read the result.
    std::optional<Member> (*merge)(std::span<const Member* const> values);
    /// Whether `value` may admit a client that `other` refuses. Both are set.
    bool (*admits_more)(const Member& value, const Member& other);
};

namespace guard_rule {
/// The networks that all lists have.
extern const GuardRule<std::vector<Network>> allow;
/// The networks that any list has.
extern const GuardRule<std::vector<Network>> deny;
/// The users that all lists have. If there are none, as during a change of password, the first
/// list.
extern const GuardRule<std::vector<Credential>> password;
/// The first login service. A path is open only if all leave it open.
extern const GuardRule<std::optional<ForwardAuth>> login_service;
/// The first value.
extern const GuardRule<std::string> authorities;
/// The links that all lists have.
extern const GuardRule<std::optional<std::vector<ShareLink>>> links;
}  // namespace guard_rule

}  // namespace scrimp::service
