#include "service/upstreams/trusted_targets.h"

#include <gtest/gtest.h>

#include "service/application/conditions.h"
#include "text/json.h"

namespace scrimp::service {
namespace {

class TargetTrust : public testing::Test {
  protected:
    TargetTrust() { add_backend("app.host:443", "10.0.0.1"); }

    void add_backend(const std::string& tls_name, const std::string& address) {
        Application announced = site_;
        announced.options = SharedOptions(Options{.tls_name = tls_name});
        backends_.emplace_back(announced, *parse_ip(address, 443));
    }
    /// Returns "off", "host" if the Host header is verified, or the verified server name.
    std::string verification() {
        std::vector<Route> routes{{site_, {{"b1", backends_.front().second}}}};
        std::vector<TrustedTargets::Backend> backends;
        for (const auto& [application, endpoint] : backends_)
            backends.push_back({&application, endpoint});
        targets_.apply(routes, backends);
        const Options& options = *routes.front().application.options;
        if (options.verify_backend != true) return "off";
        return options.tls_name.empty() ? "host" : options.tls_name;
    }
    /// Runs all checks. The first backend's certificate is only trusted for `names`.
    std::string after_checks(const std::set<std::string>& names,
                             std::string_view failure = reason::untrusted) {
        verification();
        now_ += std::chrono::minutes{1};
        while (const auto check = targets_.poll_check(now_)) {
            CertificateResults results;
            for (const Endpoint& each : check->endpoints) {
                const bool passes =
                    each == backends_.front().second && names.contains(check->subject.name);
                results[each] = passes ? "" : failure;
            }
            targets_.handle_results(now_, check->subject, results);
        }
        return verification();
    }
    [[nodiscard]] bool is_reported() const {
        return targets_.rejection(site_.name, backends_.front().second) != nullptr;
    }

    Application site_{.name = *Name::parse("shop"),
                      .listen_port = 443,
                      .application_port = 443,
                      .protocol = Protocol::Https,
                      .domains = {*Domain::parse("shop.example")}};
    std::vector<std::pair<Application, Endpoint>> backends_;
    TrustedTargets targets_;
    Instant now_{};
};

TEST_F(TargetTrust, verifies_a_new_target_until_it_presents_an_untrusted_certificate) {
    EXPECT_EQ(verification(), "app.host");
    EXPECT_TRUE(targets_.is_undecided());
    EXPECT_EQ(after_checks({}, reason::refused), "app.host");
    EXPECT_FALSE(targets_.is_undecided());
    EXPECT_EQ(after_checks({}), "off");
    EXPECT_FALSE(is_reported());
    EXPECT_EQ(after_checks({"app.host"}), "app.host");
}

TEST_F(TargetTrust, an_impostor_does_not_end_the_verification) {
    EXPECT_EQ(after_checks({"app.host"}), "app.host");
    Json stored;
    write_target_records(stored, targets_.records());
    targets_ = {};
    targets_.restore(read_target_records(stored));
    EXPECT_EQ(after_checks({}), "app.host");
    EXPECT_TRUE(is_reported());

    site_.name = backends_.front().first.name = *Name::parse("renamed");
    EXPECT_EQ(after_checks({}), "app.host");
    EXPECT_EQ(after_checks({"app.host"}), "app.host");
    EXPECT_FALSE(is_reported());
}

TEST_F(TargetTrust, keeps_the_host_header_as_the_server_name_while_it_is_trusted) {
    EXPECT_EQ(after_checks({"app.host", "shop.example"}), "host");
    EXPECT_EQ(after_checks({"app.host"}), "app.host");
    EXPECT_FALSE(is_reported());
}

TEST_F(TargetTrust, follows_an_explicit_setting) {
    site_.options = SharedOptions(Options{.verify_backend = true});
    EXPECT_EQ(after_checks({}), "host");
    EXPECT_TRUE(is_reported());
    EXPECT_EQ(after_checks({"app.host"}), "app.host");
    site_.options = SharedOptions(Options{.verify_backend = false});
    EXPECT_EQ(verification(), "off");
    EXPECT_EQ(targets_.next_deadline(), never);
}

TEST_F(TargetTrust, replicas_without_a_common_trusted_name_keep_working) {
    add_backend("a.host:443", "10.0.0.2");
    EXPECT_EQ(after_checks({"app.host"}), "off");
}

}  // namespace
}  // namespace scrimp::service
