// Tests of a request, as regular expressions that the proxy can run.
//
// The proxy describes a request in four lines (request_text()). A test consists of lookaheads at
// the start of that text, so tests are combined by joining their patterns.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace scrimp::service {

/// What a request's path refers to.
namespace path_kind {
inline constexpr std::string_view file = "f";
inline constexpr std::string_view script_with_path = "p";
inline constexpr std::string_view indirect = "i";  ///< A file that is served for another URL.
inline constexpr std::string_view directory = "d";
inline constexpr std::string_view missing = "n";
}  // namespace path_kind

enum class RequestLine : std::uint8_t {
    Url,       ///< The decoded path, with the site's prefix.
    Filename,  ///< The absolute path, up to its first segment that is not a directory.
    Kind,      ///< One of path_kind.
    Request,   ///< Such as "GET /about HTTP/1.1".
};

/// `separator` is a line break, or its escape in the proxy's syntax.
[[nodiscard]] std::string request_text(std::string_view url, std::string_view filename,
                                       std::string_view kind, std::string_view request,
                                       std::string_view separator = "\n");

/// Must precede the pattern of a test.
inline constexpr std::string_view request_test_start = "\\A(?m)";

/// A test may depend on something that we cannot evaluate. It therefore has two sets of requests:
/// those for which it may hold, and those for which it certainly holds.
class RequestTest {
  public:
    /// Holds if one of the patterns matches. An empty pattern matches every request.
    using Patterns = std::vector<std::string>;

    /// Holds for all requests or for none. Without a value, the result is unknown.
    explicit RequestTest(std::optional<bool> holds = false);
    /// `pattern` is matched at the start of the line, and must not match a line break.
    RequestTest(RequestLine line, std::string_view pattern);

    [[nodiscard]] const Patterns& patterns() const { return may_; }
    [[nodiscard]] std::size_t bytes() const;
    [[nodiscard]] bool is_never() const { return may_.empty(); }
    [[nodiscard]] bool may_always_hold() const { return may_ == Patterns{""}; }
    [[nodiscard]] bool is_exact() const { return may_ == must_; }
    /// Returns the test without the requests for which the result is unknown.
    [[nodiscard]] RequestTest certain() const { return {must_, must_}; }
    /// Returns true if the test may hold for this request_text().
    [[nodiscard]] bool matches(std::string_view request) const;

    friend RequestTest operator!(const RequestTest& test);
    friend RequestTest operator&(const RequestTest& a, const RequestTest& b);
    friend RequestTest operator|(const RequestTest& a, const RequestTest& b);
    friend bool operator==(const RequestTest&, const RequestTest&) = default;

  private:
    RequestTest(Patterns may, Patterns must);

    Patterns may_;
    Patterns must_;
};

/// Returns `then` where `condition` holds, and `otherwise` elsewhere.
[[nodiscard]] RequestTest choose(const RequestTest& condition, const RequestTest& then,
                                 const RequestTest& otherwise);

/// Searches a line for one of Apache's patterns. If `before` is set, the line must begin with it,
/// and the pattern sees only the rest.
[[nodiscard]] RequestTest line_matches(RequestLine line, std::string_view pattern,
                                       bool ignores_case = false, std::string_view before = "");
/// Searches the last segment of the file name.
[[nodiscard]] RequestTest name_matches(std::string_view pattern);
/// Holds for the URL path, and for all paths below it.
[[nodiscard]] RequestTest is_url_within(std::string_view path);
/// `kinds` has one or more of path_kind.
[[nodiscard]] RequestTest has_path_kind(std::string_view kinds);

}  // namespace scrimp::service
