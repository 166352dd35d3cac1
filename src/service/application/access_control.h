// Access control of an application: the options whose rows say that they are guards
// (option_rows.h), and two exceptions. With `skip-auth-preflight`, preflight requests of CORS need
// no login, since browsers send none. With `satisfy` `any`, either `allow` or the login is enough.
// `share` is both: it closes a site that has neither of those two, and its links pass them.
//
// Other differences among the backends of one application are settled by a vote
// (service/routing/site_options.h). A guard is not: one backend without it, or with a weaker one,
// must not open the others.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "service/application/option_values.h"
#include "service/application/options.h"

namespace scrimp::service {

/// Whether the option is a guard, or an exception from guards.
[[nodiscard]] bool is_access_key(std::string_view key);

/// The keys of the guards that are set.
[[nodiscard]] std::vector<std::string_view> guards_of(const Options& options);
[[nodiscard]] bool has_guard(const Options& options);
/// The lowest level of a balancer that knows all these guards; 0 without a guard.
[[nodiscard]] std::uint64_t guard_level(const Options& options);
[[nodiscard]] bool has_login(const Options& options);
/// Returns true if the site has a guard that a link passes.
[[nodiscard]] bool has_allow_or_login(const Options& options);
[[nodiscard]] bool has_links(const Options& options);
/// Returns true if a link is the only way in.
[[nodiscard]] bool needs_link(const Options& options);
/// Whether there are `allow` and a login, and a client needs only one of them.
[[nodiscard]] bool needs_either(const Options& options);
/// Whether there is a login, but not for preflight requests.
[[nodiscard]] bool skips_preflights(const Options& options);
[[nodiscard]] bool has_same_guard(const Options& a, const Options& b);
/// The keys of the guard whose values differ.
[[nodiscard]] std::vector<std::string_view> guard_difference(const Options& a, const Options& b);

/// The guards that `guard` has and `options` lacks.
[[nodiscard]] std::vector<std::string_view> missing_guards(const Options& options,
                                                           const Options& guard);
/// The keys of `guard` by whose rules `options` may admit a client that `guard` refuses.
[[nodiscard]] std::vector<std::string_view> weaker_rules(const Options& options,
                                                         const Options& guard);

/// Only the paths, the guard and the error page.
[[nodiscard]] Options place_options(const Options& options);
/// Only the paths, and the guard of this key with its exceptions.
[[nodiscard]] Options only_rule(const Options& options, std::string_view key);
/// Replaces the guard with one that refuses every client.
void refuse_everybody(Options& options);
[[nodiscard]] bool refuses_everybody(const Options& options);
/// Adds the `deny` list of the site around a path to the path's options.
void add_bans(Options& path, const Options& around);

/// `announced` has the options of the backends in one pool, in the order of the vote. `settled` is
/// one of them, and gets the guards of all, each merged by its rule (guard_rules.h). Preflight
/// requests need a login unless all that have one let them pass. Either of `allow` and the login is
/// enough only if it is for all that have one of them. Likewise, links pass only if all of those
/// have links.
void merge_guards(Options& settled, std::span<const Options* const> announced);

/// Takes over those rules that `settled` does not have.
void add_missing_rules(Options& settled, const Options& earlier);

}  // namespace scrimp::service
