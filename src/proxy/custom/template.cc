#include "proxy/custom/template.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <set>
#include <sstream>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/strings.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/login.h"
#include "proxy/generator/redirects.h"
#include "service/application/option_rows.h"
#include "service/application/option_values.h"
#include "service/table/places.h"
#include "service/table/route_matcher.h"
#include "text/json.h"
#include "text/json_writer.h"
#include "text/suggest.h"

namespace scrimp::proxy {
namespace {

/// Far above the text of 5,000 applications in any syntax.
constexpr std::size_t custom_text_bytes_max = std::size_t{16} << 20;
/// Limit on values that the template reads, about a second's worth: nested lists multiply.
constexpr std::size_t custom_values_max = 2'000'000;

/// Ports, applications, redirects and a flag need four. The text's length is checked only at the
/// end of a line, so deeper nesting could fill the memory before that.
constexpr std::size_t custom_depth_max = 8;

/// Limit on the template's text in an error.
constexpr std::size_t custom_word_chars_max = 80;

using Names = std::set<std::string, std::less<>>;

/// Looks up values as Mustache does, and counts them. After an error it finds no more values, so
/// that all remaining sections end soon.
class Lookup : public kainjow::mustache::basic_context<std::string> {
  public:
    Lookup(const kainjow::mustache::data& model, std::ostringstream& text, Names* asked)
        : inner_(&model), text_(text), names_(asked) {}

    void push(const kainjow::mustache::data* values) override {
        inner_.push(values);
        if (++depth_ > custom_depth_max && fault_.empty()) {
            fault_ = fmt::format("sections are nested more than {} deep", custom_depth_max);
        }
    }
    void pop() override {
        inner_.pop();
        --depth_;
    }
    [[nodiscard]] const kainjow::mustache::data* get(const std::string& name) const override {
        if (!fault_.empty()) return nullptr;
        if (names_ != nullptr) names_->insert(name);
        if (!is_custom_name(name)) {
            fault_ = fmt::format("there is no '{}'{}", printable(name, custom_word_chars_max),
                                 nearest_name(name));
        } else if (++asked_ > custom_values_max ||
                   static_cast<std::size_t>(text_.tellp()) > custom_text_bytes_max) {
            fault_ = fmt::format(
                "the text is longer than {} MB, or takes more than {} values; nested loops "
                "multiply the output",
                custom_text_bytes_max >> 20, custom_values_max);
        }
        return fault_.empty() ? inner_.get(name) : nullptr;
    }
    [[nodiscard]] const kainjow::mustache::data* get_partial(
        const std::string& name) const override {
        fault_ = fmt::format("has the partial '{}', and partials are not read",
                             printable(name, custom_word_chars_max));
        return nullptr;
    }
    [[nodiscard]] const std::string& fault() const { return fault_; }

  private:
    [[nodiscard]] static std::string nearest_name(const std::string& name) {
        const auto near = nearest(name, custom_names());
        return near ? fmt::format(" (did you mean '{}'?)", *near) : "";
    }

    kainjow::mustache::context<std::string> inner_;
    std::ostringstream& text_;
    Names* names_;  ///< Collects the names that are looked up; may be null.
    std::size_t depth_ = 0;
    mutable std::size_t asked_ = 0;
    mutable std::string fault_;  ///< The first error.
};

tl::unexpected<Error> custom_fault(const std::string& what) {
    return fail("template: " + what + "; docs/custom.md lists what a template may contain");
}

/// A table with one application, which has `options`, and one closed domain.
service::RoutingTable table_with(service::Options options) {
    service::Application application{.name = *service::Name::parse("a"),
                                     .listen_port = 443,
                                     .application_port = 80,
                                     .protocol = service::Protocol::Https,
                                     .domains = {*service::Domain::parse("*.a.example")},
                                     .options = service::SharedOptions(std::move(options))};
    auto closed = service::place_of(application);
    closed.domains = {*service::Domain::parse("b.a.example")};
    return {
        .revision = 1,
        .routes = {{.application = std::move(application),
                    .upstreams = {{.member_name = "m", .endpoint = *parse_ip("10.0.0.1", 80)}}}},
        .closed = {std::move(closed)}};
}

/// `asked` collects the names that the template uses, unless it is null.
Result<Rendered> fill(const service::RoutingTable& table, const RenderOptions& options,
                      Names* asked) {
    if (options.template_text.empty()) {
        return fail("template: the custom generator needs the path of a non-empty template file");
    }
    if (options.template_text.size() > template_bytes_max) {
        return custom_fault(fmt::format("is longer than {} kB", template_bytes_max >> 10));
    }
    kainjow::mustache::mustache parsed(options.template_text);
    if (!parsed.is_valid())
        return custom_fault(printable(parsed.error_message(), custom_word_chars_max));
    parsed.set_custom_escape([](const std::string& text) { return text; });
    Rendered rendered{.text = {}, .generation = std::string(zero_generation)};
    for (int pass = 0; pass < 2; ++pass) {
        const auto model = custom_model(table, options, rendered.generation);
        std::ostringstream text;
        Lookup lookup(model, text, asked);
        parsed.render(lookup, text);
        if (!lookup.fault().empty()) return custom_fault(lookup.fault());
        rendered.text = text.str();
        if (pass == 0) rendered.generation = generation_of(rendered.text);
    }
    return rendered;
}

}  // namespace

service::RoutingTable example_table() {
    service::Options options;
    service::for_each_option([&options](const auto& row) {
        options.*row.member = *row.codec.read(*parse_json(row.codec.example));
    });
    return table_with(std::move(options));
}

std::string custom_name_of(const KeySpec& option) {
    // The routing table has applied these already, to the weights, the error page and the
    // endpoints.
    if (option.name == service::option_key::canary) return "";
    if (option.name == service::option_key::maintenance_page) return "";
    if (option.name == service::option_key::application_host) return "";
    if (option.name == service::option_key::standby) return "";
    if (option.name == service::option_key::shared_data) return "";
    if (option.name == service::option_key::auth_check) return "";
    if (option.name == service::option_key::publish) return "";
    for (const std::string_view key : {service::option_key::share, service::option_key::php,
                                       service::option_key::php_fpm, service::option_key::tls}) {
        if (option.name == key) return "";  // See lacks_custom().
    }
    if (option.name == service::option_key::plain_http) return "";  // It is in `tls`.
    std::string name(option.name);
    std::ranges::replace(name, '-', '_');
    return option.type.kind == ValueKind::Interval ? name + "_ms" : name;
}

Result<std::vector<std::string_view>> check_template(const RenderOptions& options) {
    Names asked;
    for (const auto& table : {service::RoutingTable{}, table_with({}), example_table()}) {
        const auto rendered = fill(table, options, &asked);
        if (!rendered) return tl::unexpected(rendered.error());
    }
    std::vector<std::string_view> unheeded;
    service::for_each_option([&](const auto& row) {
        const std::string name = custom_name_of(row.spec());
        if (row.is_essential && !name.empty() && !asked.contains(name)) unheeded.push_back(row.key);
    });
    return unheeded;
}

std::optional<std::string> lacks_custom(const service::Application& application) {
    if (runs_php(*application.options)) return "php: not available with a custom template";
    if (is_tls_stream(application)) return "tls: not available with a custom template";
    if (!application.options->share) return std::nullopt;
    return "share: a template cannot check links";
}

Result<Rendered> render_custom(const service::RoutingTable& table, const RenderOptions& options) {
    return fill(table, options, nullptr);
}

namespace {

using kainjow::mustache::data;
using Items = std::vector<data>;

/// The names of a model, besides those that options have.
constexpr auto fixed_names = std::to_array<std::string_view>({"generation",
                                                              "generation_path",
                                                              "identity",
                                                              "http_port",
                                                              "https_port",
                                                              "tls_chain",
                                                              "tls_key",
                                                              "applications",
                                                              "ports",
                                                              "first",
                                                              "last",
                                                              "name",
                                                              "closed",
                                                              "listen_port",
                                                              "application_port",
                                                              "protocol",
                                                              "tls",
                                                              "backend_tls",
                                                              "domains",
                                                              "domain",
                                                              "wildcard",
                                                              "suffix",
                                                              "places",
                                                              "number",
                                                              "priority",
                                                              "upstreams",
                                                              "member",
                                                              "endpoint",
                                                              "address",
                                                              "port",
                                                              "weight",
                                                              "path",
                                                              "network",
                                                              "origin",
                                                              "user",
                                                              "hash",
                                                              "requests",
                                                              "period_seconds",
                                                              "burst",
                                                              "from",
                                                              "to",
                                                              "status",
                                                              "header",
                                                              "value",
                                                              "open_paths"});

/// Each item has the flags `first` and `last`, so that a template can write separators.
data list_of(Items items) {
    data list(data::type::list);
    for (std::size_t i = 0; i < items.size(); ++i) {
        items[i].set("first", data(i == 0));
        items[i].set("last", data(i + 1 == items.size()));
        list.push_back(items[i]);
    }
    return list;
}

template <class Entries>
data list_of(const Entries& entries,
             void (*describe)(data& item, const typename Entries::value_type&)) {
    Items items;
    for (const auto& entry : entries) {
        data item;
        describe(item, entry);
        items.push_back(std::move(item));
    }
    return list_of(std::move(items));
}

data domain_list(const service::Application& application) {
    return list_of(
        application.domains, +[](data& item, const service::Domain& domain) {
            const std::string& text = domain.text();
            const bool wild = text.starts_with("*.");
            item.set("domain", text);
            item.set("wildcard", data(wild));
            item.set("suffix", wild ? text.substr(2) : text);
        });
}

/// Every combination of domain and path.
data places_of(const service::Application& application) {
    static const std::vector<std::string> all = {"/"};
    const auto& said = application.options->paths;
    Items items;
    for (const auto& domain : application.domains) {
        const std::string& text = domain.text();
        for (std::string_view path : said.empty() ? all : said) {
            if (path.ends_with('/')) path.remove_suffix(1);
            data item;
            item.set("number", std::to_string(items.size() + 1));
            item.set("domain", text);
            item.set("wildcard", data(text.starts_with("*.")));
            item.set("suffix", text.starts_with("*.") ? text.substr(2) : text);
            if (!path.empty()) item.set("path", std::string(path));
            item.set("priority", std::to_string(service::route_priority(text, path)));
            items.push_back(std::move(item));
        }
    }
    return list_of(std::move(items));
}

/// A member's name can be any printable text. Letters, digits, '.' and '-' are kept, all else
/// becomes '_' and two hexadecimal digits. So different names stay different.
std::string plain_name(std::string_view name) {
    constexpr std::string_view kept =
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789.-";
    std::string plain;
    for (const char c : name) {
        if (kept.find(c) != std::string_view::npos) {
            plain += c;
        } else {
            plain += fmt::format("_{:02x}", static_cast<unsigned char>(c));
        }
    }
    return plain;
}

data upstreams_of(const service::Route& route) {
    return list_of(
        route.upstreams, +[](data& item, const service::Upstream& upstream) {
            item.set("member", plain_name(upstream.member_name));
            item.set("endpoint", upstream.endpoint.text());
            item.set("address", upstream.endpoint.ip_text());
            item.set("port", std::to_string(upstream.endpoint.port));
            item.set("weight", std::to_string(upstream.weight));
        });
}

// The value of an option in a template, for each type of option.

void describe(data& item, const std::string& path) {
    item.set("path", path);
}

void describe(data& item, const service::Origin& origin) {
    item.set("origin", origin.text);
}

void describe(data& item, const Network& network) {
    item.set("network", network.text());
}

void describe(data& item, const service::Header& header) {
    item.set("header", header.name);
    item.set("value", header.value);
}

void describe(data& item, const service::Credential& credential) {
    item.set("user", credential.user);
    item.set("hash", credential.hash);
}

void describe(data& item, const service::Redirect& redirect) {
    item.set("from", redirect.from);
    item.set("to", redirect.to);
    item.set("status", std::to_string(redirect.status));
}

void describe(data& item, const service::RateLimit& limit) {
    item.set("requests", std::to_string(limit.requests));
    item.set("period_seconds", std::to_string(limit.period / std::chrono::seconds{1}));
    item.set("burst", std::to_string(limit.burst));
}

void describe(data& item, const service::ForwardAuth& login) {
    item.set("name", login.application);
    item.set("path", login.path);
    item.set("identity", list_of(
                             identity_headers(login), +[](data& each, const std::string& name) {
                                 each.set("header", name);
                             }));
    item.set("open_paths", list_of(login.open_paths, describe));
}

/// A text or a word as it is announced.
template <class Value>
data announced_text(const service::Codec<Value>& codec, const Value& value) {
    JsonWriter json;
    codec.write(json, value);
    return *read_text(*parse_json(std::move(json).take()));
}

// An option that is not set is false, an empty list or left out, so that its section is skipped.

std::optional<data> variable_of(const auto&, const std::optional<bool>& flag) {
    return data(flag.value_or(false));
}

std::optional<data> variable_of(const auto& codec, const std::string& text) {
    return text.empty() ? std::nullopt : std::optional(announced_text(codec, text));
}

template <class Value>
std::optional<data> variable_of(const auto&, const std::vector<Value>& list) {
    return list_of(list, describe);
}

template <class Value>
std::optional<data> variable_of(const auto& codec, const std::optional<Value>& value) {
    if (!value) return std::nullopt;
    if constexpr (std::is_same_v<Value, Duration>) {
        return std::to_string(std::chrono::ceil<std::chrono::milliseconds>(*value).count());
    } else if constexpr (std::is_integral_v<Value>) {
        return std::to_string(*value);
    } else if constexpr (std::is_enum_v<Value>) {
        return announced_text(codec, *value);
    } else {
        data object;
        constexpr bool has_variable = !std::is_same_v<Value, service::Canary> &&
                                      !std::is_same_v<Value, std::vector<service::ShareLink>>;
        if constexpr (has_variable) describe(object, *value);
        return object;
    }
}

void set_options(data& item, service::Options options) {
    options.balance = options.balance.value_or(service::Balance::RoundRobin);
    options.redirect_to = std::string(redirect_base(options));
    service::for_each_option([&](const auto& row) {
        const std::string name = custom_name_of(row.spec());
        if (name.empty()) return;
        if (const auto value = variable_of(row.codec, options.*row.member)) item.set(name, *value);
    });
}

/// Adds `wanted` to the names in use, with a number if it is taken. Templates make names of
/// upstreams from it, in which case does not count.
service::Name unique_name(const service::Name& wanted, std::set<std::string>& used) {
    service::Name name = wanted;
    const std::string own = name.text().substr(0, 50);  // Names have 63 characters at most.
    for (int n = 2; !used.insert(name.folded()).second; ++n) {
        name = *service::Name::parse(fmt::format("{}_{}", own, n));
    }
    return name;
}

/// A closed place as a route to an address where nothing listens. So even a template that ignores
/// `closed` lets no other application answer.
service::Route closed_route(service::Application place) {
    return {std::move(place), {{.member_name = "closed", .endpoint = *parse_ip("127.0.0.1", 1)}}};
}

std::vector<service::Route> closed_routes(const service::RoutingTable& table,
                                          const RenderOptions& options,
                                          std::set<std::string>& used) {
    std::vector<service::Route> closed;
    const service::Application* latest = nullptr;
    for (const auto& place : service::closed_places(table, options.http_port)) {
        if (std::exchange(latest, place.application) == place.application) continue;
        closed.push_back(closed_route(*place.application));
        closed.back().application.name = unique_name(place.application->name, used);
    }
    std::ranges::sort(closed);
    return closed;
}

/// The route with its login and the identity headers of its domain as options. `names`: of the
/// table's routes. Nothing if no route has just the backends of its login service: a template knows
/// the service by its name only, and asks it without TLS.
std::optional<service::Route> with_login_options(service::Route route,
                                                 const service::RoutingTable& table,
                                                 const std::vector<service::Name>& names) {
    if (route.lacks_login || route.login_tls) return std::nullopt;
    if (!route.login_headers && route.login_upstreams.empty()) return route;
    service::Options options = *route.application.options;
    for (const std::string& name : foreign_identity_headers(route)) {
        if (find_header(options.request_headers, name) == nullptr)
            options.request_headers.push_back({name, ""});
    }
    if (options.forward_auth && !route.login_upstreams.empty()) {
        std::string& service = options.forward_auth->application;
        const auto found = std::ranges::find_if(table.routes, [&](const service::Route& each) {
            return each.application.name.folded() == service &&
                   each.upstreams == route.login_upstreams;
        });
        if (found == table.routes.end()) return std::nullopt;
        service = names[static_cast<std::size_t>(found - table.routes.begin())].folded();
    }
    route.application.options = service::SharedOptions(std::move(options));
    return route;
}

data application_of(const service::Route& route, const service::Name& name, bool tls) {
    const auto& application = route.application;
    const std::string protocol(service::name_of(application.protocol));
    data item;
    item.set("name", name.text());
    item.set("listen_port", std::to_string(application.listen_port));
    item.set("application_port", std::to_string(application.application_port));
    item.set("protocol", protocol);
    item.set("tls", data(tls));
    item.set("backend_tls", data(protocol.ends_with('s')));
    item.set("domains", domain_list(application));
    item.set("upstreams", upstreams_of(route));
    set_options(item, *application.options);
    return item;
}

}  // namespace

data custom_model(const service::RoutingTable& table, const RenderOptions& options,
                  std::string_view generation) {
    Items applications;
    std::map<std::uint16_t, Items> by_port;
    const std::set<std::uint16_t> plain = service::plain_ports(table, options.http_port);
    // Computed only if the template uses it.
    const bool with_places = options.template_text.find("places") != std::string::npos;
    const auto add = [&](const service::Route& route, const service::Name& name, bool closed) {
        const std::uint16_t port = route.application.listen_port;
        applications.push_back(application_of(route, name, !plain.contains(port)));
        applications.back().set("closed", data(closed));
        if (with_places) applications.back().set("places", places_of(route.application));
        by_port[port].push_back(applications.back());
    };
    // Sorted in among the other routes, since a template may take the first of two that match.
    std::set<std::string> used;
    std::vector<service::Name> names;
    for (const auto& route : table.routes) {
        names.push_back(unique_name(route.application.name, used));
    }
    const auto closed = closed_routes(table, options, used);
    auto next = closed.begin();
    for (std::size_t i = 0; i < names.size(); ++i) {
        const service::Route& route = table.routes[i];
        for (; next != closed.end() && next->application < route.application; ++next) {
            add(*next, next->application.name, true);
        }
        const auto served = with_login_options(route, table, names);
        add(served ? *served : closed_route(service::place_of(route.application)), names[i],
            !served);
    }
    for (; next != closed.end(); ++next) add(*next, next->application.name, true);
    Items ports;
    for (auto& [port, there] : by_port) {
        data item;
        item.set("port", std::to_string(port));
        item.set("tls", data(!plain.contains(port)));
        item.set("applications", list_of(std::move(there)));
        ports.push_back(std::move(item));
    }
    data model;
    model.set("generation", std::string(generation));
    model.set("generation_path", std::string(generation_path));
    model.set("identity", options.identity);
    model.set("http_port", std::to_string(options.http_port));
    model.set("https_port", std::to_string(options.https_port));
    model.set("tls_chain", options.tls_chain_path);
    model.set("tls_key", options.tls_key_path);
    model.set("applications", list_of(std::move(applications)));
    model.set("ports", list_of(std::move(ports)));
    return model;
}

std::span<const std::string_view> custom_names() {
    static const std::vector<std::string> of_options = [] {
        std::vector<std::string> names;
        service::for_each_option(
            [&](const auto& row) { names.push_back(custom_name_of(row.spec())); });
        std::erase(names, "");
        return names;
    }();
    static const std::vector<std::string_view> all = [] {
        std::vector<std::string_view> names(fixed_names.begin(), fixed_names.end());
        names.insert(names.end(), of_options.begin(), of_options.end());
        return names;
    }();
    return all;
}

bool is_custom_name(std::string_view name) {
    return name == "." || std::ranges::count(custom_names(), name) > 0;
}

}  // namespace scrimp::proxy
