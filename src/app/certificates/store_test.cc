#include "app/certificates/store.h"

#include <gtest/gtest.h>

#include "app/certificates/made_certificates_test.h"
#include "app/certificates/pair.h"
#include "runtime/keys/signing_key.h"

namespace scrimp::app {
namespace {

class LocalStore : public CertificateFilesTest {
  protected:
    LocalStore() {
        paths_.obtained = scratch_.path() / "obtained";
        paths_.makes_placeholder = paths_.is_fallback_optional = true;
        std::filesystem::create_directories(paths_.directory);
    }

    /// A certificate with the key that waits for a.example.
    [[nodiscard]] std::string issued_for(const std::string& name) const {
        const auto key =
            runtime::SigningKey::read_or_make(paths_.obtained + "/a.example.acme.pending");
        return "-----BEGIN CERTIFICATE-----\n" + base64_encode(key.value().certificate_for(name)) +
               "\n-----END CERTIFICATE-----\n";
    }

    service::Domain domain_ = service::Domain::parse("a.example").value();
};

TEST_F(LocalStore, keeps_one_placeholder_and_reports_only_a_chain_that_was_named) {
    const CertificateFindings first = LocalCertificates(paths_).look("").value();
    EXPECT_TRUE(first.certificates.fallback().value().is_placeholder());
    EXPECT_TRUE(first.faults.empty());
    paths_.is_fallback_optional = false;
    const CertificateFindings second = LocalCertificates(paths_).look("").value();
    EXPECT_EQ(second.certificates, first.certificates);
    EXPECT_TRUE(second.faults.at(0).ends_with("is not there; a self-signed placeholder is in use"));
    EXPECT_EQ(parse_findings(encode_findings(second)), second);
}

TEST_F(LocalStore, stores_only_what_was_requested) {
    LocalCertificates store(paths_);
    EXPECT_FALSE(store.store(domain_, make("DNS:a.example").chain));
    EXPECT_FALSE(store.request(service::Domain::parse("10.0.0.1").value()));
    ASSERT_TRUE(store.request(domain_));
    const std::string chain = issued_for("a.example");
    ASSERT_TRUE(store.request(domain_)) << "the key stays";
    EXPECT_EQ(store.store(domain_, make("DNS:a.example").chain).error().message,
              "the certificate has a key that does not match it");
    EXPECT_EQ(store.store(domain_, issued_for("b.example")).error().message,
              "the certificate is for other names");
    ASSERT_TRUE(store.store(domain_, chain));
    EXPECT_EQ(store.look("").value().certificates.all().at(0).name, "a.example.acme");
}

TEST_F(LocalStore, prefers_the_operators_certificate_although_it_expires_first) {
    LocalCertificates store(paths_);
    ASSERT_TRUE(store.request(domain_));
    ASSERT_TRUE(store.store(domain_, issued_for("a.example")));
    const Made own = make("DNS:*.example");
    put("own.pem", own.chain + own.key);
    EXPECT_EQ(store.look("").value().certificates.shown_for(domain_)->name, "own");
}

TEST(CertificateLife, is_overdue_in_its_last_quarter_and_three_weeks_at_most) {
    constexpr std::int64_t hours = 3600;
    for (const auto& [life_days, left_hours] :
         {std::pair{6, 36}, {45, 270}, {90, 504}, {365, 504}}) {
        const std::int64_t end = hours * 24 * life_days;
        EXPECT_FALSE(proxy::is_overdue(0, end, end - left_hours * hours - 1)) << life_days;
        EXPECT_TRUE(proxy::is_overdue(0, end, end - left_hours * hours)) << life_days;
    }
}

}  // namespace
}  // namespace scrimp::app
