// Copies of certificates with their keys, for the proxy to read. Each is one file that is never
// changed, `DIRECTORY/NAME-FINGERPRINT.pem` (chain and key, mode 0600). For a proxy that needs a
// list of certificates there is `DIRECTORY/FINGERPRINT.list`.
//
// So a proxy configuration that names a copy stays valid, whatever happens to the original files.
// Copies outlive a restart. A copy is removed a month after its certificate has expired, if it is
// no longer in use. Of the lists, the latest are kept.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "proxy/generator/certificates.h"

namespace scrimp::app {

/// For a month after a certificate has expired, a proxy can restart with an old configuration: it
/// may be pinned to one, or a new one may have failed.
inline constexpr std::int64_t copy_grace_seconds = std::int64_t{30} * 24 * 3600;

/// Makes a directory for its owner alone, unless it exists.
[[nodiscard]] Result<void> make_private_directory(const std::string& directory);

class CertificateCopies {
  public:
    /// An empty `directory` keeps no copies. `readers`: the group of a proxy that reads them as
    /// another user.
    explicit CertificateCopies(std::string directory, std::optional<gid_t> readers = std::nullopt);

    /// Creates the directory, and loads the fallback's copies that an earlier process has made.
    [[nodiscard]] Result<void> open();
    /// Loads the other copies that open() has found. This takes up to a millisecond for each copy,
    /// so it is postponed until they are needed. Later calls do nothing.
    void load_remaining();

    /// Writes the copy of a matching pair, unless it exists. Returns the certificate with the
    /// copy's paths.
    [[nodiscard]] Result<proxy::Certificate> keep(proxy::Certificate made, const Secret& both);

    /// Records that the proxy refuses the copy at `path`, and why. latest() no longer returns it.
    void refuse(std::string_view path, std::string why, std::int64_t now);
    /// Why the proxy refuses a certificate that keep() has copied; empty if it does not.
    [[nodiscard]] std::string refusal_of(const proxy::Certificate& made) const;
    /// Forgets refusals older than an hour, so that those certificates are tried again: the proxy
    /// may have been replaced or configured to accept weaker keys.
    void forget_refusals(std::int64_t now);

    /// The copy with this name that was last in use; null if there is none.
    [[nodiscard]] const proxy::Certificate* latest(std::string_view name) const;
    /// The names of all copies except the fallback's, which is empty.
    [[nodiscard]] std::set<std::string> names() const;

    /// Writes a list with this text, unless it exists. Returns its path.
    [[nodiscard]] Result<std::string> write_list(std::string_view text) const;

    /// `now` in Unix seconds.
    void remove_expired(std::int64_t now, const proxy::Certificates& in_force);

  private:
    struct Copy {
        proxy::Certificate certificate;
        /// When it was last taken into use: the file's modification time.
        std::filesystem::file_time_type in_force;
        std::string refusal{};  ///< Why the proxy refuses it; empty if it does not.
        std::int64_t refused_at = 0;
    };
    [[nodiscard]] Result<void> write(const std::string& path, std::string_view text) const;
    void load(const std::filesystem::path& path);
    [[nodiscard]] static std::string file_of(const proxy::Certificate& made);

    std::string directory_;
    std::optional<gid_t> readers_;
    std::map<std::string, Copy> copies_;  ///< By file name.
    std::vector<std::filesystem::path> unloaded_;
};

}  // namespace scrimp::app
