// The schema that editors check a configuration by, held to the program: it has the keys that the
// program reads and no others, and the words and numbers that it allows are those that are taken.
//
// What the program knows is asked of the program. Every word that stands in the sources of the
// modules that read files is put in every place where a key can stand, and whatever is not refused
// as unknown is a key. So one that is read in a new way, by a new file, is found as well. The
// schema is made of the rows (packaging/reference), which are thereby held to the same.
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <string>

#include "app/config/config.h"
#include "base/lines.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

const fs::path sources = SCRIMP_SOURCE_DIR;

std::string text_of_file(const fs::path& path) {
    std::ostringstream text;
    text << std::ifstream(path, std::ios::binary).rdbuf();
    return text.str();
}

/// A place in a file where an object stands.
struct Place {
    std::string definition;        ///< Of the schema.
    Json members;                  ///< That the object needs.
    std::vector<std::string> way;  ///< The keys that lead to it; "[]" is a list.
    Json beside = Json::object();  ///< What stands at the top.
};

Json an_application() {
    return {{"name", "a"},
            {"listen-port", 1},
            {"application-port", 2},
            {"protocol", "http"},
            {"domains", {"a.test"}}};
}

std::vector<Place> places(const Json& definitions) {
    const Json none = Json::object();
    const Json balancer = {{"lb", true}};
    const std::string in_balancer = "load-balancer-config";
    std::vector<Place> all = {
        {"node", none, {}},
        {"gossip-config", none, {"gossip-config"}},
        {in_balancer, none, {in_balancer}, balancer},
        {"automatic-https", none, {in_balancer, "automatic-https"}, balancer},
        {"public-dns", none, {in_balancer, "public-dns"}, balancer},
        {"admission-rule", none, {in_balancer, "admission", "[]"}, balancer},
        {"override", none, {in_balancer, "applications", "a"}, balancer},
        {"backend-config", none, {"backend-config"}},
        {"application", an_application(), {"backend-config", "applications", "[]"}},
        {"health-check", none, {"backend-config", "applications", "[]", "health-check"}},
        {"provider", none, {"providers", "[]"}}};
    // What a provider or resolver cannot do without.
    const Json needed = {{"bucket", "a"},
                         {"region", "a"},
                         {"url", "http://a"},
                         {"name", "a"},
                         {"endpoints", {"http://a"}},
                         {"command", {"a"}},
                         {"path", "/a"},
                         {"ip", "10.0.0.1"},
                         {"address", "10.0.0.1"},
                         {"interface", "lo"}};
    for (const std::string kind : {"provider", "resolver"}) {
        for (const auto& [name, definition] : definitions.items()) {
            if (!name.starts_with(kind + "-") || !definition.contains("properties")) continue;
            Json members = Json::object();
            for (const Json& key : definition.value("required", Json::array())) {
                members[key] = needed[key];
            }
            all.push_back(
                {name, members, {kind + "-config"}, {{kind, name.substr(kind.size() + 1)}}});
        }
    }
    return all;
}

/// The file in which `value` stands at the end of the way.
Json file_with(const Json& value, const std::vector<std::string>& way, const Json& beside) {
    Json inner = value;
    for (auto key = way.rbegin(); key != way.rend(); ++key) {
        inner = *key == "[]" ? Json::array({inner}) : Json{{*key, inner}};
        if (*key == "health-check") inner.update(an_application());
    }
    inner.update(beside);
    return inner;
}

/// What is wrong with a file that has this member in this place; empty: nothing.
std::string complaints(const Place& place, const std::string& key, const Json& value) {
    Json object = place.members;
    object[key] = value;
    const auto config = parse_config(
        file_with(object, place.way, place.beside).dump(), "f",
        {.host_name = "h",
         .state_directory = "/s",
         .read_directory = [](const std::string&) { return std::vector<TextFile>{}; },
         .read_keyring = [](const std::string&) -> Result<wire::Keyring> { return fail("none"); }});
    return config ? "" : config.error().message;
}

bool is_key(const Place& place, const std::string& word) {
    const std::string said = complaints(place, word, Json::object());
    return said.find(word + ": unknown key") == std::string::npos &&
           said.find(word + ": belongs to each backend") == std::string::npos;
}

/// Matches \$?[a-z][a-z0-9-]*. std::regex would take a minute for all sources with sanitizers.
bool looks_like_key(std::string_view word) {
    if (word.starts_with('$')) word.remove_prefix(1);
    return !word.empty() && word[0] >= 'a' && word[0] <= 'z' &&
           word.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == word.npos;
}

/// All that looks like a key between quotes.
std::set<std::string> words_of(const std::vector<std::string>& folders) {
    std::set<std::string> words;
    for (const std::string& folder : folders) {
        for (const auto& entry : fs::recursive_directory_iterator(sources / "src" / folder)) {
            if (!entry.is_regular_file()) continue;
            const std::string text = text_of_file(entry.path());
            for (std::string_view rest = text; !rest.empty();) {
                const std::string_view word = take_until(rest, '"');
                if (looks_like_key(word)) words.emplace(word);
            }
        }
    }
    return words;
}

class ConfigSchema : public testing::Test {
  protected:
    /// With what a reference stands for in its place.
    [[nodiscard]] Json resolved(const Json& shape) const {
        const auto reference = shape.find("$ref");
        if (reference == shape.end()) return shape;
        const std::string name = reference->get<std::string>();
        return definitions_[name.substr(name.rfind('/') + 1)];
    }

    const Json schema_ = Json::parse(text_of_file(sources / "packaging/scrimplb.schema.json"));
    const Json& definitions_ = schema_["definitions"];
};

TEST_F(ConfigSchema, has_every_key_that_the_program_reads_and_no_other) {
    const std::set<std::string> of_files = words_of({"app", "service"});
    const std::set<std::string> of_plugins = words_of({"providers"});
    EXPECT_GT(of_files.size(), 150u);
    for (const Place& place : places(definitions_)) {
        const bool is_plugin = place.definition.find('-') == 8;
        const Json& properties = definitions_[place.definition]["properties"];
        for (const std::string& word : is_plugin ? of_plugins : of_files) {
            if (properties.contains(word)) continue;
            EXPECT_FALSE(is_key(place, word)) << "'" << word << "' is read in " << place.definition
                                              << ": give it a row, then run ./dev reference";
        }
        for (const auto& [key, shape] : properties.items()) {
            EXPECT_TRUE(is_key(place, key))
                << "'" << key << "' is no key of " << place.definition << ", and the schema has it";
        }
    }
}

TEST_F(ConfigSchema, allows_the_words_and_numbers_that_the_program_takes) {
    std::size_t tried = 0;
    const auto expect = [&](const Place& place, const std::string& key, const Json& value,
                            bool good) {
        ++tried;
        const std::string said = complaints(place, key, value);
        const bool refused = said.find("." + key + ": must be") != std::string::npos ||
                             said.find(key + ": '" +
                                       (value.is_string() ? value.get<std::string>()
                                                          : value.dump())) != std::string::npos;
        EXPECT_EQ(refused, !good) << place.definition << ", " << key << ": " << value << "\n"
                                  << said;
    };
    for (const Place& place : places(definitions_)) {
        for (const auto& [key, told] : definitions_[place.definition]["properties"].items()) {
            const Json shape = resolved(told);
            const Json words = shape.contains("enum") ? shape["enum"]
                               : shape.contains("anyOf") && shape["anyOf"][0].contains("enum")
                                   ? shape["anyOf"][0]["enum"]
                                   : Json::array();
            for (const Json& word : words) expect(place, key, word, true);
            if (!words.empty()) expect(place, key, "no-such-word", false);
            if (!shape.contains("maximum")) continue;
            const int least = shape["minimum"].get<int>();
            const int most = shape["maximum"].get<int>();
            expect(place, key, least, true);
            expect(place, key, most, true);
            expect(place, key, least - 1, false);
            expect(place, key, most + 1, false);
        }
    }
    EXPECT_GT(tried, 100u);
}

}  // namespace
}  // namespace scrimp::app
