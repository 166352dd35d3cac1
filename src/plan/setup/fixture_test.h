// Builds the options and facts for the tests of the setup planner.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "plan/setup/planner.h"
#include "text/json_writer.h"

namespace scrimp::plan::setup_test {

inline Endpoint ip(const std::string& text, std::uint16_t port = 0) {
    return *parse_ip(text, port);
}

inline SetupInterface nic(const char* name, const std::string& address, bool is_virtual = false) {
    return {.name = name, .address = ip(address), .prefix = 24, .is_virtual = is_virtual};
}

inline wire::Keyring keyring(int filler) {
    wire::Keyring keys;
    EXPECT_TRUE(keys.add(Bytes(32, static_cast<std::byte>(filler))));
    return keys;
}

inline std::string private_key(int filler) {
    return service::make_private_key([filler](std::span<std::byte> bytes) {
        std::ranges::fill(bytes, static_cast<std::byte>(filler));
    });
}

inline SetupSeed fixed_seed(const char* address) {
    return {.entry = {{"provider", "manual"}, {"provider-config", {{"ip", address}}}}};
}

inline SetupSeed store_seed() {
    return {.entry = {{"provider", "dns"}, {"provider-config", {{"name", "lb.example"}}}}};
}

/// A machine on which `setup` has never run. Its only address is 10.0.0.5.
struct Machine {
    SetupOptions options{};
    SetupFacts facts{};

    explicit Machine(bool is_balancer) {
        options.is_balancer = is_balancer;
        facts.new_file = MainFile(Json{{"layout", "packaged"}});
        facts.unix_now = 1000;
        facts.interfaces = std::vector{nic("eth0", "10.0.0.5")};
        facts.proxy = {"nginx", "nginx", "/nginx.log", {"/nginx.log", "/caddy.log"}};
        facts.keyring = {.path = "/keyring", .generated = keyring(1)};
        facts.tunnel.generated_key = private_key(1);
    }

    void has_interfaces(std::vector<SetupInterface> all) { facts.interfaces = std::move(all); }

    /// Applies the plan, and resets the flags and the answers for the next run.
    void set_up() {
        const Result<SetupPlan> plan = plan_setup(options, facts);
        ASSERT_TRUE(plan) << plan.error().message;
        facts.file = plan->file;
        facts.file_exists = facts.keyring.exists = true;
        if (plan->keys) facts.keyring.keys = *plan->keys;
        if (!plan->tunnel.private_key.empty())
            facts.tunnel.stored_key = service::public_key_of(plan->tunnel.private_key);
        facts.tunnel.generated_key = private_key(2);
        options = {.is_balancer = options.is_balancer};
        facts.invitation.reset();
        facts.grant.reset();
        facts.seeds.clear();
    }

    /// Edits the file by hand, with a JSON merge patch.
    void edit(const char* patch) {
        Json content = facts.file.json();
        content.merge_patch(*parse_json(patch));
        facts.file = MainFile(content);
    }

    /// Adds an invitation from the balancer lb1, and that balancer's response.
    SetupGrant& invite(const wire::Keyring& keys = keyring(7), const char* from = "10.0.0.1") {
        facts.invitation =
            SetupInvitation{.content = {.id = 1,
                                        .expires = 2000,
                                        .secret = service::invitation_secret(keys, 1, 2000)},
                            .balancers = {fixed_seed(from)}};
        facts.grant = SetupGrant{.balancer = "lb1",
                                 .keys = keys,
                                 .seeds = {fixed_seed(from)},
                                 .settings = {.value = {{"gossip-profile", nullptr}}},
                                 .seen_at = ip("10.0.0.5"),
                                 .answered_at = ip(from, 9999)};
        return *facts.grant;
    }

    void use_seeds(const std::vector<SetupSeed>& seeds) {
        options.has_seeds = true;
        facts.seeds = seeds;
    }
};

inline std::string report_of(const std::vector<SetupNote>& notes) {
    std::string text;
    for (const SetupNote& note : notes)
        text += (note.is_warning ? "warning" : note.topic) + ": " + note.text + "\n";
    return text;
}

inline void expect_text(const std::string& text, const std::string& part) {
    EXPECT_NE(text.find(part), std::string::npos) << "'" << part << "' is not in: " << text;
}

struct Case {
    const char* name;
    std::function<void(Machine&)> arrange;
    /// Maps JSON pointers to the expected values in the planned file. Null means absent.
    std::string file = "{}";
    std::string report{};  ///< A part of the report.
    std::string error{};   ///< A part of the error. Empty if the plan must succeed.
};

inline void expect_plans(bool is_balancer, const std::vector<Case>& cases) {
    for (const Case& each : cases) {
        SCOPED_TRACE(each.name);
        Machine machine(is_balancer);
        each.arrange(machine);
        const Result<SetupPlan> plan = plan_setup(machine.options, machine.facts);
        EXPECT_EQ(plan.has_value(), each.error.empty()) << (plan ? "" : plan.error().message);
        if (!plan) {
            expect_text(plan.error().message, each.error);
            continue;
        }
        expect_text(report_of(plan->notes), each.report);
        const Json expected = parse_json(each.file).value();
        for (const auto& [pointer, value] : expected.items()) {
            const Json found = plan->file.json().value(Json::json_pointer(pointer), Json());
            EXPECT_EQ(json_text(found), json_text(value)) << pointer;
        }
    }
}

}  // namespace scrimp::plan::setup_test
