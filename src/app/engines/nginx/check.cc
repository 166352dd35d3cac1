#include "app/engines/nginx/check.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>
#include <string_view>
#include <utility>

#include "app/engines/common/port_conflicts.h"
#include "app/engines/nginx/accepted.h"
#include "app/engines/nginx/config.h"
#include "app/engines/nginx/conflicts.h"
#include "app/engines/nginx/log_links.h"
#include "app/engines/nginx/loopback_port.h"
#include "app/engines/nginx/shadow.h"
#include "base/endpoint.h"
#include "base/lines.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/stream.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

/// The ports of `listen` addresses.
std::vector<ListenPort> ports_of(const std::set<std::string>& wanted, bool udp) {
    std::vector<ListenPort> ports;
    for (const std::string& address : wanted) {
        const auto colon = address.rfind(':');
        const auto port =
            parse_port(colon == std::string::npos ? address : address.substr(colon + 1));
        if (!port) continue;
        ports.push_back(
            {.number = *port, .ipv6 = address.starts_with('['), .udp = udp, .reuses_address = udp});
    }
    return ports;
}

/// Returns the addresses in `listened` on which the installed configuration does not listen.
std::set<std::string> new_addresses(const std::set<std::string>& listened,
                                    const std::string& served, bool udp) {
    std::set<std::string> added;
    if (listened.empty()) return added;
    std::ranges::set_difference(listened, listen_addresses(served, udp),
                                std::inserter(added, added.end()));
    return added;
}

bool mentions(std::string_view output, std::string_view text) {
    return output.find(text) != std::string_view::npos;
}

/// The remedy for errors that occur even with a correct routing table.
std::string_view remedy_for(std::string_view output) {
    if (mentions(output, "a duplicate default server")) {
        return "Another server is the default server of a port that Scrimp LB answers on. Debian's "
               "default site is one: remove /etc/nginx/sites-enabled/default, or take "
               "'default_server' out of the file that nginx names.";
    }
    if (mentions(output, "cannot load certificate")) {
        return "load-balancer-config.tls-chain-location and tls-key-location name the certificate "
               "and its key. Until you have one of your own, Debian's package ssl-cert makes "
               "/etc/ssl/certs/ssl-cert-snakeoil.pem and /etc/ssl/private/ssl-cert-snakeoil.key.";
    }
    if (mentions(output, "you should increase server_names_hash_bucket_size")) {
        return "A long domain needs more than nginx's configuration allows: set "
               "'server_names_hash_bucket_size 512;' there, or take the directive out, and Scrimp "
               "LB sets it.";
    }
    return {};
}

/// Returns a line that names the missing module behind nginx's error, or an empty text for other
/// errors. `generated` are the paths of our own files.
std::string explain_missing_module(std::string_view output,
                                   const std::vector<std::filesystem::path>& generated) {
    if (mentions(output, R"(unknown directive "stream")")) {
        return "nginx has no stream module for TCP and UDP (install libnginx-mod-stream on the "
               "balancer, or nginx-mod-stream on Fedora and Amazon Linux)\n";
    }
    const auto lacks = [](const std::string& module) {
        const bool is_in_extras = module == "http_secure_link";
        return "nginx was built without its " + module + " module (on the balancer, install " +
               (is_in_extras ? "nginx-extras on Ubuntu 22.04, or else " : "") +
               "the nginx package of nginx.org)\n";
    };
    // The HTTP module has a directive of the same name, so nginx reports it as misplaced. In the
    // operator's files, it may really be misplaced.
    for (const std::filesystem::path& file : generated) {
        if (mentions(output, R"("set_real_ip_from" directive is not allowed here in )" +
                                 file.string() + ":"))
            return lacks("stream_realip");
    }
    for (const auto& [directive, module] :
         {std::pair("ssl_preread", "stream_ssl_preread"),
          std::pair("set_real_ip_from", "http_realip"), std::pair("real_ip_header", "http_realip"),
          std::pair("auth_request", "http_auth_request"),
          std::pair("secure_link", "http_secure_link")}) {
        if (mentions(output, std::string("unknown directive \"") + directive + '"'))
            return lacks(module);
    }
    return "";
}

/// Why 4 h: what a change does not concern goes on, such as a WebSocket. Without long connections
/// old workers exit within seconds.
constexpr std::string_view unbounded_workers =
    " does not set worker_shutdown_timeout: after a reload, one open connection such as a "
    "WebSocket can keep an old worker and its memory for days. Put "
    "'worker_shutdown_timeout 4h;' into its main block, outside of http.\n";

/// Runs nginx with all its messages on standard error (-e stderr). Versions before 1.19.5 lack that
/// option: they first open the log file that they were built with. Their alert about a log that
/// this user may not open is removed.
Result<Judgement> run_nginx(std::vector<std::string> argv) {
    const std::vector<std::string> plain = argv;
    argv.insert(argv.end(), {"-e", "stderr"});
    auto judgement = run_proxy_check(argv, "nginx");
    if (!judgement || judgement->status == 0 ||
        judgement->output.find("invalid option: \"e\"") == std::string::npos) {
        return judgement;
    }
    judgement = run_proxy_check(plain, "nginx");
    constexpr std::string_view no_log = "nginx: [alert] could not open error log file";
    if (judgement && judgement->output.starts_with(no_log)) {
        judgement->output.erase(0, judgement->output.find('\n') + 1);
    }
    return judgement;
}

/// Removes the time and the process ID from nginx's messages, so that the same error always has the
/// same text. Also removes the last line, which only repeats that the test failed.
std::string without_log_prefixes(std::string_view output) {
    constexpr std::size_t time_chars = std::string_view("2000/01/31 12:00:00 ").size();
    std::string kept;
    while (!output.empty()) {
        std::string_view line = take_line(output);
        if (!kept.empty() && line.starts_with("nginx: configuration file ") &&
            line.ends_with(" test failed")) {
            continue;
        }
        if (line.find('[') == time_chars && line[4] == '/') {
            line.remove_prefix(time_chars);
            kept.append(take_word(line)).append(" ");  // The level, such as "[emerg]".
            take_word(line);
        }
        kept.append(line).append("\n");
    }
    return kept;
}

std::string read_whole(const std::string& path) {
    return read_proxy_file(path).value_or("");
}

/// Says which of the operator's access rules the candidate would lift, and returns whether it may
/// all the same: an upstream that the present target serves stays in service.
bool accepts_lifted_rules(const std::string& main, const CheckRequest& request,
                          const std::string& text, std::string& said) {
    const std::vector<std::string> lifted = find_lifted_rules(main, request.target, text);
    if (lifted.empty()) return true;
    const bool is_news =
        find_lifted_rules(main, request.target, read_whole(request.target)) != lifted;
    std::string rules;
    for (const std::string& rule : lifted) rules.append(rules.empty() ? "" : ", ").append(rule);
    said.append(rules)
        .append(
            ": nginx does not apply this to applications that have an allow, deny or "
            "login of their own")
        .append(is_news ? ""
                        : ". This configuration is already running, so it is accepted until the "
                          "next version")
        .append("; ")
        .append(lifted_rules_remedy)
        .append(".\n");
    return !is_news;
}

/// Fails if nginx would not serve the candidate's TCP and UDP applications. Returns whether they
/// need a stream block of ours.
Result<bool> check_streams(const std::string& main_file, const std::string& target,
                           const proxy::ExtraFile& stream) {
    if (find_nginx_directives(stream.contents, "listen").empty()) return false;
    const auto survey = survey_nginx(main_file, target, stream.path, {});
    if (!survey) return tl::unexpected(survey.error());
    if (!survey->reads_streams()) {
        return fail("nginx does not read the file for TCP and UDP, " + stream.path + "; " +
                    stream_include_advice(main_file, stream.path, *survey));
    }
    NginxIncludes others(full_path(main_file).parent_path(), target);
    others.add_target(stream.path);
    const std::string taken = find_taken_port(main_file, others, listen_addresses(stream.contents));
    if (!taken.empty()) return fail(taken);
    return !survey->reads_stream_target;
}

Result<CheckVerdict> ask_nginx(const CheckRequest& request, const std::string& main_file,
                               const std::string& text) {
    NginxShadow shadow(main_file, request.candidate, request.target);
    std::string texts = text;
    const std::string installed = read_whole(request.target);
    std::string served = installed;
    proxy::NginxHttp http = read_nginx_http(main_file, request.target);
    if (const auto stream = proxy::nginx_stream_in(text)) {
        const Result<bool> needs_block = check_streams(main_file, request.target, *stream);
        if (!needs_block) return tl::unexpected(needs_block.error());
        http.needs_stream_block = *needs_block;
        shadow.add_stream(stream->path, stream->contents,
                          proxy::nginx_main_block_in(text).value_or(proxy::ExtraFile()).contents);
        texts += stream->contents;
        served += read_whole(stream->path);
    }
    const std::set<std::string> listened = listen_addresses(texts);
    http.loopback_port = choose_loopback_port(text, installed, listened, request.program);
    const auto main = shadow.build();
    if (!main) return tl::unexpected(main.error());
    prepare_nginx_logs(request, proxy::nginx_access_log_in(text), http);
    std::vector<std::string> argv = {request.program, "-t", "-q", "-c", *main};
    if (!request.prefix.empty()) argv.insert(argv.end(), {"-p", request.prefix});
    const auto judgement = run_nginx(std::move(argv));
    if (!judgement) return tl::unexpected(judgement.error());
    CheckVerdict verdict{.said =
                             shadow.with_original_names(without_log_prefixes(judgement->output))};
    verdict.said.insert(0, explain_missing_module(verdict.said, shadow.targets()));
    const std::string settings =
        http == proxy::nginx_http_in(text) ? "" : proxy::nginx_http_sentence(http) + "\n";
    verdict.said += settings;
    if (judgement->status != 0) {
        if (const auto remedy = remedy_for(judgement->output); !remedy.empty()) {
            verdict.said.append(remedy).append("\n");
        }
        return verdict;
    }
    // Not earlier: during the test nginx itself listens on these ports for a moment.
    const std::set<std::string> wanted = new_addresses(listened, served, /*udp=*/false);
    const std::set<std::string> wanted_udp =
        new_addresses(listen_addresses(texts, /*udp=*/true), served, /*udp=*/true);
    Result<void> free = check_loopback_port(installed, listened);
    if (free) free = check_ports(ports_of(wanted, /*udp=*/false), "nginx", request.program);
    if (free) free = check_ports(ports_of(wanted_udp, /*udp=*/true), "nginx", request.program);
    if (!free) return fail(settings + free.error().message);
    if (!accepts_lifted_rules(main_file, request, text, verdict.said)) return verdict;
    if (!shadow.bounds_old_workers()) verdict.said.append(request.main).append(unbounded_workers);
    const NginxIncludes includes(full_path(main_file).parent_path(), request.target);
    for (const std::string& lost : find_lost_addresses(main_file, includes, listened)) {
        verdict.said.append(lost).append(".\n");
    }
    if (const std::string restart = needed_restart(wanted); !restart.empty()) {
        verdict.said.insert(0, restart + ".\n");  // The first line explains a failed reload.
    }
    verdict.is_accepted = true;
    return verdict;
}

}  // namespace

Result<CheckVerdict> check_nginx(const CheckRequest& request) {
    const std::string main_file = request.main_file();
    const std::string text = read_whole(request.candidate);
    const NginxAccepted accepted({.program = request.program,
                                  .prefix = request.prefix,
                                  .main = main_file,
                                  .target = request.target,
                                  .candidate = text});
    if (const auto said = accepted.recall())
        return CheckVerdict{.is_accepted = true, .said = *said};
    auto verdict = ask_nginx(request, main_file, text);
    if (verdict && verdict->is_accepted) accepted.remember(verdict->said);
    return verdict;
}

}  // namespace scrimp::app
