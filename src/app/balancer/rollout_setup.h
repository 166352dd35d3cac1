// Sets up a balancer's rollout from its configuration, the files on disk, the addresses of this
// machine and the version of the proxy.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "app/certificates/store.h"
#include "app/config/config.h"
#include "app/engines/common/proxy_readers.h"
#include "base/result.h"
#include "proxy/generator/generator.h"
#include "proxy/rollout/rollout.h"
#include "service/members/address_claims.h"

namespace scrimp::app {

/// We never write a larger target.
inline constexpr std::size_t target_bytes_max = 64 * std::size_t{1024 * 1024};

/// `config` must have been accepted by load_config().
[[nodiscard]] const proxy::Generator& generator_of(const Config& config);

/// A few hexadecimal digits that stand for a name in public.
[[nodiscard]] std::string public_id(std::string_view name);
/// What the proxy tells other balancers: the ids of the zone and of this node. Empty if this
/// balancer keeps neither records nor a floating address.
[[nodiscard]] std::string identity_of(const Config& config);

/// Everything except the certificates by domain, which are found later. Runs the proxy's program to
/// learn its version.
[[nodiscard]] proxy::RenderOptions render_options(const Config& config);

/// Without activation-socket, the target and the commands are those of the configuration. With it,
/// the target is our own copy in state-dir, and the commands ask the activation helper, which has
/// the real ones.
[[nodiscard]] proxy::RolloutConfig rollout_config(const Config& config);

/// Where certificates are read, and where the proxy reads them.
[[nodiscard]] CertificatePaths certificate_paths(const Config& config);
/// That of the activation helper, if there is one.
[[nodiscard]] std::shared_ptr<CertificateStore> certificate_store(const Config& config);

/// The files that exist at the start.
struct FoundConfigs {
    std::optional<std::string> target;
    std::optional<std::string> last_good;
};

/// Fails if the target cannot be read. With an activation helper, a missing copy in state-dir is
/// made from the installed target, which a balancer that ran as another user may have left.
[[nodiscard]] Result<FoundConfigs> find_texts(const Config& config,
                                              const proxy::RolloutConfig& rollout);

// The machine that a balancer runs on, as its registry needs to know it.

/// Whether the operator configured a loopback address as the advertised one. Resolvers and
/// interfaces never yield one.
[[nodiscard]] bool is_on_loopback(const Config& config);

/// The present addresses of this machine. If the kernel does not list them, there are none, and a
/// warning is logged.
[[nodiscard]] service::OwnHost own_host(bool advertises_loopback);

// Extra files that a proxy configuration needs beside it (Generator::extra_files). They are written
// before the configuration, and removed when no process reads them any more.
//
// Most are named by their contents. So the files of two configurations never conflict, whichever of
// the two is the target after a crash. A file with a fixed path must fit both configurations. A
// file that only the previous configuration needs is kept for a day, by its modification time,
// since old workers read it until they exit.

/// Call this before the text at `swap.from` replaces the one at `swap.to`. It also deletes the
/// copies of caches that this text no longer has.
[[nodiscard]] Result<void> place_extra_files(const proxy::Generator& generator,
                                             const proxy::SwapFile& swap,
                                             const runtime::FileReaders& readers);

/// place_extra_files() for this configuration. Null if its generator has no extra files, or if the
/// activation helper places them.
[[nodiscard]] std::function<Result<void>(const proxy::SwapFile&)> extra_file_step(
    const Config& config, const FindReaders& readers);

/// The readers of the files that the balancer itself writes for the proxy.
[[nodiscard]] FindReaders target_readers(const Config& config);
/// Closes the target at `path` and the files beside it to all others: older versions let everybody
/// read them.
void restrict_target(const proxy::Generator& generator, const std::string& path,
                     const runtime::FileReaders& readers);

/// A sentence if the configuration wishes for HTTP/3 and the installed proxy cannot speak it; else
/// empty. `options`: of render_options(), which then leave it out.
[[nodiscard]] std::string missing_http3(const Config& config, const proxy::RenderOptions& options);

}  // namespace scrimp::app
