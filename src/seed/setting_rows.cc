#include "seed/setting_rows.h"

#include <algorithm>
#include <array>
#include <chrono>

#include "base/host_name.h"
#include "base/quoting.h"
#include "text/canonical.h"
#include "text/url.h"

namespace scrimp::seed {
namespace {

using namespace std::chrono_literals;

/// More than an etcd cluster has members.
constexpr std::size_t endpoints_max = 16;
/// A longer command is a script, and belongs in a file.
constexpr std::size_t command_words_max = 64;
/// A few for authorisation, some for a proxy on the way.
constexpr std::size_t headers_max = 32;

/// `is_base`: nothing may follow host and port. No message quotes the URL: it may hold a signature.
void check_url(Fields& fields, std::string_view key, std::string_view url, bool is_base) {
    const UrlParts parts = split_url(url).value_or(UrlParts());
    if (!parts.is_web() || !url.starts_with(parts.scheme) ||
        url.find_first_of(" \\\"<>#") != std::string_view::npos) {
        fields.refuse(key, "must be an address that begins with http:// or https://");
    } else if (parts.has_user) {
        fields.refuse(key, "must not hold a user or password");
    } else if (is_base && (parts.path.size() > 1 || parts.has_query)) {
        fields.refuse(key, "must end after the host and its port");
    }
}

void read_url(Fields& fields, const KeySpec& key) {
    if (const auto url = fields.trimmed_text(key.name)) check_url(fields, key.name, *url, false);
}

void read_base_url(Fields& fields, const KeySpec& key) {
    if (const auto url = fields.trimmed_text(key.name)) check_url(fields, key.name, *url, true);
}

void read_base_urls(Fields& fields, const KeySpec& key) {
    const auto urls = fields.texts(key.name, canonical::text);
    if (!urls) return;
    if (urls->empty() || urls->size() > endpoints_max) {
        fields.refuse(key.name, "must hold 1 to " + std::to_string(endpoints_max) + " addresses");
    }
    for (const std::string& url : *urls) check_url(fields, key.name, url, true);
}

void read_publish_url(Fields& fields, const KeySpec& key) {
    read_url(fields, key);
    if (fields.flag("publish") != true) {
        fields.refuse(key.name, "has no effect unless 'publish' is true");
    }
}

void read_login(Fields& fields, const KeySpec& key) {
    read_by_type(fields, key);
    if (fields.is_given("username") != fields.is_given("password-file")) {
        fields.refuse("username", "must be set together with 'password-file'");
    }
}

void read_name_server(Fields& fields, const KeySpec& key) {
    const auto text = fields.trimmed_text(key.name);
    if (text && !parse_name_server(*text)) {
        fields.refuse(key.name, in_quotes(*text) + " must be an IP address, or ADDRESS:PORT");
    }
}

void read_primary_server(Fields& fields, const KeySpec& key) {
    const auto text = fields.trimmed_text(key.name);
    if (text && !parse_primary_server(*text)) {
        fields.refuse(key.name, in_quotes(*text) + " must be a host name or an IP address, " +
                                    "perhaps with a port: ns1.example.com:53");
    }
}

/// Unlike Fields::text(), it accepts control characters.
void read_file_path(Fields& fields, const KeySpec& key) {
    const auto path = read_text(*fields.value(key.name));
    if (!path) return fields.refuse(key.name, path.error().message);
    if (path->empty() || path->ends_with('/') || path->find('\0') != std::string::npos) {
        fields.refuse(key.name, "must name a file");
    }
}

/// Unlike Fields::command(), it accepts an argument of several lines, such as a script for `sh -c`.
void read_command(Fields& fields, const KeySpec& key) {
    const Json* const words = fields.value(key.name, canonical::command);
    const auto refuse = [&](const std::string& reason) { fields.refuse(key.name, reason); };
    if (words == nullptr) return;
    if (!words->is_array()) {
        return refuse("must be a list of strings, the program and its arguments, not " +
                      std::string(kind_of(*words)));
    }
    if (words->empty() || words->size() > command_words_max) {
        return refuse("must hold 1 to " + std::to_string(command_words_max) + " strings");
    }
    for (const Json& word : *words) {
        const auto text = read_text(word);
        if (!text) return refuse(text.error().message);
        if (text->find('\0') != std::string::npos) return refuse("must not hold a zero byte");
    }
    if (words->front().get<std::string>().empty()) refuse("must begin with a program");
}

void read_headers(Fields& fields, const KeySpec& key) {
    const Json* const headers = fields.object(key.name);
    const auto refuse = [&](const std::string& reason) { fields.refuse(key.name, reason); };
    if (headers == nullptr) return;
    if (headers->size() > headers_max) {
        return refuse("must hold at most " + std::to_string(headers_max) + " headers");
    }
    constexpr std::string_view name_letters = "abcdefghijklmnopqrstuvwxyz0123456789-_";
    for (const auto& [name, value] : headers->items()) {
        if (name.empty() || name.find_first_not_of(name_letters) != std::string::npos) {
            return refuse(in_quotes(name) + " is not a valid header name");
        }
        const auto text = read_plain_text(value);
        if (!text) return refuse(in_quotes(name) + " " + text.error().message);
        if (text->empty()) return refuse(in_quotes(name) + " must not be empty");
    }
}

/// "s3://my-seeds/" and "arn:aws:s3:::my-seeds" name the bucket my-seeds.
void expand_bucket(Json& config) {
    Json& bucket = config["bucket"];
    if (!bucket.is_string()) return;
    std::string name = canonical::plain_text(bucket.get<std::string>());
    for (const std::string_view prefix : {"s3://", "arn:aws:s3:::"}) {
        if (name.starts_with(prefix)) name.erase(0, prefix.size());
    }
    if (name.ends_with('/')) name.pop_back();
    bucket = name;
}

/// Moves the port of `ip`, as in "10.0.0.5:9999", to `port`, unless that is another one.
void expand_ip(Json& config) {
    const std::string text = canonical::plain_text(read_text(config["ip"]).value_or(""));
    const std::size_t colon = text.rfind(':');
    const bool is_ipv6 = text.find(':') != colon && !text.ends_with(']');
    if (colon == std::string::npos || parse_ip(text) || (is_ipv6 && !text.starts_with('['))) return;
    const auto port = parse_port(std::string_view(text).substr(colon + 1));
    const Json* const given = find_member(config, "port");
    if (!port || (given != nullptr && canonical::port(*given).and_then(read_port) != *port)) return;
    config["port"] = *port;
    config["ip"] = text.substr(0, colon);
}

constexpr std::array<std::string_view, 3> s3_modes{"auto", "conditional", "prefix"};
constexpr std::array<std::string_view, 3> record_types{"auto", "a", "srv"};
constexpr std::array<std::string_view, 2> families{"ipv4", "ipv6"};
constexpr std::array<std::string_view, 2> scopes{"private", "public"};

/// A text that is taken as it stands, and is no path.
constexpr ValueType exact_text{.kind = ValueKind::Path, .label = "string"};
constexpr ValueType header_object{
    .kind = ValueKind::Object,
    .schema = R"({"type": "object", "additionalProperties": {"type": "string"}})"};

/// Below a second a seed would expire before it is read; a year means never.
constexpr Setting expiry_row(std::string_view help = "the maximum age of an entry") {
    return {{.name = "expiry",
             .type = takes::duration(1s, 8760h),
             .default_json = R"("10m")",
             .shown = Shown::All,
             .help = help}};
}

/// A helper looks up names, connects and may retry; a slow one needs half of the default.
constexpr Setting timeout_row(std::string_view help = "the timeout of a fetch or publication") {
    return {{.name = "timeout",
             .type = takes::duration(1s, 10min),
             .default_json = R"("30s")",
             .shown = Shown::All,
             .help = help}};
}

constexpr Setting port_row(std::string_view help) {
    return {{.name = "port",
             .type = takes::port,
             .default_json = "9999",
             .shown = Shown::All,
             .help = help}};
}

constexpr Setting family_row(std::string_view default_help) {
    return {{.name = "family",
             .type = takes::word(families),
             .default_help = default_help,
             .shown = Shown::All,
             .help = "the address family"}};
}

constexpr Setting required_text_row(std::string_view name, std::string_view help) {
    return {{.name = name,
             .type = takes::text,
             .is_required = true,
             .shown = Shown::All,
             .help = help}};
}

constexpr Setting ca_file_row{{.name = "ca-file",
                               .type = takes::path,
                               .default_help = "the system's",
                               .shown = Shown::All,
                               .help = "PEM certificates to trust instead"}};

constexpr Setting name_server_row{
    {.name = "server",
     .type = takes::text,
     .default_help = "the system's resolver",
     .shown = Shown::All,
     .help = "the name server to query, as `ADDRESS` or `ADDRESS:PORT`"},
    read_name_server};

constexpr Setting aws_profile_row{
    {.name = "profile",
     .type = exact_text,
     .help = "look for credentials only in this profile of the AWS files"}};

constexpr Setting aws_file_row{{.name = "credentials-file",
                                .type = takes::path,
                                .shown = Shown::All,
                                .help = "look for credentials only in this file"}};

constexpr auto manual_table = std::to_array<Setting>({
    {{.name = "ip",
      .type = takes::text,
      .is_required = true,
      .shown = Shown::All,
      .help = "the IP address or host name of a balancer"},
     read_by_type,
     expand_ip},
    port_row("its port for gossip"),
});

constexpr auto file_table = std::to_array<Setting>({
    {{.name = "path",
      .type = takes::path,
      .is_required = true,
      .shown = Shown::NoQuery,
      .help = "the document, in a directory that all nodes share"},
     read_file_path},
    expiry_row(),
});

constexpr auto s3_table = std::to_array<Setting>({
    {{.name = "bucket",
      .type = takes::text,
      .is_required = true,
      .shown = Shown::All,
      .help = "an existing bucket"},
     read_by_type,
     expand_bucket},
    required_text_row("region",
                      "the bucket's region. Other stores often expect `us-east-1` or `default`"),
    {{.name = "key",
      .type = exact_text,
      .default_json = R"("scrimplb")",
      .help = "the object's key"}},
    {{.name = "endpoint",
      .type = takes::url,
      .default_help = "`AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL` of the environment (unless "
                      "`AWS_IGNORE_CONFIGURED_ENDPOINT_URLS` is true), else AWS's for the region "
                      "(with IPv6 if `AWS_USE_DUALSTACK_ENDPOINT` is true)",
      .shown = Shown::Host,
      .help = "the URL of an S3-compatible store"},
     read_base_url},
    {{.name = "path-style",
      .type = takes::flag,
      .default_help = "true with an `endpoint`, or for a bucket with a dot",
      .shown = Shown::All,
      .help = "`ENDPOINT/BUCKET/KEY` instead of `BUCKET.ENDPOINT/KEY`"}},
    {{.name = "mode",
      .type = takes::word(s3_modes),
      .default_json = R"("auto")",
      .shown = Shown::All,
      .help = "`conditional` uses one shared object, `prefix` uses one object per balancer, and "
              "`auto` tests what the store supports"}},
    aws_profile_row,
    aws_file_row,
    ca_file_row,
    expiry_row(),
    timeout_row(),
});

constexpr auto http_table = std::to_array<Setting>({
    {{.name = "url",
      .type = takes::url,
      .is_required = true,
      .shown = Shown::Host,
      .help = "the document's URL"},
     read_url},
    {{.name = "publish",
      .type = takes::flag,
      .default_json = "false",
      .shown = Shown::All,
      .help = "whether balancers write the document"}},
    {{.name = "publish-url",
      .type = takes::url,
      .default_help = "`url`",
      .shown = Shown::Host,
      .help = "the URL for publishing, if it is different"},
     read_publish_url},
    {{.name = "headers", .type = header_object, .help = "headers for every request"}, read_headers},
    {{.name = "token-file",
      .type = takes::path,
      .shown = Shown::All,
      .help = "a file with a bearer token, which is read for each request"}},
    ca_file_row,
    expiry_row(),
    timeout_row(),
});

constexpr auto etcd_table = std::to_array<Setting>({
    {{.name = "endpoints",
      .type = takes::list(takes::url, endpoints_max),
      .is_required = true,
      .shown = Shown::Host,
      .help = "1 to 16 URLs, tried in order: `https://etcd1:2379`"},
     read_base_urls},
    {{.name = "key",
      .type = exact_text,
      .default_json = R"("scrimplb/seeds")",
      .help = "the key prefix, without the final slash"}},
    {{.name = "username", .type = takes::text, .help = "the etcd user; requires `password-file`"},
     read_login},
    {{.name = "password-file",
      .type = takes::path,
      .shown = Shown::All,
      .help = "a file with the password; requires `username`"},
     read_login},
    ca_file_row,
    expiry_row("the lifetime of the lease"),
    timeout_row("the timeout of a fetch or publication, for all endpoints together"),
});

constexpr auto dns_table = std::to_array<Setting>({
    required_text_row("name", "`seeds.example.com`, `_scrimplb._tcp.example.com`"),
    {{.name = "type",
      .type = takes::word(record_types),
      .default_json = R"("auto")",
      .shown = Shown::All,
      .help = "`a`: A and AAAA records; `srv`: SRV records; `auto`: `srv` if the name begins with "
              "an underscore, else `a`"}},
    port_row("the gossip port for A and AAAA records"),
    name_server_row,
    timeout_row("the timeout of the lookup"),
});

/// The resolver has all but the last.
constexpr auto exec_table = std::to_array<Setting>({
    {{.name = "command",
      .type = takes::command,
      .is_required = true,
      .shown = Shown::Program,
      .help = "the program and its arguments, run without a shell"},
     read_command},
    timeout_row("the timeout of one run"),
    {{.name = "config",
      .type = takes::object(),
      .default_json = "{}",
      .help = "passed to the program, with keys in lower case"}},
    {{.name = "publish",
      .type = takes::flag,
      .default_json = "true",
      .shown = Shown::All,
      .help = "whether balancers also publish through the program"}},
});

constexpr std::array static_table{required_text_row("address", "an IP address")};

constexpr auto interface_table = std::to_array<Setting>({
    required_text_row("interface", "its name: `eth0`"),
    family_row("either"),
});

/// The other clouds have all but the last.
constexpr auto ec2_table = std::to_array<Setting>({
    family_row("IPv4, and IPv6 where there is none"),
    {{.name = "scope",
      .type = takes::word(scopes),
      .default_json = R"("private")",
      .shown = Shown::All,
      .help = "whether to use the private or the public IPv4 address"}},
    {{.name = "endpoint",
      .type = takes::url,
      .default_help = "the cloud's own",
      .shown = Shown::Host,
      .help = "the URL of the metadata service"},
     read_base_url},
    timeout_row("the timeout of the lookup"),
    {{.name = "allow-imdsv1",
      .type = takes::flag,
      .default_json = "false",
      .shown = Shown::All,
      .help = "`ec2` only: use IMDSv1, which is less safe, if there is no token for IMDSv2"}},
});

constexpr auto dns_resolver_table = std::to_array<Setting>({
    required_text_row("name", "the machine's DNS name"),
    family_row("IPv4 before IPv6"),
    name_server_row,
    timeout_row("the timeout of the lookup"),
});

constexpr auto http_resolver_table = std::to_array<Setting>({
    {{.name = "url",
      .type = takes::url,
      .is_required = true,
      .shown = Shown::Host,
      .help = "answers with the caller's address as plain text"},
     read_url},
    family_row("IPv4"),
    ca_file_row,
    timeout_row("for the whole request"),
});

constexpr Setting secret_file_row(std::string_view name, std::string_view help) {
    return {{.name = name,
             .type = takes::path,
             .is_required = true,
             .shown = Shown::All,
             .help = help}};
}

constexpr Setting api_token_row = secret_file_row("token-file", "a file with the API token");

constexpr Setting zone_id_row{
    {.name = "zone-id",
     .type = takes::text,
     .default_help = "looked up by the zone's name",
     .shown = Shown::All,
     .help = "the zone's ID, so that no permission to list zones is needed"}};

constexpr Setting api_endpoint_row{{.name = "endpoint",
                                    .type = takes::url,
                                    .default_help = "the provider's own",
                                    .shown = Shown::Host,
                                    .help = "scheme, host and port of the API"},
                                   read_base_url};

constexpr std::array cloudflare_table{api_token_row, zone_id_row, api_endpoint_row, ca_file_row};
constexpr std::array hetzner_table{api_token_row, api_endpoint_row, ca_file_row};
constexpr std::array route53_table{zone_id_row, aws_profile_row, aws_file_row, api_endpoint_row,
                                   ca_file_row};
/// `command` and `config`.
constexpr std::array exec_dns_table{exec_table[0], exec_table[2]};

constexpr auto lexicon_table = std::to_array<Setting>({
    required_text_row("name", "the provider's name in lexicon, such as `porkbun`"),
    secret_file_row("token-file",
                    "a file with the token, or with a `NAME=VALUE` line for each setting"),
    {{.name = "config",
      .type = takes::object(),
      .default_json = "{}",
      .help = "settings that are not secret"}},
});

constexpr auto rfc2136_table = std::to_array<Setting>({
    {required_text_row("server", "the zone's primary name server: `HOST` or `HOST:PORT`").spec,
     read_primary_server},
    secret_file_row("key-file", "the TSIG key, as `tsig-keygen` or `keymgr -t` prints it"),
});

constexpr auto dns_provider_table = std::to_array<DnsProvider>({
    {"cloudflare", cloudflare_table, 60},
    {"exec", exec_dns_table, 1},
    {"hetzner", hetzner_table, 60},
    {"lexicon", lexicon_table, 1},
    {"rfc2136", rfc2136_table, 1},
    {"route53", route53_table, 1},
});

}  // namespace

constexpr SettingRows manual_rows = manual_table;
constexpr SettingRows file_rows = file_table;
constexpr SettingRows s3_rows = s3_table;
constexpr SettingRows http_rows = http_table;
constexpr SettingRows etcd_rows = etcd_table;
constexpr SettingRows dns_rows = dns_table;
constexpr SettingRows exec_rows = exec_table;
constexpr SettingRows static_rows = static_table;
constexpr SettingRows interface_rows = interface_table;
constexpr SettingRows ec2_rows = ec2_table;
constexpr SettingRows cloud_rows = ec2_rows.first(ec2_rows.size() - 1);
constexpr SettingRows dns_resolver_rows = dns_resolver_table;
constexpr SettingRows exec_resolver_rows = exec_rows.first(exec_rows.size() - 1);
constexpr SettingRows http_resolver_rows = http_resolver_table;
constexpr std::span<const DnsProvider> dns_providers = dns_provider_table;

const DnsProvider* find_dns_provider(std::string_view name) {
    const auto found = std::ranges::find(dns_providers, name, &DnsProvider::name);
    return found == dns_providers.end() ? nullptr : &*found;
}

std::optional<std::pair<std::string, std::uint16_t>> parse_primary_server(std::string_view text) {
    if (const auto server = parse_name_server(text)) {
        return std::pair(server->ip_text(), server->port);
    }
    const std::string_view host = text.substr(0, text.find(':'));
    const auto port = parse_port(host == text ? "53" : text.substr(host.size() + 1));
    if (!port || !is_host_name(host)) return std::nullopt;
    return std::pair(std::string(host), *port);
}

}  // namespace scrimp::seed
