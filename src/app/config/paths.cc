#include "app/config/config.h"

#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

class PathFindings {
  public:
    /// A file or directory that must be there.
    void read(const std::string& key, const std::string& path) {
        if (path.empty() || access(path.c_str(), R_OK) == 0) return;
        add(key, path, errno == ENOENT ? "there is no " + path : "may not be read: " + path);
    }
    /// A file that may be missing, in a directory that must be there.
    void place(const std::string& key, const std::string& path) {
        if (path.empty()) return;
        const std::string parent = fs::path(path).parent_path().string();
        const std::string directory = parent.empty() ? "." : parent;
        std::error_code ignored;
        if (!fs::is_directory(directory, ignored)) {
            add(key, path, "there is no directory " + directory + "; create it");
        }
    }
    /// Likewise, for a file that the node writes.
    void write(const std::string& key, const std::string& path) {
        std::error_code ignored;
        if (!path.empty() && fs::is_directory(path, ignored)) {
            return add(key, path, path + " is a directory; name a file in it");
        }
        place(key, path);
    }
    /// The proxy's check opens the log within the limits of the root helper's unit.
    void open_in_helper(const std::string& key, const std::string& path) {
        const auto is_below = [&path](const char* folder) { return path.starts_with(folder); };
        if (path.empty() || is_below("/var/log/") || is_below("/run/") || is_below("/dev/")) return;
        add(key, path,
            "the root helper may not write " + path +
                "; name a file below /var/log, or add its folder to ReadWritePaths of "
                "scrimplb-activate.service");
    }

    [[nodiscard]] std::vector<std::string> take() { return std::move(lines_); }

  private:
    void add(const std::string& key, const std::string& path, const std::string& why) {
        std::error_code ignored;
        const bool relative = !path.starts_with('/');
        lines_.push_back(key + ": " + why +
                         (relative ? ", seen from " + fs::current_path(ignored).string() : ""));
    }

    std::vector<std::string> lines_;
};

/// The first word of a command, if it is a path; others are looked for in $PATH.
std::string command_program(const std::optional<proxy::Command>& command) {
    const bool is_path = command && !command->empty() && command->front().starts_with('/');
    return is_path ? command->front() : "";
}

void check_settings_paths(const std::string& section, const nlohmann::json& settings,
                          PathFindings& findings) {
    for (const auto& [key, value] : settings.items()) {
        if (!value.is_string()) continue;
        const auto& path = value.get_ref<const std::string&>();
        if (key.ends_with("-file")) findings.read(section + key, path);
        if (key == "path") findings.place(section + key, path);
    }
}

void check_balancer_paths(const LoadBalancerConfig& given, PathFindings& findings) {
    const std::string section = "load-balancer-config.";
    // The helper behind activation-socket writes as root.
    if (given.rollout.activation_socket.empty()) {
        findings.write(section + "generator-target", given.generator_target);
        findings.write(section + "stream-target", given.stream_target);
    } else {
        findings.open_in_helper(section + "access-log", given.render.access_log_path);
    }
    findings.write(section + "access-log", given.render.access_log_path);
    check_settings_paths(section + "public-dns.provider-config.", given.public_dns.zone.config,
                         findings);
    if (const auto& https = given.render.automatic_https)
        findings.read(section + "automatic-https.eab-key-file", https->eab_key_path);
    findings.read(section + "certificate-directory", given.tls.certificate_directory);
    findings.read(section + "check-command", command_program(given.check_command));
    findings.read(section + "reload-command", command_program(given.reload_command));
    const bool serves =
        !given.generator_target.empty() && given.generator != proxy::default_generator;
    if (!serves || given.render.tls_chain_path == default_chain_path) return;
    findings.read(section + "tls-chain-location", given.render.tls_chain_path);
    if (!proxy::find_generator(given.generator)->finds_key) {
        findings.read(section + "tls-key-location", given.render.tls_key_path);
    }
}

}  // namespace

std::vector<std::string> unusable_paths(const Config& config) {
    PathFindings findings;
    // The node creates the directory itself, but not those above it.
    findings.place("state-dir", config.state_dir);
    if (config.load_balancer) check_balancer_paths(config.load_balancer_config, findings);
    for (const ProviderChoice& provider : config.providers) {
        check_settings_paths("provider-config.", provider.config, findings);
    }
    check_settings_paths("resolver-config.", config.resolver_config, findings);
    return findings.take();
}

}  // namespace scrimp::app
