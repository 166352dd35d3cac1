#include "app/proxy_check/run_check.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "runtime/host/files.h"
#include "text/json.h"

namespace scrimp::app {
namespace {

struct CaddyOptions {
    std::string caddy = "caddy";
    std::string candidate;
    std::string target;
};

/// Removes Caddy's log lines, which are JSON, and keeps the "Error: …".
std::string without_log(std::string_view said) {
    std::string kept;
    while (!said.empty()) {
        const std::size_t end = std::min(said.find('\n'), said.size() - 1) + 1;
        const std::string_view line = said.substr(0, end);
        if (!line.starts_with("{\"level\":") && line != "Valid configuration\n") kept += line;
        said.remove_prefix(end);
    }
    return kept;
}

/// Caddy opens the files of its logs even to validate, and would leave files of this process's
/// user, which the running Caddy could not write.
std::string without_log_files(std::string text) {
    constexpr std::string_view writer = R"({"output": "file")";
    for (auto at = text.find(writer); at != std::string::npos; at = text.find(writer, at + 1)) {
        text.replace(at, text.find('}', at) - at, R"({"output": "discard")");
    }
    return text;
}

/// The ports in lines like `"listen": [":443", ":80"]`, as the generator writes them, for IPv4 and
/// IPv6. If Caddy speaks HTTP/3 there, the UDP ports too.
std::vector<ListenPort> caddy_ports(std::string_view text) {
    constexpr std::string_view word = "\"listen\": [";
    std::vector<ListenPort> ports;
    for (auto at = text.find(word); at != std::string_view::npos; at = text.find(word, at + 1)) {
        std::string_view list = text.substr(at + word.size());
        const std::string_view server = list.substr(0, list.find("\"routes\""));
        const bool is_quic = server.find("\"h3\"") != std::string_view::npos;
        list = list.substr(0, list.find(']'));
        for (auto colon = list.find("\":"); colon != std::string_view::npos;
             colon = list.find("\":", colon + 1)) {
            const std::string_view number = list.substr(colon + 2);
            const auto port = parse_port(number.substr(0, number.find('"')));
            if (!port) continue;
            for (const bool ipv6 : {false, true}) {
                ports.push_back({.number = *port, .ipv6 = ipv6});
                if (is_quic) ports.push_back({.number = *port, .ipv6 = ipv6, .udp = true});
            }
        }
    }
    return ports;
}

Result<Judgement> validate(const CaddyOptions& options, const std::string& path) {
    auto judgement = run_proxy_check({options.caddy, "validate", "--config", path}, "caddy");
    if (judgement) judgement->output = without_log(judgement->output);
    return judgement;
}

/// Validates another text than the candidate's.
Result<Judgement> validate_text(const CaddyOptions& options, const std::string& text) {
    const std::string path = options.candidate + ".check";
    // If this fails, Caddy reports that it cannot read the file.
    (void)runtime::write_new_file(path, text);
    auto judgement = validate(options, path);
    std::error_code ignored;
    std::filesystem::remove(path, ignored);
    return judgement;
}

Result<int> judge_caddy(const CaddyOptions& options) {
    std::ifstream in(options.candidate, std::ios::binary);
    if (!in) return fail("cannot read " + options.candidate);
    const std::string text(std::istreambuf_iterator<char>(in), {});
    const std::string logless = without_log_files(text);
    const auto judgement =
        logless == text ? validate(options, options.candidate) : validate_text(options, logless);
    if (!judgement) return tl::unexpected(judgement.error());
    if (judgement->status != 0) {
        std::fputs(judgement->output.c_str(), stderr);
        const std::string refused = refused_caddy_certificate(
            text, [&options](const std::string& part) { return validate_text(options, part); });
        std::fputs(refused.c_str(), stderr);
        return 1;
    }
    const std::string taken = taken_port_of(caddy_ports(text), "caddy", options.caddy);
    if (!taken.empty()) return fail(taken);
    std::fputs(judgement->output.c_str(), stderr);
    return 0;
}

/// The entries of `load_files` in a configuration.
std::vector<Json> files_in(std::string_view configuration) {
    const Json parsed = Json::parse(configuration, nullptr, false);
    const Json::json_pointer place("/apps/tls/certificates/load_files");
    if (!parsed.is_object() || !parsed.contains(place) || !parsed.at(place).is_array()) return {};
    return parsed.at(place).get<std::vector<Json>>();
}

std::string only_with(const std::vector<Json>& files) {
    return Json{{"admin", {{"disabled", true}}},
                {"apps", {{"tls", {{"certificates", {{"load_files", files}}}}}}}}
        .dump();
}

}  // namespace

std::string check_caddy_help() {
    return "usage: scrimplb check-caddy [--caddy PATH] CANDIDATE TARGET\n"
           "\n"
           "Asks the real caddy whether it would accept the file CANDIDATE as its configuration, "
           "and\n"
           "whether the ports in it are free or its own. The running proxy is not changed.\n"
           "\n"
           "  --caddy PATH  Caddy's executable (default: caddy)\n";
}

int check_caddy(const std::vector<std::string>& arguments) {
    if (arguments.size() == 1 && (arguments[0] == "--help" || arguments[0] == "-h")) {
        std::fputs(check_caddy_help().c_str(), stdout);
        return 0;
    }
    CaddyOptions options;
    const auto parsed = parse_check_words(arguments, {{"--caddy", &options.caddy}},
                                          options.candidate, options.target);
    if (!parsed) {
        std::fprintf(stderr, "scrimplb check-caddy: %s\n%s", parsed.error().message.c_str(),
                     check_caddy_help().c_str());
        return 2;
    }
    const auto code = judge_caddy(options);
    if (code) return *code;
    std::fprintf(stderr, "%s\n", code.error().message.c_str());
    return 1;
}

std::string refused_caddy_certificate(std::string_view configuration, const AskCaddy& ask) {
    std::vector<Json> files = files_in(configuration);
    std::string said;
    const auto refuses = [&](const std::vector<Json>& some) {
        const auto judgement = ask(only_with(some));
        if (!judgement || judgement->status == 0) return false;
        said = judgement->output;
        return true;
    };
    if (files.empty() || !refuses(files)) return "";
    while (files.size() > 1) {
        const auto middle = files.begin() + static_cast<std::ptrdiff_t>(files.size() / 2);
        const std::vector<Json> first(files.begin(), middle);
        files = refuses(first) ? first : std::vector<Json>(middle, files.end());
    }
    // The last remaining file may not have been checked alone yet.
    if (!refuses(files)) return "";
    const std::string path = files.front().value("certificate", "");
    const std::string why = said.substr(0, said.find_last_not_of('\n') + 1);
    const auto reason = why.rfind("loading certificates: ");
    constexpr std::size_t words = sizeof "loading certificates: " - 1;
    return "caddy refuses the certificate in " + path + ": " +
           (reason == std::string::npos ? why : why.substr(reason + words)) + "\n";
}

}  // namespace scrimp::app
