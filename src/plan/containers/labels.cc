#include "plan/containers/labels.h"

#include <algorithm>

#include "base/lines.h"
#include "base/strings.h"
#include "text/canonical.h"

namespace scrimp::plan {

Labels labels_below(const Labels& labels, std::string_view prefix) {
    Labels below;
    for (auto at = labels.lower_bound(prefix); at != labels.end() && at->first.starts_with(prefix);
         ++at) {
        below.emplace(at->first.substr(prefix.size()), at->second);
    }
    return below;
}

std::map<std::string, Labels> named_below(const Labels& labels, const std::string& prefix) {
    std::map<std::string, Labels> named;
    for (const auto& [label, value] : labels_below(labels, prefix)) {
        std::string_view rest = label;
        Labels& its = named[std::string(take_until(rest, '.'))];
        its.emplace(rest, value);
    }
    return named;
}

std::string label_at(const Labels& labels, std::string_view key) {
    const auto found = labels.find(key);
    return found == labels.end() ? "" : found->second;
}

tl::unexpected<Error> unsupported_label(std::string_view label) {
    return fail(std::string(label) +
                " cannot be honoured; configure the site with scrimplb.domains and other "
                "scrimplb.* labels");
}

std::vector<std::string> label_words(std::string_view value) {
    std::vector<std::string> words;
    while (!value.empty()) {
        std::string_view part = take_until(value, ',');
        while (!part.empty()) {
            const std::string_view word = trimmed(take_word(part), "\t\r\n\"'");
            if (!word.empty()) words.emplace_back(word);
        }
    }
    return words;
}

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words) {
    return std::ranges::find(words, word) != words.end();
}

bool is_label_true(std::string_view value) {
    return canonical::flag(std::string(trimmed(value, "\"'"))).value_or(false) == true;
}

}  // namespace scrimp::plan
