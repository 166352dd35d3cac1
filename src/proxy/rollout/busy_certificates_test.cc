#include "proxy/rollout/busy_certificates.h"

#include <gtest/gtest.h>

#include "proxy/generator/shared_certificates.h"
#include "proxy/rollout/fake_proxy_test.h"

namespace scrimp::proxy::rollout {
namespace {

using CertificateNames = std::set<std::string>;

/// Each application has the domain and the certificate of its name.
service::RoutingTable table_with_domains(const std::vector<std::string_view>& names) {
    service::RoutingTable table = rollout_world::table(1, names);
    for (service::Route& route : table.routes)
        route.application.domains = {*service::Domain::parse(route.application.name.text())};
    return table;
}

/// Lists the busy certificates within the text of the fake proxy.
Result<Rendered> render_with_busy(const service::RoutingTable& table,
                                  const RenderOptions& options) {
    std::string words = "\n";
    for (const std::string& name : options.busy_certificates)
        words.append(busy_certificate_comment).append(name).append("\n");
    for (const service::Route& route : table.routes) words += route.application.name.text() + ",";
    return Rendered{.text = "begin " + words + " end", .generation = "of " + fingerprint(words)};
}

class BusyCertificates : public testing::Test {
  protected:
    BusyCertificates() {
        std::vector<Certificate> all;
        all.reserve(table_.routes.size());
        for (const service::Route& route : table_.routes) {
            all.push_back({.name = route.application.name.text(),
                           .chain_path = "",
                           .key_path = "",
                           .fingerprint = "",
                           .domains = route.application.domains,
                           .encrypted_copy = "0123456789abcdef"});
        }
        options_.certificates = std::make_shared<const Certificates>(std::move(all));
        route(table_);
    }

    void route(const service::RoutingTable& table) {
        std::vector<std::string> names;
        names.reserve(table.routes.size());
        for (const service::Route& each : table.routes)
            names.push_back(each.application.name.text());
        traffic_.set_routes(routes_of(table), names);
    }
    /// Each letter is the name of an application.
    void request(std::string_view letters, std::uint64_t count) {
        for (const char letter : letters)
            traffic_.add(now_, std::string(1, letter), {.requests = count});
    }
    /// Chooses again, and returns the names as one word.
    std::string choose() {
        options_.busy_certificates =
            choose_busy_certificates(routes_of(table_), options_, traffic_);
        std::string letters;
        for (const std::string& name : options_.busy_certificates) letters += name;
        return letters;
    }

    service::RoutingTable table_ =
        table_with_domains({"a", "b", "c", "d", "e", "f", "g", "h", "i", "j"});
    RenderOptions options_{};
    Instant now_{};
    TrafficCounts traffic_{now_};
};

TEST_F(BusyCertificates, are_the_seven_with_the_most_requests) {
    request("abcdefghij", 1000);
    request("bdfghij", 1);
    EXPECT_EQ(choose(), "bdfghij");
}

TEST_F(BusyCertificates, need_enough_requests_and_a_share_of_all) {
    request("j", busy_requests_min - 1);
    EXPECT_EQ(choose(), "");
    request("j", 1);
    EXPECT_EQ(choose(), "j");
    request("a", 1000);
    request("b", 100'000);
    EXPECT_EQ(choose(), "bj");
}

TEST_F(BusyCertificates, are_replaced_only_by_one_with_more_than_twice_the_requests) {
    request("abcdefg", 1000);
    request("abcefg", 1);
    ASSERT_EQ(choose(), "abcdefg");
    request("j", 2000);
    EXPECT_EQ(choose(), "abcdefg");
    request("j", 1);
    EXPECT_EQ(choose(), "abcefgj");
}

TEST_F(BusyCertificates, follow_the_traffic_of_the_last_days) {
    request("abcdefg", 100'000);
    ASSERT_EQ(choose(), "abcdefg");
    now_ += std::chrono::days{10};
    request("bcdefgj", 1000);
    EXPECT_EQ(choose(), "bcdefgj");
}

TEST_F(BusyCertificates, share_the_requests_of_their_application) {
    table_.routes[0].application.domains.push_back(*service::Domain::parse("b"));
    request("a", busy_requests_min);
    EXPECT_EQ(choose(), "");
    request("a", busy_requests_min);
    EXPECT_EQ(choose(), "ab");
}

TEST_F(BusyCertificates, include_a_site_that_was_down_for_a_while) {
    request("j", 1000);
    route(table_with_domains({"a"}));
    route(table_);
    EXPECT_EQ(choose(), "j");
}

TEST_F(BusyCertificates, forget_former_sites_beyond_a_limit) {
    request("a", 1);
    for (int number = 0; number < 1100; ++number) {
        const std::string name = "preview" + std::to_string(number);
        route(table_with_domains({name}));
        traffic_.add(now_, name, {});
    }
    EXPECT_EQ(traffic_.recent_requests(*service::Name::parse("a")), 0U);
}

class BusyRollout : public BusyCertificates {
  protected:
    BusyRollout() {
        stage_.rollout().set_traffic(&traffic_);
        stage_.settle_on(table_with_domains({"a", "j"}));
        request("j", 1000);
    }

    /// Returns the busy certificates of the proxy's configuration afterwards.
    CertificateNames serve(const std::vector<std::string_view>& names) {
        stage_.give(table_with_domains(names));
        stage_.run_for(std::chrono::seconds{30});
        return busy_certificates_in(stage_.world.loaded);
    }
    [[nodiscard]] RolloutConfig config() const {
        RolloutConfig made = rollout_world::config();
        made.options = options_;
        return made;
    }

    const Generator generator_{.name = "busy",
                               .render = render_with_busy,
                               .default_check_command = {},
                               .default_reload_command = {},
                               .serves_generation = false,
                               .reads_encrypted_copies = true};
    rollout_world::Stage stage_{config(), generator_};
};

TEST_F(BusyRollout, chooses_only_when_the_text_changes_anyway) {
    EXPECT_EQ(serve({"a", "j"}), CertificateNames());
    EXPECT_EQ(stage_.verdicts(), rollout_world::Verdicts{Verdict::Unchanged});
    EXPECT_EQ(serve({"a", "b", "j"}), CertificateNames{"j"});
    EXPECT_EQ(stage_.rollout().reloads(), 2U);
    request("a", 1000);
    EXPECT_EQ(serve({"a", "b", "j"}), CertificateNames{"j"});
    EXPECT_EQ(stage_.rollout().options().busy_certificates, CertificateNames{"j"});
    EXPECT_EQ(stage_.rollout().reloads(), 2U);
}

TEST_F(BusyRollout, keeps_its_choice_after_a_restart) {
    ASSERT_EQ(serve({"j"}), CertificateNames{"j"});
    const std::string before = stage_.target_text();
    stage_.restart();
    const TrafficCounts none(now_);
    stage_.rollout().set_traffic(&none);
    EXPECT_EQ(stage_.rollout().options().busy_certificates, CertificateNames{"j"});
    serve({"j"});
    EXPECT_EQ(stage_.target_text(), before);
    EXPECT_EQ(serve({"a", "j"}), CertificateNames{"j"});
}

TEST_F(BusyRollout, drops_the_choice_of_a_change_that_is_not_served) {
    EXPECT_EQ(serve({"a", "bad", "j"}), CertificateNames());
    stage_.world.nothing_goes = true;
    serve({"j"});
    EXPECT_EQ(stage_.rollout().options().busy_certificates, CertificateNames());
    stage_.world.nothing_goes = false;
    EXPECT_EQ(serve({"a", "j"}), CertificateNames());
    EXPECT_EQ(stage_.rollout().reloads(), 1U);
}

TEST_F(BusyRollout, leaves_a_pinned_text_as_it_is) {
    const Rendered pinned = *render_with_busy(table_with_domains({"a", "j"}), {});
    stage_.rollout().handle_pin(stage_.now, pinned.generation, pinned.text);
    EXPECT_EQ(serve({"a", "j"}), CertificateNames());
    stage_.rollout().handle_unpin(stage_.now);
    EXPECT_EQ(serve({"a", "j"}), CertificateNames());
    EXPECT_EQ(stage_.rollout().reloads(), 1U);
}

}  // namespace
}  // namespace scrimp::proxy::rollout
