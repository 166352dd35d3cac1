// Helpers for sets of labels, and for the values that other proxies accept in them.
#pragma once

#include <functional>
#include <initializer_list>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace scrimp::plan {

/// Keys are in lower case.
using Labels = std::map<std::string, std::string, std::less<>>;

/// The labels whose keys begin with `prefix`, without that prefix.
[[nodiscard]] Labels labels_below(const Labels& labels, std::string_view prefix);
/// The same labels, grouped by the part of the key that follows the prefix.
[[nodiscard]] std::map<std::string, Labels> named_below(const Labels& labels,
                                                        const std::string& prefix);
/// Returns an empty string if there is no such label.
[[nodiscard]] std::string label_at(const Labels& labels, std::string_view key);

/// The entries of a list that is separated by commas or spaces.
[[nodiscard]] std::vector<std::string> label_words(std::string_view value);
[[nodiscard]] bool is_label_true(std::string_view value);
[[nodiscard]] bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words);

/// The error for a label that has no counterpart in Scrimp LB.
[[nodiscard]] tl::unexpected<Error> unsupported_label(std::string_view label);

}  // namespace scrimp::plan
