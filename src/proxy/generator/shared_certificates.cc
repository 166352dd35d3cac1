#include "proxy/generator/shared_certificates.h"

#include "base/lines.h"

namespace scrimp::proxy {

std::vector<std::string> handshake_samples_in(std::string_view text) {
    std::vector<std::string> fingerprints;
    while (!text.empty() && fingerprints.size() < handshake_samples_max) {
        std::string_view line = take_line(text);
        if (skip(line, handshake_sample_comment)) fingerprints.emplace_back(line);
    }
    return fingerprints;
}

}  // namespace scrimp::proxy
