// Where a balancer's certificates and their keys are: in its own process, or with the activation
// helper (app/activation/helper_certificates.h). No call returns a private key. Every call blocks.
//
// A certificate from ACME is one file with its key, FOLDER/DOMAIN.acme.pem. Until it is issued, the
// new key waits in DOMAIN.acme.pending, so an order can be finished after a restart. The `*` of a
// wildcard is `_` in these names.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "app/certificates/files.h"
#include "app/certificates/findings.h"
#include "base/result.h"
#include "service/application/application.h"

namespace scrimp::app {

class CertificateStore {
  public:
    virtual ~CertificateStore() = default;

    /// Examines the files again. `refusal`: what the proxy's check has said since; may be empty.
    [[nodiscard]] virtual Result<CertificateFindings> look(std::string_view refusal) = 0;
    /// A request for a certificate with a new key, in base64url. Until store() the key stays the
    /// same.
    [[nodiscard]] virtual Result<std::string> request(const service::Domain& domain) = 0;
    /// Fails unless the chain is for the key of request() and for this domain alone, and has not
    /// expired.
    [[nodiscard]] virtual Result<void> store(const service::Domain& domain,
                                             const std::string& chain) = 0;
};

class LocalCertificates final : public CertificateStore {
  public:
    explicit LocalCertificates(const CertificatePaths& paths) : paths_(paths), files_(paths) {}

    Result<CertificateFindings> look(std::string_view refusal) override;
    Result<std::string> request(const service::Domain& domain) override;
    Result<void> store(const service::Domain& domain, const std::string& chain) override;

    /// Examines all files again.
    void refresh();
    /// Examines only the files of the fallback again, which suffices for fallback_copy() and
    /// fault().
    void refresh_fallback();
    /// The copy that the proxy should use as its fallback; nothing while that certificate's own
    /// files are good.
    [[nodiscard]] std::optional<proxy::Certificate> fallback_copy() const;
    /// Whether a retry may succeed: see CertificateFiles::handle_refusal.
    bool handle_refusal(std::string_view said);
    /// A line for the operator about the fallback's files; empty if they are good.
    [[nodiscard]] std::string fault() const;

  private:
    /// Without the ending. Makes the folder.
    [[nodiscard]] Result<std::string> path_of(const service::Domain& domain) const;

    CertificatePaths paths_;
    CertificateFiles files_;
};

}  // namespace scrimp::app
