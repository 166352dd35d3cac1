#include "proxy/generator/shared_certificates.h"

#include "base/lines.h"
#include "proxy/generator/certificates.h"

namespace scrimp::proxy {

std::set<std::string> busy_certificates_in(std::string_view text) {
    std::set<std::string> names;
    while (!text.empty() && names.size() < busy_certificates_max) {
        std::string_view line = take_line(text);
        if (skip(line, busy_certificate_comment) && is_certificate_name(line)) names.emplace(line);
    }
    return names;
}

std::vector<std::string> handshake_samples_in(std::string_view text) {
    std::vector<std::string> fingerprints;
    while (!text.empty() && fingerprints.size() < handshake_samples_max) {
        std::string_view line = take_line(text);
        if (skip(line, handshake_sample_comment)) fingerprints.emplace_back(line);
    }
    return fingerprints;
}

}  // namespace scrimp::proxy
