// Checks the proxy that a balancer configures: its version, and whether it loads the target.
#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>

#include "admin/doctor/checks.h"
#include "app/doctor/doctor.h"
#include "app/proxy_check/nginx_config.h"
#include "app/proxy_check/nginx_conflicts.h"
#include "app/proxy_check/nginx_workers.h"
#include "app/proxy_check/run_check.h"
#include "runtime/host/command.h"

namespace scrimp::app {
namespace {

/// Optional modules of nginx that the generated configuration needs.
constexpr std::array<std::string_view, 2> nginx_modules = {"http_ssl_module", "http_v2_module"};

/// Returns the first number with a dot: "1.22.1" of "nginx version: nginx/1.22.1", "2.6.12" of
/// "HAProxy version 2.6.12-1", "2.6.2" of "v2.6.2 h1:…".
std::string version_in(std::string_view text) {
    constexpr std::string_view digits = "0123456789";
    for (std::size_t at = 0; (at = text.find_first_of(digits, at)) != std::string_view::npos;) {
        const std::size_t end = std::min(text.find_first_not_of("0123456789.", at), text.size());
        const std::string_view number = text.substr(at, end - at);
        if (number.find('.') != std::string_view::npos) return std::string(number);
        at = end;
    }
    return "";
}

void look_at_nginx(const DoctorContext& context, admin::ProxyFacts& facts) {
    const LoadBalancerConfig& given = context.config->load_balancer_config;
    const auto built = runtime::ask_program({proxy_program(*context.config), "-V"});
    for (const std::string_view module : nginx_modules) {
        if (!built || built->find("--with-" + std::string(module)) != std::string::npos) continue;
        facts.missing_modules.emplace_back(module);
    }
    facts.main = proxy_main_file(*context.config);
    facts.include_remedy = "add 'include " + facts.target + ";' to its http block";
    auto survey = survey_nginx(facts.main, facts.target, given.stream_target,
                               {given.http_port, given.https_port});
    if (!survey) return;
    if (!given.stream_target.empty()) {
        const bool is_built_in =
            built && (*built + " ").find("--with-stream ") != std::string::npos;
        if (!is_built_in && !survey->loads_stream) facts.missing_modules.emplace_back("stream");
        if (!survey->reads_stream_target) facts.unread_stream_target = given.stream_target;
    }
    facts.reads_target = survey->reads_target;
    facts.bounds_old_workers = survey->bounds_old_workers;
    const auto nginx = reloaded_nginx(*context.config);
    if (const auto ending = nginx ? find_ending_connections(*nginx) : std::nullopt) {
        facts.ending_connections = ending->fact;
        facts.ending_remedy = ending->remedy;
    }
    facts.default_servers = std::move(survey->default_servers);
    std::ifstream in(facts.target, std::ios::binary);
    const std::string text(std::istreambuf_iterator<char>(in), {});
    facts.lifted_rules = find_lifted_rules(facts.main, facts.target, text);
    facts.lifted_rules_remedy = lifted_rules_remedy;
}

/// Whether a process of this name has the file or its directory as the value of `option`. nullopt
/// if there is no such process.
std::optional<bool> was_started_with(const std::string& name, std::string_view option,
                                     const std::string& target) {
    const auto processes = command_lines_of(name);
    if (processes.empty()) return std::nullopt;
    const std::string folder = std::filesystem::path(target).parent_path().string();
    return std::ranges::any_of(processes, [&](const std::vector<std::string>& words) {
        const auto names_it = [&](const std::string& word) {
            return word == target || word == folder;
        };
        for (std::size_t i = 0; i + 1 < words.size(); ++i) {
            if (words[i] == option && names_it(words[i + 1])) return true;
        }
        return false;
    });
}

void look_at_haproxy(const DoctorContext& context, admin::ProxyFacts& facts) {
    facts.version_least = "2.6";
    facts.reads_target = was_started_with(facts.name, "-f", facts.target);
    facts.main = "the running haproxy";
    facts.include_remedy = "add '-f " + std::filesystem::path(facts.target).parent_path().string() +
                           "' to haproxy's command line (Debian's service: EXTRAOPTS in "
                           "/etc/default/haproxy), then restart haproxy";
    std::ifstream in(proxy_main_file(*context.config), std::ios::binary);
    const std::string main(std::istreambuf_iterator<char>(in), {});
    facts.bounds_old_workers = main.empty() || main.find("hard-stop-after") != std::string::npos;
}

void look_at_caddy(admin::ProxyFacts& facts) {
    facts.version_least = "2.6";
    facts.reads_target = was_started_with(facts.name, "--config", facts.target);
    facts.main = "the running caddy";
    facts.is_told = true;
    facts.include_remedy = "start caddy with --config " + facts.target;
}

}  // namespace

admin::Diagnoses examine_proxy(const DoctorContext& context) {
    const std::string program = context.has_target() ? proxy_program(*context.config) : "";
    if (program.empty()) return {};
    const std::string& generator = context.config->load_balancer_config.generator;
    admin::ProxyFacts facts{.name = std::filesystem::path(program).filename().string(),
                            .target = context.config->load_balancer_config.generator_target};
    if (runtime::find_program(program).empty()) return admin::judge_proxy(facts);
    const auto said = runtime::ask_program({program, generator == "caddy" ? "version" : "-v"});
    facts.version = said ? version_in(*said) : "";
    if (facts.version.empty()) facts.version = "of an unknown version";
    if (generator == "nginx") look_at_nginx(context, facts);
    if (generator == "haproxy") look_at_haproxy(context, facts);
    if (generator == "caddy") look_at_caddy(facts);
    return admin::judge_proxy(facts);
}

}  // namespace scrimp::app
