// Whatever happens to backends and balancers, every balancer gives a request the same answer, no
// request passes a guard, and the operator's latest change wins.
#include "service/routing/closed_places_test.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>

#include "service/application/access_control.h"
#include "service/routing/cluster_model_test.h"
#include "service/routing/model_seeds_test.h"

namespace scrimp::service {
namespace {

/// Returns true if the latest `set` on a site around this path has revoked one of the users.
bool has_revoked_user(const model::Cluster& cluster, const model::Site& site, const Options& rule) {
    constexpr std::size_t users_key = 1;
    for (const std::string_view path : paths_around(without_slash(paths_of(site.application)[0]))) {
        for (const model::Site& each : cluster.all_sites()) {
            if (each.application.domains != site.application.domains ||
                without_slash(paths_of(each.application)[0]) != path ||
                !each.commands.contains(users_key))
                continue;
            const std::vector<Credential>& users = each.commands.at(users_key).basic_auth;
            return !users.empty() && !std::ranges::includes(users, rule.basic_auth);
        }
    }
    return false;
}

/// The clients that the site admits: by the rules of all living hosts, and by the latest change of
/// a key that none of them has. Nothing if it is closed.
std::optional<std::vector<std::string>> due_clients(const model::Cluster& cluster,
                                                    std::size_t site) {
    const std::vector<model::Words> words = cluster.words_of(site);
    std::vector<Options> guards;
    const model::Site& its = cluster.all_sites()[site];
    for (const model::Words& each : words) guards.push_back(its.guard_of(each));
    const auto& rules = its.rules;
    for (std::size_t key = 0; key < rules.size(); ++key) {
        const auto has_it = [key](const Options& guard) {
            return model::rule_of(guard, key) != Options{};
        };
        if (std::ranges::any_of(guards, has_it)) continue;
        guards.push_back(rules[key].value);
        if (has_revoked_user(cluster, its, guards.back())) refuse_everybody(guards.back());
    }
    if (std::ranges::all_of(words, &model::Words::is_out)) return std::nullopt;
    std::vector<std::string> clients = model::some_clients;
    std::erase_if(clients, [&](const std::string& client) {
        return std::ranges::any_of(guards,
                                   [&](auto& guard) { return !model::admits(guard, client); });
    });
    return clients;
}

/// The site whose request it is; nothing if there is none.
std::optional<std::size_t> site_at(const model::Cluster& cluster, const std::string& host,
                                   const std::string& path) {
    RoutingTable listed;
    for (std::size_t site = 0; site < model::sites; ++site) {
        if (!cluster.is_listed(site)) continue;
        listed.routes.push_back({cluster.all_sites()[site].application, {}});
        listed.routes.back().application.application_port = static_cast<std::uint16_t>(site);
    }
    const Application* const owner = answering(listed, host, path);
    return owner == nullptr ? std::nullopt : std::optional<std::size_t>(owner->application_port);
}

/// "a3 for 10.0.0.1 10.1.0.1", or "503".
std::string answer_text(const Application* application, const std::vector<std::string>& clients) {
    if (application == nullptr) return "503";
    std::string text = application->name.text() + " for";
    for (const std::string& client : clients) text += " " + client;
    return text;
}

std::string answer_of(const Registry& registry, const std::string& host, const std::string& path) {
    const Application* const found = answering(registry.table(), host, path);
    std::vector<std::string> clients = model::some_clients;
    std::erase_if(clients, [&](const std::string& client) {
        return found == nullptr || !model::admits(*found->options, client);
    });
    return answer_text(found, clients);
}

/// The proxy cannot enforce one of the rules, so it may close the site.
bool has_strange_rule(const model::Cluster& cluster, std::size_t site) {
    const model::Site& its = cluster.all_sites()[site];
    const auto is_strange = [&its](const Options& guard) {
        Application guarded = its.application;
        guarded.options =
            SharedOptions(Options{.paths = guarded.options->paths, .client_ca = guard.client_ca});
        return guard.deny == model::networks({model::strange}) || option_conflict(guarded);
    };
    return std::ranges::any_of(its.rules, is_strange, &model::Rule::value) ||
           std::ranges::any_of(cluster.words_of(site), [&](const model::Words& each) {
               return is_strange(model::some_guards[each.guard]);
           });
}

/// The seeds from this one on have links.
constexpr std::uint64_t first_link_seed = 1'000'000;

/// A link is an exception to other guards, so a remembered list does not combine with them as
/// due_clients() assumes. These bounds hold all the same: every living host admits each client, and
/// a client with nothing to show passes only if the model lets it.
std::string link_disagreement(const model::Cluster& cluster, std::size_t site,
                              const std::vector<std::string>& due, const Options& served) {
    const std::string stranger = "203.0.113.1";
    if (model::admits(served, stranger) != (std::ranges::count(due, stranger) > 0))
        return "wrong for a stranger";
    for (const model::Words& each : cluster.words_of(site)) {
        Options guard = cluster.all_sites()[site].guard_of(each);
        // Beside another host's guard, this host's links are one more way in.
        if (needs_link(guard)) {
            for (const auto key :
                 {option_key::allow, option_key::basic_auth, option_key::forward_auth})
                copy_option(key, served, guard);
        }
        for (const std::string& client : model::some_clients) {
            if (model::admits(served, client) && !model::admits(guard, client))
                return "admits " + client;
        }
    }
    return "";
}

/// Returns an empty text if all balancers respond as the model expects.
std::string disagreement_at(const model::Cluster& cluster, const std::string& host,
                            const std::string& path) {
    const std::optional<std::size_t> site = site_at(cluster, host, path);
    const auto clients = site ? due_clients(cluster, *site) : std::nullopt;
    const std::string first = answer_of(*cluster.registries().front(), host, path);
    const std::string last = answer_of(*cluster.registries().back(), host, path);
    if (first != last) return fmt::format("{}{}: '{}' and '{}'", host, path, first, last);
    if (first == "503" && (!clients || has_strange_rule(cluster, *site))) return "";
    const Application* const served = answering(cluster.registries().front()->table(), host, path);
    if (cluster.has_links() && clients && served != nullptr) {
        const std::string found = link_disagreement(cluster, *site, *clients, *served->options);
        return found.empty() ? "" : fmt::format("{}{}: '{}' {}", host, path, first, found);
    }
    const std::string due =
        clients ? answer_text(&cluster.all_sites()[*site].application, *clients) : "503";
    return first == due ? "" : fmt::format("{}{}: '{}' instead of '{}'", host, path, first, due);
}

std::string disagreement(const model::Cluster& cluster) {
    for (const char* host : {"a.example", "b.a.example", "c.b.a.example", "c.example"}) {
        for (const char* path : {"/", "/x", "/x/y/1", "/z", "/other"}) {
            if (std::string found = disagreement_at(cluster, host, path); !found.empty())
                return found;
        }
    }
    return "";
}

/// Even seeds without links have only files, without passwords.
model::Cluster cluster_of(std::uint64_t seed) {
    return model::Cluster(seed, seed % 2 == 1 || seed >= first_link_seed, seed >= first_link_seed);
}

std::string disagreement_after(std::uint64_t seed, const std::vector<model::Step>& steps) {
    model::Cluster cluster = cluster_of(seed);
    for (const model::Step& step : steps) cluster.apply(step);
    return disagreement(cluster);
}

/// Removes the steps and the announced sites that a disagreement does not need, and describes it.
std::string shortest_story(std::uint64_t seed, std::vector<model::Step> steps) {
    const auto try_instead = [&](const std::vector<model::Step>& fewer) {
        if (disagreement_after(seed, fewer).empty()) return false;
        steps = fewer;
        return true;
    };
    for (bool has_shrunk = true; std::exchange(has_shrunk, false);) {
        for (std::size_t at = steps.size(); at-- > 0;) {
            for (std::size_t site = 0; site < model::sites; ++site) {
                std::vector<model::Step> fewer = steps;
                has_shrunk |= fewer[at].said.erase(site) > 0 && try_instead(fewer);
            }
            std::vector<model::Step> fewer = steps;
            fewer.erase(fewer.begin() + static_cast<std::ptrdiff_t>(at));
            has_shrunk |= try_instead(fewer);
        }
    }
    std::string story;
    for (const model::Step& step : steps) story += step.text() + "; ";
    return story + disagreement_after(seed, steps);
}

/// A test for each seed, so that processors can share them.
class ClosedPlacesOfAnyCluster : public testing::TestWithParam<std::uint64_t> {};

TEST_P(ClosedPlacesOfAnyCluster, follow_the_latest_change_on_every_balancer) {
    model::Cluster cluster = cluster_of(GetParam());
    std::vector<model::Step> steps;
    while (steps.size() < 40) {
        cluster.apply(steps.emplace_back(cluster.random_step()));
        ASSERT_EQ(disagreement(cluster), "") << shortest_story(GetParam(), steps);
    }
}

INSTANTIATE_TEST_SUITE_P(Seeds, ClosedPlacesOfAnyCluster, testing::ValuesIn(model::seeds(60)));
INSTANTIATE_TEST_SUITE_P(LinkSeeds, ClosedPlacesOfAnyCluster,
                         testing::Range(first_link_seed,
                                        first_link_seed + model::seeds(20).size()));
INSTANTIATE_TEST_SUITE_P(
    RareSeeds, ClosedPlacesOfAnyCluster,
    testing::ValuesIn(std::initializer_list<std::uint64_t>{
        704,     // A balancer remembers a machine that has given a guarded site up in the meantime.
        2340,    // Two balancers each learn of a change late.
        1040,    // A withdrawn rule has an unreadable twin with dependents.
        2349,    // A balancer remembers a member's list from before a `release`.
        101028,  // A released rule has an unreadable twin with an offline holder.
        101340,  // One member changes a withdrawn rule that another still has.
        201742,  // A site ends and returns while one balancer is stopped.
    }));

}  // namespace
}  // namespace scrimp::service
