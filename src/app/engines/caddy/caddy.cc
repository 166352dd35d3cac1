#include "app/engines/caddy/caddy.h"

#include <fstream>

#include "app/engines/caddy/check.h"
#include "app/engines/common/error_log.h"
#include "app/engines/common/processes.h"
#include "app/engines/common/version.h"
#include "base/replace.h"
#include "base/strings.h"
#include "proxy/caddy/last_resort.h"
#include "proxy/caddy/logs.h"
#include "runtime/host/command.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr std::uint32_t caddy_with_hybrid_keys = 2'010'000;

constexpr EngineTraits caddy_traits{
    .name = "caddy",
    .build_word = "version",
    .check_summary = "Check a new configuration file with caddy validate",
    .check_help = R"(usage: scrimplb check-caddy [--caddy PATH] CANDIDATE TARGET

Tests whether Caddy would accept CANDIDATE as its configuration, and whether its ports are
available. The running proxy is not changed.

  --caddy PATH  Caddy's executable (default: caddy)

Example:
  scrimplb check-caddy new.json /etc/caddy/scrimplb.json
)",
    .reads_as_own_user = true,
    .request_log = "/var/log/caddy/scrimplb-requests.log",
    .reloads_in_place = true};

std::optional<admin::LoggedRequest> read_caddy_error(std::string_view line) {
    const Json entry = admin::parse_log_line(line);
    std::optional<admin::LoggedRequest> error = admin::read_request(entry);
    if (!error) return error;
    error->cause = printable_message(proxy::unquoted_caddy_failure(string_at(entry, "msg")),
                                     admin::logged_chars_max);
    return error;
}

class CaddyEngine final : public Engine {
  public:
    CaddyEngine() : Engine(caddy_traits) {}

    ProxyBuild parse_build(std::string_view text) const override {
        if (text.starts_with('v')) text.remove_prefix(1);
        const std::uint32_t version = version_at(text);
        return {.version = version,
                .knows_hybrid_keys = version >= caddy_with_hybrid_keys,
                .speaks_http3 = true};
    }

    Result<CheckVerdict> check(const CheckRequest& request) const override {
        return check_caddy(request);
    }

    void examine(const Config& /*config*/, std::string_view /*build*/,
                 admin::ProxyFacts& facts) const override {
        facts.version_least = "2.6";
        facts.reads_target = was_started_with(facts.name, "--config", facts.target);
        facts.main = "the running caddy";
        facts.is_told = true;
        facts.include_remedy = "start caddy with --config " + facts.target;
        // Debian has backported the removal, so only its log message identifies those builds.
        std::ifstream program(runtime::find_program(facts.name), std::ios::binary);
        for (std::string line; std::getline(program, line);) {
            if (line.find("header containing underscore") == std::string::npos) continue;
            facts.conflicts.push_back(
                {"underscores", admin::Verdict::Warning,
                 "this Caddy removes request headers with an underscore, such as api_key",
                 "if a site needs them, use nginx or HAProxy"});
            break;
        }
    }

    Result<std::vector<ProxyChange>> plan_setup(const Config& config) const override {
        if (was_started_with("caddy", "--config", paths(config).target).value_or(true)) return {};
        return fail(
            "Caddy serves the sites of your Caddyfile, which our configuration replaces: move them "
            "elsewhere, then run `systemctl restart caddy`");
    }

    void find_causes(const CheckRequest& /*paths*/, const std::string& log,
                     std::span<admin::LoggedRequest* const> failed) const override {
        take_causes(proxy::caddy_error_log(log), read_caddy_error, failed);
    }

    void use_copy(std::string& text, const proxy::RenderOptions& options,
                  const proxy::Certificate& copy) const override {
        const auto files = [](const std::string& chain, const std::string& key) {
            return R"({"certificate": )" + json_string(chain) + R"(, "key": )" + json_string(key);
        };
        replace_all(text, files(options.tls_chain_path, options.tls_key_path),
                    files(copy.chain_path, copy.key_path));
    }
};

}  // namespace

const Engine& caddy_engine() {
    static const CaddyEngine engine;
    return engine;
}

}  // namespace scrimp::app
