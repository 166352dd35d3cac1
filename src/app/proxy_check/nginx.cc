#include "app/proxy_check/nginx.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "app/proxy_check/listening_ports.h"
#include "app/proxy_check/nginx_config.h"
#include "app/proxy_check/nginx_conflicts.h"
#include "app/proxy_check/run_check.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/stream.h"
#include "proxy/nginx/verify.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

struct Options {
    std::string nginx = "nginx";
    std::string main = "/etc/nginx/nginx.conf";
    std::string prefix;
    std::string candidate;
    std::string target;
};

Result<Options> parse(const std::vector<std::string>& arguments) {
    Options options;
    const auto parsed = parse_check_words(
        arguments,
        {{"--nginx", &options.nginx}, {"--main", &options.main}, {"--prefix", &options.prefix}},
        options.candidate, options.target);
    if (!parsed) return tl::unexpected(parsed.error());
    return options;
}

std::set<std::string> addresses_in(const std::string& texts) {
    std::set<std::string> addresses;
    for (const auto& listen : find_nginx_directives(texts, "listen")) {
        const bool is_udp = std::ranges::count(listen.parameters, "udp") > 0;
        if (!listen.parameters.empty() && !is_udp) addresses.insert(listen.parameters[0]);
    }
    return addresses;
}

/// The ports on which the candidate speaks HTTP/3.
std::vector<ListenPort> quic_ports(const std::string& candidate) {
    std::vector<ListenPort> ports;
    for (const auto& listen : find_nginx_directives(candidate, "listen")) {
        if (std::ranges::count(listen.parameters, "quic") == 0) continue;
        const std::string& address = listen.parameters[0];
        const auto port = parse_port(address.substr(address.rfind(':') + 1));
        if (port) ports.push_back({.number = *port, .ipv6 = address.starts_with('['), .udp = true});
    }
    return ports;
}

/// `nginx -t` accepts a port that another program holds, but the reload would fail. Returns a
/// sentence if that is so for one of `ports` or of the `listen` addresses, else an empty string.
std::string taken_port(const Options& options, std::vector<ListenPort> ports,
                       const std::set<std::string>& wanted) {
    for (const std::string& address : wanted) {
        const auto colon = address.rfind(':');
        const auto port =
            parse_port(colon == std::string::npos ? address : address.substr(colon + 1));
        if (port) ports.push_back({.number = *port, .ipv6 = address.starts_with('[')});
    }
    return ports.empty() ? "" : taken_port_of(ports, "nginx", options.nginx);
}

/// The remedy for errors that occur even with a correct routing table.
std::string_view remedy_for(std::string_view output) {
    const auto says = [output](std::string_view text) {
        return output.find(text) != std::string_view::npos;
    };
    if (says("a duplicate default server")) {
        return "Another server is the default server of a port that Scrimp LB answers on. Debian's "
               "default site is one: remove /etc/nginx/sites-enabled/default, or take "
               "'default_server' out of the file that nginx names.";
    }
    if (says("unknown directive \"stream\"")) {
        return "This nginx was built without its stream module, or does not load it. Debian has it "
               "in "
               "the package libnginx-mod-stream.";
    }
    if (says("cannot load certificate")) {
        return "load-balancer-config.tls-chain-location and tls-key-location name the certificate "
               "and its key. Until you have one of your own, Debian's package ssl-cert makes "
               "/etc/ssl/certs/ssl-cert-snakeoil.pem and /etc/ssl/private/ssl-cert-snakeoil.key.";
    }
    if (says("you should increase server_names_hash_bucket_size")) {
        return "A long domain needs more than nginx's configuration allows: set "
               "'server_names_hash_bucket_size 512;' there, or take the directive out, and Scrimp "
               "LB "
               "sets it.";
    }
    return {};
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

std::string read_whole(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
}

/// nginx itself would make a log that everybody can read. Those who read logs are in the group of
/// their directory, on Debian `adm`.
void create_log(const std::string& path) {
    struct stat found{};
    if (path.empty() || stat(path.c_str(), &found) == 0) return;
    if (stat(std::filesystem::path(path).parent_path().c_str(), &found) != 0) return;
    // If this fails, nginx says why.
    (void)runtime::write_file(path, "", {.mode = 0640, .group = found.st_gid});
}

/// An exit code, and what the operator should read.
struct Verdict {
    int code = 1;
    std::string said;
};

/// Says which of the operator's access rules the candidate would lift, and returns whether it may
/// all the same: an upstream that the present target serves stays in service.
bool accepts_lifted_rules(const std::string& main, const Options& options, const std::string& text,
                          std::string& said) {
    const std::vector<std::string> lifted = find_lifted_rules(main, options.target, text);
    if (lifted.empty()) return true;
    const bool is_news =
        find_lifted_rules(main, options.target, read_whole(options.target)) != lifted;
    std::string rules;
    for (const std::string& rule : lifted) rules.append(rules.empty() ? "" : ", ").append(rule);
    said.append(rules)
        .append(
            ": nginx does not apply this to applications that have an allow, deny or "
            "basic-auth of their own")
        .append(is_news ? "" : ". It runs already, so it is accepted until the next version")
        .append("; ")
        .append(lifted_rules_remedy)
        .append(".\n");
    return !is_news;
}

Result<Verdict> ask_nginx(const Options& options, const std::string& main_file,
                          const std::string& text) {
    NginxShadow shadow(main_file, options.candidate, options.target);
    std::string texts = text;
    std::string served = read_whole(options.target);
    if (const auto stream = proxy::nginx_stream_in(text)) {
        shadow.add_stream(stream->path, stream->contents);
        texts += stream->contents;
        served += read_whole(stream->path);
    }
    const auto main = shadow.build();
    if (!main) return tl::unexpected(main.error());
    create_log(proxy::nginx_access_log_in(text));
    std::vector<std::string> argv = {options.nginx, "-t", "-q", "-c", *main};
    if (!options.prefix.empty()) argv.insert(argv.end(), {"-p", options.prefix});
    const auto judgement = run_nginx(std::move(argv));
    if (!judgement) return tl::unexpected(judgement.error());
    Verdict verdict{.said = shadow.with_original_names(judgement->output)};
    proxy::NginxHttp http = read_nginx_http(main_file, options.target);
    // Only a text with a log of its own depends on the operator's.
    if (!proxy::has_nginx_traffic_log(text) && proxy::nginx_access_log_in(text).empty()) {
        http.log = {};
    }
    if (http != proxy::nginx_http_in(text)) {
        verdict.said += proxy::nginx_http_sentence(http) + "\n";
    }
    if (judgement->status != 0) {
        if (const auto remedy = remedy_for(judgement->output); !remedy.empty()) {
            verdict.said.append(remedy).append("\n");
        }
        return verdict;
    }
    // Not earlier: during the test nginx itself listens on these ports for a moment.
    const std::set<std::string> listened = addresses_in(texts);
    std::set<std::string> wanted;
    std::ranges::set_difference(listened, addresses_in(served),
                                std::inserter(wanted, wanted.end()));
    if (const std::string taken = taken_port(options, quic_ports(text), wanted); !taken.empty()) {
        return fail(taken);
    }
    if (!accepts_lifted_rules(main_file, options, text, verdict.said)) return verdict;
    if (!shadow.bounds_old_workers()) verdict.said.append(options.main).append(unbounded_workers);
    const NginxIncludes includes(full_path(main_file).parent_path(), options.target);
    for (const std::string& lost : find_lost_addresses(main_file, includes, listened)) {
        verdict.said.append(lost).append(".\n");
    }
    if (const std::string restart = needed_restart(wanted); !restart.empty()) {
        verdict.said.insert(0, restart + ".\n");  // The first line explains a failed reload.
    }
    verdict.code = 0;
    return verdict;
}

Result<int> judge(const Options& options) {
    // nginx resolves a relative main file against its prefix, not the working directory.
    const bool from_prefix = !options.prefix.empty() && !options.main.starts_with("/");
    const std::string main_file = from_prefix ? options.prefix + "/" + options.main : options.main;
    const std::string text = read_whole(options.candidate);
    const NginxAccepted accepted({.program = options.nginx,
                                  .prefix = options.prefix,
                                  .main = main_file,
                                  .target = options.target,
                                  .candidate = text});
    if (const auto said = accepted.recall()) {
        std::fputs(said->c_str(), stderr);
        return 0;
    }
    const auto verdict = ask_nginx(options, main_file, text);
    if (!verdict) return tl::unexpected(verdict.error());
    std::fputs(verdict->said.c_str(), stderr);
    if (verdict->code == 0) accepted.remember(verdict->said);
    return verdict->code;
}

}  // namespace

std::string check_nginx_help() {
    return "usage: scrimplb check-nginx [--nginx PATH] [--main PATH] [--prefix PATH] "
           "CANDIDATE TARGET\n"
           "\n"
           "Asks the real nginx whether it would accept its configuration with the file CANDIDATE\n"
           "in the place of the file TARGET. The running proxy is not changed.\n"
           "\n"
           "  --nginx PATH    nginx's executable (default: nginx)\n"
           "  --main PATH     nginx's main file (default: /etc/nginx/nginx.conf)\n"
           "  --prefix PATH   nginx's prefix, as its option -p\n";
}

int check_nginx(const std::vector<std::string>& arguments) {
    if (arguments.size() == 1 && (arguments[0] == "--help" || arguments[0] == "-h")) {
        std::fputs(check_nginx_help().c_str(), stdout);
        return 0;
    }
    const auto options = parse(arguments);
    if (!options) {
        std::fprintf(stderr, "scrimplb check-nginx: %s\n%s", options.error().message.c_str(),
                     check_nginx_help().c_str());
        return 2;
    }
    const auto code = judge(*options);
    if (code) return *code;
    std::fprintf(stderr, "%s\n", code.error().message.c_str());
    return 1;
}

namespace {

namespace fs = std::filesystem;

constexpr std::size_t remembered_bytes_max = std::size_t{64} * 1024;

/// Directives whose files nginx writes.
constexpr std::array<std::string_view, 4> written = {"access_log", "error_log", "lock_file", "pid"};

/// Nothing for a file that is not there. A change of the contents changes at least the last time.
std::string state_of(const fs::path& path) {
    struct stat found{};
    if (stat(path.c_str(), &found) != 0 || !S_ISREG(found.st_mode)) return {};
    return fmt::format("{} {} {} {} {}.{}\n", path.string(), found.st_dev, found.st_ino,
                       found.st_size, found.st_ctim.tv_sec, found.st_ctim.tv_nsec);
}

/// What a file of nginx adds to the fingerprint: the states of the files that its directives name,
/// and those of `domains` that it has too. nginx resolves relative paths against `directory`, that
/// of the main file.
void add_facts(const fs::path& directory, std::string_view text,
               std::span<const std::string_view> domains, std::string& states) {
    for (const NginxDirective& directive : find_nginx_directives(text)) {
        if (directive.name == "server_name") {
            for (const std::string& name : directive.parameters) {
                if (std::ranges::find(domains, name) != domains.end()) states += name + "\n";
            }
            continue;
        }
        if (std::ranges::find(written, directive.name) != written.end()) continue;
        for (const std::string& parameter : directive.parameters) {
            states += state_of(directory / parameter);
        }
    }
}

}  // namespace

NginxAccepted::NginxAccepted(const NginxCheck& check) : path_(proxy::accepted_path(check.target)) {
    const fs::path directory = full_path(check.main).parent_path();
    NginxIncludes includes(directory, check.target);
    const auto stream = proxy::nginx_stream_in(check.candidate);
    if (stream) includes.add_target(stream->path);
    std::string known = fmt::format("{}\n{}\n{}\n{}", SCRIMP_VERSION, check.prefix, check.main,
                                    state_of(runtime::find_program(check.program)));
    add_facts(directory, check.candidate, {}, known);
    const proxy::NginxFrame frame = proxy::nginx_frame(check.candidate);
    const auto read =
        visit_nginx_files(check.main, includes, [&](const fs::path& file, const std::string& text) {
            known += state_of(file);
            add_facts(directory, text, frame.domains, known);
        });
    if (!read) return;
    fingerprint_ = proxy::fingerprint(known + frame.text);
}

std::optional<std::string> NginxAccepted::recall() const {
    const auto text = runtime::read_file(path_, remembered_bytes_max);
    if (fingerprint_.empty() || !text || !*text || !(*text)->starts_with(fingerprint_ + "\n")) {
        return std::nullopt;
    }
    return (*text)->substr(fingerprint_.size() + 1);
}

void NginxAccepted::remember(std::string_view said) const {
    if (fingerprint_.empty()) return;
    std::ofstream(path_, std::ios::binary) << fingerprint_ << '\n' << said;
}

namespace {

namespace fs = std::filesystem;

constexpr std::string_view copy_prefix = ".scrimplb-check-";

/// The indices of the targets, in the order in which they are added.
constexpr std::size_t target_number = 0;
constexpr std::size_t stream_number = 1;

constexpr std::string_view shutdown_timeout = "worker_shutdown_timeout";

}  // namespace

NginxShadow::NginxShadow(const std::string& main, const std::string& candidate,
                         const std::string& target)
    : main_(full_path(main)),
      directory_(main_.parent_path()),
      candidate_(full_path(candidate)),
      includes_(directory_, target) {}

NginxShadow::~NginxShadow() {
    std::error_code ignored;
    for (const auto& [copy, original] : copies_) fs::remove(copy, ignored);
}

void NginxShadow::add_stream(const std::string& target, std::string text) {
    includes_.add_target(target);
    stream_text_ = std::move(text);
}

Result<std::string> NginxShadow::build() {
    remove_those_of_the_dead();
    const auto shadow = shadow_of(main_);
    if (!shadow) return tl::unexpected(shadow.error());
    if (stream_copy_.empty() && !find_nginx_directives(stream_text_, "listen").empty()) {
        const std::string stream = includes_.targets()[stream_number].string();
        return fail("nothing in " + main_.string() + " includes " + stream +
                    ", which is for tcp and udp; add 'stream { include " + stream +
                    "*; }' to it, outside of http");
    }
    if (!includes_target_) {
        const std::string target = includes_.targets()[target_number].string();
        return fail("nothing in " + main_.string() + " includes " + target + "; add 'include " +
                    target + ";' to its http block");
    }
    return (*shadow)->string();
}

std::string NginxShadow::with_original_names(std::string text) const {
    for (const auto& [copy, original] : copies_) {
        const std::string from = copy.string();
        const std::string to = original.string();
        for (auto at = text.find(from); at != std::string::npos; at = text.find(from, at)) {
            text.replace(at, from.size(), to);
            at += to.size();
        }
    }
    return text;
}

void NginxShadow::remove_those_of_the_dead() const {
    std::error_code ignored;
    for (fs::directory_iterator at(directory_, ignored), end; at != end; at.increment(ignored)) {
        const std::string name = at->path().filename().string();
        if (!name.starts_with(copy_prefix)) continue;
        pid_t pid = 0;
        const char* digits = name.c_str() + copy_prefix.size();
        std::from_chars(digits, name.c_str() + name.size(), pid);
        if (pid > 0 && kill(pid, 0) != 0 && errno == ESRCH) fs::remove(at->path(), ignored);
    }
}

Result<std::optional<fs::path>> NginxShadow::shadow_of(const Path& file) {
    const Path entry = directory_entry(file);
    if (const auto found = known_.find(entry); found != known_.end()) return found->second;
    if (known_.size() >= nginx_files_max) {
        return fail("the configuration has more than " + std::to_string(nginx_files_max) +
                    " files");
    }
    known_[entry] = std::nullopt;  // Ends the recursion if a file includes itself.
    std::error_code no_size;
    if (fs::file_size(file, no_size) > nginx_file_bytes_max && !no_size) {
        return fail(file.string() + " is too large to look for includes in it");
    }
    const auto text = read_nginx_file(file);
    if (!text) {
        // nginx itself reports a file that it cannot read. Only the main file must be readable
        // here.
        if (file == main_) return tl::unexpected(text.error());
        return std::nullopt;
    }
    if (text->find(shutdown_timeout) != std::string::npos &&
        !find_nginx_directives(*text, shutdown_timeout).empty()) {
        bounds_old_workers_ = true;
    }
    bool changed = false;
    const auto rewritten = rewrite(file, *text, changed);
    if (!rewritten) return tl::unexpected(rewritten.error());
    if (!changed) return std::nullopt;
    const auto copy = write_copy(file, *rewritten);
    if (!copy) return tl::unexpected(copy.error());
    return known_[entry] = *copy;
}

Result<std::string> NginxShadow::rewrite(const Path& file, const std::string& text, bool& changed) {
    std::string out;
    std::size_t copied = 0;
    for (const auto& include : find_nginx_directives(text, "include")) {
        if (include.parameters.size() != 1) continue;
        const auto instead = replacement(include.parameters[0]);
        if (!instead) return tl::unexpected(Error{file.string() + ": " + instead.error().message});
        if (!*instead) continue;
        changed = true;
        out.append(text, copied, include.begin - copied).append(**instead);
        // A directive that spans several lines keeps its number of lines.
        out.append(static_cast<std::size_t>(
                       std::count(text.begin() + static_cast<std::ptrdiff_t>(include.begin),
                                  text.begin() + static_cast<std::ptrdiff_t>(include.end), '\n')),
                   '\n');
        copied = include.end;
    }
    return out.append(text, copied);
}

/// The includes that replace one `include`; empty if it does not lead to the target.
Result<std::optional<std::string>> NginxShadow::replacement(const std::string& pattern) {
    bool changed = false;
    std::string out;
    for (const Path& file : includes_.files_of(pattern)) {
        auto instead = replaced(file);
        if (instead && !*instead) instead = shadow_of(file);
        if (!instead) return tl::unexpected(instead.error());
        changed = changed || *instead;
        out += (out.empty() ? "include " : " include ") +
               quote_nginx_include(instead->value_or(file).string()) + ";";
    }
    if (!changed) return std::nullopt;
    return out;
}

Result<std::optional<fs::path>> NginxShadow::replaced(const Path& file) {
    const std::optional<std::size_t> target = includes_.target_behind(file);
    if (!target) return std::nullopt;
    if (*target == target_number) {
        includes_target_ = true;
        return candidate_;
    }
    if (stream_copy_.empty()) {
        auto copy = write_copy(includes_.targets()[stream_number], stream_text_);
        if (!copy) return tl::unexpected(copy.error());
        stream_copy_ = *std::move(copy);
    }
    return stream_copy_;
}

Result<fs::path> NginxShadow::write_copy(const Path& original, const std::string& text) {
    const Path copy = directory_ / (std::string(copy_prefix) + std::to_string(getpid()) + "-" +
                                    std::to_string(copies_.size()));
    const int file = open(copy.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600);
    if (file < 0) {
        return fail("cannot write a copy beside " + main_.string() + ": " + std::strerror(errno));
    }
    copies_.emplace_back(copy, original);
    std::size_t written = 0;
    ssize_t got = 0;
    while (written < text.size() &&
           (got = write(file, text.data() + written, text.size() - written)) > 0) {
        written += static_cast<std::size_t>(got);
    }
    const int error = errno;
    close(file);
    if (written < text.size()) {
        return fail("cannot write " + copy.string() + ": " + std::strerror(error));
    }
    return copy;
}

}  // namespace scrimp::app
