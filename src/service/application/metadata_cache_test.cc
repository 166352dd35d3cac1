#include "service/application/metadata_cache.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace scrimp::service {
namespace {

std::vector<Application> numbered_sites(int count) {
    std::vector<Application> sites;
    sites.reserve(static_cast<std::size_t>(count));
    for (int i = 0; i < count; ++i) {
        const std::string name = "s" + std::to_string(i) + ".example.com";
        sites.push_back({.name = *Name::parse(name),
                         .listen_port = 443,
                         .application_port = 8080,
                         .domains = {*Domain::parse(name)}});
    }
    return sites;
}

TEST(MetadataCache, encodes_two_alternating_announcements_once_each) {
    MetadataCache cache;
    for (int round = 0; round < 3; ++round) {
        ASSERT_TRUE(cache.encode(Role::LoadBalancer, numbered_sites(200), {}));
        ASSERT_TRUE(cache.encode(Role::LoadBalancer, numbered_sites(199), {}));
    }
    EXPECT_EQ(cache.misses(), 2U);
}

TEST(MetadataCache, notices_a_change_of_any_input) {
    MetadataCache cache;
    Role role = Role::Backend;
    std::vector<Application> sites = numbered_sites(200);
    AnnouncementExtras extras;
    const auto expect_fresh = [&] {
        const EncodedMetadata cached = cache.encode(role, sites, extras).value();
        const EncodedMetadata fresh = encode_metadata(role, sites, extras).value();
        EXPECT_EQ(cached.bytes, fresh.bytes);
        EXPECT_EQ(cached.list_text, fresh.list_text);
    };
    expect_fresh();
    sites.back().options = SharedOptions(Options{.paths = {"/api/"}});
    expect_fresh();
    sites.front().name = *Name::parse("S0.example.com");
    expect_fresh();
    extras.conditions.push_back({sites.back().name, {Availability::Draining}});
    expect_fresh();
    role = Role::LoadBalancer;
    expect_fresh();
    EXPECT_EQ(cache.misses(), 5U);
}

TEST(Metadata, fills_the_available_bytes_at_every_length_of_the_list) {
    for (int count = 1; count <= 150; ++count) {
        const EncodedMetadata encoded =
            encode_metadata(Role::Backend, numbered_sites(count)).value();
        EXPECT_EQ(decode_metadata(encoded.bytes).value().applications.size(), encoded.shown);
        if (!encoded.rest || encoded.shown + 1 == encoded.rest->count) continue;
        // One more of these applications takes about eight bytes.
        EXPECT_GT(encoded.bytes.size() + 16, swim::metadata_bytes_max) << count;
    }
}

}  // namespace
}  // namespace scrimp::service
