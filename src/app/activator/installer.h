// What scrimplb-activate does with a text, as root: verify it, have the proxy check it, put it in
// place, and reload or patch the proxy. Every call blocks until its commands have ended.
#pragma once

#include <sys/types.h>

#include <set>
#include <string>
#include <string_view>

#include "app/activation/protocol.h"
#include "app/activator/verifier.h"
#include "app/balancer/proxy_files.h"
#include "app/certificates/store.h"
#include "app/engines/common/engine.h"
#include "app/engines/common/proxy_readers.h"
#include "proxy/generator/generator.h"

namespace scrimp::app {

struct InstallerSettings {
    const proxy::Generator* generator;
    const Engine* engine;
    ProxyFiles files;
    std::string config_path;
    std::string target;
    proxy::RenderOptions options;
    proxy::Command check_command;
    proxy::Command reload_command;
    Duration check_timeout{};
    Duration reload_timeout{};
    uid_t user = 0;   ///< The daemon's. It reads the target after it has lost its own copy.
    gid_t group = 0;  ///< The daemon's.
    FindReaders proxy_readers{};
    CertificatePaths certificates{};
    std::string application_directory{};
    std::string admin_socket{};
};

[[nodiscard]] inline ActivationAnswer refused_answer(const std::string& why) {
    return {ActivationFate::Refused, why};
}
[[nodiscard]] inline ActivationAnswer failed_answer(const std::string& why) {
    return {ActivationFate::Failed, why};
}

class Installer {
  public:
    explicit Installer(InstallerSettings settings);

    [[nodiscard]] uid_t user() const { return settings_.user; }
    [[nodiscard]] ActivationAnswer act(ActivationVerb verb, const std::string& text);

  private:
    [[nodiscard]] Result<NotedPaths> verify(const std::string& text);
    [[nodiscard]] Result<void> verify_local_paths(std::set<std::string> paths);
    [[nodiscard]] Result<std::string> check(std::string_view text, const NotedPaths& paths);
    [[nodiscard]] Result<std::string> check_candidate(std::string text);
    [[nodiscard]] Result<void> write_for_proxy(const std::string& path,
                                               const std::string& text) const;
    [[nodiscard]] Result<void> prepare_boot(const std::string& text);
    [[nodiscard]] Result<void> install(const std::string& text, const NotedPaths& paths);
    [[nodiscard]] Result<std::string> activate(const std::string& text, const NotedPaths& paths);
    [[nodiscard]] Result<std::string> patch(const std::string& text, const NotedPaths& paths);
    [[nodiscard]] Result<std::string> run(const proxy::Command& command, Duration timeout) const;
    [[nodiscard]] std::string status() const;

    InstallerSettings settings_;
    std::string candidate_;
    LocalCertificates certificates_;
    TextVerifier verifier_;
    /// The fingerprint of the input note that was installed last, and its folders and sockets.
    std::string installed_note_;
    std::set<std::string> installed_paths_;
    /// Fingerprint of the candidate if the last check accepted it; else empty.
    std::string checked_;
    Instant checked_until_{};
};

}  // namespace scrimp::app
