// Copies of certificates that nginx's workers read at each full handshake, so that many sites need
// only one server (proxy/nginx/tls.h).
//
// Workers are not root, so everybody may read these files, and their keys are encrypted. The
// password is for its owner alone; nginx's master reads it and hands it to the workers in memory.
// A file's name follows from the password and the certificate. So a new password changes nginx's
// configuration, which makes nginx read it.
//
// A copy is removed a month after its certificate has expired, like the plain ones (copies.h).
#pragma once

#include <cstdint>
#include <set>
#include <span>
#include <string>

#include "base/bytes.h"
#include "base/result.h"
#include "proxy/generator/certificates.h"

namespace scrimp::app {

class EncryptedCopies {
  public:
    /// An empty `directory` keeps none.
    explicit EncryptedCopies(std::string directory);

    /// Sets Certificate::encrypted_copy where it can. Each of `all` has its plain copy. `now` in
    /// Unix seconds. After a failure the rest has no such copies, and is served without them.
    [[nodiscard]] Result<void> provide(std::span<proxy::Certificate> all, std::int64_t now);

  private:
    [[nodiscard]] Result<Secret> password() const;
    /// Returns whether the certificate is fit for such a copy.
    [[nodiscard]] Result<bool> write(const proxy::Certificate& certificate, const std::string& path,
                                     const Secret& password) const;
    void remove_expired(const std::set<std::string>& unused, std::int64_t now) const;

    std::string directory_;
    std::set<std::string> unfit_;  ///< Fingerprints.
};

}  // namespace scrimp::app
