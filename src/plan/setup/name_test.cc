#include "plan/setup/name.h"

#include "plan/setup/fixture_test.h"

namespace scrimp::plan::setup_test {
namespace {

/// A machine called "home" at 10.0.0.5, with an invitation to a cluster that has these names.
Machine invited_home(std::vector<service::UsedName> used) {
    Machine machine(false);
    machine.invite();
    machine.facts.names = {
        .host = "home",
        .generate = [](const std::string& taken, const Endpoint&) { return taken + "-x"; },
        .used = std::move(used)};
    return machine;
}

/// The planned name and the report, or the error.
std::string planned_name(const Machine& machine) {
    const Result<SetupPlan> plan = plan_setup(machine.options, machine.facts);
    return plan ? "[" + plan->name + "] " + report_of(plan->notes) : plan.error().message;
}

const service::UsedName online_home{"home", ip("10.0.0.9", 9999), true};
const service::UsedName offline_home{"home", ip("10.0.0.9", 9999), false};

TEST(SetupName, keeps_a_free_name_and_replaces_a_used_one) {
    expect_text(planned_name(invited_home({{"lb1"}})), "[]");
    expect_text(planned_name(invited_home({online_home})), "[home-x]");
    expect_text(planned_name(invited_home({online_home, {"home-x"}})), "[home-x-x]");
    expect_text(planned_name(invited_home({{"home"}})), "[home-x]");
}

TEST(SetupName, takes_the_name_of_an_offline_machine_only_on_request) {
    Machine machine = invited_home({offline_home});
    EXPECT_TRUE(name_question(machine.options, machine.facts));
    expect_text(planned_name(machine), "[home-x]");
    expect_text(planned_name(machine), "--replace");
    machine.facts.names.replace_answer = "Y";
    expect_text(planned_name(machine), "[]");
    machine.facts.names.replace_answer = "";
    machine.options.replaces = true;
    EXPECT_FALSE(name_question(machine.options, machine.facts));
    expect_text(planned_name(machine), "[]");
    machine.facts.names.used = {online_home};
    expect_text(planned_name(machine), "and it is online");
}

TEST(SetupName, a_machine_at_the_same_address_is_a_reinstallation) {
    Machine machine = invited_home({{"home", ip("10.0.0.5", 9999), true}});
    EXPECT_FALSE(name_question(machine.options, machine.facts));
    expect_text(planned_name(machine), "[]");
    // Behind the tunnel, the address is in another LAN.
    machine.options.tunnel = true;
    machine.facts.grant->tunnel = {*parse_network("10.71.0.0/16"), {ip("203.0.113.5", 51820)}};
    expect_text(planned_name(machine), "[home-x]");
}

TEST(SetupName, a_member_keeps_its_name_until_it_replaces_the_offline_machine) {
    Machine machine = invited_home({offline_home});
    machine.set_up();
    machine.facts.names.generated = "home-x";
    machine.facts.names.used.push_back({"home-x", ip("10.0.0.77", 9999), true});
    expect_text(planned_name(machine), "[]");
    machine.options.replaces = true;
    expect_text(planned_name(machine), "[home]");
    machine.facts.names.used[0].is_online = true;
    expect_text(planned_name(machine), "and it is online");
}

TEST(SetupName, a_configured_name_is_never_changed) {
    Machine machine = invited_home({online_home});
    machine.facts.file = machine.facts.new_file;
    machine.edit(R"({"node-name": "home"})");
    expect_text(planned_name(machine), "Change or remove node-name");
    machine.facts.names.used = {offline_home};
    expect_text(planned_name(machine), "Change or remove node-name");
    machine.options.replaces = true;
    expect_text(planned_name(machine), "[]");
}

}  // namespace
}  // namespace scrimp::plan::setup_test
