#include "service/sites/openings.h"

#include <gtest/gtest.h>

#include "service/routing/registry_fixture_test.h"

namespace scrimp::service {
namespace {

Application shop_with(Options options, std::string_view name = "shop") {
    return {.name = *Name::parse(name),
            .listen_port = 443,
            .application_port = 8080,
            .domains = {*Domain::parse("shop.example")},
            .options = SharedOptions(std::move(options))};
}

class Openings : public testing::Test {
  protected:
    Texts announce(const std::string& member, const std::vector<Application>& applications,
                   const Conditions& conditions = {}) {
        cluster_.tell(
            Change::Updated, member,
            encode_metadata(Role::Backend, applications, {.conditions = conditions})->bytes);
        return reported();
    }
    Texts crash(const std::string& member) {
        cluster_.tell(Change::Failed, member, {});
        return reported();
    }
    Texts reported() {
        const Registry& registry = cluster_.registry;
        Texts texts;
        for (const Opening& each :
             watch_.handle_table(registry.table().routes, registry.plan().closed_guards,
                                 registry.members().views(), changes_)) {
            texts.push_back(opening_text(each));
        }
        return texts;
    }

    const std::vector<Network> office_ = {*parse_network("10.0.0.0/8")};
    const Application open_ = shop_with({});
    const Application guarded_ = shop_with({.allow = office_});
    const Texts opened_by_b1_ = {
        "shop.example loses allow by a change on b1, and is open to everybody"};
    Hearing cluster_;
    SiteMemory changes_;
    OpeningWatch watch_;
};

TEST_F(Openings, name_the_machine_that_drops_the_last_guard) {
    EXPECT_EQ(announce("b1", {guarded_}), Texts{});
    EXPECT_EQ(announce("b2", {guarded_}), Texts{});
    EXPECT_EQ(announce("b2", {open_}), Texts{});
    EXPECT_EQ(announce("b1", {open_}), opened_by_b1_);
    EXPECT_EQ(reported(), Texts{});
}

TEST_F(Openings, name_the_author_of_an_explicit_change_instead_of_the_backends_that_follow_it) {
    announce("b2", {guarded_});
    ASSERT_TRUE(changes_.merge(std::vector<OptionChange>{
        {.application = open_, .key = "allow", .machine = "b1", .writer = "w", .version = 1}}));
    EXPECT_EQ(announce("b2", {open_}), opened_by_b1_);
}

TEST_F(Openings, tell_a_wider_guard_from_a_lost_one) {
    announce("b1", {shop_with({.allow = office_, .deny = {*parse_network("10.1.0.0/16")}})});
    EXPECT_EQ(announce("b1", {shop_with({.allow = {*parse_network("0.0.0.0/0")}})}),
              Texts{"shop.example loses deny and admits other clients (allow) by a change on b1"});
    EXPECT_EQ(announce("b1", {guarded_}), Texts{});
}

TEST_F(Openings, include_a_guard_that_went_while_the_site_was_closed) {
    const Conditions out = {{open_.name, {Availability::Maintenance, ""}}};
    announce("b1", {guarded_});
    EXPECT_EQ(announce("b1", {open_}, out), Texts{});
    EXPECT_EQ(announce("b1", {open_}), opened_by_b1_);
    announce("b1", {guarded_});
    EXPECT_EQ(crash("b1"), Texts{});
    EXPECT_EQ(announce("b1", {open_}), opened_by_b1_);
}

TEST_F(Openings, include_a_new_path_within_a_guarded_site) {
    announce("b1", {shop_with({.paths = {"/"}, .allow = office_})});
    EXPECT_EQ(announce("b2", {shop_with({.paths = {"/api"}}, "api")}),
              Texts{"shop.example/api loses allow by a change on b2, and is open to everybody"});
}

TEST_F(Openings, blame_no_backend_for_a_release) {
    announce("b1", {guarded_});
    announce("b2", {open_});
    EXPECT_EQ(announce("b1", {}), Texts{});
    EXPECT_TRUE(cluster_.registry.release(cluster_.now, "shop"));
    EXPECT_EQ(
        reported(),
        Texts{"shop.example loses allow by a change on a balancer, and is open to everybody"});
}

TEST_F(Openings, do_not_take_the_guard_of_a_path_for_that_of_its_site) {
    const std::vector both = {open_, shop_with({.paths = {"/admin"}, .allow = office_})};
    announce("b1", both);
    EXPECT_EQ(announce("b1", both, {{open_.name, {Availability::Draining, ""}}}), Texts{});
    EXPECT_EQ(announce("b1", both), Texts{});
}

}  // namespace
}  // namespace scrimp::service
