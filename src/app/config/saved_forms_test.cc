// The same configuration as editors save it: it must mean the same.
#include <gtest/gtest.h>

#include <array>
#include <functional>
#include <iostream>
#include <random>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "app/config/config.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

using Change = std::function<std::string(std::string)>;
using Changes = std::vector<std::pair<std::string, Change>>;

std::string replaced(std::string text, std::string_view from, std::string_view to) {
    for (std::size_t at = text.find(from); at != std::string::npos;
         at = text.find(from, at + to.size())) {
        text.replace(at, from.size(), to);
    }
    return text;
}

Change replacing(std::string_view from, std::string_view to) {
    return [=](std::string text) { return replaced(std::move(text), from, to); };
}

Change appending(std::string_view end) {
    return [=](const std::string& text) { return text + std::string(end); };
}

std::string same(std::string text) {
    return text;
}

/// Of characters up to U+FFFF.
Change as_utf16(bool big_endian, bool has_mark) {
    return [=](const std::string& text) {
        std::string wide;
        const auto add = [&](unsigned unit) {
            const char high = static_cast<char>(unit >> 8);
            const char low = static_cast<char>(unit & 0xff);
            wide.append({big_endian ? high : low, big_endian ? low : high});
        };
        if (has_mark) add(0xfeff);
        const auto byte = [&](std::size_t i) { return static_cast<unsigned char>(text[i]); };
        for (std::size_t i = 0; i < text.size(); ++i) {
            if (byte(i) < 0x80) {
                add(byte(i));
            } else if (byte(i) < 0xe0) {
                add((byte(i) & 0x1fU) << 6 | (byte(i + 1) & 0x3fU));
                i += 1;
            } else {
                add((byte(i) & 0x0fU) << 12 | (byte(i + 1) & 0x3fU) << 6 | (byte(i + 2) & 0x3fU));
                i += 2;
            }
        }
        return wide;
    };
}

std::string with_final_commas(const std::string& text) {
    return replaced(replaced(text, "\n}", ",\n}"), "\"]", "\",]");
}

/// Steps between a text and the bytes of a file. Each file takes one of each group, in this order.
const std::array<Changes, 4>& steps() {
    static const std::array<Changes, 4> all{{
        {{"as it is", same},
         {"in one line", [](const std::string& text) { return Json::parse(text).dump(); }},
         {"indented by tabs",
          [](const std::string& text) { return Json::parse(text).dump(1, '\t'); }},
         {"with commas at the ends of lists", with_final_commas},
         {"with comments", replacing(",\n", ", // \xe2\x80\x9cours\xe2\x80\x9d, }\n")},
         {"with comments in a code page", replacing(",\n", ", /* gr\xfc\xdf */\n")}},
        {{"", same},
         {"and an empty line", appending("\n\n")},
         {"and white space", appending(" \t\n")},
         {"without a last line end",
          [](std::string text) {
              while (text.ends_with('\n')) text.pop_back();
              return text;
          }}},
        {{"", same}, {"with CRLF", replacing("\n", "\r\n")}, {"with CR", replacing("\n", "\r")}},
        {{"", same},
         {"in UTF-8 with a mark", [](const std::string& text) { return "\xef\xbb\xbf" + text; }},
         {"in UTF-16", as_utf16(false, true)},
         {"in UTF-16 without a mark", as_utf16(false, false)},
         {"in big-endian UTF-16", as_utf16(true, true)},
         {"in big-endian UTF-16 without a mark", as_utf16(true, false)}},
    }};
    return all;
}

using Choice = std::array<std::size_t, 4>;

/// Each step alone, and others at random.
std::vector<Choice> choices(std::mt19937& random) {
    constexpr int at_random = 40;
    std::vector<Choice> all;
    for (std::size_t group = 0; group < steps().size(); ++group) {
        for (std::size_t i = group == 0 ? 0 : 1; i < steps()[group].size(); ++i) {
            Choice alone{};
            alone[group] = i;
            all.push_back(alone);
        }
    }
    for (int i = 0; i < at_random; ++i) {
        Choice mixed{};
        for (std::size_t group = 0; group < steps().size(); ++group) {
            mixed[group] = random() % steps()[group].size();
        }
        all.push_back(mixed);
    }
    return all;
}

/// What a configuration says, without the places of its lines.
std::string meaning(const Result<Config>& config) {
    if (!config) return "refused: " + config.error().message;
    std::string told = config->node_name + " " + config->bind.text() + " " + config->fixed.dump();
    for (const service::Application& each : config->applications) {
        told += " " + each.name.text() + ":" + std::to_string(each.listen_port);
        for (const service::Domain& domain : each.domains) told += " " + domain.text();
    }
    for (const std::string& warning : config->warnings) told += "\n" + warning;
    return told;
}

TEST(SavedForms, all_mean_the_same) {
    const Environment environment{
        .host_name = "host1",
        .state_directory = "/var/lib/scrimplb",
        .read_directory = {},
        .read_keyring = [](const std::string&) { return wire::Keyring(); }};
    const std::string folder = SCRIMP_SOURCE_DIR;
    std::vector<std::string> samples{
        "{\n  \"provider\": \"dummy\",\n  \"state-dir\": \"/var/lib/k\xc3\xa4se\",\n  "
        "\"backend-config\": {\"applications\": [{\"name\": \"a//b\", \"listen-port\": \"443\",\n"
        "  \"application-port\": 8080, \"protocol\": \"http\", \"domains\": [\"a.example\"]}]}\n}"};
    for (const char* const name :
         {"examples/balancer.json", "examples/balancer-s3.json", "examples/private-nginx.json",
          "examples/private-haproxy.json", "examples/backend.json",
          "src/app/testdata/lb-dummy.json", "src/app/testdata/lb-s3.json",
          "src/app/testdata/backend-manual.json", "src/app/testdata/backend-s3.json"}) {
        const auto text = runtime::read_file(folder + "/" + name, config_bytes_max);
        ASSERT_TRUE(text && *text) << name;
        samples.push_back(**text);
    }
    std::mt19937 random(19);  // The same files in each run.
    int tried = 0;
    for (const std::string& sample : samples) {
        const std::string expected = meaning(parse_config(sample, "scrimp.json", environment));
        for (const Choice& choice : choices(random)) {
            std::string text = sample;
            std::string form;
            for (std::size_t group = 0; group < choice.size(); ++group) {
                const auto& [name, change] = steps()[group][choice[group]];
                // Letters of a code page and those of Unicode do not meet in one file.
                if (group == 3 && choice[3] > 1 && form.find("code page") != std::string::npos)
                    break;
                text = change(std::move(text));
                form += name + " ";
            }
            ASSERT_EQ(meaning(parse_config(text, "scrimp.json", environment)), expected)
                << form << "\n"
                << sample;
            ++tried;
        }
    }
    std::cout << "forms of files tried: " << tried << '\n';
    EXPECT_EQ(tried, 10 * (6 + 3 + 2 + 5 + 40));
}

}  // namespace
}  // namespace scrimp::app
