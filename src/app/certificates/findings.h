// What a look at the certificates has found, and its form as JSON, in which the activation helper
// tells it to the daemon. It has nothing secret.
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "proxy/generator/certificates.h"
#include "service/application/application.h"

namespace scrimp::app {

struct CertificateFindings {
    proxy::Certificates certificates{};
    std::vector<std::string> faults{};  ///< A printable sentence each.
    /// The faults of files whose last valid version was for a domain, which may be a wildcard.
    std::map<service::Domain, std::string> faults_by_domain{};
    std::vector<std::string> directories{};  ///< See CertificateFiles::directories.
    friend bool operator==(const CertificateFindings&, const CertificateFindings&) = default;
};

[[nodiscard]] std::string encode_findings(const CertificateFindings& findings);
[[nodiscard]] Result<CertificateFindings> parse_findings(std::string_view text);

}  // namespace scrimp::app
