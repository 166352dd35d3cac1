// What a configuration file needs besides the reader of text/fields.h: suggestions that know all
// sections, and the file's canonical text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "text/fields.h"
#include "text/key_rows.h"

namespace scrimp::app {

using Fields = scrimp::Fields;
using KeysBySection = scrimp::KeysBySection;

using scrimp::schema_key;

/// Continues the sentence "unknown key": "; did you mean 'KEY'?", "; it belongs in SECTION", or ""
/// if nothing is similar. `known`: the keys of the section where it stands.
[[nodiscard]] std::string key_suggestion(std::string_view key,
                                         const std::vector<std::string_view>& known);

/// Mistakes that explain an unknown key with key_suggestion().
class Mistakes : public scrimp::Mistakes {
  public:
    Mistakes() : scrimp::Mistakes(key_suggestion) {}
};

/// Indented, with a newline at the end. `file` must have been read, so that its values are spelled.
[[nodiscard]] std::string canonical_text(const Json& file, const KeysBySection& keys);

}  // namespace scrimp::app
