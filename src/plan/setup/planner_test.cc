// The role, the proxy and the cluster in the plan of `scrimplb setup`.
#include "plan/setup/planner.h"

#include "plan/setup/cluster.h"
#include "plan/setup/containers.h"
#include "plan/setup/fixture_test.h"

namespace scrimp::plan::setup_test {
namespace {

TEST(SetupPlanner, creates_a_cluster_on_the_first_balancer) {
    const Machine machine(true);
    const SetupPlan plan = plan_setup(machine.options, machine.facts).value();
    EXPECT_EQ(json_text(plan.file.json()), json_text(*parse_json(R"({
        "layout": "packaged", "lb": true, "bind-address": "10.0.0.5",
        "load-balancer-config": {"access-log": "/nginx.log", "automatic-https": {}}})")));
    EXPECT_TRUE(plan.keys == keyring(1));
    EXPECT_FALSE(plan.joins);
    EXPECT_EQ(report_of(plan.notes),
              "proxy: nginx\naddress: 10.0.0.5 (eth0); --address chooses another\n");
}

TEST(SetupPlanner, changes_nothing_on_a_repeated_run) {
    for (const bool is_balancer : {true, false}) {
        Machine machine(is_balancer);
        if (!is_balancer) machine.invite();
        machine.set_up();
        machine.edit(R"({"name": "mine", "load-balancer-config":
                         {"access-log": null, "automatic-https": null}})");
        const SetupPlan plan = plan_setup(machine.options, machine.facts).value();
        EXPECT_EQ(json_text(plan.file.json()), json_text(machine.facts.file.json()));
        EXPECT_FALSE(plan.keys);
        EXPECT_EQ(plan.joins, !is_balancer);
    }
}

TEST(SetupPlanner, applies_the_flags_of_a_balancer) {
    const auto install_caddy = [](Machine& m) {
        m.facts.proxy.name = "caddy";
        m.facts.proxy.access_log = "/caddy.log";
    };
    const std::vector<Case> cases{
        {"another proxy",
         [&](Machine& m) {
             m.set_up();
             install_caddy(m);
         },
         R"({"/load-balancer-config/generator": "caddy",
             "/load-balancer-config/access-log": "/caddy.log"})",
         "proxy: caddy"},
        {"another proxy keeps a custom log",
         [&](Machine& m) {
             m.set_up();
             m.edit(R"({"load-balancer-config": {"access-log": "/my.log"}})");
             install_caddy(m);
         },
         R"({"/load-balancer-config/access-log": "/my.log"})"},
        {"email",
         [](Machine& m) {
             m.set_up();
             m.options.email = "me@example.com";
         },
         R"({"/load-balancer-config/automatic-https": {"email": "me@example.com"}})"},
        {"public DNS is replaced, not merged",
         [](Machine& m) {
             m.set_up();
             m.edit(R"({"load-balancer-config": {"public-dns": {"ttl": 5}}})");
             EXPECT_TRUE(m.facts.file.public_dns().value.contains("ttl"));
             m.facts.public_dns = SetupSection{.value = {{"zone", "example.com"}}};
         },
         R"({"/load-balancer-config/public-dns": {"zone": "example.com"}})"},
        {"a file without a layout is replaced",
         [](Machine& m) { m.edit(R"({"lb": "yes", "name": "old"})"); },
         R"({"/name": null, "/lb": true})"},
        {"an unreadable keyring is not replaced", [](Machine& m) { m.facts.keyring.exists = true; },
         "", "", "the keyring was not read"},
        {"a role change",
         [](Machine& m) {
             m.set_up();
             m.options.is_balancer = false;
         },
         "", "", "is set up as a balancer"},
        {"a forced role change",
         [](Machine& m) {
             m.set_up();
             m.options = {.force = true};
             m.invite(keyring(1));
         },
         R"({"/lb": null, "/load-balancer-config": null, "/bind-address": null})"},
    };
    expect_plans(true, cases);
}

TEST(SetupPlanner, joins_a_cluster) {
    const std::vector<Case> cases{
        {"an invitation", [](Machine& m) { m.invite().settings.value["gossip-profile"] = "wan"; },
         R"({"/provider": "manual", "/provider-config/ip": "10.0.0.1", "/gossip-profile": "wan"})",
         "invitation: accepted by lb1\n"},
        {"a cluster without encryption", [](Machine& m) { m.invite({}); },
         R"({"/gossip-config/keyring-file": ""})", "does not encrypt gossip"},
        {"the same invitation again",
         [](Machine& m) {
             m.invite();
             m.set_up();
             m.invite();
             m.facts.grant.reset();
         },
         R"({"/provider-config/ip": "10.0.0.1"})", "not needed"},
        {"a moved balancer replaces only fixed addresses",
         [](Machine& m) {
             m.invite().seeds.push_back(store_seed());
             m.set_up();
             m.edit(R"({"gossip-profile": "wan"})");
             m.invite(keyring(7), "10.0.0.2").seeds.push_back(store_seed());
         },
         R"({"/providers/0/provider": "dns", "/providers/1/provider-config/ip": "10.0.0.2",
                "/providers/2": null, "/gossip-profile": "wan"})",
         "uses from now on"},
        {"another cluster",
         [](Machine& m) {
             m.invite();
             m.set_up();
             m.invite(keyring(8));
         },
         "", "", "its gossip key differs from that of lb1"},
        {"another cluster with --force",
         [](Machine& m) {
             m.invite();
             m.set_up();
             m.edit(R"({"gossip-profile": "wan"})");
             m.invite(keyring(8), "10.0.0.2");
             m.options.force = true;
         },
         R"({"/provider-config/ip": "10.0.0.2", "/gossip-profile": null})"},
        {"--seeds overrides the invitation",
         [](Machine& m) {
             m.invite();
             m.use_seeds({store_seed()});
         },
         R"({"/provider": "dns"})"},
        {"--seeds without a keyring", [](Machine& m) { m.use_seeds({store_seed()}); }, "", "",
         "there is no /keyring"},
        {"--print needs no keyring",
         [](Machine& m) {
             m.use_seeds({store_seed(), fixed_seed("10.0.0.1")});
             m.options.print_only = true;
         },
         R"({"/provider": null, "/providers/1/provider": "manual"})"},
        {"a role change",
         [](Machine& m) {
             m.invite();
             m.set_up();
             m.options.is_balancer = true;
         },
         "", "", "is set up as a backend"},
    };
    expect_plans(false, cases);
}

TEST(SetupPlanner, replaces_the_keys_only_if_they_differ) {
    Machine machine(true);
    machine.invite();
    EXPECT_TRUE(plan_setup(machine.options, machine.facts)->keys == keyring(7));
    EXPECT_TRUE(plan_setup(machine.options, machine.facts)->joins);
    machine.facts.keyring.keys = keyring(7);
    EXPECT_FALSE(plan_setup(machine.options, machine.facts)->keys);
}

TEST(SetupInvitations, are_requested_only_when_a_machine_must_join) {
    using enum SetupInvitationNeed;
    Machine joined(false);
    joined.invite();
    joined.set_up();
    Machine alone(true);
    alone.set_up();
    EXPECT_EQ(invitation_need({}, {}), Required);
    EXPECT_EQ(invitation_need({.has_seeds = true}, {}), None);
    EXPECT_EQ(invitation_need({}, joined.facts), Optional);
    EXPECT_EQ(invitation_need({.is_balancer = true}, {}), None);
    EXPECT_EQ(invitation_need({.is_balancer = true, .joins = true}, alone.facts), Required);
}

TEST(SetupInvitations, are_redeemed_only_if_they_bring_something_new) {
    struct Row {
        int key;
        const char* balancer;
        std::int64_t now;
        bool force;
        bool is_redeemed;
    };
    for (const Row& row :
         {Row{7, "10.0.0.1", 1000, false, false}, Row{7, "10.0.0.1", 1000, true, true},
          Row{7, "10.0.0.2", 1000, false, true}, Row{7, "10.0.0.2", 2000, false, false},
          Row{8, "10.0.0.1", 2000, false, true}}) {
        Machine machine(false);
        machine.invite();
        machine.set_up();
        EXPECT_FALSE(needs_grant(machine.options, machine.facts));
        machine.invite(keyring(row.key), row.balancer);
        machine.facts.unix_now = row.now;
        machine.options.force = row.force;
        EXPECT_EQ(needs_grant(machine.options, machine.facts), row.is_redeemed)
            << row.key << " " << row.balancer << " " << row.now;
    }
}

TEST(SetupContainerUnits, start_only_with_the_flag_or_consent) {
    struct Row {
        SetupOptions options;
        bool has_docker;
        bool has_podman;
        const char* answer;
        bool asks;
        std::vector<std::string> units{};
        std::string report{};
    };
    const std::string unit = "scrimplb-containers";
    const std::string declined = " are not served; --containers turns that on\n";
    const std::vector<Row> rows{
        {{}, false, false, "", false},
        {{}, true, true, "Yes", true, {unit}},
        {{}, false, true, "y", true, {"podman.socket", unit}},
        {{}, true, false, "", true, {}, "containers: of Docker" + declined},
        {{}, false, true, "no", true, {}, "containers: of Podman" + declined},
        {{.serves_containers = true}, false, false, "", false, {unit}},
        {{.serves_containers = false}, true, false, "", false},
        {{.print_only = true}, true, false, "", false},
        {{.runs = true}, true, false, "", false},
    };
    for (const Row& row : rows) {
        SCOPED_TRACE(&row - rows.data());
        SetupFacts facts{.has_docker = row.has_docker,
                         .has_podman = row.has_podman,
                         .container_answer = row.answer};
        EXPECT_EQ(container_question(row.options, facts).has_value(), row.asks);
        EXPECT_EQ(plan_containers(row.options, facts).units, row.units);
        EXPECT_EQ(report_of(plan_containers(row.options, facts).notes), row.report);
        facts.file = Machine(false).facts.new_file;
        EXPECT_FALSE(container_question(row.options, facts)) << "a repeated run does not ask";
    }
}

}  // namespace
}  // namespace scrimp::plan::setup_test
