#include "service/sites/login_findings.h"

#include <gtest/gtest.h>

#include "service/routing/registry_fixture_test.h"
#include "service/routing/stored_routing.h"
#include "service/sites/login_watch.h"

namespace scrimp::service {
namespace {

Application named_site(const std::string& name, Options options = {}) {
    return {.name = *Name::parse(name),
            .listen_port = 443,
            .application_port = 8080,
            .domains = {*Domain::parse(name + ".example")},
            .options = SharedOptions(std::move(options))};
}

class ClosedLogin : public testing::Test {
  protected:
    ClosedLogin() { announce(Change::Joined, {shop_, named_site("sso")}); }

    void announce(Change change, const std::vector<Application>& applications) {
        metadata_ = encode_metadata(Role::Backend, applications)->bytes;
        balancer_->tell(change, "b1", metadata_);
    }
    void check(bool is_allowed) {
        balancer_->now += 1s;
        balancer_->registry.update(balancer_->now, [&](RoutingFacts& facts) {
            return note_login_check(facts.ledger.logins, login_sites(shop_).at(0), is_allowed);
        });
        balancer_->settle();
    }
    /// Restores a new registry from the text of a snapshot.
    void restart(const RoutingMemory& memory) {
        RoutingMemory read;
        const auto members = parse_snapshot(
            render_snapshot({{"b1", *parse_ip("10.0.0.1", 9999), metadata_}}, memory), &read);
        balancer_ = std::make_unique<Hearing>();
        balancer_->registry.restore(balancer_->now, members.value(), read);
        balancer_->tell(Change::Joined, "b1", metadata_);
    }
    [[nodiscard]] bool is_closed() const {
        const Route& route = balancer_->registry.table().routes.at(0);
        EXPECT_EQ(route.application.name, shop_.name);
        return route.lacks_login;
    }

    const Application shop_ = named_site("shop", {.forward_auth = ForwardAuth{"sso", "/check"}});
    Bytes metadata_;
    std::unique_ptr<Hearing> balancer_ = std::make_unique<Hearing>();
};

TEST_F(ClosedLogin, lasts_until_the_service_rejects_a_request) {
    EXPECT_FALSE(is_closed());
    check(true);
    EXPECT_TRUE(is_closed());
    restart(routing_memory(balancer_->registry.facts(), balancer_->registry.table()));
    EXPECT_TRUE(is_closed());
    announce(Change::Updated, {shop_});
    announce(Change::Updated, {shop_, named_site("sso")});
    EXPECT_TRUE(is_closed());
    check(false);
    EXPECT_FALSE(is_closed());
}

TEST_F(ClosedLogin, ends_when_the_owner_turns_the_check_off) {
    check(true);
    Application open = shop_;
    open.options = open.options.edited([](Options& each) { each.auth_check = auth_check_off; });
    announce(Change::Updated, {open, named_site("sso")});
    EXPECT_FALSE(is_closed());
    EXPECT_TRUE(balancer_->registry.facts().ledger.logins.empty());
}

TEST_F(ClosedLogin, spares_a_site_from_before_the_upgrade_until_its_service_rejects_a_request) {
    restart({});
    check(true);
    restart(routing_memory(balancer_->registry.facts(), balancer_->registry.table()));
    check(true);
    EXPECT_FALSE(is_closed());
    check(false);
    restart(routing_memory(balancer_->registry.facts(), balancer_->registry.table()));
    check(true);
    EXPECT_TRUE(is_closed());
}

}  // namespace
}  // namespace scrimp::service
