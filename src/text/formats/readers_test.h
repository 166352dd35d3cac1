// Helpers for the table tests of the YAML and TOML readers.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::formats_test {

struct Row {
    std::string text;
    /// The result as compact JSON, or the error message.
    std::string expected;
};

inline void expect_rows(Result<Json> (*parse)(const std::string&),
                        std::initializer_list<Row> rows) {
    for (const Row& row : rows) {
        const Result<Json> result = parse(row.text);
        EXPECT_EQ(result ? json_text(*result) : result.error().message, row.expected)
            << row.text.substr(0, 200);
    }
}

/// Repeats `pattern`, and replaces each @ with the number of the repetition.
inline std::string times(std::size_t count, std::string_view pattern) {
    std::string text;
    for (std::size_t number = 0; number < count; ++number) {
        for (const char each : pattern)
            text += each == '@' ? std::to_string(number) : std::string(1, each);
    }
    return text;
}

}  // namespace scrimp::formats_test
