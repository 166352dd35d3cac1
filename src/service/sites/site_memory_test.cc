#include "service/sites/site_memory.h"

#include <gtest/gtest.h>

#include "text/json.h"

namespace scrimp::service {
namespace {

/// Builds a table while b2 is the only member, and announces `application`.
void hear_b2(SiteMemory& memory, const Application& application, bool is_current) {
    const std::string member = "b2";
    const SiteMemory::Present present{
        .now = 100,
        .announced = {{&member, &application, is_current, false}},
        .is_member = [&member](const std::string& name) { return name == member; },
        .would_announce = [](const std::string&, const Application&) { return false; },
        .guards_name = [](const std::string&) { return false; }};
    memory.update(present);
    std::vector<SiteMemory::AnnouncedRule> rules;
    for (RuleRecord& rule : own_rules(present.announced.front(), false))
        rules.push_back({present.announced.front(), std::move(rule)});
    memory.record_rules(present, std::move(rules));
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

TEST(SiteMemory, adds_the_twin_of_a_newer_guard_only_together_with_that_guard) {
    const Application shared = parse_application(Json::parse(R"({"name": "blog",
        "domains": ["blog.example"], "listen-port": "443", "application-port": "80",
        "protocol": "http", "share": ["gran:0123456789abcdef0123456789abcdef"]})"))
                                   .value();
    SiteMemory first;
    hear_b2(first, shared, true);
    SiteRecords records = first.records();
    ASSERT_EQ(std::erase_if(records.rules, [](auto& it) { return it.key == unreadable_rule; }), 1U);

    SiteMemory second;
    second.merge(records, [](const std::string&) { return true; });
    hear_b2(second, shared, true);
    ASSERT_EQ(second.records().rules.size(), 1U);
    EXPECT_EQ(second.records().rules.front().key, "share");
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

TEST(SiteMemory, evicts_the_oldest_unguarded_sites_when_machines_keep_changing) {
    const auto site_of = [](const std::string& domain) {
        Json json = Json::parse(R"({"name": "blog", "listen-port": "443", "application-port": "80",
            "protocol": "http", "deny": ["192.0.2.0/24"]})");
        json["domains"] = Json::array({domain});
        return parse_application(json).value();
    };
    SiteMemory memory;
    const std::vector guarded{site_of("a.example"), site_of("b.example")};
    for (const Application& site : guarded) {
        memory.merge({.sites = {{site, 1, 1, false, {"home"}}}, .rules = rules_of(site, false)},
                     [](const std::string&) { return false; });
    }
    constexpr auto machines = static_cast<std::int64_t>(remembered_sites_max) + 1000;
    for (std::int64_t second = 2; second < machines; ++second) {
        const std::string name = "spot" + std::to_string(second);
        memory.add({site_of(name + ".example"), second, second, false, {name}});
    }
    for (const Application& site : guarded)
        EXPECT_TRUE(memory.at(SiteKey::first_of(site)).has_rule());
    const std::vector<SiteRecord> kept = memory.records().sites;
    EXPECT_LE(kept.size(), remembered_sites_max);
    EXPECT_GT(kept.size(), remembered_sites_max - 1000);
    EXPECT_EQ(std::ranges::count_if(kept, [](const auto& each) { return each.since < 1000; }), 2);
}

TEST(SiteMemory, does_not_evict_a_rule_that_protects_a_backend) {
    Application site = parse_application(Json::parse(R"({"name": "blog",
        "domains": ["blog.example"], "listen-port": "443", "application-port": "80",
        "protocol": "http", "deny": ["192.0.2.0/24"]})"))
                           .value();
    SiteRecords records;
    for (std::size_t number = 0; number < remembered_sites_max; ++number) {
        site.domains = {Domain::parse("s" + std::to_string(number) + ".example").value()};
        records.rules.push_back(rules_of(site, false).at(0));
    }
    site.domains = {Domain::parse("z.example").value()};
    records.rules.emplace_back(rules_of(site, false).at(0)).dependents = {"b2"};
    SiteMemory memory;
    memory.merge(records, [](const std::string&) { return false; });
    EXPECT_LT(memory.sites().size(), remembered_sites_max);
    EXPECT_TRUE(memory.at(SiteKey::first_of(site)).has_rule());
}

}  // namespace
}  // namespace scrimp::service
