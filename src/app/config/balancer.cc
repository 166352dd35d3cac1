#include <array>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <utility>

#include "app/config/config.h"
#include "app/config/fields.h"
#include "app/config/keys.h"
#include "app/config/rows.h"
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
#include "service/application/options_json.h"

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

/// In the form of service::codec::certificates.
Result<std::string> certificates_at(const std::string& path) {
    constexpr std::size_t file_bytes_max = 4 * service::client_ca_bytes_max;
    const auto read = runtime::read_edited_file(path, file_bytes_max);
    if (!read) return tl::unexpected(read.error());
    if (!*read) return fail("there is no file " + path);
    std::string all;
    for (const std::string& each : service::certificates_in_pem(**read)) {
        all += (all.empty() ? "" : " ") + each;
    }
    if (all.empty()) return fail(path + " has no certificate in PEM: -----BEGIN CERTIFICATE-----");
    return all;
}

}  // namespace

Result<void> load_pages(Json& application) {
    for (const std::string_view key : service::file_keys()) {
        const auto value = application.find(key);
        if (value == application.end() || value->is_null()) continue;
        const auto path =
            canonical::text(*value).and_then([](const Json& text) { return read_text(text); });
        const auto contents = key == service::option_key::client_ca
                                  ? path.and_then(certificates_at)
                                  : path.and_then(page_at).map([](const std::string& page) {
                                        return base64_encode(page);
                                    });
        if (!contents) return fail(std::string(key) + ": " + contents.error().message);
        *value = *contents;
    }
    return {};
}

void fix_file_contents(Config& config) {
    const proxy::RenderOptions& read = config.load_balancer_config.render;
    if (!read.template_text.empty()) {
        config.fixed["load-balancer-config"]["template"] = proxy::fingerprint(read.template_text);
    }
    if (!read.error_page.empty()) {
        config.fixed["load-balancer-config"][error_page_option] =
            proxy::error_page_key(read.error_page);
    }
}

namespace {

constexpr const char* traffic_socket_name = "traffic.sock";

/// The UDP ports, of which https-port chooses one: 10443 for 443. The kernel gives none of them to
/// a client by itself.
constexpr int udp_ports_begin = 10'000;
constexpr int udp_ports = 20'000;

/// The path of a socket that the proxy can reach. Empty if there is no directory for it, or if
/// proxies cannot parse the path.
std::string proxy_socket_path(const Config& config, const char* name) {
    const std::string& challenges = config.load_balancer_config.challenges.socket;
    const std::string beside = challenges.empty() ? admin_socket_of(config) : challenges;
    if (beside.empty()) return "";
    std::error_code ignored;
    const std::string path =
        (std::filesystem::absolute(beside, ignored).parent_path() / name).string();
    // In nginx's access_log a comma ends the path.
    const bool fits = path.size() <= runtime::socket_path_bytes_max && is_plain_path(path) &&
                      path.find(',') == std::string::npos;
    return fits ? path : "";
}

}  // namespace

std::string hold_socket_of(const Config& config) {
    const proxy::Generator* const generator =
        proxy::find_generator(config.load_balancer_config.generator);
    const bool holds = generator != nullptr && generator->holds_requests;
    return holds ? proxy_socket_path(config, "hold.sock") : "";
}

std::string traffic_socket_of(const Config& config) {
    const LoadBalancerConfig& balancer = config.load_balancer_config;
    const proxy::Generator* const generator = proxy::find_generator(balancer.generator);
    if (!balancer.traffic_metrics || !generator->traffic->question.empty()) return "";
    if (generator->traffic->takes_udp) {
        const int port = udp_ports_begin + balancer.render.https_port % udp_ports;
        return std::string(proxy::generation_address) + ":" + std::to_string(port);
    }
    return proxy_socket_path(config, traffic_socket_name);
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

/// Reads the contents of the file that the key names.
void read_page(const Setting& key, std::string& page) {
    std::string path;
    key.into(path);
    if (path.empty()) return;
    auto read = page_at(path);
    if (!read) return key.refuse(read.error().message);
    page = *std::move(read);
}

void read_template(const Setting& key, LoadBalancerConfig& to) {
    std::string path;
    key.into(path);
    if (path.empty()) return;
    const auto read = runtime::read_edited_file(path, proxy::template_bytes_max);
    if (!read) return key.refuse(read.error().message);
    to.render.template_text = read->value_or("");
    if (to.render.template_text.empty()) {
        key.refuse((*read ? "there is nothing in " : "there is no file ") + path +
                   "; write the template there, or name another file");
    }
}

void read_push_jitter(const Setting& key, LoadBalancerConfig& to) {
    Duration ignored{};
    key.into(key.fields.is_given("jitter") ? ignored : to.push_jitter);
}

std::span<const std::string_view> generator_words() {
    static const std::vector<std::string_view> words = [] {
        std::vector<std::string_view> names;
        for (const proxy::Generator& each : proxy::generators()) names.push_back(each.name);
        return names;
    }();
    return words;
}

void read_generator(const Setting& key, LoadBalancerConfig& to) {
    const auto index = key.choice(generator_words(), "is not a generator");
    if (index) to.generator = generator_words()[*index];
}

void read_https_port(const Setting& key, LoadBalancerConfig& to) {
    key.into(to.render.https_port);
    if (to.render.http_port == to.render.https_port) key.refuse("must differ from http-port");
    to.policy.http_ports = {to.render.http_port, to.render.https_port};
    const proxy::Generator* const row = proxy::find_generator(to.generator);
    if (row != nullptr && !row->hears_grpc_in_clear)
        to.policy.port_without_grpc = to.render.http_port;
}

/// A range, "8000-8999", or a single port.
Result<service::PortRange> read_port_range(const std::string& text) {
    auto range = service::parse_port_range(text);
    if (!range) return fail("'" + text + "' " + range.error().message);
    return range;
}

/// Reads a list for which a missing key, `null` and `[]` mean "all".
template <class T, class Read>
void read_supported(const Setting& key, std::vector<T>& supported, canonical::Entry spelling,
                    Read read) {
    const auto texts = key.fields.texts(key.spec.name, spelling);
    if (!texts) return;
    if (texts->size() > supported_max) {
        return key.refuse("has " + std::to_string(texts->size()) + " entries, the maximum is " +
                          std::to_string(supported_max));
    }
    for (const std::string& text : *texts) {
        const Result<T> value = read(text);
        if (value) {
            supported.push_back(*value);
        } else {
            key.refuse(value.error().message);
        }
    }
}

void read_balancers_in_front(const Setting& key, LoadBalancerConfig& to) {
    key.into(to.render.proxy_protocol_from);
    const proxy::Generator* const row = proxy::find_generator(to.generator);
    if (to.render.proxy_protocol_from.empty() || row == nullptr || row->reads_proxy_protocol)
        return;
    const auto reads = [](const proxy::Generator& each) { return each.reads_proxy_protocol; };
    key.refuse("only " + proxy::generator_names(reads) +
               " read the PROXY protocol of clients here; the generator is " + to.generator);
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

void read_access_log(const Setting& key, LoadBalancerConfig& to) {
    std::string& path = to.render.access_log_path;
    key.into(path);
    if (path.empty()) return;
    if (!writes_servers(to)) {
        key.refuse(needs_own_servers(to));
    } else if (!path.starts_with('/') || !is_plain_path(path)) {
        key.refuse(
            "must be an absolute path of letters, digits and /._-+@,=~ only, because it is written "
            "into the configuration of " +
            to.generator);
    }
}

void read_http3(const Setting& key, LoadBalancerConfig& to) {
    key.into(to.http3);
    if (to.http3 && !writes_servers(to)) key.refuse(needs_own_servers(to));
    if (to.http3 && !to.render.proxy_protocol_from.empty()) {
        key.refuse(
            "HTTP/3 does not support the PROXY protocol; remove this key or 'proxy-protocol-from'");
    }
}

/// Also decides which options the proxy lacks.
void read_stream_target(const Setting& key, LoadBalancerConfig& to) {
    key.into(to.stream_target);
    const proxy::Generator* const row = proxy::find_generator(to.generator);
    if (row == nullptr) return;  // Refused already.
    to.policy.lacks = to.stream_target.empty() ? row->lacks : row->lacks_with_streams;
    if (to.stream_target.empty()) return;
    if (row->lacks_with_streams == nullptr) {
        const auto needs = [](const proxy::Generator& each) {
            return each.lacks_with_streams != nullptr;
        };
        key.refuse("only " + proxy::generator_names(needs) +
                   " needs a file for tcp and udp; the generator is " + to.generator);
    } else if (to.stream_target == to.generator_target) {
        key.refuse("must differ from generator-target, which is for http");
    }
}

/// The generator decides the default, together with the runtime socket.
void read_traffic_metrics(const Setting& key, LoadBalancerConfig& to) {
    const auto given = key.fields.flag(key.spec.name);
    const proxy::Generator* const generator = proxy::find_generator(to.generator);
    if (generator == nullptr) return;  // Refused already.
    if (!generator->traffic) {
        if (given != true) return;
        const auto counts = [](const proxy::Generator& row) { return row.traffic.has_value(); };
        return key.refuse("the generator '" + to.generator + "' cannot count requests; " +
                          proxy::generator_names(counts) + " do");
    }
    const auto& socket = to.rollout.runtime_socket;
    const bool lacks_socket = !generator->traffic->question.empty() && socket && socket->empty();
    if (lacks_socket && given == true) key.refuse("needs the runtime-socket, which is off");
    to.traffic_metrics = given.value_or(generator->traffic->is_default) && !lacks_socket;
}

constexpr ValueType jitter_time = takes::duration(Duration::zero(), push_period_max);
constexpr ValueType overrides_type{
    .kind = ValueKind::Object,
    .entries_max = overrides_max,
    .schema = R"({"type": "object", "additionalProperties": {"$ref": "#/definitions/override"}})"};

constexpr auto generator_table = std::to_array<BalancerRow>({
    {"push-period", takes::duration(push_period_min, push_period_max), R"("60s")", Shown::All,
     Needs::Restart, "how often the balancer publishes its address as a [seed](seeds.md)",
     [](const Setting& key, auto& to) { key.into(to.push_period); }},
    {"jitter", jitter_time, R"("5s")", Shown::All, Needs::Restart,
     "the maximum random delay that is added to each period",
     [](const Setting& key, auto& to) { key.into(to.push_jitter); }},
    {"push-jitter", jitter_time, no_default, Shown::All, Needs::Restart,
     "an alias for `jitter`; it is ignored if you set both", read_push_jitter},
    {"generator", takes::word({}), R"("dummy")", Shown::All, Needs::Restart,
     "the proxy to configure; `custom` uses [your template](custom.md), and `dummy` writes a fixed "
     "text",
     read_generator},
    {"template", takes::path, no_default, Shown::All, Needs::Restart,
     "the Mustache template for `custom`", read_template},
    {error_page_option, takes::path, no_default, Shown::Nothing, Needs::Restart,
     "the default HTML page to show when no backend responds",
     [](const Setting& key, auto& to) { read_page(key, to.render.error_page); }},
    {"maintenance-page", takes::path, no_default, Shown::Nothing, Needs::Reload,
     "the default HTML page to show during maintenance",
     [](const Setting& key, auto& to) { read_page(key, to.policy.maintenance_page); }},
    {"generator-target", takes::path, no_default, Shown::All, Needs::Restart,
     "the file for the generated configuration. Without it, the proxy is not configured",
     [](const Setting& key, auto& to) { key.into(to.generator_target); }},
    {"stream-target", takes::path, no_default, Shown::All, Needs::Restart,
     "the file for the generated TCP and UDP configuration, if the proxy needs a separate one",
     read_stream_target},
    {"generator-stdout", takes::flag, "false", Shown::All, Needs::Restart,
     "print each generated configuration",
     [](const Setting& key, auto& to) { key.into(to.generator_stdout); }},
});

constexpr auto routing_table = std::to_array<BalancerRow>({
    {"http-port", takes::port, "80", Shown::All, Needs::Restart, "the port that redirects to HTTPS",
     [](const Setting& key, auto& to) { key.into(to.render.http_port); }},
    {"https-port", takes::port, "443", Shown::All, Needs::Restart,
     "the HTTPS port that rejects unknown domains", read_https_port},
    {"public-https-port", takes::port, in_words("`https-port`"), Shown::All, Needs::Restart,
     "the HTTPS port to use in redirects, if a router or a container maps the port",
     [](const Setting& key, auto& to) { key.into(to.render.public_https_port); }},
    {"proxy-protocol-from", takes::list(takes::network, balancers_in_front_max), no_default,
     Shown::All, Needs::Restart, "load balancers in front of this one that send the PROXY protocol",
     read_balancers_in_front},
    {"trusted-proxies", takes::list(takes::network, trusted_proxies_max), no_default, Shown::All,
     Needs::Restart,
     "[proxies](requests.md#behind-a-cdn-or-another-proxy) whose `X-Forwarded-For`, `-Proto` and "
     "`-Host` headers are trusted",
     [](const Setting& key, auto& to) { key.into(to.render.trusted_proxies); }},
    {"identity-proxies", takes::list(takes::network, trusted_proxies_max), no_default, Shown::All,
     Needs::Restart,
     "proxies that authenticate visitors, and whose [identity "
     "headers](requests.md#identity-headers) are forwarded",
     [](const Setting& key, auto& to) { key.into(to.render.identity_proxies); }},
    {"supported-protocols", takes::list(takes::word(service::protocol_names)), in_words("all"),
     Shown::All, Needs::Reload, "route only applications with these protocols",
     [](const Setting& key, auto& to) {
         read_supported(key, to.policy.protocols, canonical::text, service::parse_protocol);
     }},
    {"applications", overrides_type, no_default, Shown::All, Needs::Reload,
     "[override the options](applications.md#on-a-balancer) of an application, a domain or a "
     "wildcard",
     [](const Setting& key, auto& to) { read_overrides(key.fields, to.policy); }},
    {"supported-listen-ports", takes::list(takes::port_range, supported_max), in_words("all"),
     Shown::All, Needs::Reload, R"(route only these listen ports, such as `["443", "8000-8999"]`)",
     [](const Setting& key, auto& to) {
         read_supported(key, to.policy.listen_ports, canonical::port_range, read_port_range);
     }},
    {"device-networks", takes::list(takes::network, supported_max), no_default, Shown::All,
     Needs::Reload,
     "the networks in which backends may serve [other devices](recipes.md#serve-another-device)",
     [](const Setting& key, auto& to) { key.into(to.policy.device_networks); }},
});

constexpr auto requests_table = std::to_array<BalancerRow>({
    {"traffic-metrics", takes::flag, in_words("the generator's"), Shown::All, Needs::Restart,
     "[count requests](metrics.md#requests) per application and backend", read_traffic_metrics},
    {"notify", notify_type, no_default, Shown::Nothing, Needs::Reload,
     "an alias for the top-level `notify`; set only one of them",
     [](const Setting& key, auto& to) { read_notify(key, to.notify); }},
    {"access-log", takes::path, no_default, Shown::All, Needs::Restart,
     "the path of the [access log](requests.md#access-log)", read_access_log},
    {"http3", takes::flag, "false", Shown::All, Needs::Restart,
     "also serve [HTTP/3](requests.md#http3) on `https-port`", read_http3},
});

std::vector<BalancerRow> balancer_rows() {
    return joined_rows<BalancerRow>({generator_table, tls_rows(), routing_table, rotation_rows(),
                                     admission_rows(), acme_rows(), public_dns_rows(),
                                     floating_address_rows(), rollout_rows(), requests_table});
}

/// Also notes in the policy what the proxy cannot do with these settings.
void check_template(Fields& fields, Config& config) {
    const LoadBalancerConfig& given = config.load_balancer_config;
    constexpr const char* key = "load-balancer-config";
    const proxy::Generator* const row = proxy::find_generator(given.generator);
    if (row != nullptr && row->passthrough_fault != nullptr) {
        config.load_balancer_config.policy.passthrough_fault = row->passthrough_fault(given.render);
    }
    config.load_balancer_config.policy.rejects_underscore_headers =
        row != nullptr && row->confuses_underscores && proxy::trusts_headers(given.render);
    config.load_balancer_config.policy.has_cache = row != nullptr && row->cache_files != nullptr;
    if (row == nullptr || !row->takes_template) {
        if (given.render.template_text.empty()) return;
        fields.refuse_below(key, "template: is for the generator " +
                                     proxy::generator_names(takes_template) +
                                     " only, but the generator is '" + given.generator + "'");
        return;
    }
    const auto good = proxy::check_template(given.render);
    if (!good) {
        fields.refuse_below(key, good.error().message);
    } else {
        config.load_balancer_config.policy.unheeded = *good;
    }
    if (!given.reload_command) {
        config.warnings.emplace_back(
            "load-balancer-config has no reload-command, and the generator " + given.generator +
            " has no default: generator-target is written, but no proxy is reloaded");
    }
    if (!given.check_command) {
        config.warnings.emplace_back(
            "load-balancer-config has no check-command, and the generator " + given.generator +
            " has no default: the template's output is used unchecked");
    }
}

/// Renders an empty table: settings that the generator cannot write are found at the start, not by
/// the first rollout.
void check_generator(Fields& fields, const LoadBalancerConfig& given) {
    const proxy::Generator* const generator = proxy::find_generator(given.generator);
    const bool told = given.render.http_port == given.render.https_port;
    if (generator == nullptr || given.generator_target.empty() || told) return;
    if (generator->takes_template) return;  // check_template() checks it.
    proxy::RenderOptions options = given.render;
    options.target_path = given.generator_target;
    options.stream_target_path = given.stream_target;
    const auto rendered = generator->render({}, options);
    if (!rendered) fields.refuse_below("load-balancer-config", rendered.error().message);
}

}  // namespace

std::vector<KeySpec> balancer_keys() {
    std::vector<KeySpec> keys = specs_of(balancer_rows());
    std::ranges::find(keys, "generator", &KeySpec::name)->type.words = generator_words();
    return keys;
}

void read_balancer_config(Json& object, Config& config, scrimp::Mistakes& mistakes) {
    const std::string prefix = "load-balancer-config.";
    Fields fields(object, config.path, prefix, mistakes);
    LoadBalancerConfig& balancer = config.load_balancer_config;
    read_rows(balancer_rows(), fields, config.path, prefix, mistakes, balancer);
    if (fields.is_given("jitter") && fields.is_given("push-jitter")) {
        config.warnings.emplace_back(
            "load-balancer-config has both 'jitter' and 'push-jitter'; 'push-jitter' is ignored");
    }
    const Json* const outliers = find_member(object, "outlier-detection");
    if (outliers != nullptr && *outliers == true && !balancer.traffic_metrics) {
        fields.refuse(
            "outlier-detection",
            "requires traffic metrics; set 'traffic-metrics' to true, or leave this key out");
    }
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
            "load-balancer-config has no generator-target; no proxy configuration is written or "
            "reloaded");
    }
    if (!config.notify.empty() && !config.load_balancer_config.notify.empty())
        fields.refuse("notify", "is also set in load-balancer-config; remove one of the two");
    check_generator(fields, config.load_balancer_config);
    check_template(fields, config);
    config.load_balancer_config.policy.holds_requests = !hold_socket_of(config).empty();
    check_rollout(fields, config);
    check_tls(fields, config);
}

}  // namespace scrimp::app
