#include "text/canonical.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <optional>
#include <utility>

#include "base/endpoint.h"
#include "base/strings.h"
#include "text/duration.h"
#include "text/json_writer.h"
#include "text/url.h"

namespace scrimp::canonical {
namespace {

constexpr std::string_view digits = "0123456789";
constexpr std::size_t quoted_bytes_max = 64;

/// As typed, in UTF-8: the caller escapes what a terminal must not get.
std::string as_typed(std::string_view typed) {
    return "'" + std::string(typed.substr(0, quoted_bytes_max)) + "'";
}

bool is_all_digits(std::string_view text) {
    return !text.empty() && text.find_first_not_of(digits) == std::string_view::npos;
}

/// Characters of UTF-8 and what they stand for.
constexpr std::array<std::pair<std::string_view, std::string_view>, 16> typography = {{
    {"\u00a0", " "},  // No-break space.
    {"\u2002", " "},
    {"\u2003", " "},
    {"\u2007", " "},
    {"\u2009", " "},
    {"\u202f", " "},  // Narrow no-break space, which belongs between number and unit.
    {"\u3000", " "},
    {"\u2010", "-"},
    {"\u2011", "-"},
    {"\u2012", "-"},
    {"\u2013", "-"},  // En dash, as in a range.
    {"\u2212", "-"},
    {"\u200b", ""},
    {"\u2060", ""},
    {"\u00ad", ""},  // Soft hyphen.
    {"\ufeff", ""},
}};

struct Quantity {
    std::string number;  ///< With a point before its fraction.
    std::string unit;    ///< In small letters.
};

/// Splits "1 h 30 min" into its quantities. Nothing if the text is none.
Result<std::vector<Quantity>> quantities_of(std::string_view typed) {
    const std::string text = lower(std::string_view(plain_text(typed)));
    const auto no_quantity = [&] { return fail(as_typed(typed) + " is not a number with a unit"); };
    std::vector<Quantity> found;
    std::string_view rest = text;
    while (!rest.empty()) {
        Quantity each;
        const std::size_t whole = std::min(rest.find_first_not_of(digits), rest.size());
        each.number = rest.substr(0, whole);
        rest.remove_prefix(whole);
        if (rest.size() > 1 && (rest[0] == '.' || rest[0] == ',') &&
            digits.find(rest[1]) != std::string_view::npos) {
            const bool comma = rest[0] == ',';
            rest.remove_prefix(1);
            const std::size_t length = std::min(rest.find_first_not_of(digits), rest.size());
            const std::string fraction(rest.substr(0, length));
            if (comma && length == 3) {
                std::string readings = as_typed(typed).append(" is ambiguous; write ");
                readings.append(each.number).append(fraction).append(" or ");
                readings.append(each.number).append(".").append(fraction);
                return fail(readings.append(", without a comma"));
            }
            each.number.append(".").append(fraction);
            rest.remove_prefix(length);
        }
        if (each.number.empty() || each.number.front() == '.') return no_quantity();
        rest = trimmed(rest);
        const std::size_t end = std::min(rest.find_first_of("0123456789 ,."), rest.size());
        each.unit = rest.substr(0, end);
        rest.remove_prefix(end);
        // "5 min. 30 sec."
        if (rest == "." || rest.starts_with(". ")) rest.remove_prefix(1);
        rest = trimmed(rest, " ,");
        found.push_back(std::move(each));
    }
    if (found.empty()) return no_quantity();
    return found;
}

struct TimeUnit {
    std::string_view unit;  ///< As parse_duration() knows it.
    int count;
    std::string_view names;  ///< Each between spaces.
};
constexpr std::array<TimeUnit, 10> time_units = {{
    {"ns", 1, " ns nsec nanosecond nanoseconds "},
    {"us", 1, " us \u00b5s \u03bcs usec microsecond microseconds "},
    {"ms", 1, " ms msec msecs millis millisecond milliseconds "},
    {"s", 1, " s sec secs second seconds "},
    {"m", 1, " m min mins minute minutes "},
    {"h", 1, " h hr hrs hour hours "},
    {"h", 24, " d day days "},
    {"h", 24 * 7, " w week weeks "},
    {"h", 24 * 30, " mo month months "},
    {"h", 24 * 365, " y year years "},
}};

/// In Go's notation, with the largest units first: "1h30m".
std::string duration_text(Duration duration) {
    constexpr std::array<std::pair<std::int64_t, std::string_view>, 6> units = {{
        {3'600'000'000'000, "h"},
        {60'000'000'000, "m"},
        {1'000'000'000, "s"},
        {1'000'000, "ms"},
        {1'000, "us"},
        {1, "ns"},
    }};
    std::string text;
    std::int64_t left = duration.count();
    for (const auto& [size, unit] : units) {
        if (left >= size) text.append(std::to_string(left / size)).append(unit);
        left %= size;
    }
    return text.empty() ? "0s" : text;
}

std::optional<Duration> duration_of(const Quantity& quantity) {
    for (const TimeUnit& each : time_units) {
        if (each.names.find(" " + quantity.unit + " ") == std::string_view::npos) continue;
        const auto one = parse_duration(quantity.number + std::string(each.unit));
        if (!one || *one > Duration::max() / each.count) return std::nullopt;
        return *one * each.count;
    }
    return std::nullopt;
}

tl::unexpected<Error> without_unit(const std::string& number) {
    return fail(number + " has no unit; write \"" + number + "s\" or \"" + number + "ms\"");
}

/// The power of 1024 that a unit of size stands for.
std::optional<int> power_of(std::string_view unit) {
    constexpr std::array<std::string_view, 5> names = {
        " b byte bytes ", " k kb ko kib kbyte kbytes kilobyte kilobytes kibibyte kibibytes ",
        " m mb mo mib mbyte mbytes megabyte megabytes mebibyte mebibytes ",
        " g gb go gib gbyte gbytes gigabyte gigabytes gibibyte gibibytes ",
        " t tb tib terabyte terabytes tebibyte tebibytes "};
    if (unit.empty()) return 0;
    for (std::size_t i = 0; i < names.size(); ++i) {
        if (names[i].find(" " + std::string(unit) + " ") != std::string_view::npos) {
            return static_cast<int>(i);
        }
    }
    return std::nullopt;
}

/// Common names of our words elsewhere, without separators.
using OtherWord = std::pair<std::string_view, std::string_view>;
constexpr std::array<OtherWord, 8> other_words = {{{"warn", "warning"},
                                                   {"off", "allow"},
                                                   {"err", "error"},
                                                   {"trace", "debug"},
                                                   {"information", "info"},
                                                   {"leastconnections", "least-conn"},
                                                   {"source", "ip-hash"},
                                                   {"random", "random-two"}}};

/// Letters and digits in small letters, for comparisons.
std::string folded(std::string_view word) {
    std::string bare;
    for (const char letter : word) {
        if (letter != '-' && letter != '_' && letter != ' ') bare += lower(letter);
    }
    return bare;
}

/// Splits a text at its commas and semicolons, and at its line ends, as a cell of a spreadsheet has
/// them. Without `is_known`, commas and semicolons may be part of a word unless a space follows.
/// Only a text that ends with such a sign has an empty part that does not count.
std::vector<std::string> words_of(std::string_view text, bool is_known) {
    std::vector<std::string> words;
    while (true) {
        std::size_t end = text.find_first_of(",;\n");
        while (!is_known && end != std::string_view::npos && text[end] != '\n' &&
               !text.substr(end + 1).starts_with(' ')) {
            end = text.find_first_of(",;\n", end + 1);
        }
        words.emplace_back(trimmed(text.substr(0, end)));
        if (end == std::string_view::npos) return words;
        text = trimmed(text.substr(end + 1));
        if (text.empty()) return words;
    }
}

/// The length of the prefix that a netmask such as 255.255.0.0 stands for.
std::optional<int> prefix_of_mask(std::string_view text) {
    const auto mask = parse_ip(text);
    if (!mask || !mask->is_ipv4()) return std::nullopt;
    std::uint32_t bits = 0;
    for (std::size_t i = 12; i < mask->ip.size(); ++i) bits = bits << 8 | mask->ip[i];
    const int prefix = std::countl_one(bits);
    if (std::popcount(bits) != prefix) return std::nullopt;
    return prefix;
}

}  // namespace

std::string plain_text(std::string_view typed) {
    std::string plain;
    while (!typed.empty()) {
        const auto found = std::ranges::find_if(
            typography, [typed](const auto& each) { return typed.starts_with(each.first); });
        if (found == typography.end()) {
            plain += typed.front();
            typed.remove_prefix(1);
        } else {
            plain += found->second;
            typed.remove_prefix(found->first.size());
        }
    }
    return std::string(trimmed(plain));
}

Result<Json> flag(const Json& typed) {
    if (!typed.is_string()) return typed;
    const std::string word = lower(std::string_view(plain_text(typed.get<std::string>())));
    if (word == "true" || word == "yes" || word == "on") return true;
    if (word == "false" || word == "no" || word == "off") return false;
    return fail("must be true or false, not " + as_typed(typed.get<std::string>()));
}

Result<Json> number(const Json& typed) {
    if (typed.is_number_float()) {
        const auto given = typed.get<double>();
        constexpr double exact_most = 9e15;
        if (given >= 0 && given <= exact_most && given == std::floor(given)) {
            return static_cast<std::uint64_t>(given);
        }
    }
    if (!typed.is_string()) return typed;
    const std::string plain = plain_text(typed.get<std::string>());
    // More digits would exceed every limit.
    constexpr std::size_t digits_max = 15;
    if (is_all_digits(plain) && plain.size() <= digits_max) {
        return static_cast<std::uint64_t>(std::stoull(plain));
    }
    return typed;
}

Result<Json> percentage(const Json& typed) {
    if (!typed.is_string()) return number(typed);
    const std::string plain = plain_text(typed.get<std::string>());
    if (!plain.ends_with('%')) return number(typed);
    return number(plain.substr(0, plain.size() - 1));
}

Result<Json> port(const Json& typed) {
    if (read_port(typed)) return typed;
    if (!typed.is_string()) return number(typed);
    std::string plain = lower(std::string_view(plain_text(typed.get<std::string>())));
    if (plain == "http") return "80";
    if (plain == "https") return "443";
    if (plain.starts_with(':')) plain.erase(0, 1);
    if (plain.ends_with("/tcp")) plain.resize(plain.rfind('/'));
    if (is_all_digits(plain)) return plain;
    // "127.0.0.1:8080", or "443:8080" as Docker maps ports.
    const std::size_t colon = plain.rfind(':');
    const std::string last = plain.substr(colon + 1);
    if (colon == std::string::npos || !is_all_digits(last)) return typed;
    const bool has_two = is_all_digits(std::string_view(plain).substr(0, colon));
    return fail(as_typed(typed.get<std::string>()) +
                (has_two ? " has two ports; write the one that is meant"
                         : " must be only a port number; write " + last));
}

Result<Json> port_range(const Json& typed) {
    if (typed.is_number())
        return number(typed).map([](const Json& port) { return json_text(port); });
    const std::string plain = typed.is_string() ? plain_text(typed.get<std::string>()) : "";
    const std::size_t dash = plain.find('-');
    if (dash == std::string::npos) return port(typed);
    const std::string first(trimmed(std::string_view(plain).substr(0, dash)));
    const std::string last(trimmed(std::string_view(plain).substr(dash + 1)));
    return is_all_digits(first) && is_all_digits(last) ? Json(first + "-" + last) : typed;
}

Result<Json> duration(const Json& typed) {
    if (typed.is_number()) return typed == 0 ? Result<Json>("0s") : without_unit(json_text(typed));
    if (!typed.is_string()) return typed;
    const auto& text = typed.get_ref<const std::string&>();
    if (parse_duration(text)) return typed;
    // "PT1M30S" of ISO 8601, whose months have no "T" before them.
    const bool is_iso = text.starts_with("PT");
    const auto quantities = quantities_of(std::string_view(text).substr(is_iso ? 2 : 0));
    const auto no_duration = parse_duration(text);  // For its message.
    if (!quantities) {
        if (text.find(',') != std::string::npos) return tl::unexpected(quantities.error());
        return tl::unexpected(no_duration.error());
    }
    Duration total{};
    for (const Quantity& each : *quantities) {
        if (each.unit.empty()) return without_unit(each.number);
        const auto one = duration_of(each);
        if (!one || *one > Duration::max() - total) return tl::unexpected(no_duration.error());
        total += *one;
    }
    return duration_text(total);
}

Result<Json> size(const Json& typed) {
    if (!typed.is_string()) return number(typed);
    const auto quantities = quantities_of(typed.get<std::string>());
    if (!quantities) {
        const bool comma = typed.get_ref<const std::string&>().find(',') != std::string::npos;
        return comma ? Result<Json>(tl::unexpected(quantities.error())) : Result<Json>(typed);
    }
    const Quantity& only = quantities->front();
    const auto power = power_of(only.unit);
    if (quantities->size() != 1 || !power || only.number.size() > 15) return typed;
    constexpr double exact_most = 9e15;
    double count = std::stod(only.number) * std::pow(1024.0, *power);
    if (count != std::floor(count) || count > exact_most) return typed;
    std::size_t unit = 0;
    constexpr std::string_view units = " kmg";
    for (; count != 0 && unit + 1 < units.size() && std::fmod(count, 1024) == 0; ++unit) {
        count /= 1024;
    }
    return std::to_string(static_cast<std::uint64_t>(count)) +
           (unit == 0 ? "" : std::string(1, units[unit]));
}

Result<Json> word(const Json& typed, std::span<const std::string_view> words) {
    if (!typed.is_string()) return typed;
    std::string plain = plain_text(typed.get<std::string>());
    const std::string wanted = folded(plain);
    const auto known = std::ranges::find(other_words, wanted, &OtherWord::first);
    for (const std::string_view word : words) {
        if (folded(word) == wanted || (known != other_words.end() && word == known->second)) {
            return std::string(word);
        }
    }
    return plain;
}

Result<Json> text(const Json& typed) {
    if (typed.is_number_unsigned()) return json_text(typed);
    if (!typed.is_string()) return typed;
    return plain_text(typed.get<std::string>());
}

Result<Json> network(const Json& typed) {
    if (!typed.is_string()) return typed;
    std::string plain = plain_text(typed.get<std::string>());
    if (parse_network(plain)) return plain;
    const std::size_t slash = plain.find('/');
    const std::string_view whole = plain;
    const auto address = parse_ip(trimmed(whole.substr(0, slash)));
    if (!address) {
        constexpr std::array<std::pair<std::string_view, const char*>, 7> names = {{
            {"all", "0.0.0.0/0 and ::/0 for all"},
            {"any", "0.0.0.0/0 and ::/0 for all"},
            {"*", "0.0.0.0/0 and ::/0 for all"},
            {"localhost", "127.0.0.0/8 and ::1/128 for this machine"},
            {"lan", "the networks themselves, because only `allow` accepts that word"},
            {"private", "10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16 and fc00::/7, or fewer"},
            {"private_ranges", "10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16 and fc00::/7, or fewer"},
        }};
        for (const auto& [name, meant] : names) {
            if (!equal_but_for_case(plain, name)) continue;
            return fail(as_typed(plain) + " is not a network; write " + meant);
        }
        return typed;
    }
    if (slash == std::string::npos) {
        return address->ip_text() + (address->is_ipv4() ? "/32" : "/128");
    }
    const std::string_view length = trimmed(whole.substr(slash + 1));
    const auto mask = address->is_ipv4() ? prefix_of_mask(length) : std::nullopt;
    const std::string prefix = mask ? std::to_string(*mask) : std::string(length);
    std::string spelled = address->ip_text() + "/" + prefix;
    if (parse_network(spelled)) return spelled;
    if (!is_all_digits(prefix) || prefix.size() > 3) return typed;
    if (std::stoi(prefix) > (address->is_ipv4() ? 32 : 128)) return spelled;
    // The address has bits after the prefix. The error proposes the network.
    const auto refused = parse_network(spelled);
    return fail(refused.error().message + " Or the single address " + address->ip_text() +
                (address->is_ipv4() ? "/32?" : "/128?"));
}

Result<Json> list(const Json& typed, Entry entry) {
    // Nothing is no list of nothing: an empty rule would allow everything.
    if (typed.is_null() || (typed.is_object() && typed.empty())) return typed;
    Json all = typed.is_array() ? typed : Json::array({typed});
    if (entry == nullptr) return all;
    for (Json& each : all) {
        Result<Json> read = entry(each);
        if (!read) return read;
        each = *std::move(read);
    }
    return all;
}

Result<Json> list_of_words(const Json& typed, Entry entry) {
    Result<Json> given = list(typed);
    if (!given->is_array()) return given;
    Json words = Json::array();
    for (const Json& each : *given) {
        if (!each.is_string()) {
            words.push_back(each);
            continue;
        }
        for (std::string& word : words_of(plain_text(each.get<std::string>()), entry != nullptr)) {
            words.push_back(std::move(word));
        }
    }
    return list(words, entry);
}

Result<std::vector<Network>> networks(const Json& typed) {
    const Result<Json> words = list_of_words(typed, network);
    if (!words) return tl::unexpected(words.error());
    std::vector<Network> all;
    for (const Json& word : *words) {
        const std::string text = read_text(word).value_or("");
        if (text.find('/') == std::string::npos) {
            return fail("'" + printable(text, quoted_bytes_max) +
                        "' is not an IP address, or a network such as 203.0.113.0/24");
        }
        const Result<Network> parsed = parse_network(text);
        if (!parsed) return tl::unexpected(parsed.error());
        all.push_back(*parsed);
    }
    return all;
}

Result<Json> command(const Json& typed) {
    if (!typed.is_string()) return typed;
    const std::string plain = plain_text(typed.get<std::string>());
    // `notify` also takes a URL, whose query is not shell syntax.
    if (has_scheme(plain) && plain.find(' ') == std::string::npos) return Json::array({plain});
    if (plain.find_first_of("\"'\\$&|;<>()*?`~#") != std::string::npos) {
        return fail(as_typed(plain) +
                    " contains shell syntax, but commands are not run in a shell; write a list, "
                    "the program and "
                    "its arguments, as in [\"sh\", \"-c\", \"COMMAND\"]");
    }
    Json words = Json::array();
    for (std::string_view rest = plain; !rest.empty();) {
        const std::size_t end = std::min(rest.find(' '), rest.size());
        words.push_back(std::string(rest.substr(0, end)));
        rest = trimmed(rest.substr(end));
    }
    return words;
}

}  // namespace scrimp::canonical
