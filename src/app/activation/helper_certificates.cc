#include "app/activation/helper_certificates.h"

#include <chrono>

#include "base/lines.h"

namespace scrimp::app {
namespace {

/// The helper may have to start, and to read a thousand certificates with their copies.
constexpr Duration certificates_longest = std::chrono::seconds{30};

}  // namespace

Result<std::string> HelperCertificates::ask(ActivationVerb verb, const std::string& text) const {
    auto answer = ask_helper(socket_, certificates_longest, verb, text);
    if (!answer) return tl::unexpected(answer.error());
    if (answer->fate != ActivationFate::Done) return fail(std::move(answer->text));
    return std::move(answer->text);
}

Result<CertificateFindings> HelperCertificates::look(std::string_view /*refusal*/) {
    return ask(ActivationVerb::Certificates, "").and_then(parse_findings);
}

Result<std::string> HelperCertificates::request(const service::Domain& domain) {
    return ask(ActivationVerb::Request, domain.text());
}

Result<void> HelperCertificates::store(const service::Domain& domain, const std::string& chain) {
    return ask(ActivationVerb::Store, domain.text() + "\n" + chain).map([](const auto&) {});
}

Result<std::string> serve_certificates(CertificateStore& store, ActivationVerb verb,
                                       std::string_view text) {
    if (verb == ActivationVerb::Certificates) return store.look("").map(encode_findings);
    return service::Domain::parse(take_line(text)).and_then([&](const service::Domain& domain) {
        if (verb == ActivationVerb::Request) return store.request(domain);
        return store.store(domain, std::string(text)).map([] { return std::string(); });
    });
}

}  // namespace scrimp::app
