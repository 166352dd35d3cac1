// Whatever happens to backends and balancers, no request reaches a guarded place without its guard.
//
// The oracle knows nothing of the registry. It keeps the last words of each host and derives from
// them which clients a place may admit.
#include "service/routing/closed_places_test.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <set>

#include "base/random.h"
#include "service/routing/registry.h"
#include "service/routing/snapshot.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;
using swim::Change;

constexpr std::size_t hosts = 4;
constexpr std::size_t applications_of_all = 8;

const std::vector<std::string> some_domains = {"a.example", "b.a.example", "*.a.example",
                                               "*.b.a.example", "*.example"};
const std::vector<std::string> some_paths = {"/", "/x", "/x/y", "/z"};

std::vector<Network> networks(const std::vector<std::string>& texts) {
    std::vector<Network> list;
    for (const std::string& text : texts) list.push_back(*parse_network(text));
    std::ranges::sort(list);
    return list;
}

/// The proxy of these tests cannot refuse this network.
const std::string strange = "198.51.100.0/24";

std::optional<std::string> lacks_strange(const Application& application) {
    if (application.options->deny != networks({strange})) return std::nullopt;
    return "deny: cannot be done";
}

const std::vector<Options> some_guards = {
    {},
    {},
    {.allow = networks({"10.0.0.0/8"})},
    {.allow = networks({"10.0.0.0/8", "192.0.2.0/24"})},
    {.allow = networks({"10.1.0.0/16"}), .deny = networks({"10.1.1.0/24"})},
    {.deny = networks({strange})},
};

const std::vector<std::string> some_clients = {"10.0.0.1",  "10.1.0.1",     "10.1.1.1",
                                               "192.0.2.1", "198.51.100.1", "203.0.113.1"};

bool admits(const Options& guard, const std::string& client) {
    const Endpoint address = *parse_ip(client, 0);
    const auto has = [&](const Network& network) { return network.contains(address); };
    return std::ranges::none_of(guard.deny, has) &&
           (guard.allow.empty() || std::ranges::any_of(guard.allow, has));
}

/// What a host announces of one application.
struct Words {
    std::size_t guard = 0;
    std::uint16_t port = 80;
    bool is_out = false;  ///< In maintenance.
};

struct Host {
    std::map<std::size_t, Words> said{};  ///< By application. Those of a gone host still count.
    bool lives = false;
    bool left = false;
    std::int64_t since = 0;
};

/// A cluster that changes at random, and what a guard must hold in it.
class World {
  public:
    explicit World(std::uint64_t seed) : random_(seed) {
        std::set<std::pair<std::size_t, std::size_t>> taken;
        while (applications_.size() < applications_of_all) {
            const auto place =
                std::pair(random_.below(some_domains.size()), random_.below(some_paths.size()));
            if (!taken.insert(place).second) continue;
            applications_.push_back(
                {.name = *Name::parse("a" + std::to_string(applications_.size())),
                 .listen_port = 443,
                 .application_port = 80,
                 .domains = {*Domain::parse(some_domains[place.first])},
                 .options = SharedOptions(Options{.paths = {some_paths[place.second]}})});
        }
        make_registry();
    }

    void step() {
        const std::size_t at = random_.below(hosts);
        Host& host = hosts_[at];
        switch (random_.below(host.lives ? 9 : 5)) {
            case 0:
                return restart_balancer();
            case 1:
                return pass(random_.chance(0.1) ? 73h : 11min);
            case 2:
                return release(random_.below(applications_of_all));
            case 3:
            case 4:
            case 5:
            case 6:
                return announce(at);
            case 7:
                return go(at, Change::Failed);
            default:
                return go(at, Change::Left);
        }
    }

    /// A request that passes by a guard which it should have met; nothing if there is none.
    std::optional<std::string> fault() const {
        for (const char* host : {"a.example", "b.a.example", "c.b.a.example", "c.example"}) {
            for (const char* path : {"/", "/x", "/x/y/1", "/z", "/other"}) {
                const auto wrong = fault_at(host, path);
                if (wrong) return *wrong + " at " + host + path;
            }
        }
        return std::nullopt;
    }

  private:
    std::int64_t unix_now() const { return now_.time_since_epoch() / 1s; }

    void make_registry() {
        registry_ = std::make_unique<Registry>(std::vector<std::uint16_t>{},
                                               RoutingPolicy{.lacks = lacks_strange});
        registry_->handle_clock(now_, unix_now());
    }

    void pass(Duration time) {
        now_ += time;
        for (Host& host : hosts_) {
            if (!host.lives && unix_now() - host.since >= reservation_seconds) host.said.clear();
        }
        registry_->handle_clock(now_, unix_now());
        registry_->handle_deadline(now_);
    }

    void hear(std::size_t at, Change change) {
        auto profile = std::make_shared<swim::Profile>();
        profile->name = name_of_host(at);
        profile->endpoint = endpoint_of_host(at);
        profile->metadata = metadata_of(hosts_[at]);
        swim::Member member;
        member.profile = std::move(profile);
        registry_->handle_event(now_, {.change = change, .member = member});
        pass(100ms);
    }

    static std::string name_of_host(std::size_t at) { return "h" + std::to_string(at); }
    static Endpoint endpoint_of_host(std::size_t at) {
        return *parse_ip("10.0.0." + std::to_string(at + 1), 9999);
    }

    Application application_of(std::size_t index, const Words& words) const {
        Application application = applications_[index];
        Options options = some_guards[words.guard];
        options.paths = application.options->paths;
        application.application_port = words.port;
        application.options = SharedOptions(std::move(options));
        return application;
    }

    Bytes metadata_of(const Host& host) const {
        std::vector<Application> announced;
        Conditions conditions;
        for (const auto& [index, words] : host.said) {
            announced.push_back(application_of(index, words));
            if (!words.is_out) continue;
            conditions.push_back({applications_[index].name, {Availability::Maintenance, ""}});
        }
        const auto encoded = encode_metadata(Role::Backend, announced, {.conditions = conditions});
        EXPECT_FALSE(encoded->rest);
        return encoded->bytes;
    }

    void announce(std::size_t at) {
        Host& host = hosts_[at];
        const bool anew = random_.chance(0.5);
        if (anew) host.said.clear();
        for (std::size_t i = 0; i < applications_of_all; ++i) {
            if (anew && random_.chance(0.4)) host.said[i] = {};
            const auto said = host.said.find(i);
            if (said == host.said.end()) continue;
            said->second.is_out = random_.chance(0.3);
            if (random_.chance(0.3)) said->second.guard = random_.below(some_guards.size());
            if (random_.chance(0.1)) said->second.port = 81;
            crashed_.erase(i);
        }
        hear(at, std::exchange(host.lives, true) ? Change::Updated : Change::Joined);
    }

    void go(std::size_t at, Change change) {
        Host& host = hosts_[at];
        hear(at, change);
        for (const auto& [index, words] : host.said) {
            if (change == Change::Failed) crashed_.insert(index);
        }
        host.lives = false;
        host.left = change == Change::Left;
        host.since = unix_now();
    }

    void release(std::size_t application) {
        (void)registry_->release(now_, applications_[application].name.text());
        pass(100ms);
        for (Host& host : hosts_) {
            if (!host.lives) host.said.erase(application);
        }
    }

    /// One host may crash while there is no balancer.
    void restart_balancer() {
        std::vector<SnapshotMember> members;
        for (std::size_t at = 0; at < hosts; ++at) {
            if (!hosts_[at].lives) continue;
            members.push_back({name_of_host(at), endpoint_of_host(at), metadata_of(hosts_[at])});
        }
        registry_->note_waiting(members);
        std::vector<Reservation> closed;
        const auto remembered =
            parse_snapshot(render_snapshot(members, registry_->closed()), &closed);
        ASSERT_TRUE(remembered);
        make_registry();
        registry_->restore(now_, *remembered, closed);
        const std::size_t crashed = random_.below(2 * hosts);
        for (std::size_t at = 0; at < hosts; ++at) {
            if (hosts_[at].lives && at != crashed) hear(at, Change::Joined);
        }
        if (crashed < hosts && hosts_[crashed].lives) go(crashed, Change::Failed);
    }

    /// What hosts said of the application that still counts.
    std::vector<std::pair<const Host*, Words>> words_of(std::size_t application) const {
        std::vector<std::pair<const Host*, Words>> words;
        for (const Host& host : hosts_) {
            const auto said = host.said.find(application);
            if (said == host.said.end()) continue;
            const bool guards = some_guards[said->second.guard] != Options{};
            if (host.lives || guards) words.emplace_back(&host, said->second);
        }
        return words;
    }

    /// Whose place it is if all that has one is served, and `others` too.
    const Application* owner_of(const std::string& host, const std::string& path,
                                const std::set<std::size_t>& others) const {
        RoutingTable due;
        for (std::size_t i = 0; i < applications_of_all; ++i) {
            if (words_of(i).empty() && !others.contains(i)) continue;
            due.routes.push_back({.application = applications_[i], .upstreams = {}});
        }
        const Application* const owner = answering(due, host, path);
        if (owner == nullptr) return nullptr;
        return &*std::ranges::find(applications_, owner->name, &Application::name);
    }

    std::optional<std::string> fault_at(const std::string& host, const std::string& path) const {
        const Application* const owner = owner_of(host, path, {});
        const Application* const found = answering(registry_->table(), host, path);
        if (owner == nullptr) return std::nullopt;
        const std::string& name = owner->name.text();
        const auto words = words_of(static_cast<std::size_t>(std::stoi(name.substr(1))));
        if (found == nullptr) {
            const bool is_its_own = owner_of(host, path, crashed_) == owner;
            if (!is_its_own || !closed_in_vain(words)) return std::nullopt;
            return name + " is closed and well";
        }
        for (const auto& [speaker, said] : words) {
            const Options& guard = some_guards[said.guard];
            if (found->name != owner->name && guard != Options{}) {
                return found->name.text() + " answers for the guarded " + name;
            }
            const bool yields =
                !speaker->lives && speaker->left && unix_now() - speaker->since >= restart_seconds;
            if (yields) {
                const Options& rules = *found->options;
                const bool lost = (rules.allow.empty() && !guard.allow.empty()) ||
                                  (rules.deny.empty() && !guard.deny.empty());
                if (lost) return name + " lost a rule of a host that left";
                continue;
            }
            for (const std::string& client : some_clients) {
                if (admits(*found->options, client) && !admits(guard, client)) {
                    return name + " admits " + client + "; " + words_text(words);
                }
            }
        }
        const bool agreed = std::ranges::all_of(words, [&](const auto& each) {
            return each.second.guard == words.front().second.guard;
        });
        for (const std::string& client : some_clients) {
            const bool due_in = admits(some_guards[words.front().second.guard], client);
            if (agreed && due_in && !admits(*found->options, client)) {
                return name + " refuses " + client + ", whom all admit";
            }
        }
        return std::nullopt;
    }

    /// What hosts said, for messages.
    std::string words_text(const std::vector<std::pair<const Host*, Words>>& words) const {
        std::string text;
        for (const auto& [host, said] : words) {
            text += host->lives ? "lives" : host->left ? "left" : "crashed";
            text += " " + std::to_string(unix_now() - host->since) + " s ago: guard " +
                    std::to_string(said.guard) + ", port " + std::to_string(said.port) +
                    (said.is_out ? ", out; " : "; ");
        }
        return text;
    }

    /// Whether all agree, and a host is in service.
    static bool closed_in_vain(const std::vector<std::pair<const Host*, Words>>& words) {
        const Words& first = words.front().second;
        const bool agreed = std::ranges::all_of(words, [&](const auto& each) {
            return each.second.guard == first.guard && each.second.port == first.port;
        });
        const bool is_served = std::ranges::any_of(
            words, [](const auto& each) { return each.first->lives && !each.second.is_out; });
        return agreed && is_served && some_guards[first.guard].deny != networks({strange});
    }

    Random random_;
    std::vector<Application> applications_;
    std::array<Host, hosts> hosts_{};
    std::set<std::size_t> crashed_;  ///< Applications that may be closed without a guard.
    Instant now_ = Instant{} + 1h;
    std::unique_ptr<Registry> registry_;
};

/// A test for each seed, so that processors can share them.
class ClosedPlacesOfAnyCluster : public testing::TestWithParam<std::uint64_t> {};

TEST_P(ClosedPlacesOfAnyCluster, let_nobody_past_a_guard) {
    World world(GetParam());
    for (int step = 0; step < 60; ++step) {
        world.step();
        const auto fault = world.fault();
        ASSERT_FALSE(fault) << *fault << ", seed " << GetParam() << ", step " << step;
    }
}

INSTANTIATE_TEST_SUITE_P(Seeds, ClosedPlacesOfAnyCluster, testing::Range<std::uint64_t>(1, 121));

}  // namespace
}  // namespace scrimp::service
