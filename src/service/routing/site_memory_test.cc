#include "service/routing/site_memory.h"

#include <gtest/gtest.h>

#include "text/json.h"

namespace scrimp::service {
namespace {

/// Builds a table while b2 is the only member, and announces `application`.
void hear_b2(SiteMemory& memory, const Application& application, bool is_current) {
    const std::string member = "b2";
    const SiteMemory::Announced announced{&member, &application, is_current, false};
    const SiteMemory::Present present{
        .now = 100,
        .announced = {&announced, 1},
        .is_member = [&member](const std::string& name) { return name == member; },
        .would_announce = [](const std::string&, const Application&) { return false; },
        .guards_name = [](const std::string&) { return false; }};
    memory.update(present);
    memory.record_rules(present, {.routes = {{application, {}}}});
}

TEST(SiteMemory, takes_no_remembered_announcement_for_newer_than_the_record_of_a_peer) {
    const Application guarded = parse_application(Json::parse(R"({"name": "blog",
        "domains": ["blog.example"], "listen-port": "443", "application-port": "80",
        "protocol": "http", "deny": ["192.0.2.0/24"]})"))
                                    .value();
    Application plain = guarded;
    plain.options = {};
    SiteRecords of_peer{.rules = rules_of(guarded, false)};
    RuleRecord& rule = of_peer.rules.at(0);
    rule.version = 50'000;
    rule.holders["b1"] = {"its digest"};
    rule.dependents = {"b2"};

    SiteMemory memory;
    ASSERT_TRUE(memory.merge(of_peer, [](const std::string&) { return false; }));
    hear_b2(memory, guarded, false);
    hear_b2(memory, plain, true);
    std::vector<std::string> kept;
    memory.visit_gaps([&kept](const RuleRecord& each) { kept.push_back(each.key); });
    EXPECT_EQ(kept, std::vector<std::string>{"deny"});
}

TEST(SiteMemory, a_release_replaces_what_a_peer_recorded_earlier_in_the_same_second) {
    const Application blog = parse_application(Json::parse(R"({"name": "blog",
        "domains": ["blog.example"], "listen-port": "443", "application-port": "80",
        "protocol": "http", "deny": ["192.0.2.0/24"]})"))
                                 .value();
    const auto is_member = [](const std::string&) { return false; };
    const auto memory_of_departure_at = [&](std::int64_t second) {
        SiteRecords records{.sites = {{blog, second * versions_per_second, second}},
                            .rules = rules_of(blog, false)};
        records.rules.at(0).version = second * versions_per_second;
        SiteMemory memory;
        memory.merge(records, is_member);
        return memory;
    };
    SiteMemory first = memory_of_departure_at(99);
    SiteMemory second = memory_of_departure_at(100);

    ASSERT_TRUE(first.release(100, "blog"));
    EXPECT_FALSE(first.merge(second.records(), is_member));
    EXPECT_TRUE(second.merge(first.records(), is_member));
    for (const SiteMemory* const memory : {&first, &second}) {
        EXPECT_TRUE(memory->records().sites.at(0).has_ended);
        EXPECT_TRUE(memory->records().rules.at(0).is_withdrawn);
    }
}

}  // namespace
}  // namespace scrimp::service
