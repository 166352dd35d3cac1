#include "text/key_rows.h"

#include <algorithm>

namespace scrimp {

void Setting::into(bool& member) const {
    member = fields.flag(spec.name).value_or(member);
}

void Setting::into(Duration& member) const {
    member = fields.duration(spec.name, spec.type.shortest, spec.type.longest).value_or(member);
}

void Setting::into(std::string& member) const {
    const bool is_path = spec.type.kind == ValueKind::Path;
    auto text = is_path ? fields.text(spec.name) : fields.trimmed_text(spec.name);
    if (text && !text->empty()) member = *std::move(text);
}

void Setting::into(std::vector<Network>& member) const {
    member = fields.networks(spec.name, spec.type.entries_max).value_or(member);
}

void Setting::into(std::optional<std::vector<std::string>>& member) const {
    member = fields.command(spec.name);
    if (member && !member->empty() && member->front().empty()) {
        refuse("the first entry, the program, must not be empty");
    }
}

std::optional<int> Setting::number() const {
    const ValueType& type = spec.type;
    if (type.kind == ValueKind::Port) return fields.port(spec.name);
    const bool is_share = type.kind == ValueKind::Percentage;
    return fields.number(spec.name, type.least, type.most,
                         is_share ? canonical::percentage : canonical::number);
}

std::optional<std::size_t> Setting::choice(std::span<const std::string_view> words,
                                           std::string_view fault) const {
    const std::string text = fields.word(spec.name, words).value_or("");
    if (text.empty()) return std::nullopt;
    const auto found = std::ranges::find(words, text);
    if (found != words.end()) return static_cast<std::size_t>(found - words.begin());
    std::string known;
    for (const std::string_view word : words) known.append(" ").append(word);
    refuse("'" + text + "' " + std::string(fault) + suggestion(text, {words.begin(), words.end()}) +
           " (known:" + known + ")");
    return std::nullopt;
}

}  // namespace scrimp
