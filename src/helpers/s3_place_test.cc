#include "helpers/s3_place.h"

#include <gtest/gtest.h>

#include <map>

#include "seed/setting_rows.h"

namespace scrimp::helpers {
namespace {

using Variables = std::map<std::string, std::string>;

Environment environment_of(Variables variables) {
    return [variables = std::move(variables)](const char* name) -> std::optional<std::string> {
        const auto found = variables.find(name);
        if (found == variables.end()) return std::nullopt;
        return found->second;
    };
}

Result<S3Place> read_with(const Json& more, const Variables& variables) {
    Json config = {{"bucket", "seeds"}, {"region", "eu-west-1"}};
    config.update(more);
    return Settings::read(config, seed::s3_rows).and_then([&](const Settings& settings) {
        return read_place(settings, environment_of(variables));
    });
}

S3Place place_of(const Json& more = Json::object(), const Variables& variables = {}) {
    const auto place = read_with(more, variables);
    EXPECT_TRUE(place) << place.error().message;
    return place.value_or(S3Place{});
}

std::string fault_of(const Json& more, const Variables& variables = {}) {
    const auto place = read_with(more, variables);
    return place ? "" : place.error().message;
}

TEST(S3Place, is_the_host_of_its_bucket_at_aws) {
    const S3Place place = place_of();
    EXPECT_EQ(url_of(place, place.key), "https://seeds.s3.eu-west-1.amazonaws.com/scrimplb");
    EXPECT_EQ(list_url_of(place, "scrimplb.d/"),
              "https://seeds.s3.eu-west-1.amazonaws.com/"
              "?list-type=2&max-keys=1000&prefix=scrimplb.d%2F");
}

TEST(S3Place, is_in_the_domain_of_its_regions_partition) {
    const std::pair<const char*, const char*> domains[] = {
        {"ap-southeast-5", "amazonaws.com"},  {"us-gov-west-1", "amazonaws.com"},
        {"cn-north-1", "amazonaws.com.cn"},   {"eusc-de-east-1", "amazonaws.eu"},
        {"us-iso-east-1", "c2s.ic.gov"},      {"us-isob-east-1", "sc2s.sgov.gov"},
        {"eu-isoe-west-1", "cloud.adc-e.uk"}, {"us-isof-south-1", "csp.hci.ic.gov"}};
    for (const auto& [region, domain] : domains) {
        EXPECT_EQ(url_of(place_of({{"region", region}}), "k"),
                  std::string("https://seeds.s3.") + region + "." + domain + "/k");
    }
}

TEST(S3Place, is_at_the_kind_of_endpoint_that_the_environment_asks_for) {
    const auto url = [](const Variables& variables) {
        return url_of(place_of(Json::object(), variables), "k");
    };
    EXPECT_EQ(url({{"AWS_USE_DUALSTACK_ENDPOINT", "true"}}),
              "https://seeds.s3.dualstack.eu-west-1.amazonaws.com/k");
    EXPECT_EQ(url({{"AWS_USE_DUALSTACK_ENDPOINT", "true"}, {"AWS_USE_FIPS_ENDPOINT", "true"}}),
              "https://seeds.s3-fips.dualstack.eu-west-1.amazonaws.com/k");
    EXPECT_EQ(url({{"AWS_USE_DUALSTACK_ENDPOINT", "false"}}),
              "https://seeds.s3.eu-west-1.amazonaws.com/k");
}

TEST(S3Place, is_a_path_where_the_host_cannot_name_the_bucket) {
    EXPECT_EQ(url_of(place_of({{"bucket", "my.seeds"}}), "k"),
              "https://s3.eu-west-1.amazonaws.com/my.seeds/k");
    const S3Place own = place_of({{"endpoint", "http://10.0.0.1:7480/"}});
    EXPECT_EQ(url_of(own, "a b/\xC3\xBC+"), "http://10.0.0.1:7480/seeds/a%20b/%C3%BC%2B");
    EXPECT_EQ(list_url_of(own, "k"),
              "http://10.0.0.1:7480/seeds?list-type=2&max-keys=1000&prefix=k");
    EXPECT_EQ(list_url_of(own, "k", "to=/n"),
              "http://10.0.0.1:7480/seeds"
              "?continuation-token=to%3D%2Fn&list-type=2&max-keys=1000&prefix=k");
    EXPECT_EQ(
        url_of(place_of({{"endpoint", "https://s3.example.com"}, {"path-style", false}}), "k"),
        "https://seeds.s3.example.com/k");
}

TEST(S3Place, is_right_though_its_endpoint_was_copied_with_the_bucket) {
    const auto url = [](const std::string& endpoint) {
        return url_of(place_of(Json::object(), {{"AWS_ENDPOINT_URL", endpoint}}), "k");
    };
    EXPECT_EQ(url("https://s3.example.com/seeds"), "https://s3.example.com/seeds/k");
    EXPECT_EQ(url("https://s3.example.com/seeds/"), "https://s3.example.com/seeds/k");
    EXPECT_EQ(url("https://seeds"), "https://seeds/seeds/k");
    EXPECT_EQ(url("https://seeds.s3.eu-west-1.amazonaws.com"),
              "https://seeds.s3.eu-west-1.amazonaws.com/k");
    EXPECT_EQ(
        url_of(place_of({{"endpoint", "https://Seeds.example.com"}, {"path-style", false}}), "k"),
        "https://seeds.example.com/k");
}

TEST(S3Place, leaves_it_to_the_store_whether_its_host_names_the_bucket) {
    const S3Place place = place_of({{"endpoint", "http://seeds.example.com:9000"}});
    EXPECT_TRUE(place.may_name_bucket);
    EXPECT_EQ(url_of(place, "k"), "http://seeds.example.com:9000/seeds/k");
    EXPECT_EQ(url_of(with_bucket_in_host(place), "k"), "http://seeds.example.com:9000/k");
    EXPECT_FALSE(place_of({{"endpoint", "https://seeds.example.com"}, {"path-style", true}})
                     .may_name_bucket);
    EXPECT_FALSE(place_of({{"endpoint", "https://seedstore.example.com"}}).may_name_bucket);
}

TEST(S3Place, is_where_the_environment_says_unless_the_configuration_does) {
    const Variables both = {{"AWS_ENDPOINT_URL_S3", "http://10.0.0.2:9000"},
                            {"AWS_ENDPOINT_URL", "http://10.0.0.3:9000"}};
    EXPECT_EQ(url_of(place_of(Json::object(), both), "k"), "http://10.0.0.2:9000/seeds/k");
    EXPECT_EQ(url_of(place_of(Json::object(), {{"AWS_ENDPOINT_URL", "http://10.0.0.3:9000"}}), "k"),
              "http://10.0.0.3:9000/seeds/k");
    EXPECT_EQ(url_of(place_of({{"endpoint", "http://10.0.0.1:7480"}}, both), "k"),
              "http://10.0.0.1:7480/seeds/k");
    EXPECT_EQ(url_of(place_of(Json::object(), {{"AWS_ENDPOINT_URL", "http://10.0.0.3:9000"},
                                               {"AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "True"}}),
                     "k"),
              "https://seeds.s3.eu-west-1.amazonaws.com/k");
    EXPECT_EQ(fault_of(Json::object(), {{"AWS_ENDPOINT_URL", "nowhere"}}),
              "AWS_ENDPOINT_URL: must be like 'https://host:port'");
}

TEST(S3Place, lets_nothing_hide_in_a_host_name) {
    EXPECT_EQ(fault_of({{"bucket", "a/b@evil"}}),
              "bucket: must be 3 to 63 letters, digits, dots and hyphens");
    EXPECT_EQ(fault_of({{"bucket", "ab"}}),
              "bucket: must be 3 to 63 letters, digits, dots and hyphens");
    EXPECT_EQ(fault_of({{"region", "evil.example/"}}),
              "region: must be small letters, digits and hyphens, like 'eu-west-1'");
    EXPECT_EQ(place_of({{"region", "EU-West-1"}}).region, "eu-west-1");
    const Json own = {{"region", "RegionOne"}, {"endpoint", "https://s3.example.com"}};
    EXPECT_EQ(place_of(own).region, "RegionOne");
    EXPECT_EQ(fault_of({{"region", "a/s3/b"}, {"endpoint", "https://s3.example.com"}}),
              "region: must be letters, digits, dots, hyphens and underscores");
    EXPECT_EQ(fault_of({{"key", std::string(1000, 'k')}}), "key: must have 1 to 960 characters");
    EXPECT_EQ(fault_of({{"bucket", nullptr}}), "bucket: required, and missing");
}

TEST(S3Redirect, leads_to_the_stores_own_hosts_only) {
    const S3Place aws = place_of();
    EXPECT_TRUE(may_redirect_to(aws, "https://seeds.s3-eu-central-1.amazonaws.com/k"));
    EXPECT_FALSE(may_redirect_to(aws, "http://seeds.s3-eu-central-1.amazonaws.com/k"));
    EXPECT_FALSE(may_redirect_to(aws, "https://evilamazonaws.com/k"));
    EXPECT_FALSE(may_redirect_to(aws, "https://amazonaws.com@evil.example/k"));
    EXPECT_FALSE(may_redirect_to(aws, "/k"));
    EXPECT_FALSE(may_redirect_to(aws, ""));
    const S3Place own = place_of({{"endpoint", "http://s3.example.com:80"}});
    EXPECT_TRUE(may_redirect_to(own, "http://node2.s3.example.com:81/k"));
    EXPECT_TRUE(may_redirect_to(own, "https://s3.example.com/k"));
    EXPECT_FALSE(may_redirect_to(own, "http://example.com/k"));
    EXPECT_FALSE(may_redirect_to(own, "file:///etc/passwd"));
}

TEST(S3OwnObject, is_named_after_its_balancer_and_read_back) {
    const S3Place place = place_of();
    for (const char* text : {"10.0.0.5:9999", "[fd00::7]:1"}) {
        const Endpoint balancer = *parse_endpoint(text);
        EXPECT_EQ(balancer_of(place, own_key_of(place, balancer)), balancer);
    }
    EXPECT_EQ(own_key_of(place, *parse_endpoint("[fd00::7]:1")), "scrimplb.d/fd00::7-1.json");
    for (const char* key :
         {"scrimplb", "scrimplb.d/", "scrimplb.d/.json", "scrimplb.d/10.0.0.5.json",
          "scrimplb.d/10.0.0.5-0.json", "scrimplb.d/0.0.0.0-1.json", "other.d/10.0.0.5-1.json",
          "scrimplb.d/10.0.0.5-1.json.old", "scrimplb.d/../10.0.0.5-1.json"}) {
        EXPECT_FALSE(balancer_of(place, key)) << key;
    }
}

}  // namespace
}  // namespace scrimp::helpers
