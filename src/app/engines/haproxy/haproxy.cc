#include "app/engines/haproxy/haproxy.h"

#include <filesystem>

#include "app/engines/common/processes.h"
#include "app/engines/common/version.h"
#include "app/engines/haproxy/check.h"
#include "app/engines/haproxy/journal.h"
#include "base/replace.h"

namespace scrimp::app {
namespace {

constexpr EngineTraits haproxy_traits{
    .name = "haproxy",
    .build_word = "-vv",
    .check_summary = "Check a new configuration file with haproxy -c",
    .check_help = R"(usage: scrimplb check-haproxy [--haproxy PATH] [--main PATH] CANDIDATE TARGET

Tests whether HAProxy would accept its configuration if CANDIDATE replaced the file TARGET.
The running proxy is not changed.

  --haproxy PATH  HAProxy's executable (default: haproxy)
  --main PATH     your own configuration (default: /etc/haproxy/haproxy.cfg)

Example:
  scrimplb check-haproxy new.cfg /etc/haproxy/conf.d/scrimplb.cfg
)",
    .main_file = "/etc/haproxy/haproxy.cfg",
    .request_log = "/dev/log"};

// Old processes are not counted: one also stays for idle connections.
class HaproxyEngine final : public Engine {
  public:
    HaproxyEngine() : Engine(haproxy_traits) {}

    ProxyBuild parse_build(std::string_view text) const override {
        const auto has = [text](std::string_view feature) {
            return text.find(feature) != std::string_view::npos;
        };
        return {.knows_hybrid_keys = has_openssl_with_hybrid_keys(text),
                .speaks_http3 = has("+QUIC ") && has("+LINUX_CAP"),
                .has_limited_quic = has("+QUIC_OPENSSL_COMPAT")};
    }

    Result<CheckVerdict> check(const CheckRequest& request) const override {
        return check_haproxy(request);
    }

    void examine(const Config& config, std::string_view /*build*/,
                 admin::ProxyFacts& facts) const override {
        facts.version_least = "2.6";
        facts.reads_target = was_started_with(facts.name, "-f", facts.target);
        facts.main = "the running haproxy";
        facts.include_remedy = "add '-f " +
                               std::filesystem::path(facts.target).parent_path().string() +
                               "' to haproxy's command line (Debian's service: EXTRAOPTS in "
                               "/etc/default/haproxy), then restart haproxy";
        facts.bounds_old_workers = bounds_old_processes(paths(config));
        facts.old_workers_remedy = "put 'hard-stop-after 4h' into its global section";
    }

    Result<std::vector<ProxyChange>> plan_setup(const Config& config) const override {
        const CheckRequest files = paths(config);
        if (bounds_old_processes(files)) return {};
        return std::vector<ProxyChange>{{process_limit_file(files),
                                         "# By scrimplb setup.\nglobal\n    hard-stop-after 4h\n",
                                         "so that old processes end 4 h after a reload"}};
    }

    ForeignSites find_sites(const CheckRequest& paths,
                            const proxy::RenderOptions& /*web*/) const override {
        const Result<std::string> main = read_proxy_file(paths.main);
        return {.is_complete = main.has_value(),
                .request_capacity = haproxy_capacity(global_maxconn(main.value_or("")),
                                                     proxy_memory_limit("/run/haproxy.pid"))};
    }

    Result<std::string> read_access_log(const std::string& log, const std::string& after,
                                        const runtime::LineVisitor& visit) const override {
        if (log == traits().request_log) return read_haproxy_journal(after, visit);
        return fail("haproxy sends its log to " + log +
                    ", and only the journal can be read: scrimplb set access-log /dev/log");
    }

    void find_causes(const CheckRequest& /*paths*/, const std::string& /*log*/,
                     std::span<admin::LoggedRequest* const> failed) const override {
        for (admin::LoggedRequest* const each : failed) each->cause = termination_text(each->cause);
    }

    void use_copy(std::string& text, const proxy::RenderOptions& options,
                  const proxy::Certificate& copy) const override {
        replace_all(text, " ssl crt " + options.tls_chain_path + " ",
                    " ssl crt " + copy.chain_path + " ");
    }
};

}  // namespace

const Engine& haproxy_engine() {
    static const HaproxyEngine engine;
    return engine;
}

}  // namespace scrimp::app
