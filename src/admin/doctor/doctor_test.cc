#include "admin/doctor/doctor.h"

#include <gtest/gtest.h>

#include "admin/doctor/checks.h"
#include "problems/catalogue.h"
#include "problems/cluster_kinds.h"
#include "text/json.h"

namespace scrimp::admin {
namespace {

Endpoint at(const char* text) {
    return parse_endpoint(text).value();
}

bool says(const Diagnosis& diagnosis, std::string_view words) {
    return (diagnosis.found + " | " + diagnosis.remedy).find(words) != std::string::npos;
}

/// The one that is not well; there must be one and no other.
Diagnosis fault_in(const Diagnoses& diagnoses) {
    Diagnosis fault;
    int faults = 0;
    for (const Diagnosis& each : diagnoses) {
        if (each.verdict == Verdict::Ok) continue;
        fault = each;
        ++faults;
    }
    EXPECT_EQ(faults, 1);
    return fault;
}

TEST(Doctor, tells_people_and_programs_the_same) {
    const DoctorView view{
        .version = "1.2.3",
        .file = "scrimp.json",
        .diagnoses = {{"clock", Verdict::Ok, "the clock is synchronised"},
                      {"http-port", Verdict::Problem, "port 80 is held by a\nb", "stop it"}}};
    EXPECT_EQ(doctor_text(view),
              "ok       clock      the clock is synchronised\n"
              "problem  http-port  port 80 is held by a\\x0ab\n"
              "                    -> stop it\n"
              "1 problem, 0 warnings, 1 ok\n");
    const auto json = parse_json(doctor_json(view));
    ASSERT_TRUE(json);
    EXPECT_EQ((*json)["verdict"], "problem");
    EXPECT_EQ((*json)["checks"][1]["check"], "http-port");
    EXPECT_EQ((*json)["checks"][1]["remedy"], "stop it");
}

TEST(Doctor, is_as_worried_as_its_heaviest_finding) {
    EXPECT_EQ(worst_of({}), Verdict::Ok);
    EXPECT_EQ(worst_of({{"a", Verdict::Unknown}, {"b", Verdict::Ok}}), Verdict::Unknown);
    EXPECT_EQ(worst_of({{"a", Verdict::Problem}, {"b", Verdict::Warning}}), Verdict::Problem);
}

TEST(DoctorPorts, know_which_addresses_are_in_each_others_way) {
    EXPECT_TRUE(collide(at("0.0.0.0:80"), at("10.0.0.1:80")));
    EXPECT_TRUE(collide(at("10.0.0.1:80"), at("[::]:80")));
    EXPECT_FALSE(collide(at("0.0.0.0:80"), at("[fd00::1]:80")));
    EXPECT_FALSE(collide(at("10.0.0.2:80"), at("10.0.0.1:80")));
    EXPECT_FALSE(collide(at("0.0.0.0:80"), at("0.0.0.0:81")));
}

TEST(DoctorPorts, find_who_holds_the_port_of_gossip) {
    GossipPortFacts facts{.bind = at("10.0.0.1:9999"),
                          .listeners = {{at("10.0.0.2:9999"), true, 7, "other"}}};
    EXPECT_EQ(judge_gossip_port(facts).verdict, Verdict::Ok);
    facts.listeners.push_back({at("0.0.0.0:9999"), true, 8, "nc"});
    const Diagnosis held = judge_gossip_port(facts);
    EXPECT_EQ(held.verdict, Verdict::Problem);
    EXPECT_TRUE(says(held, "UDP at 10.0.0.1:9999 is held by nc (process 8)")) << held.found;
    facts.listeners.back() = {at("0.0.0.0:9999"), true};
    EXPECT_EQ(judge_gossip_port(facts).verdict, Verdict::Unknown);
}

TEST(DoctorPorts, know_the_node_that_runs) {
    GossipPortFacts facts{.bind = at("10.0.0.1:9999"),
                          .listeners = {{at("10.0.0.1:9999"), true, 7, "scrimplb"},
                                        {at("10.0.0.1:9999"), false, 7, "scrimplb"}},
                          .node_answers = true,
                          .node_process = 7};
    EXPECT_TRUE(says(judge_gossip_port(facts), "the node listens"));
    facts.bind.port = 9998;
    const Diagnosis changed = judge_gossip_port(facts);
    EXPECT_EQ(changed.verdict, Verdict::Warning);
    EXPECT_TRUE(says(changed, "restart"));
}

TEST(DoctorPorts, find_who_is_in_the_proxys_way) {
    ProxyPortFacts facts{.proxy = "nginx",
                         .http_port = 80,
                         .https_port = 443,
                         .listeners = {{at("0.0.0.0:80"), false, 5, "apache2"},
                                       {at("0.0.0.0:443"), false, 6, "nginx"},
                                       {at("0.0.0.0:443"), true, 9, "quic"}},
                         .proxy_runs = true,
                         .node_answers = true};
    const Diagnosis taken = fault_in(judge_proxy_ports(facts));
    EXPECT_EQ(taken.check, "http-port");
    EXPECT_EQ(taken.verdict, Verdict::Problem);
    EXPECT_TRUE(says(taken, "apache2 (process 5)"));

    facts.listeners.erase(facts.listeners.begin());
    EXPECT_TRUE(says(fault_in(judge_proxy_ports(facts)), "does not listen on port 80"));
    facts.node_answers = false;
    EXPECT_EQ(worst_of(judge_proxy_ports(facts)), Verdict::Ok) << "nothing was to be served yet";
}

TEST(DoctorFirewall, believes_packets_and_nothing_else) {
    FirewallFacts facts{};
    EXPECT_EQ(judge_firewall(facts).verdict, Verdict::Unknown);
    facts = {.surveyed = true, .gossip_port = 9999};
    EXPECT_TRUE(says(judge_firewall(facts), "no other machine has joined"));
    facts.reached = 2;
    EXPECT_EQ(judge_firewall(facts).verdict, Verdict::Ok);
    facts.silent = {"b3"};
    EXPECT_EQ(judge_firewall(facts).verdict, Verdict::Unknown);
    EXPECT_TRUE(says(judge_firewall(facts), "b3"));
    facts.blocked = {"b2 (UDP)"};
    const Diagnosis closed = judge_firewall(facts);
    EXPECT_EQ(closed.verdict, Verdict::Problem);
    EXPECT_TRUE(says(closed, "b2 (UDP)")) << closed.found;
    EXPECT_TRUE(says(closed, "port 9999")) << closed.remedy;
}

TEST(DoctorProxy, finds_what_is_missing) {
    ProxyFacts facts{.name = "nginx",
                     .target = "/etc/nginx/conf.d/scrimplb.conf",
                     .main = "/etc/nginx/nginx.conf",
                     .reads_target = true,
                     .include_remedy = "include it"};
    EXPECT_TRUE(says(fault_in(judge_proxy(facts)), "nginx is not installed"));
    facts.version = "1.22.1";
    EXPECT_EQ(worst_of(judge_proxy(facts)), Verdict::Ok);
    facts.missing_modules = {"http_v2_module"};
    EXPECT_TRUE(says(fault_in(judge_proxy(facts)), "built without http_v2_module"));
    facts.missing_modules.clear();
    facts.reads_target = false;
    EXPECT_TRUE(says(fault_in(judge_proxy(facts)), "include it"));
    facts.is_told = true;
    EXPECT_EQ(fault_in(judge_proxy(facts)).verdict, Verdict::Warning);
    facts.reads_target = true;
    facts.conflicts = {{"default-site", Verdict::Problem, "another default server", "remove it"}};
    EXPECT_TRUE(says(fault_in(judge_proxy(facts)), "remove it"));
    facts.conflicts.clear();
    facts.bounds_old_workers = false;
    EXPECT_EQ(fault_in(judge_proxy(facts)).verdict, Verdict::Warning);
    facts.bounds_old_workers = true;
    facts.ending_connections = "nginx closes connections";
    EXPECT_TRUE(says(fault_in(judge_proxy(facts)), "nginx closes connections"));
}

TEST(DoctorProxy, compares_versions_by_their_numbers) {
    EXPECT_TRUE(is_older("2.4.22", "2.6"));
    EXPECT_FALSE(is_older("2.10", "2.6"));
    EXPECT_FALSE(is_older("2.6.12-1", "2.6"));
    EXPECT_FALSE(is_older("2.6", ""));
}

TEST(DoctorFiles, tell_who_may_not_write_where) {
    FolderFacts folder{
        .path = "/var/lib/x", .exists = true, .is_writable = true, .user = "scrimplb"};
    EXPECT_EQ(judge_folder("state-dir", folder, "").verdict, Verdict::Ok);
    folder.is_writable = false;
    folder.path = "/etc/nginx/conf.d";
    EXPECT_FALSE(says(judge_folder("target", folder, ""), "chown"));
    folder.path = "/var/lib/scrimplb";
    EXPECT_TRUE(says(judge_folder("state-dir", folder, ""), "chown scrimplb /var/lib/scrimplb"));
    folder.exists = false;
    EXPECT_TRUE(says(judge_folder("state-dir", folder, ""), "is not there"));
    EXPECT_TRUE(says(judge_folder("state-dir", {}, "there is none"), "there is none"));
    EXPECT_TRUE(says(judge_helper({.socket = "/run/a.sock"}), "systemctl enable"));
    EXPECT_TRUE(says(judge_helper({.socket = "/run/a.sock", .exists = true}), "SocketGroup="));
}

TEST(DoctorFiles, want_gossip_encrypted_where_the_internet_reaches_it) {
    EXPECT_EQ(judge_keyring({}).verdict, Verdict::Ok);
    const KeyringFacts open{.public_address = "203.0.113.9"};
    EXPECT_EQ(judge_keyring(open).verdict, Verdict::Warning);
    EXPECT_TRUE(says(judge_keyring(open), "203.0.113.9"));
    const KeyringFacts balancer{.public_address = "203.0.113.9", .refuses_public_members = true};
    EXPECT_TRUE(says(judge_keyring(balancer), "members from other public networks are refused"));
    const KeyringFacts closed{.public_address = "203.0.113.9", .allowed_networks = {"10.0.0.0/8"}};
    EXPECT_EQ(judge_keyring(closed).verdict, Verdict::Ok);
    EXPECT_TRUE(says(judge_keyring(closed), "10.0.0.0/8"));
    EXPECT_EQ(judge_keyring({.path = "k", .fault = "others may read it"}).verdict,
              Verdict::Problem);
}

TEST(DoctorFiles, watch_the_end_of_a_certificate) {
    constexpr std::int64_t day = 24 * 3600;
    CertificateFacts facts{
        .chain_path = "c.pem", .not_after = 60 * day, .now = 0, .domains = {"a.test"}};
    EXPECT_EQ(judge_certificate(facts).verdict, Verdict::Ok);
    facts.missing_issuer = "Example CA 3";
    EXPECT_EQ(judge_certificate(facts).verdict, Verdict::Warning);
    EXPECT_TRUE(says(judge_certificate(facts), "its issuer, Example CA 3"));
    facts.now = 50 * day;
    EXPECT_EQ(judge_certificate(facts).verdict, Verdict::Warning);
    facts.now = 60 * day;
    EXPECT_EQ(judge_certificate(facts).verdict, Verdict::Problem);
    facts.is_hidden = true;
    EXPECT_EQ(judge_certificate(facts).verdict, Verdict::Unknown);
}

TEST(DoctorHost, judges_the_machine) {
    EXPECT_EQ(judge_clock(true).verdict, Verdict::Ok);
    EXPECT_EQ(judge_clock(false).verdict, Verdict::Warning);
    EXPECT_EQ(judge_clock({}).verdict, Verdict::Unknown);
    EXPECT_EQ(worst_of(judge_resources({.memory_bytes = 1 << 30, .files_max = 4096})), Verdict::Ok);
    EXPECT_EQ(fault_in(judge_resources({.memory_bytes = 1 << 20, .files_max = 4096})).check,
              "memory");
    EXPECT_EQ(fault_in(judge_resources({.memory_bytes = 1 << 30, .files_max = 1024})).check,
              "open-files");
    EXPECT_TRUE(judge_ipv6({}).empty()) << "nobody needs it";
    const std::vector<std::string> needed = {"bind-address is fd00::7"};
    EXPECT_EQ(worst_of(judge_ipv6({needed, true})), Verdict::Ok);
    EXPECT_EQ(worst_of(judge_ipv6({needed, false})), Verdict::Problem);
}

TEST(DoctorHost, wants_somebody_to_start_the_node_again) {
    UnitFacts unit;
    EXPECT_EQ(judge_unit(unit).verdict, Verdict::Ok) << "no systemd, no unit";
    unit.is_systemd = true;
    EXPECT_EQ(judge_unit(unit).verdict, Verdict::Ok) << "no node, no unit";
    unit.node_answers = true;
    EXPECT_EQ(judge_unit(unit).verdict, Verdict::Warning);
    unit.is_loaded = unit.is_for_file = true;
    EXPECT_TRUE(says(judge_unit(unit), "systemctl start"));
    unit.is_active = true;
    EXPECT_TRUE(says(judge_unit(unit), "systemctl enable"));
    unit.is_enabled = true;
    EXPECT_EQ(judge_unit(unit).verdict, Verdict::Ok);
}

TEST(DoctorCluster, passes_on_what_configuration_and_node_say) {
    EXPECT_EQ(judge_configuration("f", true, {}, {}).size(), 1u);
    EXPECT_EQ(judge_configuration("f", true, {"f: a: x", "f: b: y"}, {}).size(), 2u);
    EXPECT_EQ(worst_of(judge_configuration("f", true, {}, {"hm"})), Verdict::Warning);

    using Answer = NodeFacts::Answer;
    NodeFacts node{.socket = "/s", .version = "1", .own_version = "1"};
    EXPECT_EQ(worst_of(judge_node(node)), Verdict::Ok);
    node.answer = Answer::Left;
    EXPECT_EQ(worst_of(judge_node(node)), Verdict::Warning);
    node.answer = Answer::Denied;
    EXPECT_EQ(worst_of(judge_node(node)), Verdict::Unknown);
    node.answer = Answer::Yes;
    EXPECT_EQ(worst_of(judge_node(node)), Verdict::Ok);
    node.own_version = "2";
    EXPECT_TRUE(says(fault_in(judge_node(node)), "restart"));
    node.own_version = "1";
    node.problems = {{{&problems::unclassified, "", "nobody serves shop."}}};
    EXPECT_TRUE(says(fault_in(judge_node(node)), "nobody serves shop"));
}

TEST(DoctorCluster, shows_each_root_cause_once_and_points_to_the_troubleshooting_page) {
    NodeFacts node{.answer = NodeFacts::Answer::Yes, .socket = "admin.sock"};
    node.problems = {{{&problems::machine_offline, "home", "home is offline.", "A; b (c; d)."},
                      ProblemSeverity::Error,
                      "2 sites are down: a, b."},
                     {{&problems::tunnel_mtu, "vps", "Too large.", "Lower it."}},
                     {{&problems::tunnel_mtu, "vps", "Only a note."}, ProblemSeverity::Note}};
    const Diagnoses found = judge_node(node);
    EXPECT_EQ(found,
              (Diagnoses{{"site", Verdict::Problem, "2 sites are down: a, b. home is offline.",
                          "A; b (c; d).", "machine-offline"},
                         {"node", Verdict::Warning, "Too large.", "Lower it.", "tunnel-mtu"}}));
    EXPECT_NE(doctor_text({.diagnoses = found}).find("troubleshooting.md"), std::string::npos);
    EXPECT_EQ((*parse_json(doctor_json({.diagnoses = found})))["checks"][0]["code"],
              "machine-offline");
}

TEST(DoctorCluster, misses_a_balancer_in_its_own_seeds) {
    SeedFacts seeds{.provider = "s3",
                    .seeds = 2,
                    .load_balancer = true,
                    .publishes = true,
                    .has_ours = true,
                    .our_age_seconds = 200,
                    .node_answers = true};
    EXPECT_TRUE(says(judge_seeds(seeds), "this node's address, published 3 min ago"))
        << judge_seeds(seeds).found;
    seeds.has_ours = false;
    EXPECT_EQ(judge_seeds(seeds).verdict, Verdict::Problem);
    seeds.node_answers = false;
    EXPECT_EQ(judge_seeds(seeds).verdict, Verdict::Ok);
    seeds.write_fault = "read-only";
    EXPECT_TRUE(says(judge_seeds(seeds), "read-only"));
    EXPECT_EQ(judge_seeds({.provider = "file", .seeds = 0}).verdict, Verdict::Warning);
    EXPECT_EQ(judge_seeds({.provider = "file", .seeds = 1}).verdict, Verdict::Ok);
    EXPECT_EQ(judge_seeds({.provider = "file", .fault = "no"}).verdict, Verdict::Problem);
}

TEST(DoctorCluster, asks_where_others_reach_the_node) {
    EXPECT_EQ(judge_address({.address = "10.0.0.1:9999"}).verdict, Verdict::Ok);
    EXPECT_EQ(judge_address({.resolver = "ec2", .address = "10.0.0.1:9999"}).verdict, Verdict::Ok);
    EXPECT_TRUE(says(judge_address({.resolver = "ec2", .fault = "no answer"}), "no answer"));
}

}  // namespace
}  // namespace scrimp::admin
