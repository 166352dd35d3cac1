#include "service/application/option_values.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <chrono>
#include <utility>

#include "base/ascii.h"
#include "base/bytes.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "service/application/application.h"
#include "service/application/share_links.h"
#include "text/canonical.h"
#include "text/duration.h"
#include "text/edited_text.h"
#include "text/json.h"
#include "text/json_writer.h"
#include "text/key_spec.h"
#include "text/url.h"

namespace scrimp::service {
namespace {

using std::chrono::milliseconds;

/// nginx waits at most 75 s for a connection. A stream may be silent for a day.
constexpr Duration connect_timeout_max = std::chrono::seconds{60};
constexpr Duration silence_max = std::chrono::hours{24};

/// In the order of Balance, and of Www.
constexpr std::array<std::string_view, 4> balances = {"round-robin", "least-conn", "ip-hash",
                                                      "random-two"};
constexpr std::array<std::string_view, 2> www_ways = {"add", "remove"};

constexpr std::array<std::string_view, 2> satisfy_ways = {"all", "any"};
constexpr std::array<std::string_view, 3> bots_words = {"allow", "block", "challenge"};
constexpr std::string_view lan_word = "lan";

constexpr unsigned canary_share_max = 99;

/// The codec of an enumeration. `words` has the names of its values, in their order.
template <class Value, const auto& words>
constexpr Codec<Value> word_codec(std::string_view example) {
    const auto read = [](const Json& value) -> Result<Value> {
        const Result<std::string> text = read_text(value);
        if (!text) return tl::unexpected(text.error());
        const auto found = std::ranges::find(words, *text);
        if (found != words.end()) return static_cast<Value>(found - words.begin());
        std::string known;
        for (const std::string_view word : words) {
            known.append(known.empty() ? "" : ", ").append(word);
        }
        return fail("'" + printable(*text, 80) + "' is not one of " + known);
    };
    return {read,
            [](JsonWriter& json, const Value& value) {
                json.value(words.at(static_cast<std::size_t>(value)));
            },
            [](const Json& typed) { return canonical::word(typed, words); },
            [] { return takes::word(words); }, example};
}

template <class Value>
auto text_with(Result<Value> (*parse)(std::string_view)) {
    return [parse](const Json& value) -> Result<Value> {
        const Result<std::string> text = read_text(value);
        if (!text) return tl::unexpected(text.error());
        return parse(*text);
    };
}

Result<Duration> read_time(const Json& value, Duration most) {
    const Result<std::string> text = read_text(value);
    if (!text) return tl::unexpected(text.error());
    const Result<Duration> duration = parse_duration(*text);
    if (!duration) return tl::unexpected(duration.error());
    if (*duration < milliseconds{1} || *duration > most) {
        return fail("must be from 1ms to " + duration_value(most));
    }
    return std::chrono::ceil<milliseconds>(*duration);
}

Result<std::uint64_t> read_size(const Json& value) {
    if (value.is_number_unsigned()) return parse_bytes(json_text(value));
    return text_with(parse_bytes)(value);
}

Result<Redirect> read_redirect(const Json& value) {
    if (!value.is_object()) return fail("must be an object with 'from' and 'to'");
    for (const auto& [key, ignored] : value.items()) {
        if (key != "from" && key != "to" && key != "status") {
            return fail("'" + printable(key, 80) +
                        "' is not known; the valid keys are from, to and status");
        }
    }
    const Json* const from = find_member(value, "from");
    const Json* const to = find_member(value, "to");
    const Json* const status = find_member(value, "status");
    if (from == nullptr || to == nullptr) return fail("must have 'from' and 'to'");
    auto path = text_with(parse_path)(*from);
    if (!path) return tl::unexpected(path.error());
    auto target = text_with(parse_redirect_target)(*to);
    if (!target) return tl::unexpected(target.error());
    Redirect redirect{*std::move(path), *std::move(target)};
    if (status == nullptr) return redirect;
    for (const std::uint16_t each : std::to_array<std::uint16_t>({301, 302, 307, 308})) {
        if (*status != each) continue;
        redirect.status = each;
        return redirect;
    }
    return fail("status must be 301, 302, 307 or 308");
}

Result<Canary> read_canary(const Json& value) {
    const Json* const label = value.is_object() ? find_member(value, "label") : nullptr;
    const Json* const share = value.is_object() ? find_member(value, "share") : nullptr;
    if (label == nullptr || share == nullptr || value.size() != 2) {
        return fail("must be an object with 'label' and 'share' and nothing else");
    }
    auto word = text_with(parse_label)(*label);
    if (!word) return tl::unexpected(word.error());
    if (!share->is_number_unsigned() || *share < 1U || *share > canary_share_max) {
        return fail("share must be a number of percent from 1 to 99");
    }
    return Canary{*std::move(word), share->get<std::uint8_t>()};
}

/// "10/s", or {"rate":"10/s","burst":50}.
Result<RateLimit> read_rate_limit(const Json& value) {
    if (!value.is_object()) return text_with(parse_rate)(value);
    const Json* const rate = find_member(value, "rate");
    const Json* const burst = find_member(value, "burst");
    if (rate == nullptr || burst == nullptr || value.size() != 2) {
        return fail("must be a rate such as '10/s', or an object with 'rate' and 'burst'");
    }
    auto limit = text_with(parse_rate)(*rate);
    if (!limit) return limit;
    if (!burst->is_number_unsigned() || *burst < 1U || *burst > limited_requests_max) {
        return fail("burst must be a number from 1 to " + std::to_string(limited_requests_max));
    }
    limit->burst = burst->get<std::uint32_t>();
    return limit;
}

tl::unexpected<Error> too_many_entries(const Json& list, std::size_t most) {
    return fail("has " + std::to_string(list.size()) + " entries, at most " + std::to_string(most) +
                " are allowed");
}

/// Reads a list, sorts it and removes duplicates.
template <class Value, class Read>
Result<std::vector<Value>> read_list(const Json& value, std::size_t most, Read read) {
    if (!value.is_array()) return fail("must be a list, not " + std::string(kind_of(value)));
    if (value.size() > most) return too_many_entries(value, most);
    std::vector<Value> list;
    for (const Json& entry : value) {
        Result<Value> one = read(entry);
        if (!one) return tl::unexpected(one.error());
        list.push_back(*std::move(one));
    }
    std::ranges::sort(list);
    const auto [first, last] = std::ranges::unique(list);
    list.erase(first, last);
    return list;
}

Result<std::vector<Redirect>> read_redirects(const Json& value) {
    auto list = read_list<Redirect>(value, redirects_max, read_redirect);
    if (!list) return list;
    const auto twice = std::ranges::adjacent_find(*list, {}, &Redirect::from);
    if (twice != list->end()) return fail("'" + twice->from + "' has more than one target");
    return list;
}

Result<std::vector<Credential>> read_credentials(const Json& value) {
    auto list = read_list<Credential>(value, credentials_max, text_with(parse_credential));
    if (!list) return list;
    if (list->empty()) return fail("is empty; leave it out, or list the allowed users");
    const auto twice = std::ranges::adjacent_find(*list, {}, &Credential::user);
    if (twice != list->end()) return fail("'" + twice->user + "' has more than one password");
    return list;
}

Result<std::vector<ShareLink>> read_share_links(const Json& value) {
    auto list = read_list<ShareLink>(value, share_links_max, text_with(parse_share_link));
    return list.and_then(check_distinct_links).and_then([&list] { return list; });
}

/// {"x-a":"b","x-c":null}; the keys of a JSON object are unique and sorted.
template <std::size_t value_chars_max>
Result<std::vector<Header>> read_headers(const Json& value) {
    if (!value.is_object()) {
        return fail("must be an object of names and values, not " + std::string(kind_of(value)));
    }
    if (value.size() > headers_max) {
        return fail("has " + std::to_string(value.size()) + " headers, at most " +
                    std::to_string(headers_max) + " are allowed");
    }
    std::vector<Header> headers;
    for (const auto& [key, text] : value.items()) {
        auto name = parse_header_name(key);
        if (!name) return tl::unexpected(name.error());
        Header header{*std::move(name), ""};
        if (!text.is_null()) {
            auto said = read_text(text).and_then([](const std::string& said_text) {
                return parse_header_value(said_text, value_chars_max);
            });
            if (!said) return tl::unexpected(said.error());
            header.value = *std::move(said);
        }
        headers.push_back(std::move(header));
    }
    return headers;
}

/// Not a wildcard.
Result<std::string> parse_host_name(std::string_view text) {
    if (text.starts_with('*')) return fail("'" + printable(text, 80) + "' must name one host");
    return Domain::parse(text).map([](const Domain& domain) { return domain.text(); });
}

Result<std::string> parse_host(std::string_view text) {
    const auto address = parse_ip(text);
    if (!address) {
        if (text.find(':') == std::string_view::npos) return parse_host_name(text);
        return fail("'" + printable(text, 80) +
                    "' is neither an address nor a name; a port belongs in application-port");
    }
    if (address->is_unspecified() || address->is_multicast_or_broadcast()) {
        return fail("'" + address->ip_text() + "' is not the address of one host");
    }
    return address->ip_text();
}

Result<std::string> parse_host_and_port(std::string_view text) {
    const auto name = parse_host_name(take_until(text, ':'));
    if (!name || text.empty()) return name;
    return parse_port(text).map(
        [&](std::uint16_t port) { return *name + ":" + std::to_string(port); });
}

Result<std::string> parse_path_or_off(std::string_view text) {
    if (text == auth_check_off) return std::string(text);
    if (text.starts_with('/')) return parse_path(text);
    return fail("must be a path that requires authentication, such as /admin, or off");
}

/// Accepts `false` too, because that turns other options off, and YAML 1.1 reads `off` as false.
Result<Json> spell_path_or_off(const Json& typed) {
    return typed == false || typed == "false" ? Json(auth_check_off) : canonical::text(typed);
}

/// `marks` are the characters besides letters and digits that mean nothing to a proxy there.
Result<std::string> parse_own_path(std::string_view text, std::string_view marks,
                                   std::size_t chars_max) {
    const std::string quoted = "'" + printable(text, 80) + "' ";
    while (text.ends_with('/')) text.remove_suffix(1);
    if (!text.starts_with('/')) return fail(quoted + "must be an absolute path below /");
    const auto is_plain = [marks](char c) { return ascii::is_alphanumeric_or(marks, c); };
    if (text.size() <= chars_max && std::ranges::all_of(text, is_plain)) return std::string(text);
    return fail(quoted + "may have up to " + std::to_string(chars_max) +
                " letters from a to z, digits and '" + std::string(marks) +
                "'; use a symbolic link with a simpler path");
}

Result<std::string> parse_folder(std::string_view text) {
    return parse_own_path(text, "/._-+@,=~() ", 255);
}

Result<std::string> parse_socket_path(std::string_view text) {
    return parse_own_path(text, "/._-+@", 107);
}

Result<std::string> parse_socket_or_port(std::string_view text) {
    if (skip(text, "unix:") || text.starts_with('/')) return parse_socket_path(text);
    const auto address = parse_endpoint(text);
    if (address && address->port != 0 && !address->is_unspecified()) return address->text();
    skip(text, "localhost:");
    if (const auto port = parse_port(text)) return "127.0.0.1:" + std::to_string(*port);
    return fail("must be the absolute path of a socket, a port, or an IP address with a port");
}

Result<Json> spell_socket_or_port(const Json& typed) {
    return typed.is_number_integer() ? Json(typed.dump()) : canonical::text(typed);
}

Result<std::string> parse_site_url(std::string_view text) {
    auto url = parse_redirect_target(text);
    if (!url) return url;
    if (text.starts_with('/') || text.find('?') != std::string_view::npos) {
        return fail("'" + printable(text, 80) + "' must be a site's URL without a query");
    }
    take_scheme(text);
    const std::string_view host = take_until(text, '/');
    while (url->ends_with('/')) url->pop_back();
    if (text.ends_with('/') && !trimmed(text, "/").empty()) url->push_back('/');
    return parse_host_and_port(host).map([&url](const auto&) { return *url; });
}

/// One star in a segment keeps the time of a match linear.
Result<std::string> parse_open_path(std::string_view text) {
    const std::string quoted = "'" + printable(text, 80) + "'";
    std::string sample(text);
    std::ranges::replace(sample, '*', 'x');
    if (!parse_path(sample)) return parse_path(text);
    if (trimmed(text, "/*").empty())
        return fail(quoted + " would exempt every path from authentication");
    for (std::string_view rest = text; !rest.empty();) {
        if (std::ranges::count(take_until(rest, '/'), '*') > 1)
            return fail(quoted + " has two stars in one segment; write one, as in /*/api");
    }
    return std::string(text);
}

Result<ForwardAuth> read_forward_auth(const Json& value) {
    if (!value.is_object() || find_member(value, "application") == nullptr) {
        return fail(
            "must name the authentication service and its path, as in "
            "'authelia/api/authz/forward-auth'");
    }
    ForwardAuth login;
    for (const auto& [key, member] : value.items()) {
        Result<void> read;
        const auto into = [](auto& to) { return [&to](auto said) { to = std::move(said); }; };
        if (key == "application") {
            read = text_with(Name::parse)(member).map(&Name::folded).map(into(login.application));
        } else if (key == "path") {
            read = text_with(parse_redirect_target)(member).map(into(login.path));
            if (!login.path.starts_with('/')) read = fail("must begin with '/'");
        } else if (key == "headers") {
            read = read_list<std::string>(member, headers_max, text_with(parse_header_name))
                       .map(into(login.headers));
        } else if (key == "open-paths") {
            read = read_list<std::string>(member, paths_max, text_with(parse_open_path))
                       .map(into(login.open_paths));
        } else {
            return fail(
                "'" + printable(key, 80) +
                "' is not known; the valid keys are application, path, headers and open-paths");
        }
        if (!read) return fail(key + ": " + read.error().message);
    }
    return login;
}

constexpr std::string_view pem_begin = "-----BEGIN CERTIFICATE-----";
constexpr std::string_view pem_end = "-----END CERTIFICATE-----";

Result<std::string> parse_certificates(std::string_view text) {
    constexpr std::size_t line_chars = 64;
    constexpr char der_sequence = 0x30;
    std::string pem;
    while (!text.empty() && pem.size() <= client_ca_bytes_max) {
        const auto der = base64_decode(take_until(text, ' '));
        if (!der || !der->starts_with(der_sequence)) return fail("has a damaged certificate");
        const std::string coded = base64_encode(*der);
        pem.append(pem_begin).append("\n");
        for (std::size_t at = 0; at < coded.size(); at += line_chars) {
            pem.append(coded, at, line_chars).append("\n");
        }
        pem.append(pem_end).append("\n");
    }
    if (!pem.empty() && pem.size() <= client_ca_bytes_max) return pem;
    return fail("must have 1 to " + std::to_string(client_ca_bytes_max) + " bytes of certificates");
}

void write_certificates(JsonWriter& json, const std::string& pem) {
    std::string all;
    for (const std::string& each : certificates_in_pem(pem)) all += (all.empty() ? "" : " ") + each;
    json.value(all);
}

Result<Network> parse_client(std::string_view text) {
    return text == lan_word ? lan_network : parse_network(text);
}

Result<Json> spell_client(const Json& typed) {
    const bool is_lan =
        typed.is_string() && lower(canonical::plain_text(typed.get<std::string>())) == lan_word;
    return is_lan ? Json(lan_word) : canonical::network(typed);
}

/// An empty list is an error: it would count as unset and admit everyone, where its author meant no
/// one.
template <auto parse>
Result<std::vector<Network>> read_networks(const Json& value) {
    if (value.is_array() && value.empty()) {
        return fail("is empty; leave it out, or name networks, 0.0.0.0/0 and ::/0 for all");
    }
    return read_list<Network>(value, guard_networks_max, text_with(parse));
}

/// One backend has fewer networks than a route, which has those of all.
template <canonical::Entry spell>
Result<Json> spell_networks(const Json& typed) {
    Result<Json> list = canonical::list_of_words(typed, spell);
    if (!list || !list->is_array() || list->size() <= networks_max) return list;
    return too_many_entries(*list, networks_max);
}

void write_value(JsonWriter& json, const std::string& text) {
    json.value(text);
}

void write_value(JsonWriter& json, const Duration& duration) {
    json.value(duration_value(duration));
}

void write_value(JsonWriter& json, const Network& network) {
    json.value(client_text(network));
}

void write_value(JsonWriter& json, const ShareLink& link) {
    json.value(share_link_text(link));
}

void write_value(JsonWriter& json, const Origin& origin) {
    json.value(origin.text);
}

void write_value(JsonWriter& json, const Credential& credential) {
    json.value(credential.user + ":" + credential.hash);
}

void write_value(JsonWriter& json, const Redirect& redirect) {
    json.begin_object();
    json.field("from", redirect.from);
    json.field("to", redirect.to);
    if (redirect.status != Redirect{}.status) json.field("status", redirect.status);
    json.end_object();
}

void write_value(JsonWriter& json, const Canary& canary) {
    json.begin_object();
    json.field("label", canary.label);
    json.field("share", canary.share);
    json.end_object();
}

void write_value(JsonWriter& json, const RateLimit& limit) {
    const bool by_second = limit.period == std::chrono::seconds{1};
    const std::string rate = std::to_string(limit.requests) + (by_second ? "/s" : "/m");
    if (limit.burst == limit.requests) return json.value(rate);
    json.begin_object();
    json.field("rate", rate);
    json.field("burst", limit.burst);
    json.end_object();
}

void write_value(JsonWriter& json, const std::vector<Header>& headers) {
    json.begin_object();
    for (const Header& header : headers) {
        json.key(header.name);
        header.value.empty() ? json.raw("null") : json.value(header.value);
    }
    json.end_object();
}

template <class Value>
void write_list(JsonWriter& json, const std::vector<Value>& values) {
    json.begin_list();
    for (const Value& value : values) write_value(json, value);
    json.end_list();
}

void write_forward_auth(JsonWriter& json, const ForwardAuth& login) {
    json.begin_object();
    json.field("application", login.application);
    json.field("path", login.path);
    for (const auto& [key, list] :
         {std::pair("headers", &login.headers), std::pair("open-paths", &login.open_paths)}) {
        if (list->empty()) continue;
        json.key(key);
        write_list(json, *list);
    }
    json.end_object();
}

/// Far above honest use. A thousand applications with such values fit into the two megabytes of a
/// list, or the list is refused.
constexpr std::size_t path_chars_max = 200;
constexpr std::size_t target_chars_max = 500;
constexpr std::size_t option_token_chars_max = 64;
/// nginx hashes the names of headers for a backend in buckets of 64 bytes, and refuses longer ones.
constexpr std::size_t header_name_chars_max = 46;
constexpr std::size_t option_label_chars_max = 63;
constexpr std::uint64_t body_bytes_max = std::uint64_t{1} << 40;

/// Long enough to recognise a text, short enough for a log line.
constexpr std::size_t shown_chars_max = 80;

constexpr std::string_view digits = "0123456789";
constexpr std::string_view alphanumeric =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

/// Headers that only the proxy may set: message framing, the connection, and the client's identity.
constexpr std::array<std::string_view, 17> reserved_headers = {"connection",
                                                               "content-length",
                                                               "expect",
                                                               "forwarded",
                                                               "host",
                                                               "http2-settings",
                                                               "keep-alive",
                                                               "proxy-connection",
                                                               "te",
                                                               "trailer",
                                                               "transfer-encoding",
                                                               "upgrade",
                                                               "x-forwarded-for",
                                                               "x-forwarded-host",
                                                               "x-forwarded-proto",
                                                               "x-real-ip",
                                                               "x-accel-redirect"};

/// The hash formats of crypt(3) and Apache: prefix, and lengths of salt and sum.
struct HashScheme {
    std::string_view prefix;
    std::size_t salt_chars_max;
    std::size_t sum_chars;
    bool has_rounds;
};
constexpr std::array<HashScheme, 4> hash_schemes = {{{"$1$", 8, 22, false},
                                                     {"$apr1$", 8, 22, false},
                                                     {"$5$", 16, 43, true},
                                                     {"$6$", 16, 86, true}}};
constexpr std::array<std::string_view, 3> bcrypt_prefixes = {"$2a$", "$2b$", "$2y$"};
constexpr std::size_t bcrypt_salt_and_sum_chars = 53;

/// Proxies compute the hash for each request, HAProxy in a thread that also serves other clients.
/// These limits allow a quarter of a second for bcrypt and ten milliseconds for SHA.
constexpr int bcrypt_cost_min = 4;
constexpr int bcrypt_cost_max = 12;
constexpr int hash_rounds_min = 1000;
constexpr int hash_rounds_max = 10'000;

std::string shown(std::string_view text) {
    return "'" + printable(text, shown_chars_max) + "'";
}

bool consists_of(std::string_view text, std::string_view letters, std::string_view more = "") {
    return std::ranges::all_of(text, [&](char c) {
        return letters.find(c) != std::string_view::npos || more.find(c) != std::string_view::npos;
    });
}

/// Succeeds if the text has 1 to `most` letters, digits and characters of `more`.
Result<void> check_word(std::string_view text, std::size_t most, std::string_view more,
                        std::string_view what) {
    if (!text.empty() && text.size() <= most && consists_of(text, alphanumeric, more)) return {};
    return fail(shown(text) + " is not a valid " + std::string(what) + ": use 1 to " +
                std::to_string(most) + " letters, digits and any of " + std::string(more));
}

bool is_of_crypt(std::string_view text) {
    return !text.empty() && consists_of(text, alphanumeric, "./");
}

/// A positive number without sign and leading zeros; zero if the text is anything else.
int whole_number(std::string_view text) {
    int number = 0;
    const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
    const bool whole = read.ec == std::errc() && read.ptr == text.data() + text.size();
    return whole && std::to_string(number) == text ? number : 0;
}

/// "$2y$10$", followed by salt and sum in one word.
bool is_bcrypt(std::string_view text) {
    const std::string_view prefix = text.substr(0, 4);
    if (std::ranges::count(bcrypt_prefixes, prefix) == 0 || text.size() < 7 || text[6] != '$') {
        return false;
    }
    const std::string_view cost = text.substr(4, 2);
    const int number = whole_number(cost.starts_with('0') ? cost.substr(1) : cost);
    return number >= bcrypt_cost_min && number <= bcrypt_cost_max &&
           text.size() == 7 + bcrypt_salt_and_sum_chars && is_of_crypt(text.substr(7));
}

/// "$6$rounds=5000$salt$sum"; "rounds=5000$" is optional.
bool is_hash_of(const HashScheme& scheme, std::string_view text) {
    constexpr std::string_view rounds = "rounds=";
    if (!text.starts_with(scheme.prefix)) return false;
    text.remove_prefix(scheme.prefix.size());
    if (scheme.has_rounds && text.starts_with(rounds)) {
        const std::size_t end = std::min(text.find('$'), text.size() - 1);
        const int count = whole_number(text.substr(rounds.size(), end - rounds.size()));
        if (count < hash_rounds_min || count > hash_rounds_max) return false;
        text.remove_prefix(end + 1);
    }
    const std::size_t end = text.find('$');
    if (end == std::string_view::npos || end > scheme.salt_chars_max) return false;
    const std::string_view sum = text.substr(end + 1);
    return is_of_crypt(text.substr(0, end)) && sum.size() == scheme.sum_chars && is_of_crypt(sum);
}

/// Spells one member of an object, if it has it.
Result<void> spell_member(Json& object, const char* key, canonical::Entry spell) {
    const auto member = object.find(key);
    if (member == object.end()) return {};
    Result<Json> spelled = spell(*member);
    if (!spelled) return tl::unexpected(spelled.error());
    *member = *std::move(spelled);
    return {};
}

Result<Json> spell_redirect(const Json& typed) {
    if (!typed.is_object()) return typed;
    Json redirect = typed;
    for (const char* const key : {"from", "to"}) {
        const auto good = spell_member(redirect, key, canonical::text);
        if (!good) return tl::unexpected(good.error());
    }
    return spell_member(redirect, "status", canonical::number).map([&redirect] {
        return std::move(redirect);
    });
}

/// {"/old": "/new"} is a list of one redirect.
Result<Json> spell_redirects(const Json& typed) {
    if (!typed.is_object() || typed.empty()) return canonical::list(typed, spell_redirect);
    Json all = Json::array();
    for (const auto& [from, to] : typed.items()) {
        if (!from.starts_with('/') || !to.is_string()) {
            return canonical::list(typed, spell_redirect);
        }
        all.push_back({{"from", from}, {"to", to}});
    }
    return canonical::list(all, spell_redirect);
}

Result<Json> spell_canary(const Json& typed) {
    if (!typed.is_object()) return typed;
    Json canary = typed;
    return spell_member(canary, "label", canonical::text)
        .and_then([&canary] { return spell_member(canary, "share", canonical::percentage); })
        .map([&canary] { return std::move(canary); });
}

/// "api" and "/api/*" are how other proxies write "/api".
Result<Json> spell_path(const Json& typed) {
    Result<Json> spelled = canonical::text(typed);
    if (!spelled || !spelled->is_string()) return spelled;
    std::string path = spelled->get<std::string>();
    if (path.empty()) return spelled;
    if (const auto url = split_url(path)) {
        return fail("'" + path + "' is a URL; write " + (url->path.empty() ? "/" : url->path) +
                    " here, and the domain in 'domains'");
    }
    if (path.ends_with("/*")) path.pop_back();
    const bool is_word = consists_of(path, alphanumeric, "_-/");
    return path.starts_with('/') || !is_word ? path : "/" + path;
}

/// `$$` is how Compose writes `$`; no hash has an empty part.
Result<Json> spell_credential(const Json& typed) {
    Result<Json> spelled = canonical::text(typed);
    if (!spelled || !spelled->is_string()) return spelled;
    const std::string text = spelled->get<std::string>();
    if (text.find(":$$") == std::string::npos) return spelled;
    std::string single;
    for (std::size_t i = 0; i < text.size(); ++i) {
        single += text[i];
        if (text.substr(i, 2) == "$$") ++i;
    }
    return single;
}

/// One text, a list, or an object with users for keys.
Result<Json> spell_credentials(const Json& typed) {
    if (!typed.is_object() || typed.empty()) return canonical::list(typed, spell_credential);
    Json all = Json::array();
    for (const auto& [user, hash] : typed.items()) {
        if (!hash.is_string()) return typed;
        all.push_back(user + ":" + hash.get<std::string>());
    }
    return canonical::list(all, spell_credential);
}

/// "X-Robots-Tag: none", as a request has it, is an object with one name.
Json headers_of_lines(const Json& typed) {
    Json headers = Json::object();
    for (const Json& each : typed.is_array() ? typed : Json::array({typed})) {
        const std::string line = each.is_string() ? each.get<std::string>() : "";
        const std::size_t colon = line.find(':');
        if (colon == std::string::npos) return typed;
        headers[std::string(trimmed(std::string_view(line).substr(0, colon)))] =
            line.substr(colon + 1);
    }
    return headers;
}

Result<Json> spell_rate_limit(const Json& typed) {
    if (!typed.is_object()) return canonical::text(typed);
    Json limit = typed;
    return spell_member(limit, "rate", canonical::text)
        .and_then([&limit] { return spell_member(limit, "burst", canonical::number); })
        .map([&limit] { return std::move(limit); });
}

Result<Json> spell_headers(const Json& typed) {
    Json headers = typed.is_object() || typed.empty() ? typed : headers_of_lines(typed);
    if (!headers.is_object()) return headers;
    for (auto& [name, value] : headers.items()) {
        Result<Json> spelled = canonical::text(value);
        if (!spelled) return spelled;
        value = *std::move(spelled);
    }
    return headers;
}

/// Its query may have a URL: "/api/verify?rd=https://auth.example".
Result<Json> spell_login_path(const Json& typed) {
    Result<Json> spelled = canonical::text(typed);
    if (!spelled || !spelled->is_string()) return spelled;
    const std::string text = spelled->get<std::string>();
    const std::size_t query = std::min(text.find('?'), text.size());
    return spell_path(text.substr(0, query)).map([&](const Json& path) {
        return Json(path.get<std::string>() + text.substr(query));
    });
}

/// "authelia/api/authz/forward-auth", also as a URL, is an application and a path.
Result<Json> spell_forward_auth(const Json& typed) {
    if (typed.is_string()) {
        std::string text = canonical::plain_text(typed.get<std::string>());
        if (text.starts_with("http://")) text.erase(0, std::string_view("http://").size());
        const std::size_t slash = std::min(text.find('/'), text.size());
        return Json{{"application", text.substr(0, slash)},
                    {"path", slash < text.size() ? text.substr(slash) : "/"}};
    }
    if (!typed.is_object()) return typed;
    Json login = typed;
    const auto words = [](const Json& list) {
        return canonical::list_of_words(list, canonical::text);
    };
    return spell_member(login, "application", canonical::text)
        .and_then([&] { return spell_member(login, "path", spell_login_path); })
        .and_then([&] { return spell_member(login, "headers", words); })
        .and_then([&] { return spell_member(login, "open-paths", codec::paths.spell); })
        .map([&login] { return std::move(login); });
}

/// A domain alone stands for its site with TLS.
Result<Json> spell_site_url(const Json& typed) {
    Result<Json> spelled = canonical::text(typed);
    if (!spelled || !spelled->is_string()) return spelled;
    const std::string url = spelled->get<std::string>();
    if (canonical::flag(url))
        return fail(in_quotes(url) + " is not a domain or a URL; remove the option to turn it off");
    return has_scheme(url) || url.starts_with('/') ? url : "https://" + url;
}

std::vector<KeySpec> forward_auth_keys() {
    return {
        {.name = "application", .is_required = true, .shown = Shown::All},
        {.name = "path", .default_json = R"("/")", .shown = Shown::NoQuery},
        {.name = "headers", .type = takes::list(takes::text, headers_max), .shown = Shown::All},
        {.name = "open-paths", .type = takes::list(takes::text, paths_max), .shown = Shown::All}};
}

std::vector<KeySpec> redirect_keys() {
    constexpr ValueType status{.schema =
                                   R"({"enum": [301, 302, 307, 308, "301", "302", "307", "308"]})"};
    return {{.name = "from", .is_required = true, .shown = Shown::All},
            {.name = "to", .is_required = true, .shown = Shown::All},
            {.name = "status", .type = status, .default_json = "301", .shown = Shown::All}};
}

std::vector<KeySpec> canary_keys() {
    constexpr ValueType share = takes::percentage(1, canary_share_max);
    return {{.name = "label", .is_required = true, .shown = Shown::All},
            {.name = "share", .type = share, .is_required = true, .shown = Shown::All}};
}

constexpr std::string_view rate_schema =
    R"({"type": "string", "pattern": "^\\s*[1-9][0-9]{0,4}/[sm]\\s*$"})";

std::vector<KeySpec> rate_limit_keys() {
    constexpr ValueType burst = takes::number(1, limited_requests_max);
    return {
        {.name = "rate", .type = {.schema = rate_schema}, .is_required = true, .shown = Shown::All},
        {.name = "burst", .type = burst, .is_required = true, .shown = Shown::All}};
}

constexpr ValueType redirect_type{.kind = ValueKind::Object,
                                  .members = redirect_keys,
                                  .label = R"(`{"from": "/old", "to": "/new", "status": 301}`)"};
constexpr ValueType canary_type{.kind = ValueKind::Object,
                                .members = canary_keys,
                                .label = R"(`{"label": "new", "share": 5}`)"};
constexpr ValueType rate_limit_type{
    .kind = ValueKind::Object,
    .members = rate_limit_keys,
    .label = R"(`"10/s"`, `"100/m"`, `{"rate": "10/s", "burst": 50}`)",
    .schema = rate_schema};
constexpr ValueType forward_auth_type{.kind = ValueKind::Object,
                                      .members = forward_auth_keys,
                                      .label = R"(`"APPLICATION/PATH"`, or an object)",
                                      .schema = R"({"type": "string"})"};
constexpr ValueType headers_type{
    .kind = ValueKind::Object,
    .entries_max = headers_max,
    .label = R"(`{"x-a": "b", "x-c": null}`)",
    .schema = R"({"type": "object", "additionalProperties": {"type": ["string", "null"]}})"};
constexpr ValueType size_type{.label = R"(size: `"500"`, `"64k"`, `"10m"`, `"2g"`)",
                              .schema = R"({"$ref": "#/definitions/size"})"};

template <const Duration& longest>
constexpr Codec<Duration> time_codec = {
    [](const Json& value) { return read_time(value, longest); }, write_value, canonical::duration,
    [] { return takes::duration(milliseconds{1}, longest); }, R"("1s")"};

template <std::size_t value_chars_max>
constexpr Codec<std::vector<Header>> headers_codec = {read_headers<value_chars_max>, write_value,
                                                      spell_headers, [] { return headers_type; },
                                                      R"({"x-a": "b"})"};

}  // namespace

namespace codec {

constexpr Codec<Balance> balance = word_codec<Balance, balances>(R"("round-robin")");
constexpr Codec<Www> www = word_codec<Www, www_ways>(R"("add")");
constexpr Codec<std::string> cookie_name = {
    [](const Json& value) { return text_with(parse_cookie_name)(value); }, write_value,
    canonical::text, [] { return takes::text_of("letters, digits, `_`, `-`"); }, R"("c")"};
constexpr Codec<std::vector<std::string>> paths = {
    [](const Json& value) {
        return read_list<std::string>(value, paths_max, text_with(parse_path));
    },
    write_list, [](const Json& typed) { return canonical::list_of_words(typed, spell_path); },
    [] { return takes::list(takes::text, paths_max); }, R"(["/a"])"};
constexpr Codec<std::uint64_t> size = {
    read_size, [](JsonWriter& json, const std::uint64_t& value) { json.value(bytes_text(value)); },
    canonical::size, [] { return size_type; }, "1"};
constexpr Codec<Duration> connect_time = time_codec<connect_timeout_max>;
constexpr Codec<Duration> silence = time_codec<silence_max>;
constexpr Codec<bool> flag = {read_bool,
                              [](JsonWriter& json, const bool& value) { json.value(value); },
                              canonical::flag, [] { return takes::flag; }, "true"};
constexpr Codec<std::vector<Network>> networks = {
    read_networks<parse_network>, write_list, spell_networks<canonical::network>,
    [] { return takes::filled_list(takes::network, networks_max); }, R"(["10.0.0.0/8"])"};
constexpr Codec<std::vector<Network>> clients = {read_networks<parse_client>, write_list,
                                                 spell_networks<spell_client>, networks.type,
                                                 networks.example};
constexpr Codec<std::vector<ShareLink>> share_links = {
    read_share_links, write_list,
    [](const Json& typed) { return canonical::list(typed, canonical::text); },
    [] { return takes::list(takes::text_of(R"(`"name:hash"`)"), share_links_max); },
    R"(["gran:0123456789abcdef0123456789abcdef"])"};
constexpr Codec<Bots> bots = word_codec<Bots, bots_words>(R"("block")");
constexpr Codec<std::vector<Credential>> credentials = {
    read_credentials, write_list, spell_credentials,
    [] { return takes::filled_list(takes::text_of(R"(`"user:hash"`)"), credentials_max); },
    R"(["u:$1$salt$0123456789012345678901"])"};
constexpr Codec<std::vector<Redirect>> redirects = {
    read_redirects, write_list, spell_redirects,
    [] { return takes::list(redirect_type, redirects_max); }, R"([{"from": "/a", "to": "/b"}])"};
constexpr Codec<std::vector<Header>> request_headers = headers_codec<request_value_chars_max>;
constexpr Codec<std::vector<Header>> response_headers = headers_codec<response_value_chars_max>;
constexpr Codec<Canary> canary = {read_canary, write_value, spell_canary,
                                  [] { return canary_type; }, R"({"label": "a", "share": 1})"};
constexpr Codec<std::string> error_page = {
    [](const Json& value) {
        return read_text(value).and_then([](const std::string& text) {
            return base64_decode(text).and_then(
                [](const std::string& page) { return parse_error_page(page); });
        });
    },
    [](JsonWriter& json, const std::string& page) { json.value(base64_encode(page)); },
    [](const Json& typed) -> Result<Json> { return typed; }, [] { return takes::path; },
    R"("PHA+")"};
constexpr Codec<RateLimit> rate_limit = {read_rate_limit, write_value, spell_rate_limit,
                                         [] { return rate_limit_type; }, R"("1/s")"};
constexpr Codec<std::uint32_t> request_count = {
    [](const Json& value) -> Result<std::uint32_t> {
        if (!value.is_number_unsigned() || value < 1U || value > limited_requests_max)
            return fail("must be a number from 1 to " + std::to_string(limited_requests_max));
        return value.get<std::uint32_t>();
    },
    [](JsonWriter& json, const std::uint32_t& value) { json.value(value); }, canonical::number,
    [] { return takes::number(1, limited_requests_max); }, "20"};
constexpr Codec<std::string> host = {
    [](const Json& value) { return text_with(parse_host)(value); }, write_value, canonical::text,
    [] { return takes::text_of("IP address or name"); }, R"("192.0.2.1")"};
constexpr Codec<std::string> host_and_port = {
    [](const Json& value) { return text_with(parse_host_and_port)(value); }, write_value,
    canonical::text, [] { return takes::text_of("name, or name and port"); }, R"("localhost:1")"};
constexpr Codec<std::string> path_or_off = {
    [](const Json& value) { return text_with(parse_path_or_off)(value); }, write_value,
    spell_path_or_off, [] { return takes::text_of("path, or off"); }, R"("/admin")"};
constexpr Codec<std::string> site_url = {
    [](const Json& value) { return text_with(parse_site_url)(value); }, write_value, spell_site_url,
    [] { return takes::text_of("domain or URL"); }, R"("https://b.example")"};
constexpr Codec<std::string> folder = {
    [](const Json& value) { return text_with(parse_folder)(value); }, write_value, canonical::text,
    [] { return takes::text_of("path"); }, R"("/srv/www")"};
constexpr Codec<std::string> socket_path = {
    [](const Json& value) { return text_with(parse_socket_path)(value); }, write_value,
    canonical::text, [] { return takes::text_of("path"); }, R"("/run/app.sock")"};
constexpr Codec<std::string> socket_or_port = {
    [](const Json& value) { return text_with(parse_socket_or_port)(value); }, write_value,
    spell_socket_or_port, [] { return takes::text_of("socket, port, or address and port"); },
    R"("127.0.0.1:9000")"};
constexpr Codec<ForwardAuth> forward_auth = {read_forward_auth, write_forward_auth,
                                             spell_forward_auth, [] { return forward_auth_type; },
                                             R"({"application": "login", "path": "/check"})"};
constexpr Codec<std::vector<Origin>> origins = {
    [](const Json& value) {
        return read_list<Origin>(value, origins_max, text_with(parse_origin));
    },
    write_list, [](const Json& typed) { return canonical::list_of_words(typed, canonical::text); },
    [] { return takes::list(takes::text, origins_max); }, R"(["https://b.example"])"};
constexpr Codec<Satisfy> satisfy = word_codec<Satisfy, satisfy_ways>(R"("any")");
constexpr Codec<std::string> certificates = {
    [](const Json& value) { return text_with(parse_certificates)(value); }, write_certificates,
    [](const Json& typed) -> Result<Json> { return typed; }, [] { return takes::path; },
    R"("MAA=")"};

}  // namespace codec

std::string_view name_of(Balance balance) {
    return balances.at(static_cast<std::size_t>(balance));
}

std::string client_text(const Network& network) {
    return network == lan_network ? std::string(lan_word) : network.text();
}

Result<std::string> parse_path(std::string_view text) {
    const std::string ended = std::string(text) + "/";
    const bool climbs = ended.find("//", 0) < ended.size() - 2 ||
                        ended.find("/./") != std::string::npos ||
                        ended.find("/../") != std::string::npos;
    if (!text.starts_with('/') || text.size() > path_chars_max || climbs ||
        !consists_of(text, alphanumeric, "._~/-")) {
        return fail(shown(text) +
                    " is not a valid path: '/' and then letters, digits and any of ._~/-, no "
                    "empty part, no '.' or '..' alone, at most " +
                    std::to_string(path_chars_max) + " characters");
    }
    return std::string(text);
}

Result<std::string> parse_redirect_target(std::string_view text) {
    const bool absolute = text.starts_with("https://") || text.starts_with("http://");
    const bool local = text.starts_with('/') && !text.starts_with("//");
    if ((!absolute && !local) || text.size() > target_chars_max ||
        !consists_of(text, alphanumeric, "._~/?&=+:,;@-")) {
        return fail(shown(text) +
                    " is not a redirect target: a path, or a URL of http or https, "
                    "of letters, digits and any of ._~/?&=+:,;@-, at most " +
                    std::to_string(target_chars_max) + " characters");
    }
    return std::string(text);
}

Result<Origin> parse_origin(std::string_view text) {
    if (text == "*") return Origin{"*"};
    std::string_view host = text;
    const std::string scheme = take_scheme(host).value_or("");
    if (host.ends_with('/')) host.remove_suffix(1);
    if (scheme.empty() || host.empty() || text.size() > path_chars_max ||
        !consists_of(scheme, alphanumeric, "-") || !consists_of(host, alphanumeric, "._:-")) {
        return fail(shown(text) +
                    " is not an origin: write '*', or a scheme and a host without a path, as in "
                    "https://app.example");
    }
    return Origin{scheme + "://" + lower(host)};
}

Result<std::string> parse_cookie_name(std::string_view text) {
    const auto checked = check_word(text, option_token_chars_max, "_-", "cookie name");
    if (!checked) return tl::unexpected(checked.error());
    return std::string(text);
}

Result<std::string> parse_label(std::string_view text) {
    const auto checked = check_word(text, option_label_chars_max, "._-", "label");
    if (!checked) return tl::unexpected(checked.error());
    return std::string(text);
}

Result<std::string> parse_header_name(std::string_view text) {
    const auto checked = check_word(text, header_name_chars_max, "-", "header name");
    if (!checked) return tl::unexpected(checked.error());
    std::string name = lower(text);
    if (std::ranges::find(reserved_headers, name) != reserved_headers.end()) {
        const bool is_trusted_from_proxies = name.starts_with("x-forwarded-");
        return fail(shown(name) + " is set by the proxy; leave it out" +
                    (is_trusted_from_proxies
                         ? ", and list any proxy in front of the balancer in trusted-proxies"
                         : ""));
    }
    return name;
}

Result<std::string> parse_header_value(std::string_view text, std::size_t chars_max) {
    const bool plain = std::ranges::all_of(text, [](char c) {
        return c >= ' ' && c < 0x7f &&
               std::string_view("\"\\$%{}`").find(c) == std::string_view::npos;
    });
    if (text.empty() || !plain || text.size() > chars_max || text.front() == ' ' ||
        text.back() == ' ') {
        return fail(shown(text) + " is not a valid header value: 1 to " +
                    std::to_string(chars_max) +
                    R"( printable ASCII characters but "\$%{}`, no space at the ends; null )"
                    "removes the header");
    }
    return std::string(text);
}

Result<std::string> parse_error_page(std::string_view text) {
    if (text.empty() || text.size() > error_page_bytes_max) {
        return fail("has " + std::to_string(text.size()) + " bytes; a page has 1 to " +
                    std::to_string(error_page_bytes_max));
    }
    if (!is_utf8(text)) return fail("is not in UTF-8");
    const bool plain = std::ranges::all_of(text, [](char c) {
        return c == '\t' || c == '\n' || (static_cast<unsigned char>(c) >= ' ' && c != 0x7f);
    });
    if (!plain) return fail("has control characters");
    return std::string(text);
}

std::vector<std::string> certificates_in_pem(std::string_view text) {
    std::vector<std::string> found;
    for (auto at = text.find(pem_begin); at != std::string_view::npos; at = text.find(pem_begin)) {
        text.remove_prefix(at + pem_begin.size());
        std::string& coded = found.emplace_back(text.substr(0, text.find(pem_end)));
        text.remove_prefix(coded.size());
        std::erase_if(coded, [](char c) { return static_cast<unsigned char>(c) <= ' '; });
    }
    return found;
}

Result<Credential> parse_credential(std::string_view text) {
    const std::size_t colon = text.find(':');
    const std::string_view user = text.substr(0, colon);
    const auto checked = check_word(user, option_token_chars_max, "._@+-", "user name");
    if (!checked) return tl::unexpected(checked.error());
    const std::string_view hash =
        colon == std::string_view::npos ? std::string_view() : text.substr(colon + 1);
    const bool known =
        is_bcrypt(hash) || std::ranges::any_of(hash_schemes, [hash](const HashScheme& scheme) {
            return is_hash_of(scheme, hash);
        });
    // The hash is not shown: if the user wrote a password instead, it must not get into a log.
    if (!known) {
        return fail("'" + std::string(user) +
                    "' needs a complete password hash after the colon, one that begins with $2y$ "
                    "(of cost 4 to 12), $6$, $5$ (of 1000 to 10000 rounds), $1$ or $apr1$; "
                    "`openssl passwd -6` makes one");
    }
    return Credential{std::string(user), std::string(hash)};
}

Result<RateLimit> parse_rate(std::string_view text) {
    const std::size_t slash = std::min(text.find('/'), text.size());
    const int requests = whole_number(text.substr(0, slash));
    const std::string_view unit = text.substr(slash);
    const bool by_second = unit == "/s";
    if (requests < 1 || std::cmp_greater(requests, limited_requests_max) ||
        (!by_second && unit != "/m")) {
        return fail(shown(text) + " is not a rate: 1 to " + std::to_string(limited_requests_max) +
                    " requests for each second or minute, such as '10/s' or '100/m'");
    }
    const auto count = static_cast<std::uint32_t>(requests);
    return RateLimit{count, std::chrono::seconds{by_second ? 1 : 60}, count};
}

Result<std::uint64_t> parse_bytes(std::string_view text) {
    const std::size_t end = std::min(text.find_first_not_of(digits), text.size());
    std::uint64_t count = 0;
    const auto read = std::from_chars(text.data(), text.data() + end, count);
    const std::string unit = lower(text.substr(end));
    int shift = 0;
    if (unit == "k") shift = 10;
    if (unit == "m") shift = 20;
    if (unit == "g") shift = 30;
    const bool known = unit.empty() || shift > 0;
    if (end == 0 || read.ec != std::errc() || !known || count > body_bytes_max >> shift) {
        return fail(shown(text) +
                    " is not a size: a number of bytes, or of k, m or g, at most 1024g");
    }
    return count << shift;
}

std::string bytes_text(std::uint64_t bytes) {
    for (const auto& [shift, unit] : {std::pair(30, "g"), std::pair(20, "m"), std::pair(10, "k")}) {
        if (bytes != 0 && bytes % (std::uint64_t{1} << shift) == 0) {
            return std::to_string(bytes >> shift) + unit;
        }
    }
    return std::to_string(bytes);
}

std::string duration_value(Duration duration) {
    const auto count = std::chrono::ceil<std::chrono::milliseconds>(duration).count();
    if (count % 1000 == 0) return std::to_string(count / 1000) + "s";
    return std::to_string(count) + "ms";
}

}  // namespace scrimp::service
