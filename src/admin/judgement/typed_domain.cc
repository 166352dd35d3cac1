#include "admin/judgement/typed_domain.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>

#include "base/host_name.h"
#include "base/strings.h"
#include "text/edited_text.h"

namespace scrimp::admin {
namespace {

constexpr std::string_view prefix = "xn--";

/// RFC 3492, 5.
constexpr std::uint32_t base = 36;
constexpr std::uint32_t digit_min = 1;
constexpr std::uint32_t digit_max = 26;
constexpr std::uint32_t skew = 38;
constexpr std::uint32_t damp = 700;
constexpr std::uint32_t initial_bias = 72;
constexpr char32_t first_beyond_ascii = 0x80;
constexpr char32_t last_code_point = 0x10ffff;

enum class Script : std::uint8_t { Latin, Greek, Cyrillic, Thai, Devanagari, Han, Hangul };

struct Letters {
    char32_t first;
    char32_t last;
    Script script;
};
constexpr std::array known_letters{
    Letters{0xdf, 0xf6, Script::Latin},        Letters{0xf8, 0x24f, Script::Latin},
    Letters{0x3ac, 0x3ce, Script::Greek},      Letters{0x430, 0x45f, Script::Cyrillic},
    Letters{0x905, 0x94d, Script::Devanagari}, Letters{0xe01, 0xe3a, Script::Thai},
    Letters{0xe40, 0xe4e, Script::Thai},       Letters{0x1e00, 0x1eff, Script::Latin},
    Letters{0x3041, 0x3096, Script::Han},      Letters{0x30a1, 0x30fa, Script::Han},
    Letters{0x30fc, 0x30fc, Script::Han},      Letters{0x4e00, 0x9fff, Script::Han},
    Letters{0xac00, 0xd7a3, Script::Hangul}};

/// Greek and Cyrillic letters that look like Latin ones.
constexpr std::u32string_view like_latin = U"αγικνορτυχасеорхуіјѕ";

std::optional<Script> script_of(char32_t letter) {
    const auto* const found = std::ranges::find_if(known_letters, [letter](const Letters& each) {
        return letter >= each.first && letter <= each.last;
    });
    return found == known_letters.end() ? std::nullopt : std::optional(found->script);
}

std::uint32_t adapted(std::uint32_t delta, std::uint32_t points, bool is_first) {
    delta = is_first ? delta / damp : delta / 2;
    delta += delta / points;
    std::uint32_t bias = 0;
    while (delta > ((base - digit_min) * digit_max) / 2) {
        delta /= base - digit_min;
        bias += base;
    }
    return bias + (base - digit_min + 1) * delta / (delta + skew);
}

std::optional<std::uint32_t> digit_of(char letter) {
    if (letter >= 'a' && letter <= 'z') return static_cast<std::uint32_t>(letter - 'a');
    if (letter >= '0' && letter <= '9') return static_cast<std::uint32_t>(letter - '0') + 26;
    return std::nullopt;
}

/// Reads one variable-length number (RFC 3492, 3.3) from the start of `text` and removes it.
std::optional<std::uint32_t> take_delta(std::string_view& text, std::uint32_t bias) {
    std::uint64_t delta = 0;
    std::uint64_t weight = 1;
    for (std::uint32_t k = base;; k += base) {
        if (text.empty()) return std::nullopt;
        const auto digit = digit_of(text.front());
        text.remove_prefix(1);
        if (!digit) return std::nullopt;
        delta += *digit * weight;
        if (delta > UINT32_MAX) return std::nullopt;
        const std::uint32_t threshold =
            k <= bias ? digit_min : std::clamp(k - bias, digit_min, digit_max);
        if (*digit < threshold) return static_cast<std::uint32_t>(delta);
        weight *= base - threshold;
        if (weight > UINT32_MAX) return std::nullopt;
    }
}

/// RFC 3492, 6.2. `text`: a label without its prefix.
std::optional<std::u32string> decoded(std::string_view text) {
    std::u32string points;
    if (const std::size_t end = text.rfind('-'); end != std::string_view::npos) {
        points.assign(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(end));
        text.remove_prefix(end + 1);
    }
    std::uint64_t point = first_beyond_ascii;
    std::uint64_t place = 0;
    std::uint32_t bias = initial_bias;
    while (!text.empty()) {
        const auto delta = take_delta(text, bias);
        if (!delta) return std::nullopt;
        const std::size_t count = points.size() + 1;
        bias = adapted(*delta, static_cast<std::uint32_t>(count), place == 0);
        place += *delta;
        point += place / count;
        place %= count;
        if (point > last_code_point) return std::nullopt;
        points.insert(points.begin() + static_cast<std::ptrdiff_t>(place),
                      static_cast<char32_t>(point));
        ++place;
    }
    return points;
}

/// Whether no reader takes the label for another one.
bool is_plain(std::u32string_view label) {
    std::optional<Script> script;
    bool has_latin = false;
    bool looks_latin = true;
    for (const char32_t letter : label) {
        if (letter < first_beyond_ascii) {
            has_latin = has_latin || (letter >= 'a' && letter <= 'z');
            continue;
        }
        const auto own = script_of(letter);
        if (!own || script.value_or(*own) != *own) return false;
        script = own;
        looks_latin = looks_latin && like_latin.find(letter) != std::u32string_view::npos;
    }
    if (!script || *script == Script::Latin) return script.has_value();
    const bool may_have_latin = *script == Script::Han || *script == Script::Hangul;
    return !looks_latin && (may_have_latin || !has_latin);
}

void append_label(std::string& text, std::string_view label) {
    const std::string small = lower(label);
    if (small.starts_with(prefix) && small.size() <= host_label_chars_max) {
        const auto points = decoded(std::string_view(small).substr(prefix.size()));
        if (points && is_plain(*points)) {
            text += to_utf8(*points);
            return;
        }
    }
    text += label;
}

}  // namespace

std::string typed_domain(std::string_view domain) {
    std::string text;
    for (std::size_t start = 0;;) {
        const std::size_t end = std::min(domain.find('.', start), domain.size());
        append_label(text, domain.substr(start, end - start));
        if (end == domain.size()) return text;
        text += '.';
        start = end + 1;
    }
}

std::vector<std::string> typed_domains(const std::vector<std::string>& domains) {
    std::vector<std::string> typed;
    typed.reserve(domains.size());
    for (const std::string& domain : domains) typed.push_back(typed_domain(domain));
    return typed;
}

}  // namespace scrimp::admin
