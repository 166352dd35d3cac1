#include "app/cli/application_flags.h"

#include <algorithm>
#include <array>

#include <CLI/CLI.hpp>

#include "app/config/keys.h"
#include "app/config/rows.h"
#include "app/config/sections.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

struct FlagHelp {
    const char* group = "Other options";
    std::string_view key{};
    const char* example = "VALUE";
};

constexpr const char* access_flags = "Access options";
constexpr const char* path_flags = "Path and redirect options";
constexpr const char* request_flags = "Request and answer options";
constexpr const char* backend_flags = "Application options";
constexpr const char* balancing_flags = "Balancing options";

/// In the order of the help.
constexpr auto flag_helps = std::to_array<FlagHelp>({
    {access_flags, "allow", "10.0.0.0/8"},
    {access_flags, "deny", "203.0.113.7"},
    {access_flags, "basic-auth", "USER"},
    {access_flags, "forward-auth", "APP/PATH"},
    {access_flags, "client-ca", "FILE"},
    {access_flags, "rate-limit", "10/s"},
    {access_flags, "satisfy", "any"},
    {access_flags, "skip-auth-preflight"},
    {path_flags, "paths", "/api"},
    {path_flags, "strip-prefix"},
    {path_flags, "spa"},
    {path_flags, "path-options", "JSON"},
    {path_flags, "www", "remove"},
    {path_flags, "redirects", "/old=/new"},
    {path_flags, "redirect-to", "DOMAIN"},
    {path_flags, "listen-port", "8443"},
    {path_flags, "plain-http"},
    {request_flags, "body-limit", "50m"},
    {request_flags, "buffer-uploads"},
    {request_flags, "read-timeout", "5m"},
    {request_flags, "send-timeout", "5m"},
    {request_flags, "request-headers", "X-Env=live"},
    {request_flags, "response-headers", "Cache-Control=no-store"},
    {request_flags, "cors-origins", "https://app.example"},
    {request_flags, "compression"},
    {request_flags, "hsts"},
    {request_flags, "security-headers"},
    {request_flags, "error-page", "FILE"},
    {request_flags, "maintenance-page", "FILE"},
    {backend_flags, "name", "shop"},
    {backend_flags, "health-check", "/healthz"},
    {backend_flags, "protocol", "https"},
    {backend_flags, "connect-timeout", "2s"},
    {backend_flags, "host-header", "localhost"},
    {backend_flags, "verify-backend"},
    {backend_flags, "proxy-protocol"},
    {backend_flags, "tls-passthrough"},
    {backend_flags, "application-host", "192.168.1.20"},
    {backend_flags, "folder", "PATH"},
    {backend_flags, "application-socket", "PATH"},
    {balancing_flags, "balance", "least-conn"},
    {balancing_flags, "sticky-cookie", "backend"},
    {balancing_flags, "weight", "50"},
    {balancing_flags, "standby"},
    {balancing_flags, "label", "v2"},
    {balancing_flags, "canary", "JSON"},
});

/// The help of a row without its Markdown.
std::string plain_help(std::string help) {
    for (auto link = help.find("]("); link != std::string::npos; link = help.find("](")) {
        help.erase(link, help.find(')', link) + 1 - link);
    }
    std::erase_if(help, [](char c) { return c == '[' || c == '`'; });
    return help;
}

void add_key_flag(CLI::App& command, const KeySpec& key, const FlagHelp& shown,
                  std::vector<std::string>& values) {
    const std::string name(key.name);
    std::string help = plain_help(std::string(key.help));
    if (key.type.kind != ValueKind::Flag) {
        if (!key.type.words.empty()) help += "; one of " + shortened_list(key.type.words);
        const auto take = [&values](const std::string& value) { values.push_back(value); };
        command.add_option_function<std::string>("--" + name, take, help)
            ->type_name(shown.example)
            ->group(shown.group)
            ->trigger_on_parse();
        return;
    }
    for (const bool on : {true, false}) {
        // The count is negative for --KEY=false.
        const auto take = [&values, on](std::int64_t count) {
            values = {(count > 0) == on ? "true" : "false"};
        };
        const bool is_default = on == (key.default_json == "true");
        command.add_flag_function((on ? "--" : "--no-") + name, take, (on ? "" : "do not ") + help)
            ->group(is_default ? "" : shown.group);  // "" hides it.
    }
}

}  // namespace

void add_application_flags(CLI::App& command,
                           std::map<std::string, std::vector<std::string>>& typed) {
    const auto row_of = [](const KeySpec& key) {
        return std::ranges::find(flag_helps, key.name, &FlagHelp::key);
    };
    std::vector<KeySpec> keys = application_keys();
    std::ranges::stable_sort(keys, {}, row_of);
    for (const KeySpec& key : keys) {
        if (key.is_required || key.name == schema_key || key.name == "application-port") continue;
        add_key_flag(command, key, row_of(key) == flag_helps.end() ? FlagHelp{} : *row_of(key),
                     typed[std::string(key.name)]);
    }
}

}  // namespace scrimp::app
