#include "helpers/aws_profile.h"

#include <algorithm>
#include <array>
#include <sstream>

#include <boost/property_tree/ini_parser.hpp>

#include "base/lines.h"
#include "base/strings.h"
#include "text/edited_text.h"

namespace scrimp::helpers {
namespace {

/// AWS extends INI in two ways. A colon may replace the equals sign. A key without a value, such as
/// "s3 =", may have indented settings, which we do not need, so their lines become empty.
std::string plain_ini(std::string_view text) {
    std::string plain;
    std::size_t parent_indent = std::string::npos;
    while (!text.empty()) {
        std::string line(take_line(text));
        const std::size_t indent = line.find_first_not_of(white_space);
        if (indent != std::string::npos && indent <= parent_indent) {
            const bool is_setting = line.find_first_of("[#;") != indent;
            const std::size_t sign = is_setting ? line.find_first_of("=:") : std::string::npos;
            if (sign != std::string::npos) line[sign] = '=';
            parent_indent = sign == line.find_last_not_of(white_space) ? indent : std::string::npos;
            plain += line;
        }
        plain += '\n';
    }
    return plain;
}

/// A value of AWS contains no spaces, so a comment may follow it.
std::string_view without_comment(std::string_view value) {
    for (const char* const mark : {" #", " ;", "\t#", "\t;"})
        value = value.substr(0, value.find(mark));
    return without_outer_space(value);
}

}  // namespace

Result<AwsProfiles> parse_aws_profiles(std::string_view text, AwsFile file) {
    boost::property_tree::ptree sections;
    try {
        std::istringstream input(plain_ini(text));
        boost::property_tree::read_ini(input, sections);
    } catch (const boost::property_tree::ini_parser_error& error) {
        return fail("line " + std::to_string(error.line()) + ": invalid INI: " + error.message());
    }
    AwsProfiles profiles;
    for (const auto& [section, keys] : sections) {
        if (keys.empty()) return fail("a key precedes the first section; add the line [default]");
        std::string_view name = section;
        const bool is_preferred = skip(name, "profile ") == (file == AwsFile::Config);
        const auto [profile, is_new] =
            profiles.try_emplace(std::string(without_quotes(trimmed(name))));
        if (!is_new && !is_preferred) continue;
        profile->second.clear();
        for (const auto& [key, value] : keys)
            profile->second[lower(key)] = without_quotes(without_comment(value.data()));
    }
    return profiles;
}

std::string_view without_quotes(std::string_view text) {
    constexpr std::array<std::string_view, 8> marks = {"\"",     "'",      "`",      "\u201c",
                                                       "\u201d", "\u201e", "\u2018", "\u2019"};
    const auto first =
        std::ranges::find_if(marks, [&](std::string_view mark) { return text.starts_with(mark); });
    const auto last =
        std::ranges::find_if(marks, [&](std::string_view mark) { return text.ends_with(mark); });
    if (first == marks.end() || last == marks.end()) return text;
    if (text.size() < first->size() + last->size()) return text;
    return text.substr(first->size(), text.size() - first->size() - last->size());
}

}  // namespace scrimp::helpers
