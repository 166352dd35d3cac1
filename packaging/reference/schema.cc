// The schema is of draft 7, which editors know best. It is a little more lenient than the program,
// which also checks combinations of keys. It is stricter in two things: keys are in small letters,
// and null is allowed only where it has a meaning.
#include <algorithm>
#include <cctype>
#include <regex>

#include <nlohmann/json.hpp>

#include "app/config/keys.h"
#include "app/config/sections.h"
#include "reference.h"
#include "service/application/option_rows.h"
#include "service/application/options_json.h"

namespace scrimp::reference {
namespace {

using Schema = nlohmann::ordered_json;
using Words = std::vector<std::string>;

constexpr std::size_t line_chars_max = 110;

Schema reference_to(const std::string& name) {
    return {{"$ref", "#/definitions/" + name}};
}

Schema any_of(const Schema& one, const Schema& other) {
    return {{"anyOf", Schema::array({one, other})}};
}

/// Matches the words in any case and with any separator. A schema has no flag for that.
std::string in_any_case(const Words& words) {
    std::string pattern;
    for (const std::string& word : words) {
        if (!pattern.empty()) pattern += '|';
        for (const char c : word) {
            if (c >= 'a' && c <= 'z') {
                pattern += {'[', static_cast<char>(std::toupper(c)), c, ']'};
            } else {
                pattern += c == '-' ? "[-_ ]?" : std::string(1, c);
            }
        }
    }
    return pattern;
}

std::string whole_text(const std::string& pattern) {
    return R"(^\s*()" + pattern + R"()\s*$)";
}

Schema text_like(const std::string& pattern) {
    return {{"type", "string"}, {"pattern", whole_text(pattern)}};
}

Schema integer(int least, int most) {
    return {{"type", "integer"}, {"minimum", least}, {"maximum", most}};
}

/// A value of this type, or a text that is read as one.
Schema typed_or_text(const char* type, const std::string& pattern) {
    return {{"type", Schema::array({type, "string"})}, {"pattern", whole_text(pattern)}};
}

/// The values as text/canonical.h accepts them.
Schema simple_definitions() {
    const std::string number = "[0-9]+([.,][0-9]+)?";
    const std::string units = in_any_case({"ns",
                                           "nsec",
                                           "nanoseconds?",
                                           "us",
                                           "usec",
                                           "microseconds?",
                                           "ms",
                                           "msecs?",
                                           "millis",
                                           "milliseconds?",
                                           "s",
                                           "secs?",
                                           "seconds?",
                                           "m",
                                           "mins?",
                                           "minutes?",
                                           "h",
                                           "hrs?",
                                           "hours?",
                                           "d",
                                           "days?",
                                           "w",
                                           "weeks?",
                                           "µs",
                                           "μs"});
    const std::string range = R"([0-9]{1,5}(\s*[-–]\s*[0-9]{1,5})?)";
    const Schema port = integer(1, 65535);
    return {
        {"flag",
         typed_or_text("boolean", in_any_case({"true", "yes", "on", "false", "no", "off"}))},
        {"duration", text_like(R"(\+?(0|(()" + number + R"(|[0-9]+\.|\.[0-9]+)\s*()" + units +
                               R"()\.?[\s,]*)+))")},
        {"size", any_of({{"type", "integer"}, {"minimum", 0}},
                        text_like(number + R"(\s*([kmgtKMGT]?([iI]?[bB])?|[a-zA-Z]*[bB]ytes?))"))},
        {"port", any_of(port, text_like(":?[0-9]{1,5}"))},
        {"port-range", any_of(port, text_like(range + R"((\s*,\s*)" + range + ")*"))},
        {"status", any_of(integer(100, 599),
                          text_like(R"([1-5][0-9][0-9](\s*-\s*[1-5][0-9][0-9])?|[1-5][xX]{2})"))},
        {"url", {{"type", "string"}, {"pattern", R"(^\s*https?://)"}}}};
}

/// The help without links, then what only the manual's other columns say.
std::string description_of(const KeySpec& key) {
    const ValueType& type = key.type;
    std::string text(key.help);
    if (!type.label.empty() || type.kind == ValueKind::Interval)
        text += ". Type: " + type_text(key);
    if (!key.default_help.empty()) text += ". Default: " + std::string(key.default_help);
    static const std::regex link(R"(\[([^\]]*)\]\([^)]*\))");
    return std::regex_replace(text, link, "$1");
}

/// The objects of options stand in place. Sections have definitions, which have these names.
std::string definition_name(std::string_view key) {
    if (std::ranges::count(service::option_keys(), key) > 0) return "";
    if (key == "providers") return "provider";
    if (key == "applications") return "application";
    return key == "admission" ? "admission-rule" : std::string(key);
}

class Builder {
  public:
    Schema build() {
        define("node", app::node_keys());
        define_plugins();
        define_override();
        define_application_file();
        definitions_.update(simple_definitions());
        return {{"$schema", "http://json-schema.org/draft-07/schema#"},
                {"title",
                 "Scrimp LB: the configuration of a node, or a file of its application-config-dir"},
                {"$comment", "Made from the rows of the keys by ./dev reference."},
                {"if", Schema::parse(R"({"anyOf": [{"type": "array"}, {"required": ["name"]},
                                                  {"required": ["applications"]}]})")},
                {"then", reference_to("application-file")},
                {"else", reference_to("node")},
                {"definitions", definitions_}};
    }

  private:
    void define(const std::string& name, const std::vector<KeySpec>& keys) {
        definitions_[name] = nullptr;  // A section comes before those within it.
        Schema object = object_of(keys);
        definitions_[name] = std::move(object);
    }

    Schema object_of(const std::vector<KeySpec>& keys) {
        Schema object = {{"type", "object"}, {"additionalProperties", false}};
        Schema properties = Schema::object();
        for (const KeySpec& key : keys) {
            if (key.is_required) object["required"].push_back(key.name);
            properties[std::string(key.name)] = described(key, value_of(key));
        }
        object["properties"] = std::move(properties);
        return object;
    }

    static Schema described(const KeySpec& key, const Schema& value) {
        Schema schema = Schema::object();
        if (!key.help.empty()) schema["description"] = description_of(key);
        schema.update(value);
        if (!key.default_json.empty()) schema["default"] = Schema::parse(key.default_json);
        return schema;
    }

    Schema value_of(const KeySpec& key) {
        const ValueType& type = key.type;
        Schema entry = entry_of(key);
        if (!type.is_list) {
            if (type.entries_max > 0) entry["maxProperties"] = type.entries_max;
            return entry;
        }
        Schema list = {{"type", "array"}, {"items", entry}};
        if (key.is_required && type.kind != ValueKind::Object) list["minItems"] = 1;
        if (type.entries_min > 0) list["minItems"] = type.entries_min;
        if (type.entries_max > 0) list["maxItems"] = type.entries_max;
        // One value is a list of one, and one text may hold several words.
        return any_of(list, type.kind == ValueKind::Word ? Schema{{"type", "string"}} : entry);
    }

    Schema entry_of(const KeySpec& key) {
        const ValueType& type = key.type;
        if (type.members == nullptr) {
            return type.schema.empty() ? kind_of(key) : Schema::parse(type.schema);
        }
        const std::string name = definition_name(key.name);
        if (!name.empty()) define(name, type.members());
        const Schema object = name.empty() ? object_of(type.members()) : reference_to(name);
        return type.schema.empty() ? object : any_of(object, Schema::parse(type.schema));
    }

    static Schema kind_of(const KeySpec& key) {
        const ValueType& type = key.type;
        switch (type.kind) {
            case ValueKind::Flag:
                return reference_to("flag");
            case ValueKind::Port:
                return reference_to("port");
            case ValueKind::PortRange:
                return reference_to("port-range");
            case ValueKind::Interval:
                return reference_to("duration");
            case ValueKind::Url:
                return reference_to("url");
            case ValueKind::Object:
                return {{"type", "object"}};
            case ValueKind::Number:
            case ValueKind::Percentage: {
                Schema number = integer(type.least, type.most);
                const bool is_share = type.kind == ValueKind::Percentage;
                number.update(typed_or_text("integer", is_share ? R"([0-9]+\s*%?)" : "[0-9]+"));
                return number;
            }
            case ValueKind::Word:
                return any_of({{"enum", words_of(key)}},
                              text_like(in_any_case(words_of(key)) + "|"));
            case ValueKind::Command: {
                Schema command =
                    Schema::parse(R"({"type": ["array", "string"], "items": {"type": "string"}})");
                if (key.is_required) command["minItems"] = 1;
                return command;
            }
            case ValueKind::Text:
            case ValueKind::Path:
            case ValueKind::Cidr:
                break;
        }
        return {{"type", "string"}};
    }

    /// `provider-config` has the keys of the provider that is named beside it; likewise resolvers.
    void define_plugins() {
        for (const app::PluginKeys& plugin : app::plugin_keys()) {
            const std::string kind(plugin.kind);
            const std::string key = kind == "dns" ? "provider" : kind;
            const std::string name = kind + "-" + std::string(plugin.name);
            Schema choice;
            choice["if"]["properties"][key]["pattern"] =
                whole_text(in_any_case({std::string(plugin.name)}));
            choice["if"]["required"].push_back(key);
            choice["then"]["properties"][key + "-config"] = reference_to(name);
            definitions_[kind + "-choice"]["allOf"].push_back(choice);
            define(name, plugin.keys);
        }
        definitions_["provider"]["allOf"].push_back(reference_to("provider-choice"));
        definitions_["public-dns"]["allOf"].push_back(reference_to("dns-choice"));
        definitions_["node"]["allOf"] =
            Schema::array({reference_to("provider-choice"), reference_to("resolver-choice")});
    }

    /// A balancer's `applications`: null removes an option, and `weight` names nodes.
    void define_override() {
        Schema object = object_of({});
        for (const KeySpec& key : app::application_keys()) {
            const std::string name(key.name);
            if (const service::Applies* const applies = service::where_applies(name)) {
                if (applies->is_per_backend()) continue;
                object["properties"][name] =
                    described(key, any_of(value_of(key), {{"type", "null"}}));
            } else if (name == "protocol") {
                object["properties"][name] = described(key, value_of(key));
            } else if (name == service::weight_key) {
                object["properties"][name] = {
                    {"description",
                     "by node or pattern, instead of what the node announces, `scrimplb weight` "
                     "included"},
                    {"type", "object"},
                    {"maxProperties", app::weighed_nodes_max},
                    {"additionalProperties", value_of(key)}};
            }
        }
        definitions_["override"] = object;
    }

    /// One application, a list, or an object with a list.
    void define_application_file() {
        const KeySpec list{.name = "applications",
                           .type = takes::list(takes::object(app::application_keys)),
                           .is_required = true};
        Schema file;
        file["if"]["type"] = "array";
        file["then"]["items"] = reference_to("application");
        file["else"]["if"]["required"].push_back(list.name);
        file["else"]["then"] = object_of({{.name = "$schema"}, list});
        file["else"]["else"] = reference_to("application");
        definitions_["application-file"] = file;
    }

    Schema definitions_ = Schema::object();
};

/// For people and for diffs: a short value stands on one line.
std::string lines_of(const Schema& value, const std::string& indent) {
    std::string flat = value.dump();
    if (!value.is_structured() || flat.size() + indent.size() <= line_chars_max) return flat;
    const std::string inner = indent + "  ";
    std::string text;
    for (const auto& [key, member] : value.items()) {
        text += (text.empty() ? "\n" : ",\n") + inner;
        if (value.is_object()) text += Schema(key).dump() + ": ";
        text += lines_of(member, inner);
    }
    return value.is_object() ? "{" + text + "\n" + indent + "}" : "[" + text + "\n" + indent + "]";
}

}  // namespace

std::string schema_text() {
    return lines_of(Builder().build(), "") + "\n";
}

}  // namespace scrimp::reference
