// Recognises a label that restricts access, but whose prefix is misspelled. Such a label would
// otherwise be ignored like the label of any other program, and the site would be public.
#pragma once

#include <string>
#include <string_view>

namespace scrimp::plan {

/// Returns the label that `key` was probably meant to be, or an empty string. `key` is in lower
/// case, and does not begin with a prefix that is read.
[[nodiscard]] std::string intended_label(std::string_view key);

}  // namespace scrimp::plan
