// Keeps the certificates up to date while the balancer runs. It reads them again when inotify
// reports a change in their directory. It also does so twice a minute, or every ten seconds
// while there is a fault, since inotify misses some changes (a rewritten link target, a network
// file system). It logs new, renewed and faulty certificates, and warns before they expire.
// While no file changes (app/certificates/file_stamp.h), it asks the store only once an hour.
//
// After the start a thread of its own asks the store: the directory may be on a network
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

#include "app/certificates/store.h"
#include "problems/problem.h"
#include "runtime/host/directory_watch.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// The end of a warning sentence for a certificate that is overdue (proxy::is_overdue). The words
/// change a week, two days and a day before the end, so the warning is repeated then.
[[nodiscard]] std::string expiry_words(std::int64_t seconds_left);

/// For example "until 2026-02-21, 89 days" or "expired 2 days ago".
[[nodiscard]] std::string validity_text(std::int64_t not_after, std::int64_t now);

/// The loop must not run on after the keeper is destroyed.
class CertificateWatch {
  public:
    using Known = std::shared_ptr<const proxy::Certificates>;

    /// Reads the certificates at once. `changed` is called later, whenever known() has changed.
    CertificateWatch(boost::asio::io_context& loop, CertificatePaths paths,
                     std::shared_ptr<CertificateStore> store, std::function<void()> changed);

    /// Examines the certificates again.
    void look();
    /// For these two see CertificateStore. What is stored is known after the next look().
    void request(const service::Domain& domain, std::function<void(Result<std::string>)> done);
    void store(const service::Domain& domain, const std::string& chain,
               std::function<void(Result<void>)> done);

    /// Processes the error output of the proxy's check, and examines the certificates again.
    void handle_refusal(std::string_view said);

    /// nginx could not read an encrypted copy at a handshake. The copies are examined. If it
    /// goes on for seconds, none is used until the next start.
    void handle_unread_copy();

    /// Never null.
    [[nodiscard]] const Known& known() const { return known_; }
    /// False while known() may lack certificates, because the store has never answered.
    [[nodiscard]] bool is_complete() const;
    /// Returns the problem of a file whose last valid version covers `domain`, if there is one.
    [[nodiscard]] Problem problem_for(const service::Domain& domain) const;
    /// Returns the first few unusable files and approaching expiries.
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    void handle_deadline(Instant now);
    /// Whether the store's findings still apply, provided that the files still have `stamp_`.
    [[nodiscard]] bool is_settled(Instant now) const;
    /// Returns whether known() has changed.
    bool take(Result<CertificateFindings> found);
    void watch();
    void log_changes(const proxy::Certificates& before);
    void warn_of_expiry();

    CertificatePaths paths_;
    std::shared_ptr<CertificateStore> store_;
    std::function<void()> changed_;
    Known known_;
    std::vector<std::string> faults_;
    std::map<service::Domain, std::string> faults_by_domain_;
    Problem unanswered_;  ///< Why the latest look has failed.
    Instant looked_at_{};
    std::optional<std::size_t> stamp_;  ///< Of the files, just before the latest look.
    Instant stamp_since_{};             ///< When the first look with that stamp ended.
    bool has_looked_ = false;
    std::optional<std::vector<std::string>> watched_;  ///< Nullopt: nothing is watched yet.
    /// The last expiry warning for each certificate, by name and fingerprint.
    std::map<std::pair<std::string, std::string>, Problem> told_;
    std::string refusal_;  ///< What the proxy's check said since the latest look.
    std::optional<Instant> unread_since_;
    Problem encrypted_fault_;  ///< Why no encrypted copy is used.
    bool looks_ = false;
    bool looks_again_ = false;  ///< Something has changed since the present look began.
    runtime::FileThread thread_;
    runtime::DirectoryWatch watch_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
