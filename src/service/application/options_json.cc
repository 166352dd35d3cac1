#include "service/application/options_json.h"

#include <algorithm>
#include <array>
#include <functional>
#include <initializer_list>
#include <optional>
#include <tuple>
#include <utility>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/option_rows.h"
#include "service/application/option_values.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

constexpr std::size_t shown_fault_chars_max = 250;

constexpr auto keys_in_order = std::apply(
    [](const auto&... row) { return std::array<std::string_view, sizeof...(row)>{row.key...}; },
    option_rows);

template <class Member>
bool is_said(const Member& member) {
    return member != Member{};
}

template <class Value>
const Value& value_of(const Value& member) {
    return member;
}
template <class Value>
const Value& value_of(const std::optional<Value>& member) {
    return *member;
}

/// Longer values are announced under this key.
constexpr std::size_t value_chars_at_level_1 = 500;
constexpr std::string_view long_headers_key = "long-response-headers";

/// Balancers of level 1 know these options and no others. The list never changes.
constexpr auto keys_of_level_1 = std::to_array<std::string_view>({"balance",
                                                                  "sticky-cookie",
                                                                  "paths",
                                                                  "body-limit",
                                                                  "connect-timeout",
                                                                  "read-timeout",
                                                                  "send-timeout",
                                                                  "verify-backend",
                                                                  "proxy-protocol",
                                                                  "allow",
                                                                  "deny",
                                                                  "basic-auth",
                                                                  "www",
                                                                  "redirects",
                                                                  "request-headers",
                                                                  "response-headers",
                                                                  "compression",
                                                                  "hsts",
                                                                  "security-headers",
                                                                  "canary"});

constexpr std::string_view needs_level_4 = "needs-a-later-scrimplb-4";

/// The list that has needs_level_4; empty: none. An earlier balancer that cannot read `deny` also
/// keeps the site closed for backends without the guard.
std::string_view marked_key(const Options& options) {
    if (has_guard_of_level_4(options)) return option_key::deny;
    return refused_below_level_4(options).empty() ? "" : option_key::redirects;
}

/// The list without needs_level_4; nothing if it lacks that entry.
std::optional<Json> unmarked(const Json& value) {
    if (!value.is_array() || value.empty() || value.front() != needs_level_4) return std::nullopt;
    Json rest = value;
    rest.erase(0);
    return rest;
}

/// The keys of those options that are true.
std::vector<std::string_view> keys_of(
    std::initializer_list<std::pair<std::string_view, bool>> options) {
    std::vector<std::string_view> keys;
    for (const auto& [key, is_set] : options) {
        if (is_set) keys.push_back(key);
    }
    return keys;
}

bool is_long(const Header& header) {
    return header.value.size() > value_chars_at_level_1;
}

/// Adds the headers that are announced apart.
Result<void> read_long_headers(const Json& object, std::vector<Header>& headers) {
    const Json* const value = find_member(object, long_headers_key);
    if (value == nullptr) return {};
    const auto more = codec::response_headers.read(*value);
    if (!more) return tl::unexpected(more.error());
    headers.insert(headers.end(), more->begin(), more->end());
    std::ranges::sort(headers, {}, &Header::name);
    const auto repeated = std::ranges::adjacent_find(headers, {}, &Header::name);
    if (repeated != headers.end()) return fail("'" + repeated->name + "' has two values");
    if (headers.size() <= headers_max) return {};
    return fail("more than " + std::to_string(headers_max) + " headers in all");
}

/// `,"key":value` for each option that is set, and for `long_headers` unless there are none. The
/// list `marked` begins with needs_level_4.
std::string members_text(const Options& options, const std::vector<Header>& long_headers,
                         std::string_view marked) {
    JsonWriter json;
    json.begin_object();
    for_each_option([&](const auto& row) {
        const auto& member = options.*row.member;
        if (!is_said(member) && row.key != marked) return;
        json.key(row.key);
        if (row.key != marked) return row.codec.write(json, value_of(member));
        JsonWriter list;
        row.codec.write(list, value_of(member));
        json.raw("[" + json_string(needs_level_4) + (is_said(member) ? "," : "") +
                 std::move(list).take_without_newline().substr(1));
    });
    if (!long_headers.empty()) {
        json.key(long_headers_key);
        codec::response_headers.write(json, long_headers);
    }
    json.end_object();
    const std::string object = std::move(json).take();
    const std::string members = object.substr(1, object.rfind('}') - 1);
    return members.empty() ? "" : "," + members;
}

}  // namespace

std::span<const std::string_view> option_keys() {
    return keys_in_order;
}

std::vector<std::string_view> said_keys(const Options& options) {
    std::vector<std::string_view> keys;
    for_each_option([&](const auto& row) {
        if (is_said(options.*row.member)) keys.push_back(row.key);
    });
    return keys;
}

Result<Options> parse_options(const Json& object) {
    Options options;
    std::optional<Error> fault;  // The first one found.
    for_each_option([&](const auto& row) {
        const Json* const value = fault ? nullptr : find_member(object, row.key);
        if (value == nullptr) return;
        const std::optional<Json> rest = unmarked(*value);
        if (rest && rest->empty()) return;
        auto read = row.codec.read(rest ? *rest : *value);
        if (read) {
            options.*row.member = *std::move(read);
        } else {
            fault = Error{std::string(row.key) + ": " +
                          printable_message(read.error().message, shown_fault_chars_max)};
        }
    });
    if (fault) return tl::unexpected(*std::move(fault));
    if (const auto read = read_long_headers(object, options.response_headers); !read) {
        return fail(std::string(long_headers_key) + ": " +
                    printable_message(read.error().message, shown_fault_chars_max));
    }
    return options;
}

Result<void> spell_options(Json& object) {
    std::optional<Error> fault;
    for_each_option([&](const auto& row) {
        const auto value = object.find(row.key);
        if (fault || value == object.end() || value->is_null()) return;
        Result<Json> spelled = row.codec.spell(*value);
        if (spelled) {
            *value = *std::move(spelled);
        } else {
            fault = Error{std::string(row.key) + ": " + spelled.error().message};
        }
    });
    if (fault) return tl::unexpected(*std::move(fault));
    return {};
}

std::string render_options(const Options& options) {
    return members_text(options, {}, "");
}

std::string render_announced_options(const Options& options) {
    if (std::ranges::none_of(options.response_headers, is_long)) {
        return members_text(options, {}, marked_key(options));
    }
    Options early = options;
    std::erase_if(early.response_headers, is_long);
    std::vector<Header> late = options.response_headers;
    std::erase_if(late, std::not_fn(is_long));
    return members_text(early, late, marked_key(options));
}

std::vector<std::string> ignored_at_level_1(const Options& options) {
    std::vector<std::string> ignored;
    if (std::ranges::any_of(options.response_headers, is_long)) {
        ignored.push_back(std::string(option_key::response_headers) + " of over " +
                          std::to_string(value_chars_at_level_1) + " characters");
    }
    for (const std::string_view key : said_keys(options)) {
        if (std::ranges::count(keys_of_level_1, key) == 0) ignored.emplace_back(key);
    }
    return ignored;
}

std::vector<std::string_view> refused_below_level_4(const Options& options) {
    return keys_of({{option_key::application_host, !options.application_host.empty()},
                    {option_key::forward_auth, options.forward_auth.has_value()},
                    {option_key::strip_prefix, options.strip_prefix == true},
                    {option_key::redirect_to, !options.redirect_to.empty()},
                    {option_key::tls_passthrough, options.tls_passthrough == true},
                    {option_key::client_ca, !options.client_ca.empty()}});
}

std::vector<std::string_view> ignored_below_level_4(const Options& options) {
    return keys_of({{option_key::satisfy, options.satisfy == Satisfy::Any},
                    {option_key::host_header, !options.host_header.empty()},
                    {option_key::buffer_uploads, options.buffer_uploads == true}});
}

Result<OptionsOverride> parse_override(const Json& object) {
    Result<Options> said = parse_options(object);
    if (!said) return tl::unexpected(said.error());
    OptionsOverride wanted{*std::move(said), {}};
    const auto keys = said_keys(wanted.said);
    for (const std::string_view key : option_keys()) {
        if (!object.contains(key) || std::ranges::count(keys, key) > 0) continue;
        wanted.unsaid.push_back(key);
    }
    return wanted;
}

Options apply(const OptionsOverride& wanted, Options announced) {
    // Else a backend could let clients past the operator's rule by one of its own.
    if (!wanted.said.allow.empty() || has_login(wanted.said)) announced.satisfy.reset();
    for_each_option([&](const auto& row) {
        const auto& said = wanted.said.*row.member;
        // For a key that is to be removed, `said` is empty.
        if (is_said(said) || std::ranges::count(wanted.unsaid, row.key) > 0) {
            announced.*row.member = said;
        }
    });
    return announced;
}

}  // namespace scrimp::service
