// Compares a cluster with a model of "Who decides a site's options" in docs/applications.md, after
// each step of a random operator. The model has plain values, and knows nothing about digests or
// replication. SCRIMP_STEPS sets the number of steps for each of three seeds.
#include <algorithm>
#include <cstdlib>

#include <gtest/gtest.h>

#include "service/queries/change_cluster_test.h"
#include "service/routing/route_index.h"

namespace scrimp::service {
namespace {

/// The numbers of the site's passwords, and its body limit.
struct ModelOptions {
    std::set<int> users;
    int limit = 0;
    friend bool operator==(const ModelOptions&, const ModelOptions&) = default;
};

struct OptionModel {
    ModelOptions in_force{{1, 2}, 1};
    std::map<int, ChangeSource> revoked{};

    void change(const ModelOptions& next, ChangeSource source) {
        for (const int user : in_force.users) revoked[user] = source;
        for (const int user : next.users) revoked.erase(user);
        in_force = next;
    }
};

class OptionOperator {
  public:
    explicit OptionOperator(std::uint64_t seed) : cluster_(seed) {
        for (Host& host : cluster_.hosts) replace(host);
    }

    void step() {
        Host& host = cluster_.hosts.at(2 + random().below(std::size_t{3}));
        const std::uint64_t kind = random().below(10);
        SCOPED_TRACE("kind " + std::to_string(kind) + " on " + host.name);
        settle();
        if (!host.process) {
            start(host);
        } else if (kind < 2) {
            set(host);
        } else if (kind < 4) {
            change(host, kind == 2 ? ChangeSource::Serve : ChangeSource::File);
        } else if (kind == 4) {
            restore(host);
        } else if (kind == 5) {
            rename();
        } else if (kind == 6) {
            replace(cluster_.hosts.at(random().below(std::size_t{2})));
        } else if (running().size() > 1) {
            kind == 7 ? replace(host) : ChangeCluster::stop(host);
        }
        settle();
        for (const std::size_t balancer : {0U, 1U}) {
            const ModelOptions found = served(cluster_.hosts.at(balancer));
            EXPECT_EQ(found.users, model_.in_force.users);
            EXPECT_EQ(found.limit, model_.in_force.limit);
        }
    }

  private:
    using Host = ChangeCluster::Host;

    Random& random() { return cluster_.random; }
    void settle() {
        cluster_.pass(std::chrono::seconds{7}, [](const Host&) {});
    }

    std::vector<Host*> running() {
        std::vector<Host*> backends;
        for (Host& host : cluster_.hosts) {
            if (host.process && !host.is_balancer) backends.push_back(&host);
        }
        return backends;
    }

    [[nodiscard]] Application application_with(const ModelOptions& file) const {
        Options options{.body_limit_bytes = file.limit};
        for (const int user : file.users) {
            options.basic_auth.push_back(
                {std::to_string(10'000 + user), "$1$salt$abcdefghijklmnopqrstuv"});
        }
        return {.name = Name::parse("shop").value(),
                .listen_port = 443,
                .application_port = 8080,
                .domains = {Domain::parse(domain_).value()},
                .options = SharedOptions(std::move(options))};
    }

    [[nodiscard]] ModelOptions served(const Host& balancer) const {
        const RouteIndex index(balancer.process->registry->table());
        const RouteMatcher* const route = index.match(443, domain_, "/");
        if (route == nullptr || route->is_closed()) return {};
        ModelOptions found{{}, static_cast<int>(route->options().body_limit_bytes.value_or(0))};
        for (const Credential& each : route->options().basic_auth)
            found.users.insert(std::stoi(each.user) - 10'000);
        return found;
    }

    /// Writes the file as the source would, and loads it.
    void write(Host& host, const ModelOptions& file, ChangeSource source) {
        files_[host.name] = file;
        host.files = {application_with(file)};
        host.process->sync.set_applications(host.files);
        OptionCommand command;
        std::vector<OptionChange> planned;
        for (const char* const key : {"basic-auth", "body-limit"}) {
            const FileOption place{{{443, domain_}, key}};
            (source == ChangeSource::Set ? command.set : command.served)
                .push_back(file_value(host.files[0], place));
            planned.push_back(change_from_file(host.files[0], place));
        }
        if (source == ChangeSource::Set)
            command.replaced = cluster_.hosts[0].process->registry->values_replaced_by(planned);
        if (source != ChangeSource::File) host.process->recorder.begin_command(command);
        cluster_.load_files(host);
    }

    /// Returns the users in force, without some and perhaps with a new one, and a new limit.
    ModelOptions new_options(bool adds_user) {
        ModelOptions next{model_.in_force.users, ++last_number_};
        std::erase_if(next.users, [this](int) { return random().chance(0.4); });
        if (next.users.empty() || adds_user) next.users.insert(last_number_);
        return next;
    }

    /// `set` applies at once, and can bring back a revoked user.
    void set(Host& host) {
        ModelOptions next = new_options(random().chance(0.5));
        if (!model_.revoked.empty() && random().chance(0.3))
            next.users.insert(model_.revoked.rbegin()->first);
        copies_[host.name] = files_[host.name];
        model_.change(next, ChangeSource::Set);
        write(host, next, ChangeSource::Set);
    }

    /// `serve` applies at once too. So does an edit, except that a further user may have to wait
    /// until the other files agree.
    void change(Host& host, ChangeSource source) {
        const bool adds_user = random().chance(0.3);
        ModelOptions next = new_options(adds_user);
        // The users that the file already has would only be a replay.
        if (next.users == files_[host.name].users) next.users = model_.in_force.users;
        model_.change(next, source);
        write(host, next, source);
        if (!adds_user || source != ChangeSource::File) return;
        for (Host& other : cluster_.hosts) {
            if (other.is_balancer || &other == &host) continue;
            if (!other.process) start(other);
            settle();
            write(other, next, source);
        }
    }

    /// The copy from before `set` changes nothing, if `set` has revoked one of its users.
    void restore(Host& host) {
        const auto copy = copies_.extract(host.name);
        const auto is_revoked = [this](int user) {
            return model_.revoked.contains(user) && model_.revoked[user] == ChangeSource::Set;
        };
        if (copy && std::ranges::all_of(copy.mapped().users, is_revoked)) {
            write(host, copy.mapped(),
                  random().chance(0.5) ? ChangeSource::File : ChangeSource::Serve);
        }
    }

    /// The options follow the site, whatever the files contain.
    void rename() {
        for (Host& host : cluster_.hosts) {
            if (!host.process) start(host);
        }
        settle();
        domain_ = "shop" + std::to_string(++last_number_) + ".example";
        for (Host* const host : running()) {
            write(*host, files_[host->name], ChangeSource::File);
            if (random().chance(0.5)) settle();
        }
    }

    void start(Host& host) { cluster_.start(host); }

    /// A new machine with an empty disk runs the site's first `serve` command.
    void replace(Host& host) {
        ChangeCluster::stop(host);
        host.disk.clear();
        host.files.clear();
        copies_.erase(host.name);
        start(host);
        if (host.is_balancer) return;
        const std::array site{SiteKey{443, domain_}};
        host.process->sync.add_hosts(site);
        settle();
        host.process->sync.fetch_from_balancers();
        settle();
        write(host, OptionModel().in_force, ChangeSource::Serve);
    }

    ChangeCluster cluster_;
    OptionModel model_;
    std::string domain_ = "shop.example";
    std::map<std::string, ModelOptions> files_;
    std::map<std::string, ModelOptions> copies_;
    int last_number_ = 2;
};

TEST(OptionModel, agrees_with_the_cluster_after_every_step) {
    const char* const wanted = std::getenv("SCRIMP_STEPS");
    const int steps = wanted == nullptr ? 40 : std::stoi(wanted);
    for (const unsigned seed : {1U, 2U, 3U}) {
        OptionOperator random_operator(seed);
        for (int step = 0; step < steps; ++step) {
            random_operator.step();
            ASSERT_FALSE(HasFailure()) << "seed " << seed << ", step " << step;
        }
    }
}

}  // namespace
}  // namespace scrimp::service
