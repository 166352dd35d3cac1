// The tunnel in the plan of `scrimplb setup`, its peers, and the check of its handshakes.
#include "plan/setup/tunnel.h"

#include "plan/setup/fixture_test.h"
#include "plan/setup/handshakes.h"
#include "plan/setup/tunnel_peers.h"

namespace scrimp::plan::setup_test {
namespace {

service::TunnelOffer offer(const char* network = "10.71.0.0/16") {
    return {*parse_network(network), {ip("203.0.113.1", 51820)}};
}

std::string public_key(int filler) {
    return service::public_key_of(private_key(filler));
}

/// Expects the tunnel address of this key as the bind address.
std::string bound_to_key(int filler, const char* network = "10.71.0.0/16") {
    const Endpoint address = service::tunnel_address(public_key(filler), *parse_network(network));
    return json_text({{"/bind-address", address.ip_text()},
                      {"/tunnel/public-key", public_key(filler)},
                      {"/tunnel/network", network}});
}

void on_vps(Machine& machine) {
    machine.has_interfaces({nic("eth0", "203.0.113.5")});
    machine.options.tunnel = true;
}

void with_hostname(Machine& machine, const char* resolved) {
    on_vps(machine);
    machine.options.tunnel_endpoint = Endpoint();
    machine.options.tunnel_hostname = "vps.example.com";
    machine.facts.tunnel.resolved = std::vector{ip(resolved)};
}

void behind_router(Machine& machine) {
    SetupGrant& grant = machine.invite();
    grant.tunnel = offer();
    grant.seen_at = ip("198.51.100.7");
}

TEST(TunnelPlanner, configures_a_balancer) {
    const std::vector<Case> cases{
        {"only a public address", on_vps, bound_to_key(1), "(the tunnel)\n"},
        {"the private address stays the node's",
         [](Machine& m) {
             m.facts.interfaces->push_back(nic("eth1", "203.0.113.5"));
             m.facts.tunnel.free_port = 51821;
             m.options.tunnel = true;
         },
         R"({"/bind-address": "10.0.0.5", "/tunnel/endpoint": "203.0.113.5:51821"})"},
        {"no public address", [](Machine& m) { m.options.tunnel = true; }, "", "",
         "--tunnel-endpoint"},
        {"public IPv6 beside translated IPv4",
         [](Machine& m) {
             m.facts.interfaces->push_back(nic("eth0", "2001:db8::1"));
             m.options.tunnel = true;
         },
         "", "", "has a public IPv4 address"},
        {"a new endpoint keeps the port and the MTU",
         [](Machine& m) {
             m.options.tunnel_endpoint = ip("203.0.113.5", 4000);
             m.set_up();
             m.edit(R"({"tunnel": {"mtu": 1180}})");
             m.options.tunnel_endpoint = ip("203.0.113.9");
         },
         R"({"/tunnel/endpoint": "203.0.113.9:4000", "/tunnel/mtu": 1180})"},
        {"a DNS name", [](Machine& m) { with_hostname(m, "203.0.113.5"); },
         R"({"/tunnel/endpoint": "203.0.113.5:51820", "/tunnel/hostname": "vps.example.com"})"},
        {"a new DNS name that does not resolve",
         [](Machine& m) {
             with_hostname(m, "203.0.113.5");
             m.facts.tunnel.resolved = fail("Host not found");
         },
         "", "", "cannot resolve vps.example.com"},
        {"a repeated run while DNS fails",
         [](Machine& m) {
             with_hostname(m, "203.0.113.5");
             m.set_up();
             m.facts.tunnel.resolved = fail("Host not found");
         },
         R"({"/tunnel/endpoint": "203.0.113.5:51820", "/tunnel/hostname": "vps.example.com"})",
         "warning: cannot resolve"},
        {"a repeated run with a wrong DNS response",
         [](Machine& m) {
             with_hostname(m, "203.0.113.5");
             m.set_up();
             m.facts.tunnel.resolved = std::vector{ip("192.0.2.1")};
         },
         R"({"/tunnel/endpoint": "203.0.113.5:51820"})", "correct the DNS record"},
        {"a repeated run keeps the key",
         [](Machine& m) {
             on_vps(m);
             m.set_up();
         },
         bound_to_key(1)},
        {"a lone balancer leaves loopback",
         [](Machine& m) {
             m.has_interfaces({nic("eth0", "203.0.113.5")});
             m.set_up();
             m.options.tunnel = true;
         },
         bound_to_key(2)},
        {"the public address has changed",
         [](Machine& m) {
             on_vps(m);
             m.set_up();
             m.has_interfaces({nic("eth0", "203.0.113.9")});
         },
         R"({"/tunnel/endpoint": "203.0.113.5:51820"})",
         "warning: the tunnel endpoint is 203.0.113.5"},
        {"a missing key file",
         [](Machine& m) {
             on_vps(m);
             m.set_up();
             m.facts.tunnel.stored_key.reset();
         },
         bound_to_key(2)},
        {"a corrupt key file",
         [](Machine& m) {
             on_vps(m);
             m.set_up();
             m.facts.tunnel.stored_key = Result<std::string>(fail("corrupt"));
         },
         "", "", "corrupt"},
        {"the default network is in use",
         [](Machine& m) {
             on_vps(m);
             m.facts.interfaces->push_back(nic("br0", "10.71.0.1", true));
         },
         bound_to_key(1, "10.249.0.0/16")},
        {"all networks are in use",
         [](Machine& m) {
             on_vps(m);
             for (const char* const used : {"10.71.0.1", "10.249.0.1", "172.29.0.1"})
                 m.facts.interfaces->push_back(nic("br0", used, true));
         },
         "", "", "all networks that the tunnel can use are already in use"},
        {"the tunnel's own interface is no conflict",
         [](Machine& m) {
             on_vps(m);
             m.set_up();
             m.facts.interfaces->push_back(nic("scrimplb0", "10.71.0.1", true));
         },
         bound_to_key(1)},
        {"a nearby balancer without a public address",
         [](Machine& m) { m.invite().tunnel = offer(); }, R"({"/tunnel": null})",
         "no tunnel: no interface"},
        {"a remote balancer without a public address", behind_router, "", "", "--tunnel-endpoint"},
        {"a remote balancer",
         [](Machine& m) {
             behind_router(m);
             m.facts.interfaces->push_back(nic("eth1", "203.0.113.5"));
         },
         bound_to_key(1)},
        {"the inviting balancer has no tunnel",
         [](Machine& m) {
             on_vps(m);
             m.invite();
         },
         "", "", "no balancer has offered a tunnel"},
    };
    expect_plans(true, cases);
}

TEST(TunnelPlanner, configures_a_backend) {
    const std::string no_tunnel = R"({"/tunnel": null, "/bind-address": null})";
    const std::vector<Case> cases{
        {"a shared private network", [](Machine& m) { m.invite().tunnel = offer(); }, no_tunnel},
        {"--tunnel",
         [](Machine& m) {
             m.invite().tunnel = offer();
             m.options.tunnel = true;
         },
         bound_to_key(1)},
        {"NAT", behind_router, bound_to_key(1)},
        {"a public balancer",
         [](Machine& m) { m.invite(keyring(7), "203.0.113.1").tunnel = offer(); }, bound_to_key(1)},
        {"a response from a private tunnel endpoint",
         [](Machine& m) {
             m.invite().tunnel = service::TunnelOffer{offer().network, {ip("10.0.0.1", 9999)}};
         },
         bound_to_key(1)},
        {"no offer",
         [](Machine& m) {
             m.invite();
             m.options.tunnel = true;
         },
         "", "", "no balancer has offered"},
        {"an offer from its own cluster",
         [](Machine& m) {
             m.invite();
             m.set_up();
             m.options.tunnel = true;
             m.facts.tunnel.cluster_offer = offer();
         },
         bound_to_key(2)},
        {"a container",
         [](Machine& m) {
             behind_router(m);
             m.options.runs = true;
         },
         "", "", "which is not supported in a container"},
        {"an address in the tunnel's network",
         [](Machine& m) {
             behind_router(m);
             m.facts.interfaces->push_back(nic("br0", "10.71.0.1"));
         },
         "", "", "br0 has an address in it"},
        {"--address leaves the tunnel",
         [](Machine& m) {
             behind_router(m);
             m.set_up();
             m.options.address = "eth0";
         },
         R"({"/tunnel": null, "/bind-address": "10.0.0.5"})"},
        {"--address with --tunnel",
         [](Machine& m) {
             m.invite();
             m.options = {.address = "eth0", .tunnel = true};
         },
         "", "", "leave out --address"},
        {"another cluster",
         [](Machine& m) {
             behind_router(m);
             m.set_up();
             m.invite(keyring(8));
             m.options.force = true;
         },
         no_tunnel},
        {"another network",
         [](Machine& m) {
             behind_router(m);
             m.set_up();
             m.invite().tunnel = offer("10.249.0.0/16");
         },
         bound_to_key(2, "10.249.0.0/16")},
        {"a rejected key",
         [](Machine& m) {
             behind_router(m);
             m.set_up();
             m.facts.tunnel.is_key_rejected = true;
         },
         bound_to_key(2)},
    };
    expect_plans(false, cases);
}

TEST(TunnelPlanner, asks_its_own_cluster_only_without_an_offer) {
    Machine machine(false);
    EXPECT_FALSE(needs_tunnel_offer({.tunnel = true}, machine.facts));
    machine.invite();
    machine.set_up();
    EXPECT_TRUE(needs_tunnel_offer({.tunnel = true}, machine.facts));
    EXPECT_FALSE(needs_tunnel_offer({}, machine.facts));
    EXPECT_FALSE(needs_tunnel_offer({.address = "eth0", .tunnel = true}, machine.facts));
    machine.invite().tunnel = offer();
    EXPECT_FALSE(needs_tunnel_offer({.tunnel = true}, machine.facts));
}

TEST(TunnelPlanner, registers_with_the_other_balancers_only) {
    Machine machine(true);
    on_vps(machine);
    machine.invite().tunnel = offer();
    machine.facts.grant->tunnel->endpoints.push_back(ip("203.0.113.5", 51820));
    EXPECT_EQ(plan_setup(machine.options, machine.facts)->tunnel.balancers, offer().endpoints);
}

TEST(TunnelPlanner, knows_whether_the_run_changes_what_peers_depend_on) {
    const auto changes_identity = [](const std::function<void(Machine&)>& change) {
        Machine machine(true);
        on_vps(machine);
        machine.set_up();
        change(machine);
        return plan_setup(machine.options, machine.facts).value().tunnel.changes_identity;
    };
    EXPECT_FALSE(changes_identity([](Machine& m) { m.options.email = "me@example.com"; }));
    EXPECT_FALSE(
        changes_identity([](Machine& m) { m.options.tunnel_endpoint = ip("203.0.113.5"); }));
    EXPECT_TRUE(
        changes_identity([](Machine& m) { m.options.tunnel_endpoint = ip("203.0.113.9"); }));
    EXPECT_TRUE(changes_identity([](Machine& m) { m.facts.tunnel.stored_key.reset(); }));
    EXPECT_TRUE(changes_identity(
        [](Machine& m) { m.facts.tunnel.cluster_offer = offer("10.249.0.0/16"); }));
}

TEST(TunnelPeerList, is_rewritten_only_if_it_changes) {
    using Peers = std::vector<service::TunnelPeer>;
    const TunnelPlan fresh;
    const TunnelPlan kept{.keeps_peers = true};
    TunnelPeerFacts facts{.network = offer().network,
                          .public_key = public_key(1),
                          .node_name = "lb2",
                          .gossip = ip("10.0.0.5", 9999),
                          .unix_now = 1000};
    EXPECT_FALSE(own_tunnel_peer(fresh, facts).gossip) << "a backend announces no address";
    facts.endpoint = ip("203.0.113.5", 51820);
    const service::TunnelPeer own = own_tunnel_peer(fresh, facts);
    EXPECT_EQ(own.gossip, facts.gossip);

    const Peers received{{.key = public_key(2), .name = "home", .version = 1}};
    facts.stored = tunnel_peers_to_store(fresh, facts, received).value();
    EXPECT_EQ(facts.stored.size(), 2U);
    EXPECT_FALSE(tunnel_peers_to_store(kept, facts, received));
    EXPECT_FALSE(tunnel_peers_to_store(kept, facts, std::nullopt));
    EXPECT_TRUE(tunnel_peers_to_store(fresh, facts, std::nullopt) == Peers{own});
    facts.gossip.reset();
    EXPECT_TRUE(own_tunnel_peer(kept, facts) == own) << "the stored address is kept";
}

TEST(TunnelHandshakes, fail_only_if_the_run_may_have_cut_a_machine_off) {
    struct Row {
        const char* name;
        bool changes_identity;
        admin::TunnelPeerRow peer;
        swim::State state;
        bool passes;
        std::string text{};
    };
    const admin::TunnelPeerRow backend{.name = "home", .address = "10.71.0.2"};
    admin::TunnelPeerRow connected = backend;
    connected.handshake_age = 3;
    admin::TunnelPeerRow silent = connected;
    silent.is_silent = true;
    admin::TunnelPeerRow balancer = backend;
    balancer.endpoint = "203.0.113.1:51820";
    using enum swim::State;
    const std::vector<Row> rows{
        {"connected", true, connected, Alive, true},
        {"switched off", false, backend, Dead, true, "from home, which may be switched off"},
        {"left behind", true, backend, Dead, false, "no handshake has come from home. If"},
        {"alive without a handshake", false, backend, Alive, false, "with a new invitation"},
        {"alive but silent", false, silent, Suspect, false, "with a new invitation"},
        {"an offline balancer", true, balancer, Dead, true},
    };
    for (const Row& row : rows) {
        SCOPED_TRACE(row.name);
        const std::vector<admin::MemberRow> members{
            {.address = "10.71.0.2:9999", .state = row.state}, {.address = "10.71.0.22:9999"}};
        const Result<std::string> result = check_tunnel_handshakes(
            {.changes_identity = row.changes_identity}, {.peers = {row.peer}}, members);
        EXPECT_EQ(result.has_value(), row.passes);
        const std::string text = result ? *result : result.error().message;
        EXPECT_EQ(text.empty(), row.text.empty());
        expect_text(text, row.text);
    }
}

}  // namespace
}  // namespace scrimp::plan::setup_test
