#include "service/application/go_balancers.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "service/application/metadata.h"

namespace scrimp::service {
namespace {

Application shop(std::uint16_t port, std::string_view domain = "shop.example") {
    return {.name = *Name::parse("shop"),
            .listen_port = 443,
            .application_port = port,
            .domains = {*Domain::parse(domain)}};
}

swim::MemberEvent event(const std::string& name, const Bytes& metadata,
                        swim::Change change = swim::Change::Updated) {
    auto profile = std::make_shared<swim::Profile>();
    profile->name = name;
    profile->metadata = metadata;
    return {change, {.profile = profile}};
}

/// Backends that hear each other's announcements, and perhaps a balancer of the original.
class Backends {
  public:
    explicit Backends(bool with_original = true) {
        const AnnouncementExtras remarks{.acknowledges = !with_original};
        announced_["lb"] = encode_metadata(Role::LoadBalancer, {}, remarks)->bytes;
    }

    void serve(const std::string& name, const Application& application) {
        own_[name] = {application};
        if (!nodes_.contains(name)) {
            GoBalancers& node = nodes_.emplace(name, name).first->second;
            for (const auto& [other, metadata] : announced_) {
                (void)node.handle_event(event(other, metadata));
            }
        }
        announce(name);
        settle();
    }
    void stop(const std::string& name) {
        nodes_.erase(name);
        own_.erase(name);
        announced_.erase(name);
        for (auto& [other, node] : nodes_) {
            (void)node.handle_event(event(name, {}, swim::Change::Left));
        }
        for (const auto& [other, node] : nodes_) announce(other);
        settle();
    }

    /// What the original's nginx gets: the different announcements of "shop". More than one stop
    /// it.
    [[nodiscard]] std::vector<std::uint16_t> upstreams() const {
        std::set<std::uint16_t> ports;
        for (const auto& [name, metadata] : announced_) {
            for (const Application& each : applications_seen_by_the_original(metadata)) {
                ports.insert(each.application_port);
            }
        }
        return {ports.begin(), ports.end()};
    }
    /// Whether ours see every backend.
    [[nodiscard]] bool all_are_routed() const {
        return std::ranges::all_of(own_, [this](const auto& each) {
            const auto told = decode_metadata(announced_.at(each.first));
            return told->applications == each.second && told->conditions.empty();
        });
    }
    std::size_t upstreams_max = 0;  ///< That the original has ever seen.

  private:
    void announce(const std::string& name) {
        AnnouncementExtras remarks;
        const auto own = applications_for_the_original(own_.at(name), {});
        for (const auto& hidden : nodes_.at(name).hide(own)) {
            remarks.hidden.push_back(hidden.application);
        }
        const auto encoded = encode_metadata(Role::Backend, own_.at(name), remarks);
        if (std::exchange(announced_[name], encoded->bytes) != encoded->bytes) {
            news_.push_back(name);
        }
        upstreams_max = std::max(upstreams_max, upstreams().size());
    }
    void settle() {
        for (int round = 0; !news_.empty(); ++round) {
            ASSERT_LT(round, 20) << "it never ends";
            for (const std::string& source : std::exchange(news_, {})) {
                for (auto& [name, node] : nodes_) {
                    if (node.handle_event(event(source, announced_.at(source)))) announce(name);
                }
            }
        }
    }

    std::map<std::string, GoBalancers> nodes_;
    std::map<std::string, std::vector<Application>> own_;
    std::map<std::string, Bytes> announced_;
    std::vector<std::string> news_;
};

using Ports = std::vector<std::uint16_t>;

TEST(GoBalancers, never_see_two_ports_of_one_application) {
    Backends backends;
    backends.serve("b", shop(8080));
    backends.serve("c", shop(8080));
    EXPECT_EQ(backends.upstreams(), Ports{8080});
    backends.serve("a", shop(8081));
    EXPECT_EQ(backends.upstreams(), Ports{8080}) << "the one that comes later is hidden";
    EXPECT_TRUE(backends.all_are_routed());
    EXPECT_EQ(backends.upstreams_max, 1U);
}

TEST(GoBalancers, follow_a_port_that_changes_host_by_host) {
    Backends backends;
    for (const char* const name : {"a", "b", "c"}) backends.serve(name, shop(8080));
    for (const char* const name : {"a", "b", "c"}) {
        backends.serve(name, shop(8081));
        EXPECT_EQ(backends.upstreams().size(), 1U) << name;
    }
    EXPECT_EQ(backends.upstreams(), Ports{8081});
    EXPECT_EQ(backends.upstreams_max, 1U);
}

TEST(GoBalancers, see_a_hidden_backend_when_the_others_are_gone) {
    Backends backends;
    backends.serve("a", shop(8080));
    backends.serve("b", shop(8081));
    backends.serve("c", shop(8082));
    backends.stop("a");
    EXPECT_EQ(backends.upstreams(), Ports{8081});
    EXPECT_TRUE(backends.all_are_routed());
}

TEST(GoBalancers, are_stopped_by_other_domains_as_well) {
    GoBalancers node("b");
    const auto balancer = encode_metadata(Role::LoadBalancer, {});
    const auto other = encode_metadata(Role::Backend, {shop(8080, "old.example")});
    node.remember("lb", balancer->bytes);
    node.remember("a", other->bytes);
    EXPECT_EQ(node.hide({shop(8080)}),
              (std::vector<GoBalancers::Hidden>{{*Name::parse("shop"), "lb", "a"}}));
    EXPECT_TRUE(node.hide({shop(8080, "old.example")}).empty());
}

TEST(GoBalancers, that_are_gone_leave_nothing_hidden) {
    Backends ours(false);
    ours.serve("a", shop(8080));
    ours.serve("b", shop(8081));
    EXPECT_EQ(ours.upstreams(), (Ports{8080, 8081}));

    Backends backends;
    backends.serve("a", shop(8080));
    backends.serve("b", shop(8081));
    backends.stop("lb");
    EXPECT_EQ(backends.upstreams(), (Ports{8080, 8081}));
}

}  // namespace
}  // namespace scrimp::service
