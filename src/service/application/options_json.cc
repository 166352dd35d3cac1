#include "service/application/options_json.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <tuple>
#include <utility>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/metadata.h"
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

template <class Value>
const Value& value_of(const Value& member) {
    return member;
}
template <class Value>
const Value& value_of(const std::optional<Value>& member) {
    return *member;
}

/// Version 0.5.0 announces and stores long values of `response-headers` under this key.
constexpr std::string_view long_headers_key = "long-response-headers";
constexpr std::string_view tls_name_key = "tls-name";

/// Whether the option is set, and to something else than its default.
template <class Row>
bool has_effect(const Row& row, const Options& options) {
    if (!row.is_set(options)) return false;
    if (row.default_json.empty()) return true;
    return row.codec.read(*parse_json(row.default_json)) != value_of(options.*row.member);
}

/// A balancer ignores unknown keys, so an option that it must not ignore needs a mark. That is the
/// first entry of a list, which only balancers of the mark's level can read.
struct LevelMark {
    std::string_view key{};  ///< Empty if no mark is needed.
    std::uint64_t level = 0;
};
constexpr std::string_view mark_prefix = "needs-a-later-scrimplb-";
/// The first level that applies `path-options`.
constexpr std::uint64_t guarded_path_level = 4;

/// A balancer that cannot read `deny` also closes the site for backends without the guard, so only
/// the mark of a guard is in that list.
LevelMark mark_of(const Options& options) {
    std::uint64_t level = options.has_guarded_path ? guarded_path_level : 1;
    if (options.has_newer_guard) return {option_key::deny, balancer_level};
    for_each_option([&](const auto& row) {
        if (row.is_essential && row.level(options) > level && has_effect(row, options))
            level = row.level(options);
    });
    if (level == 1) return {};
    return {guard_level(options) > 1 ? option_key::deny : option_key::redirects, level};
}

/// The level in the mark of a list; nothing if the value has no mark.
std::optional<std::uint64_t> marked_level(const Json& value) {
    if (!value.is_array() || value.empty() || !value.front().is_string()) return std::nullopt;
    std::string_view first = value.front().get_ref<const std::string&>();
    if (!skip(first, mark_prefix)) return std::nullopt;
    return ascii::parse_integer<std::uint64_t>(first);
}

/// The list without its mark; nothing if it has none.
std::optional<Json> unmarked(const Json& value) {
    if (!marked_level(value)) return std::nullopt;
    Json rest = value;
    rest.erase(0);
    return rest;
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

/// `,"key":value` for each option that is set.
std::string members_text(const Options& options, const LevelMark& mark) {
    JsonWriter json;
    json.begin_object();
    for_each_option([&](const auto& row) {
        const auto& member = options.*row.member;
        if (!row.is_set(options) && row.key != mark.key) return;
        json.key(row.key);
        if (row.key != mark.key) return row.codec.write(json, value_of(member));
        JsonWriter list;
        row.codec.write(list, value_of(member));
        json.raw("[" + json_string(std::string(mark_prefix) + std::to_string(mark.level)) +
                 (row.is_set(options) ? "," : "") +
                 std::move(list).take_without_newline().substr(1));
    });
    if (!options.tls_name.empty()) json.field(tls_name_key, options.tls_name);
    json.end_object();
    const std::string object = std::move(json).take();
    const std::string members = object.substr(1, object.rfind('}') - 1);
    return members.empty() ? "" : "," + members;
}

/// The keys of an object. Few of the many options are set, and a search of this short list by
/// length is much faster than a lookup in the object's tree.
class PresentKeys {
  public:
    explicit PresentKeys(const Json& object) {
        if (!object.is_object()) return;
        keys_.reserve(object.size());
        for (const auto& member : object.get_ref<const Json::object_t&>())
            keys_.emplace_back(member.first);
    }
    [[nodiscard]] bool contains(std::string_view key) const {
        return std::ranges::find(keys_, key) != keys_.end();
    }

  private:
    std::vector<std::string_view> keys_;
};

constexpr const char* hidden_text = "left-out";

template <class Member>
void hide(Member& member) {
    member = {};
}
void hide(std::string& text) {
    text = hidden_text;
}
void hide(std::vector<Credential>& credentials) {
    for (Credential& each : credentials) hide(each.hash);
}
void hide(std::optional<std::vector<ShareLink>>& links) {
    for (ShareLink& each : links.value()) hide(each.hash);
}
void hide(std::vector<Header>& headers) {
    for (Header& each : headers) {
        if (!each.value.empty()) hide(each.value);  // An empty value removes the header.
    }
}

}  // namespace

std::span<const std::string_view> option_keys() {
    return keys_in_order;
}

std::vector<std::string_view> said_keys(const Options& options) {
    return keys_where([&](const auto& row) { return row.is_set(options); });
}

std::vector<std::string_view> essential_keys(const Options& options) {
    return keys_where(
        [&](const auto& row) { return row.is_essential && has_effect(row, options); });
}

std::span<const std::string_view> file_keys() {
    static const std::vector<std::string_view> keys =
        keys_where([](const auto& row) { return row.codec.type().kind == ValueKind::Path; });
    return keys;
}

Result<Options> parse_options(const Json& object) {
    Options options;
    std::optional<Error> fault;  // The first one found.
    const PresentKeys present(object);
    for_each_option([&](const auto& row) {
        if (fault || !present.contains(row.key)) return;
        const Json* const value = find_member(object, row.key);
        if (value == nullptr) return;
        if (marked_level(*value) > balancer_level) {
            fault = Error{
                "it has an option that requires a newer version of Scrimp LB on the balancer"};
            return;
        }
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
    if (present.contains(tls_name_key)) {
        auto name = codec::host_and_port.read(object.at(tls_name_key));
        if (!name) return fail(std::string(tls_name_key) + ": is not a host name");
        options.tls_name = *std::move(name);
    }
    return options;
}

Result<void> spell_options(Json& object) {
    std::optional<Error> fault;
    const PresentKeys present(object);
    for_each_option([&](const auto& row) {
        if (fault || !present.contains(row.key)) return;
        const auto value = object.find(row.key);
        if (value->is_null()) return;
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
    return members_text(options, {});
}

std::string render_announced_options(const Options& options) {
    return members_text(options, mark_of(options));
}

std::vector<std::string_view> refused_at_level(std::uint64_t level, const Options& options) {
    auto keys = keys_where([&](const auto& row) {
        // Of the options of level 1, only guards hide an application from the original.
        const std::uint64_t needed = row.level(options);
        const bool is_unknown = needed > level && (row.is_guard || needed > 1);
        return row.is_essential && is_unknown && has_effect(row, options);
    });
    if (options.has_guarded_path && level < guarded_path_level) keys.emplace_back("path-options");
    if (options.has_newer_guard && keys.empty()) keys.push_back(option_key::deny);
    return keys;
}

std::vector<std::string> ignored_at_level(std::uint64_t level, const Options& options) {
    std::vector<std::string> ignored;
    if (!refused_at_level(level, options).empty()) return ignored;
    for_each_option([&](const auto& row) {
        // The original has other defaults.
        const bool matters = level == 0 ? row.is_set(options) : has_effect(row, options);
        if (row.since.level > level && matters) ignored.emplace_back(row.key);
    });
    return ignored;
}

Options without_secrets(Options options) {
    for_each_option([&](const auto& row) {
        if (row.shown != Shown::All && row.is_set(options)) hide(options.*row.member);
    });
    if (auto& login = options.forward_auth)
        login->path = login->path.substr(0, login->path.find('?'));
    return options;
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
    if (has_allow_or_login(wanted.said)) {
        announced.satisfy.reset();
        announced.share.reset();
    }
    for_each_option([&](const auto& row) {
        const auto& said = wanted.said.*row.member;
        // For a key that is to be removed, `said` is empty.
        if (row.is_set(wanted.said) || std::ranges::count(wanted.unsaid, row.key) > 0) {
            announced.*row.member = said;
        }
    });
    return announced;
}

}  // namespace scrimp::service
