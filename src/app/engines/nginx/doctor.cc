#include "app/engines/nginx/doctor.h"

#include <array>
#include <set>

#include <fmt/format.h>

#include "app/engines/common/run_check.h"
#include "app/engines/nginx/config.h"
#include "app/engines/nginx/conflicts.h"
#include "app/engines/nginx/sites.h"
#include "app/engines/nginx/workers.h"
#include "proxy/nginx/underscores.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Optional modules of nginx that the generated configuration needs.
constexpr std::array<std::string_view, 2> nginx_modules = {"http_ssl_module", "http_v2_module"};

bool is_built_with(std::string_view build, std::string_view module) {
    const std::string option = "--with-" + std::string(module);
    for (auto at = build.find(option); at != std::string_view::npos;
         at = build.find(option, at + 1)) {
        const std::string_view rest = build.substr(at + option.size());
        if (rest.empty() || rest.front() == ' ' || rest.front() == '\n') return true;
    }
    return false;
}

void add_conflicts(const std::string& stream, const NginxSurvey& survey, admin::ProxyFacts& facts) {
    using admin::Verdict;
    if (!stream.empty() && !survey.reads_streams()) {
        facts.conflicts.push_back(
            {"include", Verdict::Problem,
             facts.main + " does not read " + stream + ", which is for tcp and udp",
             stream_include_advice(facts.main, stream, survey)});
    }
    if (!survey.default_servers.empty()) {
        facts.conflicts.push_back(
            {"default-site", Verdict::Problem,
             "a port can have only one default server, and besides ours there is " +
                 shortened_list(survey.default_servers, 3),
             "take default_server out of it, or if it is Debian's unused example site: rm "
             "/etc/nginx/sites-enabled/default; or name other ports, http-port and https-port"});
    }
    const std::string text = read_proxy_file(facts.target).value_or("");
    const NginxIncludes includes(full_path(facts.main).parent_path(), facts.target);
    for (std::string& lost : find_lost_addresses(facts.main, includes, listen_addresses(text))) {
        facts.conflicts.push_back(
            {"listen", Verdict::Problem, std::move(lost), "change that line, and reload nginx"});
    }
    if (auto removal = proxy::removed_underscores_in(text)) {
        facts.conflicts.push_back(
            {"underscores", Verdict::Warning, *std::move(removal),
             "if a site needs them, see \"Request headers\" in requests.md of the manual"});
    }
    const std::vector<std::string> lifted = find_lifted_rules(facts.main, facts.target, text);
    if (!lifted.empty()) {
        facts.conflicts.push_back(
            {"access-rules", Verdict::Warning,
             "nginx does not apply " + shortened_list(lifted, 3) +
                 " to applications that have an allow, deny or basic-auth of their own",
             lifted_rules_remedy});
    }
}

/// An nginx without the module works, and its owner can rarely change that, so this is no warning.
void add_handover(admin::ProxyFacts& facts) {
    const CurrentWorker worker = choose_current(find_nginx_workers());
    if (worker.id == 0) return;
    facts.conflicts.push_back(
        {"handover", admin::Verdict::Ok,
         worker.has_handover
             ? "nginx has the handover module, which moves clients to new workers at a reload"
             : "nginx runs without the handover module, so a reload can lose a request; the "
               "package scrimplb-nginx has the module for the nginx of Debian 12 and 13"});
}

void add_hidden_sites(const proxy::RenderOptions& web, admin::ProxyFacts& facts) {
    std::set<std::string> ours;
    for (const NginxDirective& names :
         find_nginx_directives(read_proxy_file(facts.target).value_or(""), "server_name")) {
        ours.insert(names.parameters.begin(), names.parameters.end());
    }
    for (const auto& [domain, port, file] : find_nginx_sites(facts.main, facts.target, web).all) {
        if (port != web.https_port || !ours.contains(domain)) continue;
        facts.conflicts.push_back(
            {"server-name", admin::Verdict::Problem,
             fmt::format(
                 "{} is defined both by Scrimp LB and in {}, and nginx serves only one of them",
                 domain, file),
             "disable that file, or remove the site from Scrimp LB: scrimplb unserve " + domain});
    }
}

}  // namespace

void examine_nginx(const LoadBalancerConfig& given, const std::string& main, std::string_view build,
                   admin::ProxyFacts& facts) {
    for (const std::string_view module : nginx_modules) {
        if (!build.empty() && !is_built_with(build, module))
            facts.missing_modules.emplace_back(module);
    }
    facts.modules_remedy = "install one that has it; Debian has stream in libnginx-mod-stream";
    facts.main = main;
    facts.include_remedy = "add 'include " + facts.target + ";' to its http block";
    const auto survey = survey_nginx(main, facts.target, given.stream_target,
                                     {given.render.http_port, given.render.https_port});
    if (!survey) return;
    // The package's default is no sign that TCP or UDP is wanted. The check reports what they lack.
    const std::string stream =
        is_packaged_stream_target(given.stream_target) ? "" : given.stream_target;
    if (!stream.empty() && !is_built_with(build, "stream") && !survey->loads_stream) {
        facts.missing_modules.emplace_back("stream");
    }
    facts.reads_target = survey->reads_target;
    facts.bounds_old_workers = survey->bounds_old_workers;
    facts.old_workers_remedy = "put 'worker_shutdown_timeout 4h;' into its main block";
    add_handover(facts);
    add_conflicts(stream, *survey, facts);
    add_hidden_sites(given.render, facts);
}

}  // namespace scrimp::app
