#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "app/config/config.h"
#include "app/config/fields.h"
#include "app/config/sections.h"
#include "base/bytes.h"
#include "base/strings.h"
#include "proxy/custom/template.h"
#include "proxy/engines.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "runtime/host/files.h"
#include "runtime/http/server.h"
#include "service/application/option_values.h"

namespace scrimp::app {
namespace {

constexpr std::string_view error_page_option = service::option_key::error_page;

bool takes_template(const proxy::Generator& row) {
    return row.takes_template;
}

Result<std::string> page_at(const std::string& path) {
    // A file in UTF-16 has up to twice as many bytes.
    const auto read = runtime::read_edited_file(path, 2 * service::error_page_bytes_max + 2);
    if (!read) return tl::unexpected(read.error());
    if (!*read) return fail("there is no file " + path);
    auto page = service::parse_error_page(**read);
    if (!page) return fail(path + " " + page.error().message);
    return page;
}

}  // namespace

Result<void> load_pages(Json& application) {
    for (const std::string_view key : {error_page_option, service::option_key::maintenance_page}) {
        const auto value = application.find(key);
        if (value == application.end() || value->is_null()) continue;
        const auto page = canonical::text(*value)
                              .and_then([](const Json& path) { return read_text(path); })
                              .and_then(page_at);
        if (!page) return fail(std::string(key) + ": " + page.error().message);
        *value = base64_encode(*page);
    }
    return {};
}

std::string read_page(Fields& fields, std::string_view key) {
    const std::string path = fields.text(key).value_or("");
    if (path.empty()) return "";
    auto page = page_at(path);
    if (page) return *std::move(page);
    fields.refuse(key, page.error().message);
    return "";
}

void fix_error_page(Config& config) {
    const std::string& page = config.load_balancer_config.error_page;
    if (!page.empty())
        config.fixed["load-balancer-config"][error_page_option] = proxy::error_page_key(page);
}

std::string read_template(Fields& fields) {
    const std::string path = fields.text("template").value_or("");
    if (path.empty()) return "";
    const auto read = runtime::read_edited_file(path, proxy::template_bytes_max);
    if (read && *read && !(*read)->empty()) return **read;
    if (!read) {
        fields.refuse("template", read.error().message);
    } else {
        fields.refuse("template", (*read ? "there is nothing in " : "there is no file ") + path +
                                      "; write the template there, or name another file");
    }
    return "";
}

void check_template(Fields& fields, Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    constexpr const char* key = "load-balancer-config";
    const proxy::Generator* const row = proxy::find_generator(given.generator);
    if (row == nullptr || !row->takes_template) {
        if (given.template_text.empty()) return;
        fields.refuse_below(key, "template: is for the generator " +
                                     proxy::generator_names(takes_template) + " only, and it is '" +
                                     given.generator + "'");
        return;
    }
    const auto good = proxy::check_template({.tls_chain_path = given.tls_chain_location,
                                             .tls_key_path = given.tls_key_location,
                                             .http_port = given.http_port,
                                             .https_port = given.https_port,
                                             .template_text = given.template_text});
    if (!good) {
        fields.refuse_below(key, good.error().message);
    } else {
        config.load_balancer_config.policy.unheeded = *good;
    }
    if (!given.reload_command) {
        config.warnings.emplace_back(
            "load-balancer-config has no reload-command, and the generator " + given.generator +
            " knows none: generator-target is written, but no proxy is reloaded");
    }
    if (!given.check_command) {
        config.warnings.emplace_back(
            "load-balancer-config has no check-command, and the generator " + given.generator +
            " knows none: the template's output is used unchecked");
    }
}

void fix_template(Config& config) {
    const std::string& text = config.load_balancer_config.template_text;
    if (!text.empty()) config.fixed["load-balancer-config"]["template"] = proxy::fingerprint(text);
}

namespace {

constexpr std::string_view traffic_key = "traffic-metrics";
constexpr const char* traffic_socket_name = "traffic.sock";

/// The UDP ports, of which https-port chooses one: 10443 for 443. The kernel gives none of them to
/// a client by itself.
constexpr int udp_ports_begin = 10'000;
constexpr int udp_ports = 20'000;

}  // namespace

bool read_traffic_metrics(Fields& fields, const LoadBalancerConfig& balancer) {
    const auto given = fields.flag(traffic_key);
    const proxy::Generator* const generator = proxy::find_generator(balancer.generator);
    if (generator == nullptr) return false;  // Refused already.
    if (!generator->traffic) {
        if (given.value_or(false)) {
            const auto counts = [](const proxy::Generator& row) { return row.traffic.has_value(); };
            fields.refuse(traffic_key, "the generator '" + balancer.generator +
                                           "' cannot count requests; " +
                                           proxy::generator_names(counts) + " do");
        }
        return false;
    }
    const auto& socket = balancer.rollout.runtime_socket;
    const bool is_deaf = !generator->traffic->question.empty() && socket && socket->empty();
    if (is_deaf && given.value_or(false)) {
        fields.refuse(traffic_key, "needs the runtime-socket, which is off");
    }
    return given.value_or(generator->traffic->is_default) && !is_deaf;
}

std::string traffic_socket_of(const Config& config) {
    const LoadBalancerConfig& balancer = config.load_balancer_config;
    const proxy::Generator* const generator = proxy::find_generator(balancer.generator);
    if (!balancer.traffic_metrics || !generator->traffic->question.empty()) return "";
    if (generator->traffic->takes_udp) {
        const int port = udp_ports_begin + balancer.https_port % udp_ports;
        return std::string(proxy::generation_address) + ":" + std::to_string(port);
    }
    const std::string& beside =
        balancer.challenges.socket.empty() ? admin_socket_of(config) : balancer.challenges.socket;
    if (beside.empty()) return "";
    std::error_code ignored;
    const std::string path =
        (std::filesystem::absolute(beside, ignored).parent_path() / traffic_socket_name).string();
    // In nginx's access_log a comma ends the path.
    const bool fits = path.size() <= runtime::socket_path_bytes_max && is_plain_path(path) &&
                      path.find(',') == std::string::npos;
    return fits ? path : "";
}

namespace {

/// A shorter period overloads the seed store. With a longer one, an entry that the store has lost
/// would be missing for over a week.
constexpr Duration push_period_min = std::chrono::milliseconds{100};
constexpr Duration push_period_max = std::chrono::hours{24 * 7};

/// Entries of supported-listen-ports; each application is checked against all of them.
constexpr std::size_t supported_max = 100;

/// Entries of proxy-protocol-from. They are written into one line of HAProxy's configuration, which
/// can have 64 words.
constexpr std::size_t balancers_in_front_max = 32;

/// Entries of trusted-proxies. The largest networks for content name some 200.
constexpr std::size_t trusted_proxies_max = 256;

std::optional<proxy::Command> read_command(Fields& fields, std::string_view key) {
    auto command = fields.command(key);
    if (command && !command->empty() && command->front().empty()) {
        fields.refuse(key, "the first entry, the program, must not be empty");
    }
    return command;
}

void read_generator(Fields& fields, LoadBalancerConfig& balancer) {
    std::vector<std::string_view> known;
    for (const proxy::Generator& generator : proxy::generators()) known.push_back(generator.name);
    const std::string name = fields.word("generator", known).value_or("");
    if (name.empty()) return;
    if (const proxy::Generator* generator = proxy::find_generator(name)) {
        balancer.generator = generator->name;
        return;
    }
    std::string list;
    for (const std::string_view each : known) list.append(list.empty() ? "" : " ").append(each);
    fields.refuse("generator", "'" + name + "' is not a generator" + suggestion(name, known) +
                                   " (known: " + list + ")");
}

/// A range, "8000-8999", or a single port.
Result<service::PortRange> read_port_range(const std::string& text) {
    const auto range = service::parse_port_range(text);
    if (!range) return fail("'" + text + "' " + range.error().message);
    return range;
}

/// Reads a list for which a missing key, `null` and `[]` mean "all".
template <class T>
std::vector<T> read_supported(Fields& fields, std::string_view key, canonical::Entry spelling,
                              Result<T> (*read)(const std::string&)) {
    std::vector<T> supported;
    const auto texts = fields.texts(key, spelling);
    if (!texts) return supported;
    if (texts->size() > supported_max) {
        fields.refuse(key, "has " + std::to_string(texts->size()) + " entries, the most is " +
                               std::to_string(supported_max));
        return supported;
    }
    for (const std::string& text : *texts) {
        const Result<T> value = read(text);
        if (value) {
            supported.push_back(*value);
        } else {
            fields.refuse(key, value.error().message);
        }
    }
    return supported;
}

Result<service::Protocol> read_protocol(const std::string& text) {
    return service::parse_protocol(text);
}

std::vector<Network> read_balancers_in_front(Fields& fields, std::string_view generator) {
    constexpr std::string_view key = "proxy-protocol-from";
    const auto networks = fields.networks(key, balancers_in_front_max);
    const proxy::Generator* const row = proxy::find_generator(generator);
    if (networks && !networks->empty() && row != nullptr && !row->reads_proxy_protocol) {
        const auto reads = [](const proxy::Generator& each) { return each.reads_proxy_protocol; };
        fields.refuse(key, "only " + proxy::generator_names(reads) +
                               " read the PROXY protocol of clients here; the generator is " +
                               std::string(generator));
    }
    return networks.value_or(std::vector<Network>());
}

/// Whether this program writes the proxy's servers itself.
bool writes_servers(const LoadBalancerConfig& given) {
    const proxy::Generator* const row = proxy::find_generator(given.generator);
    return row == nullptr || row->serves_generation;  // An unknown one is refused already.
}

std::string needs_own_servers(const LoadBalancerConfig& given) {
    const auto writes = [](const proxy::Generator& row) { return row.serves_generation; };
    return "is for " + proxy::generator_names(writes) + "; the generator is " + given.generator;
}

std::string read_access_log(Fields& fields, const LoadBalancerConfig& given) {
    constexpr std::string_view key = "access-log";
    std::string path = fields.text(key).value_or("");
    if (path.empty()) return path;
    if (!writes_servers(given)) {
        fields.refuse(key, needs_own_servers(given));
    } else if (!path.starts_with('/') || !is_plain_path(path)) {
        fields.refuse(key, "must be an absolute path of letters, digits and /._-+@,=~ only: " +
                               given.generator + " reads it");
    }
    return path;
}

bool read_http3(Fields& fields, const LoadBalancerConfig& given) {
    constexpr std::string_view key = "http3";
    const bool wished = fields.flag(key).value_or(false);
    if (wished && !writes_servers(given)) {
        fields.refuse(key, needs_own_servers(given));
    }
    if (wished && !given.proxy_protocol_from.empty()) {
        fields.refuse(key,
                      "its packets carry no PROXY protocol; leave out this key or "
                      "'proxy-protocol-from'");
    }
    return wished;
}

service::UnsupportedOption read_lacks(Fields& fields, const LoadBalancerConfig& given) {
    const proxy::Generator* const row = proxy::find_generator(given.generator);
    if (row == nullptr) return nullptr;  // Refused already.
    if (given.stream_target.empty()) return row->lacks;
    if (row->lacks_with_streams == nullptr) {
        const auto needs = [](const proxy::Generator& each) {
            return each.lacks_with_streams != nullptr;
        };
        fields.refuse("stream-target", "only " + proxy::generator_names(needs) +
                                           " needs a file for tcp and udp; the generator is " +
                                           given.generator);
    } else if (given.stream_target == given.generator_target) {
        fields.refuse("stream-target", "must differ from generator-target, which is for http");
    }
    return row->lacks_with_streams;
}

NotifyTarget read_notify(Fields& fields) {
    constexpr std::string_view key = "notify";
    const std::vector<std::string> words = read_command(fields, key).value_or(proxy::Command());
    if (words.empty()) return {};
    const std::size_t scheme_end = words.front().find("://");
    if (scheme_end == std::string::npos) {
        const std::string& program = words.front();
        if (program.find('.') < program.find('/') && program.find('/') != std::string::npos &&
            !program.starts_with('.')) {
            fields.refuse(key, "looks like a URL without its scheme; begin it with https://");
        }
        return {.command = words};
    }
    // The value is not quoted, since the URL of a webhook is a secret.
    const std::string scheme = lower(words.front().substr(0, scheme_end));
    const bool is_known =
        scheme == "http" || scheme == "https" || scheme == "ntfy+http" || scheme == "ntfy+https";
    if (!is_known || words.size() > 1) {
        fields.refuse(key, "must be one URL that begins with https:// or http://, or a command");
    }
    return {.url = scheme + words.front().substr(scheme_end)};
}

/// Renders an empty table: settings that the generator cannot write are found at the start, not by
/// the first rollout.
void check_generator(Fields& fields, const LoadBalancerConfig& given) {
    const proxy::Generator* const generator = proxy::find_generator(given.generator);
    const bool told = given.http_port == given.https_port;
    if (generator == nullptr || given.generator_target.empty() || told) return;
    if (generator->takes_template) return;  // check_template() checks it.
    const auto rendered = generator->render({}, {.tls_chain_path = given.tls_chain_location,
                                                 .tls_key_path = given.tls_key_location,
                                                 .http_port = given.http_port,
                                                 .https_port = given.https_port,
                                                 .proxy_protocol_from = given.proxy_protocol_from,
                                                 .trusted_proxies = given.trusted_proxies,
                                                 .access_log_path = given.access_log,
                                                 .target_path = given.generator_target,
                                                 .stream_target_path = given.stream_target});
    if (!rendered) fields.refuse_below("load-balancer-config", rendered.error().message);
}

}  // namespace

void read_balancer_config(Json& object, Config& config, Mistakes& mistakes) {
    Fields fields(object, config.path, "load-balancer-config.", mistakes);
    LoadBalancerConfig& balancer = config.load_balancer_config;
    const auto period = fields.duration("push-period", push_period_min, push_period_max);
    balancer.push_period = period.value_or(balancer.push_period);
    const auto jitter = fields.duration("jitter", Duration::zero(), push_period_max);
    const auto push_jitter = fields.duration("push-jitter", Duration::zero(), push_period_max);
    if (jitter && push_jitter) {
        config.warnings.emplace_back(
            "load-balancer-config has both 'jitter' and 'push-jitter'; 'jitter' counts");
    }
    balancer.push_jitter = jitter.value_or(push_jitter.value_or(balancer.push_jitter));
    read_generator(fields, balancer);
    balancer.template_text = read_template(fields);
    balancer.error_page = read_page(fields, error_page_option);
    balancer.policy.maintenance_page = read_page(fields, service::option_key::maintenance_page);
    balancer.generator_target = fields.text("generator-target").value_or("");
    balancer.stream_target = fields.text("stream-target").value_or("");
    balancer.generator_stdout = fields.flag("generator-stdout").value_or(false);
    const auto path = [&fields](std::string_view key, std::string& value) {
        const auto text = fields.text(key);
        if (text && !text->empty()) value = *text;
    };
    path("tls-chain-location", balancer.tls_chain_location);
    path("tls-key-location", balancer.tls_key_location);
    balancer.tls = read_tls(fields, config.path, mistakes);
    balancer.http_port = fields.port("http-port").value_or(balancer.http_port);
    balancer.https_port = fields.port("https-port").value_or(balancer.https_port);
    if (balancer.http_port == balancer.https_port) {
        fields.refuse("https-port", "must differ from http-port");
    }
    balancer.public_https_port = fields.port("public-https-port").value_or(0);
    balancer.proxy_protocol_from = read_balancers_in_front(fields, balancer.generator);
    balancer.trusted_proxies =
        fields.networks("trusted-proxies", trusted_proxies_max).value_or(std::vector<Network>());
    balancer.policy.protocols =
        read_supported(fields, "supported-protocols", canonical::text, read_protocol);
    balancer.policy.lacks = read_lacks(fields, balancer);
    balancer.policy.http_ports = {balancer.http_port, balancer.https_port};
    const proxy::Generator* const row = proxy::find_generator(balancer.generator);
    if (row != nullptr && !row->hears_grpc_in_clear) {
        balancer.policy.port_without_grpc = balancer.http_port;
    }
    read_overrides(fields, balancer.policy);
    balancer.policy.listen_ports =
        read_supported(fields, "supported-listen-ports", canonical::port_range, read_port_range);
    balancer.rotation = read_rotation(fields);
    balancer.admission = read_admission(fields, config.path, mistakes);
    balancer.challenges = read_challenges(fields);
    balancer.check_command = read_command(fields, "check-command");
    balancer.reload_command = read_command(fields, "reload-command");
    balancer.rollout = read_rollout(fields);
    balancer.traffic_metrics = read_traffic_metrics(fields, balancer);
    if (fields.flag("outlier-detection") == true && !balancer.traffic_metrics) {
        fields.refuse(
            "outlier-detection",
            "needs to see the requests; set 'traffic-metrics' to true, or leave this key out");
    }
    balancer.notify = read_notify(fields);
    balancer.access_log = read_access_log(fields, balancer);
    balancer.http3 = read_http3(fields, balancer);
    fields.refuse_unknown();
}

void check_balancer(Fields& fields, Config& config) {
    if (config.resolver.empty() && !config.advertise && config.bind.is_unspecified()) {
        fields.refuse("resolver",
                      "a load balancer must know the address at which others reach it; name a "
                      "resolver, or give 'advertise-address' or a 'bind-address' other than " +
                          config.bind.ip_text());
    }
    if (config.load_balancer_config.generator != proxy::default_generator &&
        config.load_balancer_config.generator_target.empty()) {
        config.warnings.emplace_back(
            "load-balancer-config has no generator-target; nothing is written, nor reloaded");
    }
    check_generator(fields, config.load_balancer_config);
    check_template(fields, config);
    check_rollout(fields, config);
    check_tls(fields, config);
}

}  // namespace scrimp::app
