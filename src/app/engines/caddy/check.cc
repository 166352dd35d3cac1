#include "app/engines/caddy/check.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include "app/engines/common/port_conflicts.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// Caddy's log lines are JSON; its "Error: …" is not.
bool is_caddy_noise(std::string_view line) {
    return line.starts_with(R"({"level":)") || line == "Valid configuration\n";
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

/// The entries of `load_files` in a configuration.
std::vector<Json> files_in(std::string_view configuration) {
    const Json parsed = Json::parse(configuration, nullptr, false);
    const Json::json_pointer place("/apps/tls/certificates/load_files");
    if (!parsed.is_object() || !parsed.contains(place) || !parsed.at(place).is_array()) return {};
    return parsed.at(place).get<std::vector<Json>>();
}

std::string only_with(const std::vector<Json>& files) {
    return json_text(Json{{"admin", {{"disabled", true}}},
                          {"apps", {{"tls", {{"certificates", {{"load_files", files}}}}}}}});
}

}  // namespace

Result<CheckVerdict> check_caddy(const CheckRequest& request) {
    const auto text = read_proxy_file(request.candidate);
    if (!text) return tl::unexpected(text.error());
    const auto validate = [&request](const std::string& path) {
        auto judgement = run_proxy_check({request.program, "validate", "--config", path}, "caddy");
        if (judgement) judgement->output = without_lines(judgement->output, is_caddy_noise);
        return judgement;
    };
    const AskCaddy validate_text = [&](const std::string& other) {
        return check_copy(request, other, validate);
    };
    const std::string logless = without_log_files(*text);
    const auto judgement = logless == *text ? validate(request.candidate) : validate_text(logless);
    if (!judgement) return tl::unexpected(judgement.error());
    if (judgement->status != 0) {
        return CheckVerdict{.said = judgement->output +
                                    refused_caddy_certificate(*text, validate_text)};
    }
    const auto free = check_ports(caddy_ports(*text), "caddy", request.program);
    if (!free) return tl::unexpected(free.error());
    return CheckVerdict{.is_accepted = true, .said = judgement->output};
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
