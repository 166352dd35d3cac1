#include "app/backend/backend.h"

#include <gtest/gtest.h>

#include <utility>

#include "service/queries/list_fixture_test.h"

namespace scrimp::app {
namespace {

using Texts = std::vector<std::string>;

service::Application shop(const service::Options& options) {
    return {.name = *service::Name::parse("shop"),
            .listen_port = 443,
            .application_port = 8080,
            .protocol = service::Protocol::Http,
            .domains = {*service::Domain::parse("shop.example")},
            .options = service::SharedOptions(options)};
}

const service::Options with_policy{.hsts = false, .auth_check = "/a"};

class EarlierBalancersTest : public testing::Test {
  protected:
    void meet(const std::string& name, const std::string& announced,
              swim::Change change = swim::Change::Joined) {
        balancers_.handle_event(
            service::event_of(change, name, "10.0.0.1", service::pack(announced)));
    }
    Texts take() { return std::exchange(lines_, {}); }

    Texts lines_;
    EarlierBalancers balancers_{
        {shop(with_policy)},
        [this](const std::string&, const std::string& line) { lines_.push_back(line); }};
};

TEST_F(EarlierBalancersTest, are_named_with_what_they_ignore) {
    meet("new", R"({"type":"load-balancer","scrimplb":10})");
    meet("b2", R"({"type":"backend"})");
    EXPECT_EQ(take(), Texts{});
    meet("old", R"({"type":"load-balancer","scrimplb":8})");
    EXPECT_EQ(take(), Texts{}) << "it is reported as outdated instead";
    meet("go", R"({"type":"load-balancer"})");
    EXPECT_EQ(take(), Texts{"the balancer go runs the original Scrimp LB and ignores options of "
                            "'shop' (hsts, auth-check); install this version there"});
}

TEST_F(EarlierBalancersTest, have_warnings_for_commands_until_they_are_upgraded) {
    meet("old", R"({"type":"load-balancer"})");
    const std::vector changed = {shop(with_policy)};
    EXPECT_EQ(balancers_.warnings(changed).size(), 1U);
    EXPECT_EQ(balancers_.warnings(changed), take());
    EXPECT_EQ(balancers_.warnings({shop({})}), Texts{});
    EXPECT_EQ(balancers_.warnings(changed, Texts{"shop"}).size(), 1U);
    EXPECT_EQ(balancers_.warnings(changed, Texts{"blog"}), Texts{});
    meet("old", R"({"type":"load-balancer","scrimplb":10})");
    EXPECT_EQ(balancers_.warnings(changed), Texts{});
}

TEST_F(EarlierBalancersTest, are_named_once_until_something_changes) {
    const std::string old = R"({"type":"load-balancer"})";
    meet("old", old);
    meet("old", old, swim::Change::Suspected);
    EXPECT_EQ(take().size(), 1U);
    balancers_.set_applications({shop(with_policy)});
    balancers_.set_applications({shop({})});
    EXPECT_EQ(take(), Texts{});
    balancers_.set_applications({shop(with_policy)});
    EXPECT_EQ(take().size(), 1U);
    meet("old", old, swim::Change::Left);
    balancers_.set_applications({});
    balancers_.set_applications({shop(with_policy)});
    EXPECT_EQ(take(), Texts{});
}

}  // namespace
}  // namespace scrimp::app
