// Finds the certificates in certificate-directory and keeps copies of them for the proxy.
//
// Three layouts are supported:
//   certbot   live/NAME/fullchain.pem and privkey.pem; the directory may be `live` or NAME itself
//   lego      certificates/NAME.crt and NAME.key, or NAME.crt and NAME.key
//   flat      NAME.pem and NAME.key or NAME-key.pem, or NAME.pem with the key in it
//
// Endings may be in capital letters, and .cer is read like .crt.
//
// Limits: the number of pairs and the size of each file. Cost: one stat(2) for each file; only
// changed files are read, in less than a millisecond a pair. Keys are wiped from memory. No message
// quotes a file.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "app/certificates/copies.h"
#include "app/certificates/encrypted_copies.h"
#include "app/certificates/pair.h"
#include "base/result.h"
#include "proxy/generator/certificates.h"
#include "proxy/generator/generator.h"

namespace scrimp::app {

/// Each can take most of a megabyte of the proxy's memory.
inline constexpr std::size_t certificates_max = 1000;

struct CertificatePaths {
    std::string directory;  ///< certificate-directory; empty if only the fallback is used.
    std::string copies;     ///< Our directory for copies, created if missing; empty for none.
    std::string fallback_chain;
    std::string fallback_key;
    /// Writes the proxy's list of certificates (proxy::Generator::certificate_list); null if it
    /// needs none.
    std::string (*list)(const proxy::Certificates&, std::string_view fallback_path) = nullptr;
    std::string obtained{};          ///< Our directory for certificates from ACME; empty for none.
    bool makes_placeholder = false;  ///< Whether one stands in for a fallback that never existed.
    /// Whether the operator has named no fallback, so that its missing files are no fault.
    bool is_fallback_optional = false;
    std::optional<gid_t> readers{};  ///< See CertificateCopies.
    std::string encrypted{};         ///< Our directory for EncryptedCopies; empty for none.
};

class CertificateFiles {
  public:
    explicit CertificateFiles(CertificatePaths paths);

    /// Examines all files again; `now` in Unix seconds.
    void refresh(std::int64_t now);
    /// Updates only fallback() and fallback_fault(), at a cost that does not grow with the
    /// directory.
    void refresh_fallback(std::int64_t now);

    /// Processes the error output of the proxy's check. Returns whether it names a certificate in
    /// use. The next refresh() then uses another certificate in its place, or none.
    bool handle_refusal(std::string_view said, std::int64_t now);

    [[nodiscard]] const proxy::Certificates& certificates() const { return certificates_; }
    [[nodiscard]] const std::optional<proxy::Certificate>& fallback() const { return fallback_; }
    /// The current faults, a printable sentence each.
    [[nodiscard]] const std::vector<std::string>& faults() const { return faults_; }
    /// The faults of files, by the domains of their last valid version.
    [[nodiscard]] std::map<service::Domain, std::string> faults_by_domain() const;
    /// The one among the faults that is about the fallback; may be empty.
    [[nodiscard]] const std::string& fallback_fault() const { return fallback_fault_; }
    /// The subdirectories that contain certificates, or may do so later.
    [[nodiscard]] std::vector<std::string> directories() const;

  private:
    /// Inode, size and times of a file, to detect changes; all zero if it does not exist.
    using FileState = std::array<std::int64_t, 4>;
    struct Source {
        std::string chain{};  ///< Empty if only a copy is known.
        std::string key{};
        std::array<FileState, 2> seen{};
        std::optional<proxy::Certificate> good{};  ///< The last valid pair.
        std::vector<service::Domain> domains{};    ///< The domains of the last valid pair.
        std::string fault{};
        bool present = false;
        std::optional<std::int64_t> missing_since{};  ///< In Unix seconds.
    };

    [[nodiscard]] static FileState state_of(const std::string& path);
    void find_sources(std::int64_t now);
    bool find_in(const std::string& directory);
    [[nodiscard]] bool is_file(const std::string& path, const std::string& told);
    void report_unreadable(const std::string& path, const std::string& why);
    void add(std::string name, const std::string& chain, const std::string& key);
    [[nodiscard]] PemContents contents_of(const std::string& path);
    void read(const std::string& name, Source& source);
    [[nodiscard]] Result<proxy::Certificate> take(const std::string& name, const Source& source);
    [[nodiscard]] Result<void> not_refused(const proxy::Certificate& made,
                                           const std::string& chain) const;
    void read_fallback();
    [[nodiscard]] CertificateResult<proxy::Certificate> learn_fallback();
    [[nodiscard]] Result<std::string> write_list(const proxy::Certificates& known) const;

    CertificatePaths paths_;
    std::map<std::string, Source> sources_;  ///< By name.
    CertificateCopies copies_;
    EncryptedCopies encrypted_;
    bool has_looked_ = false;  ///< Whether a search has been complete at least once.
    bool blind_ = false;       ///< Whether the latest search could not examine something.
    /// Of files that do not end in .key.
    std::map<std::string, std::pair<FileState, PemContents>> contents_;
    std::optional<std::array<FileState, 2>> fallback_seen_;
    /// The state of the fallback's files when the proxy refused them.
    std::optional<std::array<FileState, 2>> fallback_refused_;
    std::optional<proxy::Certificate> fallback_;
    std::string fallback_fault_;
    std::string copies_fault_;
    std::vector<std::string> found_faults_;  ///< From the latest search.
    std::vector<std::string> faults_;
    proxy::Certificates certificates_;
};

}  // namespace scrimp::app
