#include "admin/https/certificate_plan.h"

#include <gtest/gtest.h>

namespace scrimp::admin {
namespace {

constexpr std::int64_t day = std::int64_t{24} * 3600;

service::Domain domain(std::string_view name) {
    return service::Domain::parse(name).value();
}

class CertificatePlanTest : public testing::Test {
  protected:
    void hold(const std::string& file, std::string_view name) {
        known = proxy::Certificates({{.name = file,
                                      .chain_path = "",
                                      .key_path = "",
                                      .fingerprint = "1",
                                      .not_after = now + 90 * day,
                                      .domains = {domain(name)},
                                      .not_before = now}});
    }
    CertificatePlan::Facts facts() {
        return {now, &known, proxy_orders ? nullptr : &orders,
                [this](const auto*, const auto&) { return probed; }};
    }
    CertificatePlan::Update serve(const TlsDomains& domains) {
        CertificatePlan::Update update = plan.update(facts(), domains);
        orders.set_wanted(now, update.wanted);
        return update;
    }

    const service::Domain shop = domain("shop.scrimp.org");
    std::int64_t now = 1'790'000'000;
    proxy::Certificates known;
    service::CertificateOrders orders{now, {}, {}, 1};
    bool proxy_orders = false;
    CertificatePlan::Probed probed;
    CertificatePlan plan{{service::Authority{}, false, 10}};
};

TEST_F(CertificatePlanTest, a_certificate_counts_as_issued_once_the_proxy_presents_it) {
    EXPECT_TRUE(serve({{shop, 443}}).wanted.contains(shop.text()));
    EXPECT_EQ(plan.of(facts(), shop).order, OrderState::Ordering);
    EXPECT_EQ(plan.first_awaited(facts()), shop.text());
    hold("shop.acme", shop.text());
    EXPECT_EQ(serve({{shop, 443}}).probes.size(), 1U);
    EXPECT_EQ(plan.of(facts(), shop).order, OrderState::Ordering);
    probed.is_tried = true;
    EXPECT_EQ(plan.of(facts(), shop).order, OrderState::Issued);
    EXPECT_EQ(plan.first_awaited(facts()), "");
    EXPECT_EQ(plan.in_use(facts()).size(), 1U);
    EXPECT_TRUE(plan.problems(facts()).empty());
    now += 89 * day;
    ASSERT_EQ(plan.problems(facts()).size(), 1U);
    EXPECT_EQ(plan.problems(facts()).front().code(), "certificate-expiring");
    EXPECT_EQ(plan.problems(facts()).front().subject, shop.text());
    const service::StepRequest check = orders.poll_step(now).value_or(service::StepRequest{});
    orders.handle_result(now, check, {service::StepFate::NoRecord, "it has no record"});
    now += 60;
    EXPECT_EQ(plan.renewal_fault(facts(), known.all().front()), "it has no record");
    serve({});
    EXPECT_TRUE(plan.in_use(facts()).empty());
}

TEST_F(CertificatePlanTest, a_domain_without_a_record_waits_and_keeps_no_balancer_waiting) {
    serve({{shop, 443}});
    const service::StepRequest check = orders.poll_step(now).value_or(service::StepRequest{});
    orders.handle_result(now, check, {service::StepFate::NoRecord, "it has no record"});
    EXPECT_EQ(plan.of(facts(), shop).order, OrderState::Waiting);
    EXPECT_EQ(plan.of(facts(), shop).problem.code(), "dns-record-wrong");
    EXPECT_EQ(plan.waiting(facts()).size(), 1U);
    EXPECT_EQ(plan.first_awaited(facts()), "");
}

TEST_F(CertificatePlanTest, the_operators_certificate_is_replaced_only_when_it_has_expired) {
    hold("own", "*.scrimp.org");
    const auto update = serve({{shop, 443}, {domain("blog.scrimp.org"), 443}});
    EXPECT_TRUE(update.wanted.empty());
    EXPECT_EQ(update.probes.size(), 1U) << "one handshake for each certificate";
    now += 90 * day;
    EXPECT_EQ(serve({{shop, 443}}).wanted.size(), 1U);
}

TEST_F(CertificatePlanTest, a_name_that_no_authority_certifies_is_reported_once) {
    for (const char* const name : {"192.0.2.1", "*.scrimp.org", "nas.local"}) {
        const auto update = serve({{domain(name), 443}});
        EXPECT_TRUE(update.wanted.empty()) << name;
        EXPECT_EQ(update.warnings.size(), 1U) << name;
        EXPECT_TRUE(serve({{domain(name), 443}}).warnings.empty()) << name;
        EXPECT_TRUE(plan.of(facts(), domain(name)).problem) << name;
        EXPECT_EQ(plan.of(facts(), domain(name)).problem.code(), "certificate-untrusted") << name;
    }
}

TEST_F(CertificatePlanTest, a_site_without_a_backend_is_renewed_but_not_probed) {
    hold("shop.acme", shop.text());
    const auto update = serve({{shop, 0}});
    EXPECT_TRUE(update.wanted.at(shop.text()).has_value());
    EXPECT_TRUE(update.probes.empty());
}

TEST_F(CertificatePlanTest, a_proxy_that_orders_by_itself_is_judged_by_what_it_presents) {
    proxy_orders = true;
    hold("shop.acme", shop.text());
    EXPECT_FALSE(serve({{shop, 443}}).probes.at(0).expected.has_value());
    EXPECT_EQ(plan.of(facts(), shop).problem.code(), "certificate-pending");
    probed.other = &known.all().front();
    EXPECT_FALSE(plan.of(facts(), shop).problem);
}

}  // namespace
}  // namespace scrimp::admin
