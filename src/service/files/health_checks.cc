#include "service/files/health_checks.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>
#include <vector>

#include "base/endpoint.h"
#include "base/strings.h"
#include "service/application/local.h"
#include "service/health/fastcgi_check.h"
#include "service/health/visitor_request.h"
#include "text/json_writer.h"
#include "text/key_rows.h"

namespace scrimp::service {
namespace {

struct Type {
    CheckKind kind;
    bool tls = false;
};
constexpr std::array<std::string_view, 6> type_names = {"tcp",  "http",  "https",
                                                        "grpc", "grpcs", "exec"};
/// In the order of type_names.
constexpr std::array types = {Type{CheckKind::Tcp},        Type{CheckKind::Http},
                              Type{CheckKind::Http, true}, Type{CheckKind::Grpc},
                              Type{CheckKind::Grpc, true}, Type{CheckKind::Exec}};

/// What the rows of a health check read into.
struct CheckReading : Check {
    const Application& application;
    const Json& object;
};

/// More frequent checks would be a load of their own.
constexpr Duration interval_least = std::chrono::milliseconds{100};
constexpr Duration interval_most = std::chrono::hours{1};
constexpr Duration timeout_least = std::chrono::milliseconds{10};
constexpr Duration usual_interval = std::chrono::seconds{10};
/// For `rise` and `fall`. To wait for more than ten checks, configure a longer interval.
constexpr int times_most = 10;
/// Longer values are mistakes: path and host are lines of a request, the list is written by hand.
constexpr std::size_t path_bytes_max = 1024;
constexpr std::size_t host_bytes_max = 255;
constexpr std::size_t statuses_max = 32;
constexpr std::size_t check_headers_max = 16;
constexpr std::size_t header_name_bytes_max = 64;
constexpr std::size_t header_value_bytes_max = 1000;
/// grpc.health.v1 has no limit. With this one the request easily fits into one frame.
constexpr std::size_t service_bytes_max = 255;

/// A key that only one kind of check has.
struct Owned {
    std::string_view key;
    CheckKind kind;
};
constexpr std::array owned_keys = {
    Owned{"path", CheckKind::Http},    Owned{"status", CheckKind::Http},
    Owned{"host", CheckKind::Http},    Owned{"headers", CheckKind::Http},
    Owned{"service", CheckKind::Grpc}, Owned{"command", CheckKind::Exec},
};

/// Headers that frame the request.
constexpr std::array<std::string_view, 7> framing_headers = {
    "connection", "content-length", "expect", "te", "trailer", "transfer-encoding", "upgrade"};

bool is_plain_check_text(std::string_view text) {
    return std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

/// Without `type` the other keys tell it.
void read_kind(Fields& fields, Check& check) {
    const std::vector<std::string_view> known(type_names.begin(), type_names.end());
    const auto word = fields.word("type", known);
    if (!word) {
        const auto owned = std::ranges::find_if(
            owned_keys, [&fields](const Owned& each) { return fields.is_given(each.key); });
        if (owned != owned_keys.end() && !fields.is_given("type")) check.kind = owned->kind;
        return;
    }
    const auto found = std::ranges::find(known, *word);
    if (found != known.end()) {
        const Type& type = types.at(static_cast<std::size_t>(found - known.begin()));
        check.kind = type.kind;
        check.tls = type.tls;
        return;
    }
    fields.refuse("type", "'" + *word + "' is not known" + suggestion(*word, known) +
                              " (known: tcp, http, https, grpc, grpcs, exec)");
}

/// Reads `type`, and refuses the keys of other types.
void read_type(const Setting& key, CheckReading& check) {
    Fields& fields = key.fields;
    read_kind(fields, check);
    for (const Owned& owned : owned_keys) {
        if (owned.kind == check.kind || !fields.is_given(owned.key)) continue;
        fields.refuse(owned.key, "is for type " + std::string(name_of(owned.kind)) +
                                     ", but this check has type " +
                                     std::string(name_of(check.kind)));
    }
    if (check.kind != CheckKind::Exec) return;
    for (const std::string_view unused : {"port", "address"}) {
        if (fields.is_given(unused)) {
            fields.refuse(unused,
                          "is not used by exec checks; pass the value as an argument in 'command'");
        }
    }
}

/// "2xx" is how other proxies write "200-299".
Result<Json> spell_status(const Json& typed) {
    const std::string text = typed.is_string() ? lower(typed.get_ref<const std::string&>()) : "";
    if (text.size() != 3 || !text.ends_with("xx")) return canonical::port_range(typed);
    return text.substr(0, 1) + "00-" + text.substr(0, 1) + "99";
}

/// Accepts 200, "200-399", or a list of these.
void read_statuses(const Setting& key, CheckReading& check) {
    if (check.kind != CheckKind::Http || !key.is_given()) return;
    const Json& value = *find_member(check.object, key.spec.name);
    const Json list = canonical::list_of_words(value, spell_status).value_or(Json::array());
    check.statuses.clear();
    for (const Json& entry : list) {
        const auto range = parse_status_range(
            entry.is_string() ? entry.get_ref<const std::string&>() : json_text(entry));
        if (range) check.statuses.push_back(*range);
    }
    if (list.size() > statuses_max || list.empty() || check.statuses.size() != list.size()) {
        key.refuse(R"(must be a status, 200, a range, "200-399", or a list of up to )" +
                   std::to_string(statuses_max) + " such");
    }
}

/// "X-Forwarded-Proto" of "x-forwarded-proto", since some servers know only that spelling.
std::string with_capitals(std::string name) {
    bool begins = true;
    for (char& letter : name) {
        if (begins && letter >= 'a' && letter <= 'z')
            letter = static_cast<char>(letter - 'a' + 'A');
        begins = letter == '-';
    }
    return name;
}

/// Why the header cannot be sent; empty if it can.
std::string header_fault(const std::string& name, const std::string& value) {
    const bool is_token = !name.empty() && std::ranges::all_of(name, [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_';
    });
    if (!is_token || name.size() > header_name_bytes_max) return "is not a valid header name";
    if (std::ranges::find(framing_headers, name) != framing_headers.end()) {
        return "is set by the check itself; leave it out";
    }
    const bool is_printable =
        std::ranges::all_of(value, [](char c) { return c >= ' ' && c < 0x7f; });
    if (value.empty() || !is_printable || value.size() > header_value_bytes_max) {
        return "must have 1 to " + std::to_string(header_value_bytes_max) +
               " printable ASCII characters";
    }
    return "";
}

/// {"Authorization": "Bearer x"}; Host is the key `host`.
void read_check_headers(const Setting& key, CheckReading& check) {
    if (check.kind != CheckKind::Http) return;
    Fields& fields = key.fields;
    Json* const given = fields.object("headers");
    if (given == nullptr) return;
    if (given->size() > check_headers_max) {
        return fields.refuse("headers", "has " + std::to_string(given->size()) +
                                            " headers, at most " +
                                            std::to_string(check_headers_max) + " are allowed");
    }
    for (auto& [name, value] : given->items()) {
        if (value.is_null()) continue;
        value = canonical::text(value).value_or(value);
        const Result<std::string> text = read_text(value);
        const std::string fault = text ? header_fault(name, *text) : text.error().message;
        if (!fault.empty()) {
            fields.refuse_below("headers", std::string(name).append(": ").append(fault));
        } else if (name != "host") {
            check.headers.push_back({with_capitals(name), *text});
        } else if (!check.host.empty() && check.host != *text) {
            fields.refuse("headers", "'host' is also set, to a different value; leave one out");
        } else {
            check.host = *text;
        }
    }
}

void read_check_path(const Setting& key, CheckReading& check) {
    if (check.kind != CheckKind::Http) return;
    const std::string& path = check.path =
        key.fields.trimmed_text(key.spec.name).value_or(check.path);
    if (!path.starts_with('/') || !is_plain_check_text(path) || path.size() > path_bytes_max) {
        key.refuse(
            "must begin with '/' and have no spaces, only printable ASCII characters, at most " +
            std::to_string(path_bytes_max));
    }
}

void read_check_host(const Setting& key, CheckReading& check) {
    if (check.kind == CheckKind::Http) key.into(check.host);
    if (!is_plain_check_text(check.host) || check.host.size() > host_bytes_max) {
        key.refuse("must be a host name, perhaps with a port");
    }
}

void read_grpc_service(const Setting& key, CheckReading& check) {
    if (check.kind == CheckKind::Grpc) check.service = key.fields.text(key.spec.name).value_or("");
    if (check.service.size() > service_bytes_max) {
        key.refuse("must have at most " + std::to_string(service_bytes_max) + " bytes");
    }
}

/// Reads `port` and `address`.
void read_target(const Setting& key, CheckReading& check) {
    if (check.kind == CheckKind::Exec) return;
    Fields& fields = key.fields;
    const Application& application = check.application;
    if (application.protocol == Protocol::Udp && !fields.is_given("port")) {
        // Earlier versions took it, so a node with such a file must start.
        fields.warn("type", "'" + application.name.text() + "' uses udp, but " +
                                std::string(name_of(check.kind)) +
                                " checks connect over TCP; set 'port' to a TCP port, or use exec");
    }
    check.port = fields.port("port").value_or(application.application_port);
    const bool asks = check.kind == CheckKind::Http || check.kind == CheckKind::Grpc;
    if (asks && speaks_tls(application.protocol) && check.port == application.application_port) {
        check.tls = true;
    }
    const auto text = fields.trimmed_text("address");
    if (!text || text->empty()) return;
    const auto address = parse_ip(*text);
    if (!address) return fields.refuse("address", address.error().message);
    if (address->is_unspecified()) {
        return fields.refuse("address",
                             "'" + *text + "' is a wildcard address; use a specific IP address");
    }
    check.address = *address;
}

void read_exec(const Setting& key, CheckReading& check) {
    if (check.kind != CheckKind::Exec) return;
    check.command = key.fields.command(key.spec.name).value_or(std::vector<std::string>());
    if (check.command.empty() || check.command.front().empty()) {
        key.refuse("type exec needs a program and its arguments, a list of strings");
    }
}

void read_check_timeout(const Setting& key, CheckReading& check) {
    // So an application that hangs is out of rotation within one and a half intervals: see
    // service/health/health.cc.
    check.timeout = std::min<Duration>(check.timeout, check.interval * 2 / 5);
    check.timeout =
        key.fields.duration(key.spec.name, timeout_least, check.interval).value_or(check.timeout);
}

constexpr ValueType check_headers_type{
    .kind = ValueKind::Object,
    .entries_max = check_headers_max,
    .schema =
        R"({"type": "object", "additionalProperties": {"type": ["string", "number", "null"]}})"};
constexpr ValueType statuses_type{.is_list = true,
                                  .entries_max = statuses_max,
                                  .label = "statuses and ranges",
                                  .schema = R"({"$ref": "#/definitions/status"})"};
constexpr ValueType check_timeout_type{.kind = ValueKind::Interval,
                                       .label = "duration, `10ms` to the interval"};

constexpr auto check_table = std::to_array<KeyRow<CheckReading>>({
    {"type", takes::word(type_names), in_words(R"(inferred from the other keys, or `"tcp"`)"),
     Shown::All, Needs::Reload, "the kind of check", read_type},
    {"port", takes::port, in_words("`application-port`; `udp` has none"), Shown::All, Needs::Reload,
     "the TCP port to check", read_target},
    {"address", takes::text_of("IP address"), in_words("this machine's address"), Shown::All,
     Needs::Reload, "the address to check"},
    {"path", takes::text, R"("/")", Shown::NoQuery, Needs::Reload,
     "`http`: path to GET; begins with `/`, at most 1024 printable ASCII characters",
     read_check_path},
    {"host", takes::text, in_words("`host-header`, or the first domain without `*`"), Shown::All,
     Needs::Reload, "`http`: the `Host` header", read_check_host},
    {"headers", check_headers_type, no_default, Shown::Nothing, Needs::Reload,
     R"(`http`: further headers to send: `{"Authorization": "Bearer x"}`)", read_check_headers},
    {"status", statuses_type, R"("200-399")", Shown::All, Needs::Reload,
     R"(`http`: healthy statuses: `200`, `[200, "301-302"]`. Redirects are not followed)",
     read_statuses},
    {"service", takes::text, R"("")", Shown::All, Needs::Reload,
     R"(`grpc`: the service to check; `""`: the server as a whole)", read_grpc_service},
    {"command", takes::command, no_default, Shown::Program, Needs::Reload,
     "`exec`: a program and its arguments, run without a shell", read_exec},
    {"interval", takes::duration(interval_least, interval_most), R"("5s")", Shown::All,
     Needs::Reload, "the time between checks",
     [](const Setting& key, auto& to) { key.into(to.interval); }},
    {"timeout", check_timeout_type, in_words("two fifths of the interval, at most `\"2s\"`"),
     Shown::All, Needs::Reload, "the timeout of a check", read_check_timeout},
    {"rise", takes::number(1, times_most), "2", Shown::All, Needs::Reload,
     "consecutive successes that make the application healthy",
     [](const Setting& key, auto& to) { key.into(to.rise); }},
    {"fall", takes::number(1, times_most), "3", Shown::All, Needs::Reload,
     "consecutive failures that make the application unhealthy",
     [](const Setting& key, auto& to) { key.into(to.fall); }},
});

}  // namespace

std::vector<KeySpec> health_check_keys() {
    return specs_of(check_table);
}

std::optional<Check> usual_check(const Application& application) {
    if (application.protocol == Protocol::Udp) return std::nullopt;
    if (runs_php(*application.options))
        return at_php_fpm({.interval = usual_interval}, *application.options);
    if (!uses_port(*application.options)) return std::nullopt;
    return Check{.port = application.application_port, .interval = usual_interval};
}

const Check* check_of(const Checks& checks, const Application& application) {
    const auto found = checks.find(instance_name(application));
    return found == checks.end() ? nullptr : &found->second;
}

std::optional<Check> read_health_check(Json& value, const std::string& file, const std::string& key,
                                       const Application& application, Mistakes& mistakes) {
    if (value.is_string()) {
        const bool is_path = value.get_ref<const std::string&>().starts_with('/');
        value = Json::object({{is_path ? "path" : "type", value}});
    }
    if (!value.is_object()) {
        mistakes.add(file, key, "must be an object, not " + std::string(kind_of(value)));
        return std::nullopt;
    }
    const std::size_t before = mistakes.count();
    CheckReading check{{}, application, value};
    read_object(check_table, value, file, key + ".", mistakes, check);
    const bool has_port = check.port != discard_port || check.kind == CheckKind::Exec;
    if (!has_port && !local_path(*application.options).empty())
        mistakes.add(file, key, "a folder or a socket has no port to check; use the type exec");
    if (mistakes.count() != before) return std::nullopt;
    // A server chooses its certificate by the host too.
    const bool names_host =
        check.kind == CheckKind::Http || (check.kind == CheckKind::Grpc && check.tls);
    const Check& read = check;
    return names_host ? with_proxy_headers(read, application) : read;
}

}  // namespace scrimp::service
