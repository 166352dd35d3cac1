// The certificates of a daemon without root: both sides of the helper's verbs `certificates`,
// `request` and `store`.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "app/activation/protocol.h"
#include "app/certificates/store.h"

namespace scrimp::app {

class HelperCertificates final : public CertificateStore {
  public:
    explicit HelperCertificates(std::string socket) : socket_(std::move(socket)) {}

    /// The helper knows the `refusal` already, since it runs the check.
    Result<CertificateFindings> look(std::string_view refusal) override;
    Result<std::string> request(const service::Domain& domain) override;
    Result<void> store(const service::Domain& domain, const std::string& chain) override;

  private:
    [[nodiscard]] Result<std::string> ask(ActivationVerb verb, const std::string& text) const;

    std::string socket_;
};

/// The text of the answer to one of the three verbs.
[[nodiscard]] Result<std::string> serve_certificates(CertificateStore& store, ActivationVerb verb,
                                                     std::string_view text);

}  // namespace scrimp::app
