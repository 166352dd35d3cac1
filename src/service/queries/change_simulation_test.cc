// Random changes, crashes, partitions and replaced machines, with clocks that are an hour apart.
#include <algorithm>

#include <gtest/gtest.h>

#include "service/application/access_control.h"
#include "service/application/options_json.h"
#include "service/application/single_option.h"
#include "service/queries/change_cluster_test.h"
#include "service/routing/model_seeds_test.h"
#include "service/table/route_index.h"

namespace scrimp::service {
namespace {

using namespace std::chrono_literals;

class ChangeSimulation {
  public:
    /// With `has_links`, the users have links instead of passwords.
    explicit ChangeSimulation(std::uint64_t seed, bool has_links = false)
        : cluster_(seed), has_links_(has_links) {
        for (Host& host : cluster_.hosts) replace(host);
    }

    void run() {
        for (int step = 0; step < 25 && !testing::Test::HasFailure(); ++step) {
            cluster_.loss = 0.2;
            take_step();
            cluster_.random.chance(0.15) ? settle() : pass(cluster_.random.below(Duration(2s)));
        }
        for (Host& host : cluster_.hosts) {
            host.is_cut_off = false;
            if (!host.process) cluster_.start(host);
        }
        settle();
        for (const Setting setting : settings) {
            const auto first = served(cluster_.hosts[0], setting);
            ASSERT_TRUE(first) << "the site is closed";
            if (latest(cluster_.hosts[0], setting).empty()) continue;
            EXPECT_EQ(first, served(cluster_.hosts[1], setting));
        }
    }

    std::size_t checks = 0;
    std::size_t concurrent_checks = 0;

  private:
    using Host = ChangeCluster::Host;
    enum class Setting : std::uint8_t { Users, AdminNetworks, BodyLimit };
    static constexpr std::array settings{Setting::Users, Setting::AdminNetworks,
                                         Setting::BodyLimit};
    /// The numbers of users or networks, or one size. An empty value is not set.
    using Value = std::set<int>;
    static constexpr int nobody = -1;
    static inline const Value first_users{1, 2};

    struct Command {
        Setting setting;
        Value value;
        ChangeCluster::Commands earlier;
        bool is_entirely_new;
    };

    [[nodiscard]] FileOption place_of(Setting setting) const {
        if (setting == Setting::Users && has_links_) return {{{443, "shop.example"}, "share"}};
        if (setting == Setting::AdminNetworks)
            return {{{443, "shop.example", "/admin"}, "allow"}, true};
        return {{{443, "shop.example"}, setting == Setting::Users ? "basic-auth" : "body-limit"}};
    }

    static Network network(int number) {
        return {parse_ip("10.1.0." + std::to_string(number)).value(), 32};
    }

    void write_file(Host& host) {
        std::map<Setting, Value>& file = files_[host.name];
        Options site;
        if (host.name == "b3") site.standby = true;
        for (const int user : file[Setting::Users]) {
            const std::string name = std::to_string(100 + user);
            if (!has_links_) {
                site.basic_auth.push_back({name, "$1$salt$abcdefghijklmnopqrstuv"});
                continue;
            }
            if (!site.share) site.share.emplace();
            site.share->push_back({name, name + std::string(29, '0')});
        }
        for (const int size : file[Setting::BodyLimit]) site.body_limit_bytes = size;
        Options admin{.paths = {"/admin"}};
        for (const int each : file[Setting::AdminNetworks]) admin.allow.push_back(network(each));
        host.files = {{.name = Name::parse("shop").value(),
                       .listen_port = 443,
                       .application_port = 8080,
                       .domains = {Domain::parse("shop.example").value()},
                       .options = SharedOptions(site)}};
        if (admin.allow.empty()) return;
        host.files[0].path_entries = Shared(std::vector{admin});
        host.files[0].path_options = Shared(std::vector{apply({admin}, site)});
    }

    /// The new machine has an empty disk, another clock, and the original `serve` line.
    void replace(Host& host) {
        host.disk.clear();
        host.known.clear();
        host.clock_offset = cluster_.random.chance(0.5) ? 3600 : 0;
        files_[host.name] = {{Setting::Users, first_users},
                             {Setting::AdminNetworks, {1}},
                             {Setting::BodyLimit, {1}}};
        if (!host.is_balancer) write_file(host);
        was_routing_.erase(host.name);
        cluster_.start(host);
    }

    void take_step() {
        Random& random = cluster_.random;
        Host& host = cluster_.hosts.at(random.below(cluster_.hosts.size()));
        if (!host.process) return cluster_.start(host);
        if (!host.is_balancer && random.chance(0.65)) return change(host);
        if (random.chance(0.25)) return replace(host);
        if (random.chance(0.5)) {
            host.is_cut_off = !host.is_cut_off;
        } else {
            ChangeCluster::stop(host);
            was_routing_.erase(host.name);
        }
    }

    void change(Host& host) {
        Random& random = cluster_.random;
        const Setting setting = settings.at(random.below(settings.size()));
        const std::vector<const Command*> before = latest(host, setting);
        Value& file = files_[host.name][setting];
        Value value = before.empty() ? file : before.front()->value;
        std::erase_if(value, [&](int) {
            return setting == Setting::BodyLimit || before.size() > 1 || random.chance(0.5);
        });
        const bool is_entirely_new = value.empty();
        const bool adds = random.chance(0.75);
        if (adds) value.insert(++last_number_);
        // An edit that extends a list waits for the other files, which option_days_test.py covers.
        const bool is_edit = adds && is_entirely_new && !before.empty() && random.chance(0.5);
        commands_.push_back({setting, value, host.known, is_entirely_new});
        host.known.insert(commands_.size() - 1);
        file = value;
        write_file(host);
        if (!is_edit) {
            host.process->recorder.begin_command(
                {.set = {file_value(host.files[0], place_of(setting))}});
        }
        if (!is_edit || random.chance(0.5)) return cluster_.load_files(host);
        ChangeCluster::stop(host);
        cluster_.start(host);
    }

    /// Returns the commands that the host knows, and that no later one has replaced.
    [[nodiscard]] std::vector<const Command*> latest(const Host& host, Setting setting) const {
        std::vector<const Command*> found;
        for (const std::size_t number : host.known) {
            const auto replaces = [&](std::size_t other) {
                return commands_[other].setting == setting &&
                       commands_[other].earlier.contains(number);
            };
            if (commands_[number].setting == setting && std::ranges::none_of(host.known, replaces))
                found.push_back(&commands_[number]);
        }
        return found;
    }

    [[nodiscard]] std::optional<Value> served(const Host& balancer, Setting setting,
                                              const char* url = nullptr) const {
        if (url == nullptr) url = setting == Setting::AdminNetworks ? "/admin/x" : "/x";
        const RouteIndex index(balancer.process->registry->table());
        const RouteMatcher* const route = index.match(443, "shop.example", url);
        if (route == nullptr || route->is_closed()) return std::nullopt;
        const Options& options = route->options();
        Value value;
        if (setting == Setting::BodyLimit) {
            if (options.body_limit_bytes) value.insert(static_cast<int>(*options.body_limit_bytes));
        } else if (refuses_everybody(options)) {
            value.insert(nobody);
        } else if (setting == Setting::Users && options.share) {
            for (const ShareLink& each : *options.share) value.insert(std::stoi(each.name) - 100);
            if (value.empty()) value.insert(nobody);
        } else if (setting == Setting::Users) {
            for (const Credential& each : options.basic_auth)
                value.insert(std::stoi(each.user) - 100);
        } else {
            for (int each = 1; each <= last_number_; ++each) {
                if (std::ranges::count(options.allow, network(each)) > 0) value.insert(each);
            }
        }
        return value;
    }

    /// Returns true if a command that the balancer has not fetched includes `value`. A new value in
    /// a file is merged with the others until then.
    [[nodiscard]] bool has_unknown(const Host& balancer, Setting setting,
                                   const Value& value) const {
        for (std::size_t number = 0; number < commands_.size(); ++number) {
            const Command& each = commands_[number];
            if (each.setting == setting && !balancer.known.contains(number) &&
                std::ranges::includes(each.value, value))
                return true;
        }
        return false;
    }

    /// A command ends each link that its machine knew of, and that its list omits.
    [[nodiscard]] bool ends_link(const Command& command, int link) const {
        if (command.setting != Setting::Users || command.value.empty() ||
            command.value.contains(link))
            return false;
        return first_users.contains(link) ||
               std::ranges::any_of(command.earlier, [&](std::size_t number) {
                   return commands_[number].value.contains(link) &&
                          commands_[number].setting == Setting::Users;
               });
    }

    /// Concurrent lists of links are merged, so a link may be in only one of them.
    void check_merged_links(const Host& balancer, const Value& links) const {
        EXPECT_FALSE(links.empty()) << balancer.name << " needs no link";
        for (const int link : links) {
            const auto ends = [&](std::size_t each) { return ends_link(commands_[each], link); };
            EXPECT_TRUE(std::ranges::none_of(balancer.known, ends))
                << balancer.name << " accepts the ended link " << link;
        }
    }

    void check_setting(const Host& balancer, Setting setting, const char* url) {
        const std::vector<const Command*> commands = latest(balancer, setting);
        const std::optional<Value> value = served(balancer, setting, url);
        if (!value || commands.empty()) return;
        ++checks;
        concurrent_checks += commands.size() > 1 ? 1U : 0U;
        if (value->contains(nobody)) {
            // Until a new list of links is fetched, only those that all files have are valid.
            const bool may_lock = latest(balancer, Setting::Users).size() > 1 ||
                                  (has_links_ && has_unknown(balancer, Setting::Users, {})) ||
                                  (url != std::string_view("/x") &&
                                   (latest(balancer, Setting::AdminNetworks).size() != 1 ||
                                    has_unknown(balancer, Setting::AdminNetworks, {})));
            EXPECT_TRUE(may_lock) << balancer.name << " locks everybody out of " << url;
            return;
        }
        const auto is_served = [&](const Command* each) { return each->value == *value; };
        if (!value->empty() && std::ranges::none_of(commands, is_served) &&
            has_unknown(balancer, setting, *value))
            return;
        if (commands.size() == 1 || setting == Setting::BodyLimit) {
            EXPECT_TRUE(std::ranges::any_of(commands, is_served))
                << balancer.name << " serves an older " << place_of(setting).option.key << " at "
                << url << testing::PrintToString(*value)
                << testing::PrintToString(commands[0]->value);
            return;
        }
        const auto is_unset = [](const Command* each) { return each->value.empty(); };
        if (has_links_ && setting == Setting::Users && !std::ranges::all_of(commands, is_unset))
            return check_merged_links(balancer, *value);
        const auto allows = [&](const Command* each) {
            return each->value.empty() ||
                   (!value->empty() && std::ranges::includes(each->value, *value));
        };
        const auto is_new_list = [&](const Command* each) {
            return is_served(each) && each->is_entirely_new && !value->empty();
        };
        EXPECT_TRUE(std::ranges::all_of(commands, allows) ||
                    std::ranges::any_of(commands, is_new_list))
            << balancer.name << " allows a client that a concurrent change has removed";
    }

    void check(const Host& balancer) {
        check_first_routes(balancer);
        if (!balancer.process->registry->settled_revision()) return;
        const RoutingTable& table = balancer.process->registry->table();
        const std::tuple state(balancer.process, table.revision, balancer.known.size());
        if (std::exchange(checked_[balancer.name], state) == state) return;
        for (const Setting setting : settings) {
            // Links do not pass the path's own guard.
            if (setting != Setting::Users || !has_links_)
                check_setting(balancer, setting, "/admin/x");
            if (setting != Setting::AdminNetworks) check_setting(balancer, setting, "/x");
        }
    }

    void check_first_routes(const Host& balancer) {
        const RoutingTable& table = balancer.process->registry->table();
        if (table.routes.empty() || !was_routing_.insert(balancer.name).second) return;
        for (const Upstream& each : table.routes.front().upstreams) {
            EXPECT_TRUE(std::ranges::includes(balancer.known,
                                              balancer.process->known_at_join[each.member_name]))
                << balancer.name << " routes to " << each.member_name
                << " before it has its changes";
        }
    }

    void pass(Duration time) {
        cluster_.pass(time, [this](const Host& balancer) { check(balancer); });
    }

    /// Without losses, all machines that share a balancer learn the same.
    void settle() {
        cluster_.loss = 0;
        pass(15s);
        for (const Host& balancer : cluster_.hosts) {
            for (const Host& other : cluster_.hosts) {
                if (!balancer.is_balancer || !ChangeCluster::are_connected(balancer, other))
                    continue;
                EXPECT_EQ(balancer.known, other.known) << balancer.name << " and " << other.name;
            }
        }
    }

    ChangeCluster cluster_;
    bool has_links_;
    std::vector<Command> commands_;
    std::map<std::string, std::map<Setting, Value>> files_;
    std::map<std::string,
             std::tuple<std::shared_ptr<ChangeCluster::Process>, std::uint64_t, std::size_t>>
        checked_;
    std::set<std::string> was_routing_;
    int last_number_ = 2;
};

TEST(SimulatedChanges, never_bring_back_an_older_value_and_converge) {
    const std::vector<std::uint64_t> seeds = model::seeds(8);
    std::size_t checks = 0;
    std::size_t concurrent = 0;
    for (const std::uint64_t seed : seeds) {
        ChangeSimulation simulation(seed);
        simulation.run();
        ASSERT_FALSE(HasFailure()) << "seed " << seed;
        checks += simulation.checks;
        concurrent += simulation.concurrent_checks;
    }
    EXPECT_GT(concurrent, seeds.size());
    EXPECT_GT(checks, 2 * concurrent);
    RecordProperty("checks", std::to_string(checks));
    RecordProperty("concurrent", std::to_string(concurrent));
}

TEST(SimulatedChanges, never_bring_back_an_ended_link) {
    for (const std::uint64_t seed : model::seeds(4)) {
        ChangeSimulation simulation(seed, /*has_links=*/true);
        simulation.run();
        ASSERT_FALSE(HasFailure()) << "seed " << seed;
        EXPECT_GT(simulation.checks, 0U);
    }
}

TEST(SimulatedChanges, handle_the_rare_sequences_of_longer_runs) {
    // 45: a backend has the value that lost a conflict. 226: a path inherits a removed password.
    // 370, 1461: a conflict ends while its backends are offline. 3079: a balancer is replaced
    // during a fetch. 107427: a primary fails before its change is fetched. 308997: two primaries
    // disagree when they fail.
    for (const unsigned seed : {45U, 226U, 370U, 1461U, 3079U, 107427U, 308997U}) {
        ChangeSimulation(seed).run();
        ASSERT_FALSE(HasFailure()) << seed;
    }
}

}  // namespace
}  // namespace scrimp::service
