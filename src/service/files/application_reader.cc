#include "service/files/application_reader.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>

#include "base/ascii.h"
#include "base/strings.h"
#include "service/application/metadata.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"
#include "service/files/path_options.h"
#include "text/json_fields.h"
#include "text/key_rows.h"

namespace scrimp::service {
namespace {

constexpr std::string_view check_key = "health-check";

/// `false` turns the check off.
constexpr ValueType check_type{.kind = ValueKind::Object,
                               .members = health_check_keys,
                               .schema = R"({"$ref": "#/definitions/flag"})"};

/// parse_application() reads these keys, as it does for announcements.
constexpr auto application_table = std::to_array<KeyRow<Application>>({
    {weight_key, takes::number(1, announced_weight_max), "100", Shown::All, Needs::Reload,
     "this backend's share of the requests, relative to the other backends"},
    {label_key, takes::text_of("up to 63 letters, digits, `.`, `_`, `-`"), no_default, Shown::All,
     Needs::Reload, "a label that `canary` can refer to"},
    {check_key, check_type, in_words("`tcp` every `\"10s\"`; none for `udp`"), Shown::All,
     Needs::Reload,
     "the application's [health check](configuration.md#health-checks), or `false` for no check"},
    {schema_key, takes::text, no_default, Shown::All, Needs::Reload, "the schema for your editor"},
    {"name", takes::text, in_words("the first domain"), Shown::All, Needs::Reload,
     "the application's name: up to 63 letters, digits, `.`, `_` and `-`, starting with a letter "
     "or digit; case-insensitive"},
    {"listen-port", takes::port, in_words("`443`; none with `tcp` and `udp`"), Shown::All,
     Needs::Reload,
     "the port on the balancer. TLS is enabled, except on `http-port` and for `tcp` and `udp`"},
    {"application-port", takes::port,
     in_words("required, except with `redirect-to`, `folder` or `application-socket`"), Shown::All,
     Needs::Reload, "the port on which the application listens on this backend"},
    {"protocol", takes::word(protocol_names), R"("http")", Shown::All, Needs::Reload,
     "the protocol between the balancer and the application"},
    {"domains", takes::filled_list(takes::text, domains_max), required_key, Shown::All,
     Needs::Reload, "the application's domains; the first label may be `*`"},
    {path_options_key, takes::list(takes::object(path_option_keys), paths_max), no_default,
     Shown::All, Needs::Reload,
     "[different options for some paths](applications.md#options-for-one-path)"},
});

/// The keys that each application's object may have.
std::vector<std::string_view> known_keys() {
    std::vector<std::string_view> known;
    for (const KeySpec& key : file_application_keys()) known.push_back(key.name);
    return known;
}

/// `object` must be spelled. Announcements have all keys, since the original needs them.
Json with_defaults(Json object) {
    const auto add = [&object](const char* key, Json value) {
        if (find_member(object, key) == nullptr) object[key] = std::move(value);
    };
    const std::span<const Json> domains = list_at(object, "domains");
    // Without a valid domain any name will do: the mistake in `domains` is reported.
    add("name", name_for_domain(domains.empty() ? "" : plain_text_of(domains.front())));
    add("protocol", flag_at(object, option_key::tls_passthrough) ? "https" : "http");
    if (needs_no_port(object)) add("application-port", discard_port);
    const auto protocol = parse_protocol(string_at(object, "protocol"));
    if (!protocol || !is_stream(*protocol)) add("listen-port", default_listen_port);
    return object;
}

/// An application with its health check.
struct Entry {
    Application application;
    std::optional<Check> check{};
    friend bool operator==(const Entry&, const Entry&) = default;
};

/// `file` and `key` are for messages only; `key` is empty if the whole file is the object.
std::optional<Entry> read_file_entry(Json& value, const std::string& file, const std::string& key,
                                     Mistakes& mistakes, const FileAccess& access) {
    const std::string prefix = key.empty() ? "" : key + ".";
    if (!value.is_object()) {
        mistakes.add(file, key,
                     "an application must be an object, not " + std::string(kind_of(value)));
        return std::nullopt;
    }
    static const std::vector<std::string_view> keys = known_keys();
    mistakes.learn(prefix, keys);
    bool known = true;
    for (const auto& [name, member] : value.items()) {
        if (std::ranges::find(keys, name) != keys.end()) continue;
        known = false;
        mistakes.add_unknown(file, prefix, name, keys);
    }
    // A mistyped required key would be reported a second time, as missing.
    if (!known) return std::nullopt;
    Result<Application> application = spell_application(value, access.to_punycode).and_then([&] {
        Json loaded = with_defaults(value);  // The file keeps its own keys, and the pages' paths.
        return access.load_named_files(loaded).and_then(
            [&loaded] { return parse_application(loaded); });
    });
    if (!application) {
        mistakes.add(file, "", prefix + application.error().message);
        return std::nullopt;
    }
    if (const auto conflict = option_conflict(*application)) {
        mistakes.add(file, "", prefix + *conflict);
        return std::nullopt;
    }
    if (const Result<void> paths = read_path_options(value, *application, access); !paths) {
        mistakes.add(file, "", prefix + paths.error().message);
        return std::nullopt;
    }
    const auto check = value.find(check_key);
    if (check == value.end() || check->is_null()) {
        return Entry{*application, usual_check(*application)};
    }
    if (const Json flag = canonical::flag(*check).value_or(*check); flag.is_boolean()) {
        return Entry{*application,
                     flag.get<bool>() ? usual_check(*application) : std::optional<Check>()};
    }
    auto read =
        read_health_check(*check, file, prefix + std::string(check_key), *application, mistakes);
    if (!read) return std::nullopt;
    return Entry{*application, std::move(read)};
}

bool is_ascii(std::string_view text) {
    return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

Result<Json> spell_protocol(const Json& typed) {
    using enum Protocol;
    std::vector<std::string_view> names;
    for (const Protocol each : {Http, Https, Grpc, Grpcs, Tcp, Udp}) {
        names.push_back(name_of(each));
    }
    return canonical::word(typed, names);
}

/// The strict reader escapes other scripts, which its author should be able to read.
Result<Json> spell_name(const Json& typed) {
    if (!typed.is_string()) return typed;
    std::string plain = canonical::plain_text(typed.get<std::string>());
    if (is_ascii(plain)) return plain;
    return fail("'" + plain +
                "' has characters other than letters from a to z, digits, '.', '_' and '-'");
}

Result<Json> spell_domains(const Json& typed, std::uint16_t port, const ToPunycode& to_punycode) {
    Result<Json> domains = canonical::list_of_words(typed, canonical::text);
    if (!domains || !domains->is_array()) return domains;
    for (Json& each : *domains) {
        if (!each.is_string()) continue;
        auto domain = parse_domain(each.get<std::string>(), to_punycode, port);
        if (!domain) return tl::unexpected(domain.error());
        each = *std::move(domain);
    }
    return domains;
}

}  // namespace

bool needs_no_port(const Json& object) {
    using namespace option_key;
    return object.contains(redirect_to) || object.contains(folder) ||
           object.contains(application_socket);
}

std::string name_for_domain(std::string_view domain) {
    constexpr std::size_t kept_chars = 50;
    constexpr std::size_t fingerprint_chars = 8;
    std::string name(domain);
    if (name.starts_with('*')) name.replace(0, 1, "wildcard");
    if (Name::parse(name)) return name;
    // The fingerprint keeps apart domains that begin alike.
    std::erase_if(name, [](char c) { return !ascii::is_alphanumeric_or(".-_", c); });
    name = name.substr(std::min(name.find_first_not_of(".-_"), name.size()), kept_chars);
    return name + (name.empty() ? "" : "-") + digest_of(domain).text().substr(0, fingerprint_chars);
}

std::string application_key(const Application& application) {
    return lower(instance_name(application));
}

std::vector<KeySpec> file_application_keys() {
    std::vector<KeySpec> keys = specs_of(application_table);
    for_each_option([&keys](const auto& row) { keys.push_back(row.spec()); });
    return keys;
}

ReadApplications read_application_list(Json& list, const std::string& file, const std::string& key,
                                       Mistakes& mistakes, const FileAccess& access) {
    if (list.size() > applications_max) {
        mistakes.add(file, key,
                     "has " + std::to_string(list.size()) + " applications, at most " +
                         std::to_string(applications_max) + " are allowed");
        return {};
    }
    ReadApplications read;
    std::map<std::string, Entry> instances;
    for (std::size_t i = 0; i < list.size(); ++i) {
        const std::string place = key + "[" + std::to_string(i) + "]";
        auto entry = read_file_entry(list[i], file, place, mistakes, access);
        if (!entry) continue;
        const auto [first, is_new] = instances.emplace(application_key(entry->application), *entry);
        if (!is_new && first->second != *entry) {
            mistakes.add(file, place + ".name",
                         "two applications of this list are named '" +
                             entry->application.name.text() + "' and have the application-port " +
                             std::to_string(entry->application.application_port) +
                             "; give each its own name, or each instance its own port");
            continue;
        }
        if (entry->check) {
            read.checks.emplace(instance_name(entry->application), *std::move(entry->check));
        }
        read.applications.push_back(std::move(entry->application));
    }
    return read;
}

ReadApplications read_applications(Json& json, const std::string& path, Mistakes& mistakes,
                                   const FileAccess& access) {
    if (json.is_array()) return read_application_list(json, path, "", mistakes, access);
    if (json.is_object() && json.contains(applications_key)) {
        Fields fields(json, path, "", mistakes);
        Json* list = fields.list(applications_key);
        (void)fields.is_given(schema_key);
        fields.refuse_unknown();
        if (list == nullptr) return {};
        return read_application_list(*list, path, std::string(applications_key), mistakes, access);
    }
    ReadApplications list;
    if (auto one = read_file_entry(json, path, "", mistakes, access)) {
        if (one->check)
            list.checks.emplace(instance_name(one->application), *std::move(one->check));
        list.applications.push_back(std::move(one->application));
    }
    return list;
}

Result<void> spell_application(Json& object, const ToPunycode& to_punycode) {
    std::optional<Error> fault;
    const auto spell = [&object, &fault](std::string_view key, auto spelling) {
        const auto value = object.find(key);
        if (fault || value == object.end() || value->is_null()) return;
        Result<Json> spelled = spelling(*value);
        if (spelled) {
            *value = *std::move(spelled);
        } else {
            fault = Error{std::string(key) + ": " + spelled.error().message};
        }
    };
    spell("name", spell_name);
    spell("listen-port", canonical::port);
    spell("application-port", canonical::port);
    spell("protocol", spell_protocol);
    const std::uint16_t port =
        read_port(value_at(object, "listen-port")).value_or(default_listen_port);
    spell("domains", [&](const Json& typed) { return spell_domains(typed, port, to_punycode); });
    spell(weight_key, canonical::number);
    spell(label_key, canonical::text);
    if (fault) return tl::unexpected(*std::move(fault));
    return spell_options(object);
}

}  // namespace scrimp::service
