// Two balancers and some hosts that change at random, and what the operator's changes mean. The
// model knows nothing of the registry: it sees every change as it happens.
#pragma once

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "base/random.h"
#include "service/application/option_rows.h"
#include "service/application/single_option.h"
#include "service/routing/peer_records.h"
#include "service/routing/registry.h"
#include "service/routing/stored_routing.h"
#include "service/sites/site_records.h"
#include "service/sites/snapshot.h"
#include "service/table/places.h"

namespace scrimp::service::model {

using namespace std::chrono_literals;
using swim::Change;

inline constexpr std::size_t hosts = 4;
inline constexpr std::size_t sites = 6;

inline const std::vector<std::string> some_domains = {"a.example", "b.a.example", "*.a.example",
                                                      "*.b.a.example", "*.example"};
inline const std::vector<std::string> some_paths = {"/", "/x", "/x/y", "/z"};

inline std::vector<Network> networks(const std::vector<std::string>& texts) {
    std::vector<Network> list;
    for (const std::string& text : texts) list.push_back(*parse_network(text));
    std::ranges::sort(list);
    return list;
}

/// The proxy of these tests cannot refuse this network.
inline const std::string strange = "198.51.100.0/24";

inline std::optional<std::string> lacks_strange(const Application& application) {
    if (application.options->deny != networks({strange})) return std::nullopt;
    return "deny: cannot be done";
}

inline std::vector<Credential> users(const std::vector<std::string>& names) {
    std::vector<Credential> list;
    for (const std::string& name : names) list.push_back({name, "$1$salt$abcdefghijklmnopqrstuv"});
    return list;
}

inline std::vector<ShareLink> links(const std::vector<std::string>& names) {
    std::vector<ShareLink> list;
    list.reserve(names.size());
    for (const std::string& name : names) list.push_back({name, std::string(32, name.front())});
    return list;
}

/// The guards with passwords, and then those with links, are last. The lists of passwords share a
/// user, so that no vote decides.
inline constexpr std::size_t password_guards = 4;
inline constexpr std::size_t link_guards = 6;
inline const std::vector<Options> some_guards = {
    {},
    {},
    {.allow = networks({"10.0.0.0/8"})},
    {.allow = networks({"10.0.0.0/8", "192.0.2.0/24"})},
    {.allow = networks({"10.1.0.0/16"}), .deny = networks({"10.1.1.0/24"})},
    {.deny = networks({strange})},
    {.forward_auth = ForwardAuth{.application = "login"}},
    {.allow = networks({"10.0.0.0/8"}), .forward_auth = ForwardAuth{.application = "login"}},
    {.client_ca = "-----BEGIN CERTIFICATE-----\nMAA=\n-----END CERTIFICATE-----\n"},
    {.basic_auth = users({"ann"})},
    {.basic_auth = users({"ann", "bob"})},
    {.basic_auth = users({"ann", "cy"})},
    {.allow = networks({"10.0.0.0/8"}), .basic_auth = users({"ann", "bob"})},
    {.share = links({})},
    {.share = links({"dee"})},
    {.share = links({"dee", "eve"})},
    {.deny = networks({"10.1.1.0/24"}), .share = links({"dee", "fay"})},
    {.allow = networks({"10.0.0.0/8"}), .share = links({"dee", "eve"})},
    {.basic_auth = users({"ann"}), .share = links({"dee"})},
};

/// The keys of the guards. `set` changes the first two and the last.
inline constexpr std::array guard_keys{option_key::allow,     option_key::basic_auth,
                                       option_key::deny,      option_key::forward_auth,
                                       option_key::client_ca, option_key::share};

/// An address, and what the client has.
inline const std::vector<std::string> some_clients = {"10.0.0.1",
                                                      "10.1.0.1",
                                                      "10.1.1.1",
                                                      "192.0.2.1",
                                                      "198.51.100.1",
                                                      "203.0.113.1",
                                                      "10.0.0.1+session",
                                                      "203.0.113.1+session",
                                                      "10.0.0.1+certificate",
                                                      "10.1.0.1+session+certificate",
                                                      "10.0.0.1+ann",
                                                      "10.0.0.1+bob",
                                                      "203.0.113.1+cy",
                                                      "10.1.0.1+ann+session+certificate",
                                                      "203.0.113.1+dee",
                                                      "203.0.113.1+eve",
                                                      "10.1.1.1+dee",
                                                      "10.0.0.1+fay"};

inline bool admits(const Options& guard, const std::string& client) {
    const Endpoint address = *parse_ip(client.substr(0, client.find('+')), 0);
    const auto has = [&](const Network& network) { return network.contains(address); };
    const auto is_user = [&](const Credential& each) {
        return client.find("+" + each.user) != std::string::npos;
    };
    const auto is_holder = [&](const ShareLink& each) { return client.ends_with("+" + each.name); };
    const bool has_link = guard.share && std::ranges::any_of(*guard.share, is_holder);
    const bool needs_link =
        guard.share && guard.basic_auth.empty() && guard.allow.empty() && !guard.forward_auth;
    const bool passes_without_link =
        !needs_link &&
        (guard.basic_auth.empty() || std::ranges::any_of(guard.basic_auth, is_user)) &&
        (guard.allow.empty() || std::ranges::any_of(guard.allow, has)) &&
        (!guard.forward_auth || client.find("+session") != std::string::npos);
    return std::ranges::none_of(guard.deny, has) && (has_link || passes_without_link) &&
           (guard.client_ca.empty() || client.ends_with("+certificate"));
}

/// What a host announces of one site.
struct Words {
    std::size_t guard = 0;
    bool is_out = false;  ///< In maintenance.
};

struct Host {
    std::map<std::size_t, Words> said{};  ///< By site.
    bool lives = false;
};

struct Step {
    enum class Kind { Stop, Restart, Minutes, Days, Release, Rename, Fail, Leave, Announce, Set };
    Kind kind;
    std::size_t index = 0;                ///< Of the balancer, the site or the host.
    std::map<std::size_t, Words> said{};  ///< For `Set`, `index` is one of guard_keys.

    /// Such as "Announce 1 0:2 5:0 out", where each pair is a site and its guard.
    [[nodiscard]] std::string text() const {
        constexpr std::array names{"Stop",   "Restart", "Minutes", "Days",     "Release",
                                   "Rename", "Fail",    "Leave",   "Announce", "Set"};
        std::string text = fmt::format("{} {}", names.at(static_cast<std::size_t>(kind)), index);
        for (const auto& [site, words] : said)
            text += fmt::format(" {}:{}{}", site, words.guard, words.is_out ? " out" : "");
        return text;
    }
};

/// The latest change of one key of a site.
struct Rule {
    Options value{};  ///< Empty: there is none, or it is withdrawn.
    std::map<std::size_t, Options> holders{};
    std::set<std::size_t> dependents{};  ///< Hosts that have the site without the rule.
};

struct Site {
    Application application;
    std::array<Rule, guard_keys.size()> rules{};
    std::map<std::size_t, Options> commands{};  ///< The values of `set` and `unset`, by key.
    std::set<std::size_t> former_hosts{};  ///< Since it had a backend last; empty: it has ended.
    bool has_expired = false;              ///< Only its dependents keep it.

    /// Returns the guard of a host after the commands.
    [[nodiscard]] Options guard_of(const Words& words) const {
        Options guard = some_guards[words.guard];
        for (const auto& [key, value] : commands) copy_option(guard_keys.at(key), value, guard);
        return guard;
    }
};

inline Options rule_of(const Options& options, std::size_t key) {
    return only_option(guard_keys.at(key), options);
}

class Cluster {
  public:
    /// Without `has_commands`, there are neither passwords nor `set`.
    explicit Cluster(std::uint64_t seed, bool has_commands = true, bool has_links = false)
        : random_(seed),
          has_commands_(has_commands),
          guards_(some_guards.size() - (has_links ? 0 : link_guards) -
                  (has_commands ? 0 : password_guards)) {
        std::set<std::pair<std::size_t, std::size_t>> taken;
        while (sites_.size() < sites) {
            const auto place =
                std::pair(random_.below(some_domains.size()), random_.below(some_paths.size()));
            if (!taken.insert(place).second) continue;
            sites_.push_back(
                {{.name = *Name::parse("a" + std::to_string(sites_.size())),
                  .listen_port = 443,
                  .application_port = static_cast<std::uint16_t>(80 + sites_.size()),
                  .domains = {*Domain::parse(some_domains[place.first])},
                  .options = SharedOptions(Options{.paths = {some_paths[place.second]}})}});
        }
        for (Site& site : sites_) {  // `client-ca` needs a domain without paths.
            const auto is_beside = [&site](const Site& other) {
                return other.application.domains == site.application.domains;
            };
            if (std::ranges::count_if(sites_, is_beside) == 1 &&
                site.application.options->paths.front() == "/") {
                site.application.options = {};
            }
        }
        start(0);
        start(1);
    }

    /// Returns a step that changes something in the present state, or at least tries to.
    [[nodiscard]] Step random_step() {
        using enum Step::Kind;
        if (has_commands_ && random_.chance(0.15)) {
            std::size_t key = random_.below(std::size_t{2});
            if (has_links() && random_.chance(0.5)) key = guard_keys.size() - 1;
            const std::size_t site = random_.below(sites);
            return {Set, key, {{site, {random_.below(guards_)}}}};
        }
        const std::size_t at = random_.below(hosts);
        const std::size_t balancer = random_.below(std::size_t{2});
        switch (random_.below(hosts_[at].lives ? 11 : 8)) {
            case 0:
            case 1:
                return {!balancers_[1 - balancer].registry || random_.chance(0.5) ? Restart : Stop,
                        balancer};
            case 2:
                return {random_.chance(0.2) ? Days : Minutes};
            case 3:
                return {Release, random_.below(sites)};
            case 4:
                return {Rename, random_.below(sites)};
            case 9:
            case 10:
                return {random_.chance(0.5) ? Fail : Leave, at};
            default:
                return {Announce, at, random_words(hosts_[at].said)};
        }
    }

    /// Accepts any step in any state, so that steps can be removed from a run. Afterwards things
    /// are quiet.
    void apply(const Step& step) {
        using enum Step::Kind;
        switch (step.kind) {
            case Stop:
            case Restart:
                if (balancers_[step.index].registry) stop(step.index);
                if (step.kind == Restart || registries().empty()) start(step.index);
                break;
            case Minutes:
                pass(11min);
                break;
            case Days:
                wait_for_days();
                break;
            case Release:
                release(step.index);
                break;
            case Rename:
                rename(step.index);
                break;
            case Fail:
            case Leave:
                go(step.index, step.kind == Fail ? Change::Failed : Change::Left);
                break;
            case Announce:
                announce(step.index, step.said);
                break;
            case Set:
                for (const auto& [site, words] : step.said)
                    set(site, step.index, rule_of(some_guards[words.guard], step.index));
        }
        settle();
    }

    /// Those of the balancers that run.
    [[nodiscard]] std::vector<const Registry*> registries() const {
        std::vector<const Registry*> running;
        for (const Balancer& each : balancers_) {
            if (each.registry) running.push_back(each.registry.get());
        }
        return running;
    }
    [[nodiscard]] bool has_links() const { return guards_ == some_guards.size(); }
    [[nodiscard]] const std::vector<Site>& all_sites() const { return sites_; }
    /// What the living hosts announce of the site.
    [[nodiscard]] std::vector<Words> words_of(std::size_t site) const {
        std::vector<Words> words;
        for (const Host& host : hosts_) {
            if (host.lives && host.said.contains(site)) words.push_back(host.said.at(site));
        }
        return words;
    }
    [[nodiscard]] bool is_listed(std::size_t site) const {
        return !words_of(site).empty() || !sites_[site].former_hosts.empty();
    }

  private:
    struct Balancer {
        std::unique_ptr<Registry> registry{};
        std::string snapshot{};
    };

    [[nodiscard]] std::int64_t unix_now() const { return now_.time_since_epoch() / 1s; }

    void pass(Duration time) {
        now_ += time;
        for (const Balancer& each : balancers_) {
            if (!each.registry) continue;
            each.registry->handle_clock(now_, unix_now());
            each.registry->handle_deadline(now_);
        }
    }

    /// Backends relay the changes of options, so a balancer has them before its first table.
    void pass_changes_on(std::size_t from) {
        if (!balancers_[from].registry) return;
        const SiteRecords records = balancers_[from].registry->facts().ledger.sites.records();
        balancers_[1 - from].registry->update(
            now_, [&](RoutingFacts& facts) { return facts.ledger.sites.merge(records.changes); });
    }

    /// The balancers exchange their records, as text.
    void settle() {
        for (std::size_t from = 0; from < 4; ++from) {
            pass(2s);
            if (registries().size() < 2) continue;
            pass_changes_on(from % 2);
            Json text = Json::object();
            write_site_records(text, balancers_[from % 2].registry->facts().ledger.sites.records());
            merge_peer_records(*balancers_[1 - from % 2].registry, now_, "peer",
                               {.sites = read_site_records(text)});
        }
        pass(2s);
    }

    /// A balancer that is away for longer may list sites again whose end its peer has forgotten.
    void wait_for_days() {
        for (const std::size_t each : {0U, 1U}) {
            if (!balancers_[each].registry) start(each);
        }
        settle();
        pass(73h);
        for (std::size_t site = 0; site < sites; ++site) {
            if (words_of(site).empty() && !has_dependents(sites_[site])) end(sites_[site]);
            sites_[site].has_expired = words_of(site).empty();
        }
    }

    static bool has_dependents(const Site& site) {
        return std::ranges::any_of(site.rules,
                                   [](const Rule& rule) { return !rule.dependents.empty(); });
    }

    static void end(Site& site) {
        site.former_hosts.clear();
        site.rules = {};
        std::erase_if(site.commands, [](const auto& each) { return each.second == Options{}; });
    }

    /// The command runs on a living backend. It replaces every value that a file can have.
    void set(std::size_t index, std::size_t key, const Options& value) {
        if (words_of(index).empty()) return;
        Site& site = sites_[index];
        site.commands[key] = value;
        for (std::size_t at = 0; at < hosts; ++at) {
            if (hosts_[at].lives) note_changes(at, index);
        }
        site.rules[key].value = value;
        note_dependents(index);

        OptionChange change{place_with(site.application, value), std::string(guard_keys.at(key))};
        change.writer = change.machine = "h";
        change.at = unix_now();
        change.replaces = {{change.writer, commands_}};
        change.version = ++commands_;
        change.history.is_complete = true;
        for (const Options& each : some_guards) {
            change.history.add(change.key, digests_of(rule_of(each, key)), digests_of(value),
                               ChangeSource::Set);
        }
        for (const Balancer& each : balancers_) {
            if (!each.registry) continue;
            change.replaces.merge(
                each.registry->facts().ledger.sites.at(change.option()).versions());
            each.registry->update(
                now_, [&](RoutingFacts& facts) { return facts.ledger.sites.merge({&change, 1}); });
        }
    }

    [[nodiscard]] SnapshotMember member_of(std::size_t at) const {
        std::vector<Application> announced;
        Conditions conditions;
        for (const auto& [site, words] : hosts_[at].said) {
            Application& application = announced.emplace_back(sites_[site].application);
            Options options = some_guards[words.guard];
            options.paths = application.options->paths;
            application.options = SharedOptions(std::move(options));
            if (words.is_out) {
                conditions.push_back({application.name, {Availability::Maintenance, ""}});
            }
        }
        return {"h" + std::to_string(at), *parse_ip("10.0.0." + std::to_string(at + 1), 9999),
                encode_metadata(Role::Backend, announced, {.conditions = conditions})->bytes};
    }

    void hear(Registry& registry, const SnapshotMember& member, Change change) const {
        auto profile = std::make_shared<const swim::Profile>(swim::Profile{
            .name = member.member_name, .endpoint = member.endpoint, .metadata = member.metadata});
        registry.handle_event(now_, {.change = change, .member = {.profile = std::move(profile)}});
    }

    void tell(std::size_t at, Change change) {
        for (const Balancer& each : balancers_) {
            if (each.registry) hear(*each.registry, member_of(at), change);
        }
        pass(100ms);
    }

    [[nodiscard]] std::map<std::size_t, Words> random_words(std::map<std::size_t, Words> said) {
        const bool anew = random_.chance(0.5);
        if (anew) said.clear();
        for (std::size_t site = 0; site < sites; ++site) {
            if (anew && random_.chance(0.4)) said[site] = {};
            if (!said.contains(site)) continue;
            said[site].is_out = random_.chance(0.2);
            if (random_.chance(0.3)) said[site].guard = random_.below(guards_);
        }
        return said;
    }

    void announce(std::size_t at, const std::map<std::size_t, Words>& said) {
        Host& host = hosts_[at];
        const auto before = std::exchange(host.said, said);
        const bool lived = std::exchange(host.lives, true);
        for (std::size_t site = 0; site < sites; ++site) {
            if (lived && before.contains(site)) sites_[site].former_hosts.insert(at);
            note_changes(at, site);
        }
        tell(at, lived ? Change::Updated : Change::Joined);
    }

    void note_changes(std::size_t at, std::size_t index) {
        Site& site = sites_[index];
        const auto said = hosts_[at].said.find(index);
        for (std::size_t key = 0; key < site.rules.size(); ++key) {
            Rule& rule = site.rules[key];
            if (said == hosts_[at].said.end()) {
                rule.holders.erase(at);
                rule.dependents.erase(at);
            } else if (const auto& value = rule_of(site.guard_of(said->second), key);
                       value != Options{}) {
                if (std::exchange(rule.holders[at], value) != value) rule.value = value;
            } else if (rule.holders.erase(at) > 0) {
                rule.value = {};
            }
        }
        note_dependents(index);
        const auto is_held = [](const Rule& rule) {
            return rule.value != Options{} && !rule.holders.empty();
        };
        const auto lives = [this](std::size_t host) { return hosts_[host].lives; };
        if (!words_of(index).empty()) {
            site.former_hosts.clear();
            site.has_expired = false;
        } else if (!has_dependents(site) &&
                   (site.has_expired || (std::ranges::any_of(site.former_hosts, lives) &&
                                         std::ranges::none_of(site.rules, is_held)))) {
            end(site);
        }
    }

    /// A withdrawn rule counts again once all living hosts of the site have it.
    void note_dependents(std::size_t index) {
        for (Rule& rule : sites_[index].rules) {
            bool all_have_it = true;
            Options last;
            for (std::size_t at = 0; at < hosts; ++at) {
                if (!hosts_[at].lives || !hosts_[at].said.contains(index)) continue;
                if (rule.holders.contains(at)) {
                    last = rule.holders.at(at);
                    rule.dependents.erase(at);
                } else {
                    all_have_it = false;
                    rule.dependents.insert(at);
                }
            }
            if (rule.value != Options{}) continue;
            rule.dependents.clear();
            if (all_have_it) rule.value = last;
        }
    }

    void go(std::size_t at, Change change) {
        if (!std::exchange(hosts_[at].lives, false)) return;
        for (const auto& [site, words] : hosts_[at].said) {
            if (words_of(site).empty()) sites_[site].former_hosts.insert(at);
            note_dependents(site);
        }
        tell(at, change);
    }

    /// On one living host after the other.
    void rename(std::size_t site) {
        sites_[site].application.name = *Name::parse("n" + std::to_string(++renames_));
        for (std::size_t at = 0; at < hosts; ++at) {
            if (hosts_[at].lives) tell(at, Change::Updated);
        }
    }

    void release(std::size_t index) {
        Site& site = sites_[index];
        const std::vector<Words> words = words_of(index);
        if (words.empty()) site.commands.clear();
        if (words.empty()) end(site);
        for (std::size_t key = 0; key < site.rules.size(); ++key) {
            const auto has_it = [&](const Words& each) {
                return rule_of(site.guard_of(each), key) != Options{};
            };
            if (std::ranges::none_of(words, has_it)) site.rules[key] = {};
        }
        const Balancer& running = balancers_[balancers_[0].registry ? 0 : 1];
        const auto& paths = site.application.options->paths;
        (void)running.registry->release(
            now_, site.application.domains.front().text() + (paths.empty() ? "/" : paths.front()));
    }

    void stop(std::size_t index) {
        Balancer& balancer = balancers_[index];
        std::vector<SnapshotMember> members;
        for (std::size_t at = 0; at < hosts; ++at) {
            if (hosts_[at].lives) members.push_back(member_of(at));
        }
        note_waiting(balancer.registry->facts(), balancer.registry->table(), members);
        balancer.snapshot = stamped(
            render_snapshot(members,
                            routing_memory(balancer.registry->facts(), balancer.registry->table())),
            {unix_now()});
        balancer.registry.reset();
    }

    void start(std::size_t index) {
        auto& [registry, snapshot] = balancers_[index];
        registry = std::make_unique<Registry>(std::vector<std::uint16_t>{},
                                              RoutingPolicy{.lacks = lacks_strange});
        registry->handle_clock(now_, unix_now());
        RoutingMemory routing;
        SnapshotStamp stamp;
        const auto remembered =
            parse_snapshot(snapshot, &routing, &stamp).value_or(std::vector<SnapshotMember>());
        registry->restore(now_, remembered, routing, stamp.at);
        pass_changes_on(1 - index);
        hear(*registry,
             {"peer", *parse_ip("10.0.1.1", 9999), encode_metadata(Role::LoadBalancer, {})->bytes},
             Change::Joined);
        const Application login{.name = *Name::parse("login"),
                                .listen_port = 443,
                                .application_port = 80,
                                .domains = {*Domain::parse("login.test")}};
        hear(*registry,
             {"login", *parse_ip("10.0.2.1", 9999),
              encode_metadata(Role::Backend, std::vector{login})->bytes},
             Change::Joined);
        for (std::size_t at = 0; at < hosts; ++at) {
            if (hosts_[at].lives) hear(*registry, member_of(at), Change::Joined);
        }
        settle();
        for (std::size_t at = 0; at < hosts; ++at) {
            if (!hosts_[at].lives) hear(*registry, member_of(at), Change::Failed);
        }
    }

    Random random_;
    bool has_commands_;
    std::size_t guards_;  ///< How many of `some_guards` are used.
    std::int64_t commands_ = 0;
    std::vector<Site> sites_;
    std::array<Host, hosts> hosts_{};
    std::array<Balancer, 2> balancers_{};
    Instant now_ = Instant{} + 1h;
    std::size_t renames_ = 0;
};

}  // namespace scrimp::service::model
