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
#include "app/config/keys.h"
#include "app/config/layout.h"
#include "app/config/made_name.h"
#include "app/config/private_paths.h"
#include "app/config/rows.h"
#include "app/config/sections.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "runtime/host/own_container.h"
#include "seed/document.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr std::size_t node_name_chars_max = 255;  // The limit of memberlist's messages and of Serf.

constexpr std::array<std::string_view, 1> layouts = {packaged::layout};

constexpr std::array<std::string_view, 4> log_levels = {"debug", "info", "warning", "error"};

void read_bind(Fields& fields, Config& config) {
    const auto port = fields.port("port");
    std::string address = fields.trimmed_text("bind-address").value_or("");
    if (address.empty() || address == "*") address = "0.0.0.0";
    auto bind = parse_ip(address, port.value_or(seed::port_default));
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
        fields.refuse("advertise-address", "'" + *text +
                                               "' is neither an IP address nor ADDRESS:PORT; use "
                                               "the resolver dns for a host name");
    } else if (address->is_unspecified()) {
        fields.refuse(
            "advertise-address",
            "'" + *text +
                "' is a wildcard address; use the address at which other nodes reach this node");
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
        fields.refuse("node-name", "this machine has no host name; set a node name");
    } else if (!plain || config.node_name.size() > node_name_chars_max) {
        fields.refuse("node-name", "must be 1 to 255 printable ASCII characters without spaces");
    } else if (const std::string doubt = doubt_about(config.node_name); !doubt.empty()) {
        fields.warn("node-name", doubt + "; omit node-name to use the host name");
    }
}

void read_state_dir(const Setting& key, NodeReading& to) {
    Config& config = to.config;
    config.state_dir = key.fields.text(key.spec.name).value_or(to.environment.state_directory);
    if (config.is_named) return;
    const std::string made = to.environment.made_name(config.state_dir, config.node_name);
    if (!made.empty()) config.host_name = std::exchange(config.node_name, made);
}

void read_balancer_section(const Setting& key, NodeReading& to) {
    Json* const balancer = key.fields.object(key.spec.name);
    if (balancer == nullptr) return;
    const std::size_t warnings_before = to.config.warnings.size();
    read_balancer_config(*balancer, to.config, key.mistakes);
    if (to.config.load_balancer) return;
    to.config.warnings.resize(warnings_before);
    to.config.warnings.emplace_back("load-balancer-config is not used by a backend");
}

void read_backend_section(const Setting& key, NodeReading& to) {
    Config& config = to.config;
    Json* const backend = key.fields.object(key.spec.name);
    config.has_applications = !config.load_balancer || (backend != nullptr && !backend->empty());
    if (backend == nullptr || !config.has_applications) return;
    if (!config.load_balancer) return read_backend_config(*backend, config, key.mistakes);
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

constexpr auto identity_table = std::to_array<NodeRow>({
    {"layout", takes::word(layouts), no_default, Shown::All, Needs::Restart,
     "use the [packages' paths](configuration.md#the-packaged-layout) as defaults",
     [](const Setting& key, auto&) { (void)key.choice(layouts, "is not a layout"); }},
    {"lb", takes::flag, "false", Shown::All, Needs::Restart, "whether this node is a balancer",
     [](const Setting& key, auto& to) { key.into(to.config.load_balancer); }},
    {"port", takes::port, R"("9999")", Shown::All, Needs::Restart, "gossip port"},
    {"bind-address", takes::text_of("IP address"), R"("0.0.0.0")", Shown::All, Needs::Restart,
     "the address on which gossip listens, over UDP and TCP",
     [](const Setting& key, auto& to) { read_bind(key.fields, to.config); }},
    {"advertise-address", takes::text_of("IP address, perhaps with a port"), in_words("see below"),
     Shown::All, Needs::Restart,
     R"(the address at which other nodes reach this node, such as `"[fd00::7]:9999"`)",
     [](const Setting& key, auto& to) { read_advertise(key.fields, to.config); }},
    {"node-name", takes::text, in_words("the host name"), Shown::All, Needs::Restart,
     "a unique name of 1 to 255 printable ASCII characters, without spaces",
     [](const Setting& key, auto& to) { read_node_name(key.fields, to.environment, to.config); }},
    {"state-dir", takes::path, in_words("`$STATE_DIRECTORY`, which systemd sets, else none"),
     Shown::All, Needs::Restart,
     R"(the directory for state that survives a restart; `""` for none)", read_state_dir},
});

constexpr auto log_table = std::to_array<NodeRow>({
    {"log-level", takes::word(log_levels), R"("info")", Shown::All, Needs::Reload,
     "the lowest level that is logged",
     [](const Setting& key, auto& to) { key.into(to.config.log_level); }},
});

constexpr auto sections_table = std::to_array<NodeRow>({
    {"load-balancer-config", takes::object(balancer_keys), "{}", Shown::All, Needs::Restart,
     "[balancer settings](configuration.md#a-load-balancer-load-balancer-config)",
     read_balancer_section},
    {"backend-config", takes::object(backend_keys), "{}", Shown::All, Needs::Reload,
     "[applications](configuration.md#applications-backend-config) of this machine",
     read_backend_section},
    {schema_key, takes::text, no_default, Shown::All, Needs::Reload,
     "the schema for [your editor](configuration.md#in-an-editor)"},
});

std::vector<NodeRow> node_rows() {
    return joined_rows<NodeRow>({identity_table, admin_socket_rows(), log_table, notify_rows(),
                                 firewalled_ports_rows(), gossip_rows(), seeds_rows(),
                                 tunnel_rows(), sections_table});
}

void erase_live_keys(Json& object, const std::vector<KeySpec>& keys) {
    for (const KeySpec& key : keys) {
        const auto value = object.find(key.name);
        if (value == object.end()) continue;
        if (key.is_live) {
            object.erase(value);
        } else if (value->is_object() && key.type.members != nullptr) {
            erase_live_keys(*value, key.type.members());
        }
    }
}

/// Removes the keys that a reload applies, and the section that this node does not use.
Json fixed_part(Json object, bool load_balancer) {
    erase_live_keys(object, node_keys());
    if (!load_balancer) object.erase("load-balancer-config");
    // An object that only turns encryption on must equal a missing one.
    if (object.value("gossip-config", Json()) == Json::object()) object.erase("gossip-config");
    return object;
}

/// Reads everything except the files of application-config-dir.
Config read_main_file(Json& object, const std::string& path, const Environment& environment,
                      Mistakes& mistakes) {
    Config config;
    config.path = path;
    const LayoutDefaults defaults(object);
    Fields fields(object, path, "", mistakes);
    NodeReading reading{config, environment};
    read_rows(node_rows(), fields, path, "", mistakes, reading);
    if (config.load_balancer) {
        fit_expiries(fields, config);
        fit_public_resolvers(config);
        check_balancer(fields, config);
        add_private_paths(config);
        config.load_balancer_config.policy.engine_addresses = environment.engine_addresses;
        const proxy::RenderOptions& render = config.load_balancer_config.render;
        for (const auto& [key, trusted] :
             {std::pair("trusted-proxies", &render.trusted_proxies),
              std::pair("identity-proxies", &render.identity_proxies)}) {
            for (const Endpoint& each : environment.engine_addresses) {
                if (trusted->empty() || !is_allowed(each, *trusted)) continue;
                fields.refuse("load-balancer-config", key +
                                                          (" must not include " + each.ip_text()) +
                                                          ", because the container engine can make "
                                                          "any visitor appear as that address");
            }
        }
    }
    fields.refuse_unknown();
    if (config.providers.empty()) {
        config.warnings.emplace_back(
            "no provider is configured, so this node stays alone until another one joins it");
    }
    config.doubts = mistakes.warnings();
    config.warnings.insert(config.warnings.end(), config.doubts.begin(), config.doubts.end());
    config.main_warnings = config.warnings.size();
    config.fixed = fixed_part(object, config.load_balancer);
    fix_file_contents(config);
    return config;
}

/// Names the applications of a balancer's own machine that its proxy cannot serve as they ask.
void warn_of_lacks(Config& config) {
    if (!config.load_balancer) return;
    const service::RoutingPolicy& policy = config.load_balancer_config.policy;
    for (const service::Application& application : config.applications) {
        auto lack = policy.lacks == nullptr ? std::nullopt : policy.lacks(application);
        if (!lack) lack = service::private_folder_refusal(policy, application.options->folder);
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
                    (json->contains("applications")       ? "applications"
                     : json->contains("application-port") ? "application-port"
                                                          : "domains") +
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
        fingerprints += (fingerprints.empty() ? "" : " ") + proxy::fingerprint(json_text(settings));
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

std::vector<KeySpec> node_keys() {
    return specs_of(node_rows());
}

Environment environment_of_this_host() {
    std::array<char, HOST_NAME_MAX + 1> host_name{};
    // After a failure the name is empty, which read_node_name() refuses with a message.
    (void)gethostname(host_name.data(), host_name.size() - 1);
    const char* const state_directories = std::getenv("STATE_DIRECTORY");
    const std::string state_directory = state_directories == nullptr ? "" : state_directories;
    const runtime::OwnContainer& container = runtime::own_container();
    return {.host_name = container.exists ? container.host_name : host_name.data(),
            // systemd separates several directories with colons; the first is the unit's own.
            .state_directory = state_directory.substr(0, state_directory.find(':')),
            .read_directory = read_application_files,
            .made_name = made_name,
            .engine_addresses = container.engine_addresses};
}

std::string configuration_in_question(const std::string& named) {
    constexpr const char* here = "./scrimp.json";
    std::error_code ignored;
    if (!named.empty()) return named;
    return std::filesystem::exists(here, ignored) ? here : packaged::main_file;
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
