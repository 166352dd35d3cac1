#include "service/application/access_control.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "base/random.h"

namespace scrimp::service {
namespace {

std::vector<Network> networks(const std::vector<std::string>& texts) {
    std::vector<Network> list;
    for (const std::string& text : texts) list.push_back(*parse_network(text));
    std::ranges::sort(list);
    return list;
}

/// The first wins where there is a vote.
Options settled(const std::vector<Options>& announced) {
    std::vector<const Options*> all;
    for (const Options& each : announced) all.push_back(&each);
    Options result = announced.front();
    merge_guards(result, all);
    return result;
}

const std::vector<Network> everybody = networks({"0.0.0.0/0", "::/0"});

/// Each bit of `client` is a property that one rule asks for.
bool admits(const Options& guard, unsigned client) {
    const auto has = [client](unsigned bit) { return (client >> bit) % 2 == 1; };
    const bool is_open = has(0) && guard.forward_auth && !guard.forward_auth->open_paths.empty();
    const bool is_known =
        (has(1) && skips_preflights(guard)) ||
        ((guard.basic_auth.empty() || has(2)) && (!guard.forward_auth || has(3) || is_open));
    const bool is_near = guard.allow.empty() || has(4);
    return (guard.deny.empty() || has(5)) && (guard.client_ca.empty() || has(6)) &&
           (needs_either(guard) ? is_near || is_known : is_near && is_known);
}

Options any_guard(Random& random) {
    Options guard;
    if (random.chance(0.5)) guard.allow = networks({"10.0.0.0/8"});
    if (random.chance(0.2)) guard.deny = networks({"10.1.0.0/16"});
    if (random.chance(0.4)) guard.basic_auth = {{"joe", "hash"}};
    if (random.chance(0.4)) guard.forward_auth = ForwardAuth{.application = "login"};
    if (guard.forward_auth && random.chance(0.5)) guard.forward_auth->open_paths = {"/public"};
    if (random.chance(0.2)) guard.client_ca = "authority";
    if (random.chance(0.5)) guard.satisfy = Satisfy::Any;
    if (random.chance(0.5)) guard.skip_auth_preflight = true;
    return guard;
}

TEST(Guards, of_any_backends_together_admit_nobody_whom_one_of_them_refuses) {
    Random random(1);
    for (int round = 0; round < 2000; ++round) {
        const std::vector<Options> announced = {any_guard(random), any_guard(random),
                                                any_guard(random)};
        const Options all = settled(announced);
        const bool is_as_strong = weaker_rules(announced[0], announced[1]).empty();
        for (unsigned client = 0; client < 128; ++client) {
            for (const Options& each : announced) {
                ASSERT_TRUE(!admits(all, client) || admits(each, client)) << round << " " << client;
            }
            ASSERT_TRUE(!is_as_strong || !admits(announced[0], client) ||
                        admits(announced[1], client))
                << round << " " << client;
        }
    }
}

TEST(Guards, stand_as_long_as_one_backend_asks_for_them) {
    const Options guarded{.allow = networks({"10.0.0.0/8"}),
                          .deny = networks({"10.1.0.0/16"}),
                          .basic_auth = {{"joe", "hash"}},
                          .hsts = false};
    Options open{.hsts = true};
    const Options result = settled({open, guarded, open});
    EXPECT_EQ(result.allow, guarded.allow);
    EXPECT_EQ(result.deny, guarded.deny);
    EXPECT_EQ(result.basic_auth, guarded.basic_auth);
    EXPECT_EQ(result.hsts, true) << "is settled elsewhere";
}

TEST(Guards, deny_what_any_denies_and_allow_what_all_allow) {
    const Options result =
        settled({{.allow = networks({"10.0.0.0/8", "fd00::/8"}), .deny = networks({"10.1.0.0/16"})},
                 {.allow = networks({"10.2.0.0/16", "0.0.0.0/0", "fc00::/7"}),
                  .deny = networks({"10.3.0.0/16"})}});
    EXPECT_EQ(result.allow, networks({"10.0.0.0/8", "10.2.0.0/16", "fd00::/8"}));
    EXPECT_EQ(result.deny, networks({"10.1.0.0/16", "10.3.0.0/16"}));
}

TEST(Guards, let_nobody_in_where_nothing_is_allowed_by_all) {
    const Options result = settled(
        {{.allow = networks({"10.0.0.0/8"})}, {}, {.allow = networks({"192.0.2.0/24", "::/0"})}});
    EXPECT_TRUE(result.allow.empty());
    EXPECT_EQ(result.deny, everybody);
}

TEST(Guards, know_the_users_whom_all_know_or_else_those_of_the_most) {
    const Credential joe{"joe", "a"};
    const Credential mary{"mary", "b"};
    const Credential stranger{"eve", "c"};
    using Known = std::vector<Credential>;
    EXPECT_EQ(
        settled({{.basic_auth = {stranger, joe}}, {}, {.basic_auth = {joe, mary}}}).basic_auth,
        (Known{joe}));
    EXPECT_EQ(settled({{}, {.basic_auth = {joe}}, {.basic_auth = {stranger}}}).basic_auth,
              (Known{joe}));
}

TEST(Guards, let_preflights_pass_where_all_that_ask_for_a_password_do) {
    const Options strict{.basic_auth = {{"joe", "a"}}};
    Options lenient = strict;
    lenient.skip_auth_preflight = true;
    EXPECT_TRUE(skips_preflights(settled({lenient, {}, lenient})));
    EXPECT_TRUE(skips_preflights(settled({{}, lenient})));
    EXPECT_FALSE(skips_preflights(settled({lenient, strict})));
    EXPECT_FALSE(skips_preflights(settled({strict, lenient})));
    EXPECT_FALSE(skips_preflights({.skip_auth_preflight = true}));
    Options given{.skip_auth_preflight = true};
    add_missing_rules(given, strict);
    EXPECT_FALSE(skips_preflights(given));
    EXPECT_FALSE(has_same_guard(strict, lenient));
    EXPECT_EQ(weaker_rules(lenient, strict),
              std::vector<std::string_view>{option_key::skip_auth_preflight});
    EXPECT_TRUE(weaker_rules(strict, lenient).empty());
}

TEST(Guards, are_bounded) {
    std::vector<Options> crowd;
    for (std::size_t i = 0; i <= guard_networks_max; ++i) {
        const std::string bytes = std::to_string(i / 256) + "." + std::to_string(i % 256);
        crowd.push_back({.deny = networks({"10." + bytes + ".0/24"})});
    }
    EXPECT_EQ(settled(crowd).deny, everybody);
    crowd.pop_back();
    EXPECT_EQ(settled(crowd).deny.size(), guard_networks_max);
}

}  // namespace
}  // namespace scrimp::service
