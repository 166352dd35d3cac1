#include "service/folders/request_match.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "service/folders/pcre.h"

namespace scrimp::service {
namespace {

using TestPatterns = RequestTest::Patterns;

/// A larger test becomes unknown. This bounds the work that a file can cause.
constexpr std::size_t request_test_bytes_max = 24'000;

bool is_always(const TestPatterns& patterns) {
    return patterns.size() == 1 && patterns.front().empty();
}

std::size_t bytes_of_patterns(const TestPatterns& patterns) {
    std::size_t bytes = 0;
    for (const std::string& each : patterns) bytes += each.size();
    return bytes;
}

TestPatterns none_of_patterns(const TestPatterns& patterns) {
    if (is_always(patterns)) return {};
    return {patterns.empty() ? "" : fmt::format("(?!{})", fmt::join(patterns, "|"))};
}

TestPatterns either_of_patterns(TestPatterns a, const TestPatterns& b) {
    if (is_always(a) || is_always(b)) return {""};
    for (const std::string& each : b) {
        if (std::ranges::count(a, each) == 0) a.push_back(each);
    }
    return a;
}

/// The larger list stays a list, so that it can be divided among several of nginx's parameters.
TestPatterns both_of_patterns(TestPatterns a, TestPatterns b) {
    if (a.empty() || b.empty()) return {};
    if (a == b) return a;
    const bool is_reversed = a.size() > b.size();
    if (is_reversed) std::swap(a, b);
    const std::string all = a.size() == 1 ? a.front() : fmt::format("(?>{})", fmt::join(a, "|"));
    for (std::string& each : b) each.insert(is_reversed ? each.size() : 0, all);
    return b;
}

}  // namespace

std::string request_text(std::string_view url, std::string_view filename, std::string_view kind,
                         std::string_view request, std::string_view separator) {
    return fmt::format("{1}{0}{2}{0}{3}{0}{4} HTTP/1.1", separator, url, filename, kind, request);
}

RequestTest::RequestTest(std::optional<bool> holds)
    : may_(holds == false ? 0 : 1), must_(holds == true ? 1 : 0) {}

RequestTest::RequestTest(RequestLine line, std::string_view pattern) {
    std::string test = "(?=";
    for (int i = 0; i < static_cast<int>(line); ++i) test += ".*\\n";
    may_ = must_ = {test.append(pattern).append(")")};
}

RequestTest::RequestTest(Patterns may, Patterns must)
    : may_(std::move(may)), must_(std::move(must)) {
    if (bytes_of_patterns(may_) > request_test_bytes_max) may_ = {""};
    if (bytes_of_patterns(must_) > request_test_bytes_max) must_.clear();
}

std::size_t RequestTest::bytes() const {
    return bytes_of_patterns(may_);
}

bool RequestTest::matches(std::string_view request) const {
    return std::ranges::any_of(may_, [request](const std::string& each) {
        return pcre_matches(std::string(request_test_start) + each, request) != false;
    });
}

RequestTest operator!(const RequestTest& test) {
    return {none_of_patterns(test.must_), none_of_patterns(test.may_)};
}

RequestTest operator&(const RequestTest& a, const RequestTest& b) {
    return {both_of_patterns(a.may_, b.may_), both_of_patterns(a.must_, b.must_)};
}

RequestTest operator|(const RequestTest& a, const RequestTest& b) {
    return {either_of_patterns(a.may_, b.may_), either_of_patterns(a.must_, b.must_)};
}

RequestTest choose(const RequestTest& condition, const RequestTest& then,
                   const RequestTest& otherwise) {
    if (then == otherwise) return then;
    if (then == RequestTest(true)) return otherwise | condition;
    return (otherwise & !condition) | (condition & then);
}

RequestTest line_matches(RequestLine line, std::string_view pattern, bool ignores_case,
                         std::string_view before) {
    const std::string skipped = pcre_literal(before);
    const auto search = pcre_within_line(pattern, before.empty() ? "^" : "(?<=^" + skipped + ")");
    if (!search) return RequestTest(std::nullopt);
    for (const char* const anything : {"", "^", ".*", "^.*", "^.*$", "(.*)", "^(.*)$", ".?"}) {
        if (pattern == anything) return RequestTest(true);
    }
    return {line, skipped + (ignores_case ? "(?i)" : "") + *search};
}

RequestTest name_matches(std::string_view pattern) {
    const auto search = pcre_within_line(pattern, "(?<=/)");
    return search ? RequestTest(RequestLine::Filename, "(?>.*/)" + *search)
                  : RequestTest(std::nullopt);
}

RequestTest is_url_within(std::string_view path) {
    if (path.ends_with('/')) path.remove_suffix(1);
    return path.empty() ? RequestTest(true)
                        : RequestTest(RequestLine::Url, pcre_literal(path) + "(?:/|$)");
}

RequestTest has_path_kind(std::string_view kinds) {
    return {RequestLine::Kind, fmt::format("[{}]", kinds)};
}

}  // namespace scrimp::service
