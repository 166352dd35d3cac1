#include "app/engines/nginx/nginx.h"

#include <grp.h>

#include <array>

#include "app/engines/common/error_log.h"
#include "app/engines/common/version.h"
#include "app/engines/nginx/check.h"
#include "app/engines/nginx/config.h"
#include "app/engines/nginx/connection_limit.h"
#include "app/engines/nginx/doctor.h"
#include "app/engines/nginx/error_log.h"
#include "app/engines/nginx/handover.h"
#include "app/engines/nginx/log_links.h"
#include "app/engines/nginx/setup.h"
#include "app/engines/nginx/sites.h"
#include "app/engines/nginx/workers.h"
#include "base/replace.h"
#include "proxy/nginx/quoting.h"

namespace scrimp::app {
namespace {

constexpr EngineTraits nginx_traits{
    .name = "nginx",
    .build_word = "-V",
    .check_summary = "Check a new configuration file with nginx -t",
    .check_help =
        R"(usage: scrimplb check-nginx [--nginx PATH] [--main PATH] [--prefix PATH] CANDIDATE TARGET

Tests whether nginx would accept its configuration if CANDIDATE replaced the file TARGET.
The running proxy is not changed.

  --nginx PATH    nginx's executable (default: nginx)
  --main PATH     nginx's main configuration file (default: /etc/nginx/nginx.conf)
  --prefix PATH   the base directory for relative paths (nginx's -p option)

Example:
  scrimplb check-nginx new.conf /etc/nginx/conf.d/scrimplb.conf
)",
    .main_file = "/etc/nginx/nginx.conf",
    .takes_prefix = true,
    .starts_without_workers = true,
    .request_log = "/var/log/nginx/scrimplb-requests.log",
    .needs_log_rotation = true};

/// Returns true if our locations inherit a directive that the CA directory would disable: OpenSSL
/// applies no revocation list to the directory, and our conf_command would replace the operator's.
bool has_own_backend_verification(const CheckRequest& paths) {
    static constexpr std::array<std::string_view, 4> directives = {
        "proxy_ssl_crl", "grpc_ssl_crl", "proxy_ssl_conf_command", "grpc_ssl_conf_command"};
    const NginxIncludes includes(full_path(paths.main_file()).parent_path(), paths.target);
    bool is_found = false;
    visit_nginx_blocks(paths.main_file(), includes, directives,
                       [&](const NginxSetting& setting) { is_found |= setting.block == "http"; });
    return is_found;
}

/// Returns the account of the `user` directive, with which nginx's workers read password files.
std::optional<ProcessOwner> nginx_worker_owner(const CheckRequest& paths) {
    static constexpr std::array<std::string_view, 1> directives = {"user"};
    const NginxIncludes includes(full_path(paths.main_file()).parent_path(), paths.target);
    std::vector<std::string> names{"nobody"};
    visit_nginx_blocks(paths.main_file(), includes, directives, [&](const NginxSetting& setting) {
        if (!setting.directive.parameters.empty()) names = setting.directive.parameters;
    });
    const auto user = runtime::user_named(names.front());
    if (!user) return std::nullopt;
    const group* const named = ::getgrnam(names.back().c_str());
    return ProcessOwner{user->id, named == nullptr ? user->group : named->gr_gid};
}

void replace_path(std::string& text, const std::string& directive, const std::string& from,
                  const std::string& to) {
    const auto old_path = proxy::quote_nginx_path(directive, from);
    const auto new_path = proxy::quote_nginx_path(directive, to);
    if (!old_path || !new_path) return;
    replace_all(text, directive + " " + *old_path + ";", directive + " " + *new_path + ";");
}

class NginxEngine final : public Engine {
  public:
    NginxEngine() : Engine(nginx_traits) {}

    ProxyBuild parse_build(std::string_view text) const override {
        return {.version = version_behind("nginx version: nginx/", text),
                .knows_hybrid_keys = has_openssl_with_hybrid_keys(text)};
    }

    Result<CheckVerdict> check(const CheckRequest& request) const override {
        return check_nginx(request);
    }

    void examine(const Config& config, std::string_view build,
                 admin::ProxyFacts& facts) const override {
        examine_nginx(config.load_balancer_config, paths(config).main_file(), build, facts);
        if (const auto low = find_low_limit(paths(config))) {
            facts.conflicts.push_back(
                {"connections", admin::Verdict::Warning, low->cause, low->fix});
        }
    }

    Result<std::vector<ProxyChange>> plan_setup(const Config& config) const override {
        return plan_nginx_setup(config.load_balancer_config, paths(config).main_file());
    }

    std::vector<std::string> missing_stream_packages(const Config& config) const override {
        return missing_nginx_stream_packages(paths(config).program);
    }

    std::optional<ProcessOwner> configured_owner(const CheckRequest& paths) const override {
        return nginx_worker_owner(paths);
    }

    ForeignSites find_sites(const CheckRequest& paths,
                            const proxy::RenderOptions& web) const override {
        ForeignSites found = find_nginx_sites(paths.main_file(), paths.target, web);
        if (read_nginx_file(paths.main_file())) {
            found.request_capacity =
                read_nginx_limits(paths.main_file(), paths.target).request_capacity();
            // The files beside an operator's own CA file must not become trusted.
            found.allows_ca_directory =
                found.is_complete &&
                web.backend_ca_path == proxy::RenderOptions().backend_ca_path &&
                !has_own_backend_verification(paths);
        }
        return found;
    }

    void find_causes(const CheckRequest& paths, const std::string& /*log*/,
                     std::span<admin::LoggedRequest* const> failed) const override {
        take_causes(nginx_error_log(paths), read_nginx_error, failed);
    }

    std::optional<Problem> find_low_limit(const CheckRequest& paths) const override {
        // Without access to the main file, the limits would seem to be nginx's defaults.
        if (!read_nginx_file(paths.main_file())) return std::nullopt;
        return low_limit_warning(read_nginx_limits(paths.main_file(), paths.target));
    }

    std::string error_log(const CheckRequest& paths) const override {
        return nginx_error_log(paths);
    }

    std::optional<Problem> find_reached_limit(const CheckRequest& paths) const override {
        return find_reached_nginx_limit(paths);
    }

    Result<std::vector<DivertedLog>> divert_logs(const CheckRequest& paths,
                                                 const std::string& access_log) const override {
        return divert_nginx_logs(paths, access_log);
    }

    void restore_logs(const CheckRequest& paths) const override { restore_nginx_logs(paths); }

    std::vector<std::string> shared_logs(const CheckRequest& paths) const override {
        return nginx_shared_logs(paths);
    }

    Result<void> reclaim_memory(std::uint16_t port, Reclaim which) const override {
        return end_oldest_nginx_workers(port, which);
    }

    CurrentWorker current_worker(const CurrentWorker& known) const override {
        return is_current_nginx_worker(known.id) ? known : choose_current(find_nginx_workers());
    }

    ReplacedWorkers replaced_workers(std::uint64_t started_by, Duration since_reload,
                                     std::uint32_t version) const override {
        return judge_replaced(find_nginx_workers(), started_by, since_reload, version);
    }

    proxy::OldWorkers count_old_workers(std::uint16_t port) const override {
        return count_old_nginx_workers(port);
    }

    std::optional<Problem> find_ending_connections(const CheckRequest& paths,
                                                   std::uint16_t port) const override {
        return app::find_ending_connections({paths.main_file(), paths.target, port});
    }

    void use_copy(std::string& text, const proxy::RenderOptions& options,
                  const proxy::Certificate& copy) const override {
        replace_path(text, "ssl_certificate", options.tls_chain_path, copy.chain_path);
        replace_path(text, "ssl_trusted_certificate", options.tls_chain_path, copy.chain_path);
        replace_path(text, "ssl_certificate_key", options.tls_key_path, copy.key_path);
    }
};

}  // namespace

const Engine& nginx_engine() {
    static const NginxEngine engine;
    return engine;
}

}  // namespace scrimp::app
