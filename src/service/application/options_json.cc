#include "service/application/options_json.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <tuple>
#include <type_traits>
#include <utility>

#include "base/strings.h"
#include "service/application/option_values.h"
#include "text/json.h"

namespace scrimp::service {
namespace {

constexpr std::size_t shown_fault_chars_max = 250;

template <class Member>
struct ValueOf {
    using type = Member;
};
template <class Value>
struct ValueOf<std::optional<Value>> {
    using type = Value;
};

template <class Member>
struct Row {
    std::string_view key;
    Member Options::* member;
    const Codec<typename ValueOf<Member>::type>& codec;
};

constexpr std::tuple option_rows = {
    Row{option_key::balance, &Options::balance, codec::balance},
    Row{option_key::sticky_cookie, &Options::sticky_cookie, codec::cookie_name},
    Row{option_key::paths, &Options::paths, codec::paths},
    Row{option_key::body_limit, &Options::body_limit_bytes, codec::size},
    Row{option_key::connect_timeout, &Options::connect_timeout, codec::connect_time},
    Row{option_key::read_timeout, &Options::read_timeout, codec::silence},
    Row{option_key::send_timeout, &Options::send_timeout, codec::silence},
    Row{option_key::verify_backend, &Options::verify_backend, codec::flag},
    Row{option_key::proxy_protocol, &Options::proxy_protocol, codec::flag},
    Row{option_key::allow, &Options::allow, codec::networks},
    Row{option_key::deny, &Options::deny, codec::networks},
    Row{option_key::basic_auth, &Options::basic_auth, codec::credentials},
    Row{option_key::skip_auth_preflight, &Options::skip_auth_preflight, codec::flag},
    Row{option_key::www, &Options::www, codec::www},
    Row{option_key::redirects, &Options::redirects, codec::redirects},
    Row{option_key::request_headers, &Options::request_headers, codec::request_headers},
    Row{option_key::response_headers, &Options::response_headers, codec::response_headers},
    Row{option_key::compression, &Options::compression, codec::flag},
    Row{option_key::hsts, &Options::hsts, codec::flag},
    Row{option_key::security_headers, &Options::security_headers, codec::flag},
    Row{option_key::canary, &Options::canary, codec::canary},
    Row{option_key::error_page, &Options::error_page, codec::error_page},
    Row{option_key::rate_limit, &Options::rate_limit, codec::rate_limit},
    Row{option_key::maintenance_page, &Options::maintenance_page, codec::error_page},
};

constexpr auto keys_in_order = std::apply(
    [](const auto&... row) { return std::array<std::string_view, sizeof...(row)>{row.key...}; },
    option_rows);

template <class Visit>
void for_each_option(Visit visit) {
    std::apply([&visit](const auto&... row) { (visit(row), ...); }, option_rows);
}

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

/// Balancers of level 1 do not know these options.
constexpr std::array<std::string_view, 4> keys_of_level_2 = {
    option_key::skip_auth_preflight, option_key::error_page, option_key::rate_limit,
    option_key::maintenance_page};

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
        auto read = row.codec.read(*value);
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
    std::string text;
    for_each_option([&](const auto& row) {
        const auto& member = options.*row.member;
        if (!is_said(member)) return;
        text.append(",\"").append(row.key).append("\":");
        text.append(row.codec.write(value_of(member)));
    });
    return text;
}

std::string render_announced_options(const Options& options) {
    if (std::ranges::none_of(options.response_headers, is_long)) return render_options(options);
    Options early = options;
    std::erase_if(early.response_headers, is_long);
    std::vector<Header> late = options.response_headers;
    std::erase_if(late, std::not_fn(is_long));
    return render_options(early) + ",\"" + std::string(long_headers_key) +
           "\":" + codec::response_headers.write(late);
}

std::vector<std::string> ignored_at_level_1(const Options& options) {
    std::vector<std::string> ignored;
    if (std::ranges::any_of(options.response_headers, is_long)) {
        ignored.push_back(std::string(option_key::response_headers) + " of over " +
                          std::to_string(value_chars_at_level_1) + " characters");
    }
    for (const std::string_view key : said_keys(options)) {
        if (std::ranges::count(keys_of_level_2, key) > 0) ignored.emplace_back(key);
    }
    return ignored;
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
