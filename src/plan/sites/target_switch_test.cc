#include "plan/sites/target_switch.h"

#include "plan/sites/machine_test.h"
#include "plan/sites/set.h"

namespace scrimp::plan {
namespace {

using service::CheckKind;
using CheckNames = std::vector<std::string>;

std::string shop_text(int port, const std::string& members = "") {
    return "{'domains':['a.x'],'application-port':" + std::to_string(port) +
           (members.empty() ? "" : ",") + members + "}";
}

service::Application shop_at(int port, const std::string& members = "") {
    return tests::application_of(tests::json_of(shop_text(port, members)));
}

CheckNames names_of_checks(const std::string& members, std::optional<service::Check> check) {
    CheckNames names;
    for (const TargetCheck& each :
         checks_for_switch({{shop_at(80)}, {shop_at(81, members), std::move(check)}}))
        names.insert(names.end(), each.name);
    return names;
}

TEST(TargetSwitch, always_tests_the_new_port_itself) {
    const service::Check tcp{.port = 81};
    const service::Check http{.kind = CheckKind::Http, .port = 81, .path = "/up"};
    const service::Check exec{.kind = CheckKind::Exec, .command = {"true"}};
    const std::string request = "a test request (GET /)";
    const std::string connection = "a connection test";
    EXPECT_EQ(names_of_checks("", tcp), CheckNames{request});
    EXPECT_EQ(names_of_checks("", std::nullopt), CheckNames{request});
    EXPECT_EQ(names_of_checks("", http), (CheckNames{"the health check (GET /up)", request}));
    EXPECT_EQ(names_of_checks("'paths':['/api']", tcp), CheckNames{request});
    EXPECT_EQ(names_of_checks("'paths':['/api'],'strip-prefix':true", tcp), CheckNames{request});
    EXPECT_EQ(names_of_checks("'proxy-protocol':true,'protocol':'tcp'", tcp),
              CheckNames{connection});
    EXPECT_EQ(names_of_checks("'protocol':'tcp'", exec),
              (CheckNames{connection, "the health check (exec)"}));
    EXPECT_EQ(names_of_checks("'protocol':'tcp'", service::Check{.port = 90}),
              (CheckNames{connection, "the health check (tcp)"}));
    EXPECT_EQ(
        names_of_checks("'protocol':'grpc'", service::Check{.kind = CheckKind::Grpc, .port = 81}),
        CheckNames{"the health check (grpc)"});
    EXPECT_EQ(names_of_checks("'protocol':'udp'", std::nullopt), CheckNames{});
}

TEST(TargetSwitch, warns_of_a_check_that_may_stay_with_the_old_version) {
    const auto warning = [](const service::Check& before, const service::Check& after) {
        return stale_check_warning({{shop_at(80), before}, {shop_at(81), after}});
    };
    const service::Check exec{.kind = CheckKind::Exec, .command = {"probe"}};
    EXPECT_EQ(warning({.port = 80}, {.port = 81}), "");
    EXPECT_NE(warning({.port = 90}, {.port = 90}).find("uses port 90"), std::string::npos);
    EXPECT_NE(warning(exec, exec).find("runs probe"), std::string::npos);
    const service::Check own_port{.port = 90};
    EXPECT_EQ(stale_check_warning({{shop_at(80), own_port},
                                   {shop_at(80, "'application-host':'10.0.0.7'"), own_port}}),
              "");
}

TEST(TargetSwitch, moves_a_check_that_names_the_port_of_the_application) {
    for (const int port : {80, 90}) {
        const auto check = [](int number) {
            return "'health-check':{'port':" + std::to_string(number) + "}";
        };
        tests::expect_plan(plan_set({tests::site_of("a.x"), tests::target_of("81")},
                                    tests::machine_with({{"a", shop_text(80, check(port))}})),
                           {{"a", shop_text(81, check(port == 80 ? 81 : 90))}});
    }
}

TEST(TargetSwitch, finds_the_applications_that_still_need_the_old_target) {
    const auto users = [](const service::Application& after, const std::string& other) {
        const MachineFacts machine = tests::machine_with({{"a", shop_text(80)}, {"b", other}});
        const std::vector<TargetSwitch> switches{{{shop_at(80)}, {after}}};
        return remaining_users(switches, machine.applications, machine.network);
    };
    using Users = std::set<std::string>;
    EXPECT_EQ(users(shop_at(81), shop_text(82, "'name':'b'")), Users{});
    EXPECT_EQ(users(shop_at(81), shop_text(80, "'name':'b','application-host':'127.0.0.1'")),
              Users{"b"});
    EXPECT_EQ(users(shop_at(81), shop_text(80, "'name':'b','application-host':'10.0.0.7'")),
              Users{});
    EXPECT_EQ(users(shop_at(81), shop_text(80, "'name':'b','protocol':'udp'")), Users{});
    EXPECT_EQ(users(shop_at(80, "'application-host':'127.0.0.1'"), shop_text(82, "'name':'b'")),
              Users{"a.x"});
}

TEST(TargetSwitch, pairs_only_the_targets_that_change) {
    const std::vector before{shop_at(80), shop_at(81)};
    const std::vector after{shop_at(82), shop_at(80)};
    const auto pairs = switched_instances(before, after);
    ASSERT_EQ(pairs.size(), 1U);
    EXPECT_EQ(pairs[0].first->application_port, 81);
    EXPECT_EQ(pairs[0].second->application_port, 82);
    EXPECT_TRUE(switched_instances(before, std::vector{shop_at(81), shop_at(80)}).empty());
}

}  // namespace
}  // namespace scrimp::plan
