// Access control of an application, together its guard: `allow` and `deny`, a login by `basic-auth`
// or `forward-auth`, and `client-ca`. With `skip-auth-preflight`, preflight requests of CORS need
// no login, since browsers send none. With `satisfy` `any`, either `allow` or the login is enough.
//
// Other differences among the backends of one application are settled by a vote
// (service/routing/route_builder.h). A guard is not: one backend without it, or with a weaker one,
// must not open the others.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "service/application/options.h"

namespace scrimp::service {

inline constexpr std::string_view guard_keys[] = {
    option_key::allow,        option_key::deny,
    option_key::basic_auth,   option_key::skip_auth_preflight,
    option_key::forward_auth, option_key::satisfy,
    option_key::client_ca};

[[nodiscard]] bool has_guard(const Options& options);
/// Whether it has a guard that balancers below level 4 do not know.
[[nodiscard]] bool has_guard_of_level_4(const Options& options);
[[nodiscard]] bool has_login(const Options& options);
/// Whether there are `allow` and a login, and a client needs only one of them.
[[nodiscard]] bool needs_either(const Options& options);
/// Whether there is a login, but not for preflight requests.
[[nodiscard]] bool skips_preflights(const Options& options);
[[nodiscard]] bool has_same_guard(const Options& a, const Options& b);
/// The keys of the guard whose values differ.
[[nodiscard]] std::vector<std::string_view> guard_difference(const Options& a, const Options& b);

/// The keys of `guard` by whose rules `options` may admit a client that `guard` refuses.
[[nodiscard]] std::vector<std::string_view> weaker_rules(const Options& options,
                                                         const Options& guard);

/// Only the paths, the guard and the error page.
[[nodiscard]] Options place_options(const Options& options);
/// Replaces the guard with one that refuses every client.
void refuse_everybody(Options& options);
[[nodiscard]] bool refuses_everybody(const Options& options);

/// Limit on the networks of all backends together. Beyond it, everyone is denied.
inline constexpr std::size_t guard_networks_max = 256;

/// `announced` has the options of the backends in one pool, in the order of the vote. `settled` is
/// one of them and is changed. `deny` becomes the union of all lists. `allow` becomes the
/// intersection of all lists that are set; if that is empty, no client is admitted. `basic-auth`
/// keeps the credentials that all set lists share. If they share none, as during a change of
/// password, the first list stays. So do the first login service and the first `client-ca`, and a
/// path is open only if all with a login service leave it open. Preflight requests need a login
/// unless all that have one let them pass. Either of `allow` and the login is enough only if it is
/// for all that have one of them.
void merge_guards(Options& settled, std::span<const Options* const> announced);

/// Takes over those rules that `settled` does not have.
void add_missing_rules(Options& settled, const Options& earlier);

}  // namespace scrimp::service
