#include "app/certificates/findings.h"

#include <gtest/gtest.h>

namespace scrimp::app {
namespace {

TEST(CertificateFindings, keep_their_bytes) {
    const std::string certificate =
        R"({"chain":"/zertifikät/a.pem","domains":["a.example"],"fingerprint":"9f","key":"/a.key",)"
        R"("missing_issuer":"CA","name":"a","not_after":9,"not_before":1,"renewal_id":"x.y"})";
    const std::string text =
        R"({"certificates":[)" + certificate + R"(],"directories":["/zertifikät"],"fallback":)" +
        certificate +
        R"(,"faults":["no key"],"faults_by_domain":[{"domain":"b.example","fault":"no key"}],)"
        R"("list":"/list"})";
    EXPECT_EQ(encode_findings(parse_findings(text).value()), text);
    EXPECT_EQ(encode_findings({}), R"({"directories":[],"faults":[],"list":""})");
}

}  // namespace
}  // namespace scrimp::app
