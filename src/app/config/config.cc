#include "app/config/config.h"

#include <limits.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <utility>

#include "app/config/application_files.h"
#include "app/config/fields.h"
#include "app/config/made_name.h"
#include "app/config/sections.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "text/json.h"

namespace scrimp::app {
namespace {

constexpr std::size_t node_name_chars_max = 255;  // The limit of memberlist's messages and of Serf.

constexpr std::uint16_t port_default = 9999;

/// Reads one of a few words.
template <class T>
void read_word(Fields& fields, std::string_view key,
               const std::vector<std::pair<std::string_view, T>>& words, T& value) {
    std::vector<std::string_view> known;
    for (const auto& [word, meaning] : words) known.push_back(word);
    const auto text = fields.word(key, known);
    if (!text || text->empty()) return;
    const auto found = std::ranges::find(known, *text);
    if (found != known.end()) {
        value = words[static_cast<std::size_t>(found - known.begin())].second;
        return;
    }
    std::string list;
    for (const std::string_view word : known) {
        list.append(list.empty() ? " (known: " : " ").append(word);
    }
    fields.refuse(key, "'" + *text + "' is not known" + suggestion(*text, known) + list + ")");
}

void read_bind(Fields& fields, Config& config) {
    const auto port = fields.port("port");
    std::string address = fields.trimmed_text("bind-address").value_or("");
    if (address.empty() || address == "*") address = "0.0.0.0";
    auto bind = parse_ip(address, port.value_or(port_default));
    // With its port, unless `port` names another.
    const auto whole = parse_endpoint(address);
    if (!bind && whole && port.value_or(whole->port) == whole->port) bind = whole;
    if (bind) {
        config.bind = *bind;
    } else {
        fields.refuse("bind-address", bind.error().message);
    }
}

/// Accepts "10.0.0.1", "fd00::7", or either with a port.
void read_advertise(Fields& fields, Config& config) {
    const auto text = fields.trimmed_text("advertise-address");
    if (!text || text->empty()) return;
    auto address = parse_ip(*text, config.bind.port);
    if (!address) address = parse_endpoint(*text);
    if (const std::string doubt = doubt_about_port(*text, config.bind.port); !doubt.empty()) {
        fields.warn("advertise-address", doubt);
    }
    if (!address) {
        fields.refuse("advertise-address",
                      "'" + *text +
                          "' is neither an IP address nor ADDRESS:PORT; the resolver dns looks up "
                          "a name");
    } else if (address->is_unspecified()) {
        fields.refuse("advertise-address",
                      "'" + *text + "' stands for every address; name the one others reach");
    } else {
        config.advertise = *address;
    }
}

void read_node_name(Fields& fields, const Environment& environment, Config& config) {
    const auto text = fields.trimmed_text("node-name");
    config.is_named = text && !text->empty();
    config.node_name = config.is_named ? *text : environment.host_name;
    const bool plain =
        std::ranges::all_of(config.node_name, [](char c) { return c > ' ' && c < 0x7f; });
    if (config.node_name.empty()) {
        fields.refuse("node-name", "this host has no name; give one");
    } else if (!plain || config.node_name.size() > node_name_chars_max) {
        fields.refuse("node-name", "must be 1 to 255 printable ASCII characters without spaces");
    } else if (const std::string doubt = doubt_about(config.node_name); !doubt.empty()) {
        fields.warn("node-name", doubt + "; leave node-name out for the name of the host");
    }
}

void read_sections(Fields& fields, Config& config, Mistakes& mistakes) {
    const std::size_t warnings_before = config.warnings.size();
    Json* balancer = fields.object("load-balancer-config");
    if (balancer != nullptr) read_balancer_config(*balancer, config, mistakes);
    if (!config.load_balancer && balancer != nullptr) {
        config.warnings.resize(warnings_before);
        config.warnings.emplace_back("load-balancer-config is not used by a backend");
    }
    Json* backend = fields.object("backend-config");
    config.has_applications = !config.load_balancer || (backend != nullptr && !backend->empty());
    if (backend == nullptr || !config.has_applications) return;
    if (!config.load_balancer) return read_backend_config(*backend, config, mistakes);
    // Earlier versions ignored the section here, so a mistake in it must not stop the balancer.
    Mistakes ignored;
    read_backend_config(*backend, config, ignored);
    if (ignored.count() == 0) return;
    for (const std::string& line : ignored.lines()) {
        config.warnings.push_back(line +
                                  "; until that is corrected, this balancer serves no "
                                  "application of its own");
    }
    config.has_applications = false;
    config.applications.clear();
    config.checks.clear();
    config.application_directory.clear();
}

/// Removes the keys that app/config/reload.h changes while the node runs, and the sections that
/// this node does not use.
Json fixed_part(Json object, bool load_balancer) {
    object.erase("backend-config");
    object.erase("log-level");
    object.erase(std::string(schema_key));
    constexpr const char* section = "load-balancer-config";
    if (!load_balancer) object.erase(section);
    if (object.contains(section) && object[section].is_object()) {
        object[section].erase("supported-protocols");
        object[section].erase("supported-listen-ports");
        object[section].erase("applications");
        object[section].erase("maintenance-page");
        for (const char* key :
             {"admission", "permit-public-keys", "require-permit", "notify", "outlier-detection"}) {
            object[section].erase(key);
        }
        for (const std::string_view key : rotation_keys) object[section].erase(std::string(key));
    }
    constexpr const char* gossip = "gossip-config";
    if (object.contains(gossip) && object[gossip].is_object()) {
        for (const char* key : {"keyring-file", "verify-incoming", "verify-outgoing"}) {
            object[gossip].erase(key);
        }
        // An object that only turns encryption on must equal a missing one.
        if (object[gossip].empty()) object.erase(gossip);
    }
    return object;
}

/// Reads everything except the files of application-config-dir.
Config read_main_file(Json& object, const std::string& path, const Environment& environment,
                      Mistakes& mistakes) {
    Config config;
    config.path = path;
    Fields fields(object, path, "", mistakes);
    config.load_balancer = fields.flag("lb").value_or(false);
    read_bind(fields, config);
    read_advertise(fields, config);
    read_node_name(fields, environment, config);
    config.state_dir = fields.text("state-dir").value_or(environment.state_directory);
    if (!config.is_named) {
        const std::string made = environment.made_name(config.state_dir, config.node_name);
        if (!made.empty()) config.host_name = std::exchange(config.node_name, made);
    }
    read_admin_socket(fields, config);
    read_word<LogLevel>(fields, "log-level",
                        {{"debug", LogLevel::Debug},
                         {"info", LogLevel::Info},
                         {"warning", LogLevel::Warning},
                         {"error", LogLevel::Error}},
                        config.log_level);
    read_gossip_config(fields, environment, config, mistakes);
    read_providers(fields, config, mistakes);
    read_resolver(fields, config);
    read_sections(fields, config, mistakes);
    if (config.load_balancer) {
        fit_expiries(fields, config);
        check_balancer(fields, config);
    }
    (void)fields.is_given(schema_key);
    fields.refuse_unknown();
    if (config.providers.empty()) {
        config.warnings.emplace_back(
            "no provider is configured, so this node stays alone until another one joins it");
    }
    config.doubts = mistakes.warnings();
    config.warnings.insert(config.warnings.end(), config.doubts.begin(), config.doubts.end());
    config.main_warnings = config.warnings.size();
    config.fixed = fixed_part(object, config.load_balancer);
    fix_template(config);
    fix_error_page(config);
    return config;
}

/// Names the applications of a balancer's own machine that its proxy cannot serve as they ask.
void warn_of_lacks(Config& config) {
    const service::UnsupportedOption lacks = config.load_balancer_config.policy.lacks;
    if (!config.load_balancer || lacks == nullptr) return;
    for (const service::Application& application : config.applications) {
        const auto lack = lacks(application);
        if (!lack) continue;
        config.warnings.push_back("application '" + application.name.text() +
                                  "' is not served by this balancer: " + *lack);
    }
}

Result<Json> parse_object(std::string_view text, const std::string& path) {
    Result<Json> json = parse_edited_json(text, {.bytes_max = config_bytes_max});
    if (!json) return fail(path + ": " + json.error().message);
    if (json->is_object() && holds_applications(*json)) {
        return fail(path + ": " +
                    (json->contains("applications") ? "applications" : "application-port") +
                    ": unknown key here; this is a file of applications; put it in the main file's "
                    "application-config-dir");
    }
    if (!json->is_object()) {
        return fail(path + ": must be an object, not " + std::string(kind_of(*json)));
    }
    return json;
}

Result<std::string> read_text_of(const std::string& path) {
    auto text = runtime::read_file(path, config_bytes_max);
    if (!text) return tl::unexpected(text.error());
    if (!*text) return fail(path + ": there is no such file");
    return **std::move(text);
}

}  // namespace

std::string Config::cluster_fingerprint() const {
    std::string fingerprints;
    const auto add = [&](Json settings) {
        settings.push_back(gossip.envelope.label);
        fingerprints +=
            (fingerprints.empty() ? "" : " ") +
            proxy::fingerprint(settings.dump(-1, ' ', false, Json::error_handler_t::replace));
    };
    for (const ProviderChoice& provider : providers) {
        Json where = provider.config;
        // Credentials and timing do not say which cluster it is.
        for (const char* key :
             {"access-key-id", "secret-access-key", "session-token", "token", "token-file",
              "password", "password-file", "credentials-file", "ca-file", "expiry", "timeout"}) {
            if (where.is_object()) where.erase(key);
        }
        add(Json::array({provider.name, std::move(where)}));
    }
    if (providers.empty()) add(Json::array());
    return fingerprints;
}

KeysBySection keys_by_section() {
    // Each reader makes its keys known, so both kinds of node are read from files without values.
    const Environment nowhere{
        .host_name = "a", .state_directory = "", .read_directory = [](const std::string&) {
            return std::vector<TextFile>();
        }};
    const Json nothing = Json::object();
    const Json application = {{"name", "a"},        {"listen-port", 1}, {"application-port", 1},
                              {"protocol", "http"}, {"domains", {"a"}}, {"health-check", nothing}};
    Json balancer = {{"lb", true},
                     {"gossip-config", nothing},
                     {"load-balancer-config",
                      {{"automatic-https", nothing}, {"admission", Json::array({nothing})}}}};
    Json backend = {{"backend-config", {{"applications", Json::array({application})}}}};
    Mistakes mistakes;
    (void)read_main_file(balancer, "", nowhere, mistakes);
    (void)read_main_file(backend, "", nowhere, mistakes);
    return mistakes.known_keys();
}

Environment environment_of_this_host() {
    std::array<char, HOST_NAME_MAX + 1> host_name{};
    // After a failure the name is empty, which read_node_name() refuses with a message.
    (void)gethostname(host_name.data(), host_name.size() - 1);
    const char* const state_directories = std::getenv("STATE_DIRECTORY");
    const std::string state_directory = state_directories == nullptr ? "" : state_directories;
    return {.host_name = host_name.data(),
            // systemd separates several directories with colons; the first is the unit's own.
            .state_directory = state_directory.substr(0, state_directory.find(':')),
            .read_directory = read_application_files,
            .made_name = made_name};
}

std::string configuration_in_question(const std::string& named) {
    constexpr const char* here = "./scrimp.json";
    std::error_code ignored;
    if (!named.empty()) return named;
    return std::filesystem::exists(here, ignored) ? here : "/etc/scrimplb/scrimp.json";
}

Result<Config> parse_config(std::string_view text, const std::string& path,
                            const Environment& environment) {
    Result<Json> json = parse_object(text, path);
    if (!json) return tl::unexpected(json.error());
    Mistakes mistakes;
    Config config = read_main_file(*json, path, environment, mistakes);
    if (config.has_applications) read_applications(environment, config, mistakes);
    warn_of_lacks(config);
    if (mistakes.count() > 0) return tl::unexpected(mistakes.error());
    return config;
}

Result<Config> load_config(const std::string& path) {
    return load_config(path, environment_of_this_host());
}

Result<Config> load_config(const std::string& path, const Environment& environment) {
    const Result<std::string> text = read_text_of(path);
    if (!text) return tl::unexpected(text.error());
    return parse_config(*text, path, environment);
}

Result<Config> load_main_file(const std::string& path) {
    const Result<std::string> text = read_text_of(path);
    if (!text) return tl::unexpected(text.error());
    Result<Json> json = parse_object(*text, path);
    if (!json) return tl::unexpected(json.error());
    Mistakes mistakes;
    Config config = read_main_file(*json, path, environment_of_this_host(), mistakes);
    if (mistakes.count() > 0) return tl::unexpected(mistakes.error());
    return config;
}

Result<std::string> canonical_config(std::string_view text, const std::string& path,
                                     const Environment& environment) {
    Result<Json> json = parse_object(text, path);
    if (!json) return tl::unexpected(json.error());
    Mistakes mistakes;
    (void)read_main_file(*json, path, environment, mistakes);
    if (mistakes.count() > 0) return tl::unexpected(mistakes.error());
    return canonical_text(*json, mistakes.known_keys());
}

Result<std::string> load_canonical(const std::string& path) {
    const Result<std::string> text = read_text_of(path);
    if (!text) return tl::unexpected(text.error());
    return canonical_config(*text, path, environment_of_this_host());
}

}  // namespace scrimp::app
