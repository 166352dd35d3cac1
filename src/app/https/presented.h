// Asks the running proxy which certificates it presents, by handshakes in scrimplb-fetch. It may
// still have an old one, or have obtained one itself.
//
// One domain stands for all that are to get the same certificate. A proxy that presents what it
// should is asked again after ten minutes; any other sooner, and after each rollout. So are a few
// that nginx reads from encrypted copies, since no check of its configuration opens these.
// With more than 100 certificates, 100 are checked every ten minutes, in turn.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/https/certificate_plan.h"
#include "runtime/host/command.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

/// The loop must not run on after it is destroyed.
class PresentedCertificates {
  public:
    /// `unread` is called when the proxy has failed to read an encrypted copy.
    PresentedCertificates(boost::asio::io_context& loop, bool sends_proxy_protocol,
                          std::function<void()> unread = {});

    /// Call after each rollout, and after each change of the certificates. The fingerprints in
    /// `samples` are checked again even if the proxy has presented them before.
    void set_probes(const std::vector<admin::CertificateProbe>& probes,
                    const std::vector<std::string>& samples = {});

    /// What the proxy has presented, if that is not `expected`; else null.
    [[nodiscard]] const proxy::Certificate* other_than(const proxy::Certificate* expected,
                                                       const service::Domain& domain) const;
    /// Whether a handshake has been tried since the certificate is expected.
    [[nodiscard]] bool was_asked(const proxy::Certificate& expected) const;

  private:
    struct Asked {
        service::Domain domain;
        std::uint16_t port = 0;
        std::int64_t not_after = 0;  ///< Of the expected certificate; 0: none is expected.
        std::int64_t not_before = 0;
        std::optional<proxy::Certificate> other{};
        bool is_encrypted = false;
        bool is_tried = false;
        bool is_settled = false;
        Instant due{};
    };

    void ask(Instant now);
    void log_new_fault(const Result<runtime::CommandEnd, runtime::StartFault>& end);
    void take(const std::vector<std::string>& keys, const std::vector<std::string>& chains);
    void arm();

    boost::asio::io_context& loop_;
    bool sends_proxy_protocol_;
    std::function<void()> unread_;
    std::map<std::string, Asked> asked_;  ///< By the expected fingerprint, else by domain.
    Instant changed_at_{};
    std::string fault_;  ///< Of the last run of scrimplb-fetch.
    std::optional<runtime::Command> command_;
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
