#include "text/formats/toml.h"

#include <sstream>

#include <toml++/toml.h>

namespace scrimp {

Result<Json> parse_toml(const std::string& text) try {
    std::ostringstream json;
    json << toml::json_formatter(toml::parse(text));
    return parse_json(json.str());
} catch (const toml::parse_error& error) {
    return fail("is not valid TOML at line " + std::to_string(error.source().begin.line));
}

}  // namespace scrimp
