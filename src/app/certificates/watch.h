// Keeps the certificates up to date while the balancer runs. It reads them again when inotify
// reports a change in their directory. It also does so every minute, or every ten seconds while
// there is a fault, since inotify misses some changes (a rewritten link target, a network file
// system). It logs new, renewed and faulty certificates, and warns before they expire.
//
// After the start a thread of its own reads and copies the files: the directory may be on a network
// file system that hangs.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/certificates/files.h"
#include "runtime/host/directory_watch.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// The end of a warning sentence for a certificate that is valid for `seconds_left`; empty if no
/// warning is due. Warnings start at three weeks: ACME clients renew a month before the end, so by
/// then renewal has failed for a week. A week and a day before the end the warning is repeated.
[[nodiscard]] std::string expiry_words(std::int64_t seconds_left);

/// For example "until 2026-02-21, 89 days" or "expired 2 days ago".
[[nodiscard]] std::string validity_text(std::int64_t not_after, std::int64_t now);

/// The loop must not run on after the keeper is destroyed.
class CertificateWatch {
  public:
    using Known = std::shared_ptr<const proxy::Certificates>;

    /// Reads the certificates at once. `changed` is called later, whenever known() has changed.
    CertificateWatch(boost::asio::io_context& loop, CertificatePaths paths,
                     std::function<void()> changed);

    /// Processes the error output of the proxy's check, and examines the certificates again.
    void handle_refusal(std::string_view said);

    /// Never null.
    [[nodiscard]] const Known& known() const { return known_; }
    /// See CertificateFiles::fault_for.
    [[nodiscard]] std::string fault_for(const service::Domain& domain) const {
        return files_->fault_for(domain);
    }
    /// Current faults and approaching expiries, a sentence each; only the first if there are many.
    [[nodiscard]] std::vector<std::string> faults() const;

  private:
    using Files = std::shared_ptr<const CertificateFiles>;

    [[nodiscard]] Duration interval() const;
    void scan();
    /// Returns whether known() has changed.
    bool take(Files files);
    void watch();
    void log_changes(const proxy::Certificates& before);
    void warn_of_expiry();

    std::string directory_;
    Files files_;  ///< As the latest look found them; never null.
    std::function<void()> changed_;
    Known known_;
    std::optional<std::vector<std::string>> watched_;  ///< Nullopt: nothing is watched yet.
    /// The last expiry warning for each certificate, by name and fingerprint.
    std::map<std::pair<std::string, std::string>, std::string> told_;
    std::string refusal_;  ///< What the proxy's check said since the latest look.
    bool looks_ = false;
    bool looks_again_ = false;  ///< Something has changed since the present look began.
    runtime::FileThread thread_;
    runtime::DirectoryWatch watch_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
