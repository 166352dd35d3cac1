#include "app/setup/arguments.h"

#include <string>

#include <gtest/gtest.h>

#include "app/setup/site_change.h"
#include "base/scratch_directory_test.h"
#include "runtime/host/files.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

bool has(const std::string& text, const std::string& part) {
    return text.find(part) != std::string::npos;
}

Result<service::Application> application_of(const Json& object) {
    return read_planned_file(plan::ApplicationFile::from_json(object))
        .map([](const ApplicationList& list) { return list.applications.front(); });
}

std::string error_of(const Result<plan::ServeRequest>& request) {
    return request ? "" : request.error().message;
}

TEST(ShortApplication, is_named_after_its_first_domain) {
    const auto shop =
        application_of({{"domains", {"WWW.Shop.example", "a.example"}}, {"application-port", 80}});
    ASSERT_TRUE(shop);
    EXPECT_EQ(shop->name.text(), "www.shop.example");
    EXPECT_EQ(shop->listen_port, 443);
    EXPECT_EQ(shop->protocol, service::Protocol::Http);
    EXPECT_EQ(name_for_domain("*.shop.example"), "wildcard.shop.example");
    const std::string long_label(60, 'a');
    EXPECT_NE(name_for_domain(long_label + ".example"), name_for_domain(long_label + ".test"));
    for (const std::string& domain :
         {long_label + ".example", std::string("_a.example"), std::string("_")}) {
        EXPECT_TRUE(service::Name::parse(name_for_domain(domain))) << domain;
    }
}

TEST(ShortApplication, is_told_what_it_lacks) {
    const Json short_one{{"domains", "a.example"}, {"port", 8080}};
    EXPECT_TRUE(holds_applications(short_one));
    EXPECT_PRED2(has, application_of(short_one).error().message,
                 "did you mean 'application-port'?");
    EXPECT_PRED2(
        has,
        application_of({{"domains", "a.example"}, {"application-port", 22}, {"protocol", "tcp"}})
            .error()
            .message,
        "listen-port: is missing");
    EXPECT_EQ(application_of({{"application-port", 22}}).error().message, "domains: is missing");
}

TEST(ServeArguments, give_every_key_of_an_application) {
    const ScratchDirectory folder;
    const std::string hash = "$1$salt$0123456789012345678901";
    ASSERT_TRUE(runtime::write_file((folder.path() / "users").string(),
                                    "a:" + hash + "\r\n# No user.\r\nb:" + hash));
    const auto request =
        read_serve_request("a.example", "80",
                           {{"allow", {"10.0.0.0/8,10.1.0.1", "fd00::/8"}},
                            {"basic-auth", {"file:" + (folder.path() / "users").string()}},
                            {"canary", {"label=new", "share=5"}},
                            {"health-check", {"/health?deep=1"}},
                            {"hsts", {"false"}},
                            {"rate-limit", {R"({"rate": "10/s", "burst": 50})"}},
                            {"redirects", {"/Old=https://a.example/new"}},
                            {"request-headers", {"X-A: b=c"}},
                            {"response-headers", {"X-B=1", "X-C=2"}},
                            {"weight", {"20"}}});
    ASSERT_TRUE(request) << request.error().message;
    const auto application = application_of(plan::ApplicationFile{{request->entry()}}.to_json());
    ASSERT_TRUE(application) << application.error().message;
    const service::Options& given = *application->options;
    EXPECT_EQ(given.allow.size(), 3U);
    EXPECT_EQ(given.basic_auth.size(), 2U);
    EXPECT_EQ(given.redirects.front().from, "/Old");
    EXPECT_EQ(given.request_headers.front().value, "b=c");
    EXPECT_EQ(given.response_headers.size(), 2U);
    EXPECT_EQ(given.hsts, false);
    EXPECT_TRUE(given.canary && given.rate_limit);
    EXPECT_EQ(application->weight, 20);
}

TEST(ServeArguments, never_drop_a_guard_that_is_empty) {
    for (const char* const key : {"allow", "deny", "basic-auth"})
        EXPECT_FALSE(read_serve_request("a.example", "80", {{key, {""}}})) << key;
}

TEST(ServeArguments, name_the_flag_in_an_error) {
    EXPECT_PRED2(has,
                 error_of(read_serve_request("a.example", "", {{"redirect-to", {"a.example"}}})),
                 "--redirect-to: ");
}

TEST(ServeArguments, reject_a_second_value_that_would_replace_the_first) {
    EXPECT_PRED2(has,
                 error_of(read_serve_request("a.example", "80", {{"body-limit", {"1m", "2m"}}})),
                 "one value");
    EXPECT_PRED2(
        has, error_of(read_serve_request("a.example", "80", {{"request-headers", {"X=1", "x=2"}}})),
        "twice");
    EXPECT_EQ(error_of(read_serve_request("a.example", "80", {{"body-limit", {"1m", "1m"}}})), "");
}

TEST(SetArguments, take_the_kind_of_target_from_the_key) {
    const auto target_of = [](const char* key, const char* value) {
        return plan::target_text(
            read_set_request("a.example", key, {value}).value().target.value());
    };
    EXPECT_EQ(target_of("port", "https://8443"), "https://8443");
    EXPECT_TRUE(target_of("folder", "8080").ends_with("/8080"));
    EXPECT_EQ(target_of("application-socket", "/run/app"), "unix:/run/app");
    EXPECT_FALSE(read_set_request("a.example", "folder", {" "}));
}

}  // namespace
}  // namespace scrimp::app
