// Makes the reference of the configuration from the rows of its keys (app/config/keys.h): the JSON
// schema for editors, and the tables of the manual.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "text/key_spec.h"

namespace scrimp::reference {

/// packaging/scrimplb.schema.json.
[[nodiscard]] std::string schema_text();

/// Each table in Markdown, by the name in its marker: `<!-- ./dev reference: NAME -->`.
[[nodiscard]] std::map<std::string, std::string> tables();

/// The choices of a Word, also where a table of plug-ins has them.
[[nodiscard]] std::vector<std::string> words_of(const KeySpec& key);

/// What a key accepts, in Markdown: "duration, `1s` to `10m`".
[[nodiscard]] std::string type_text(const KeySpec& key);

}  // namespace scrimp::reference
