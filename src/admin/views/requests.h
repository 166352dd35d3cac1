// The requests in the proxy's access log: GET /v1/requests and `scrimplb logs SITE`.
//
// Visitors choose much of each line, so every text is made printable ASCII as it is read.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

inline constexpr std::size_t listed_requests_max = 1000;
/// Longer texts of a request are cut.
inline constexpr std::size_t logged_chars_max = 300;

struct LoggedRequest {
    std::int64_t at_ms = 0;  ///< Unix time.
    std::string visitor{};
    std::string method{};
    std::string host{};  ///< In lower case, without a port.
    std::string uri{};
    int status = 0;
    std::string application{};
    std::string backend{};  ///< The last that was tried; empty: none.
    std::int64_t duration_ms = 0;
    std::string cause{};  ///< Of a failure.

    [[nodiscard]] bool has_failed() const { return status >= 500; }
};

struct RequestQuery {
    std::string site{};  ///< A domain, a URL, an application or a visitor; empty: all.
    bool failures_only = false;
    std::size_t lines = 20;
    std::string after{};    ///< RequestList::position of an earlier answer.
    std::string visitor{};  ///< IP addresses or networks, with commas; empty: all.
    std::string status{};   ///< Such as "403,404" or "4xx"; empty: all.
};
void visit_fields(StructFields& json, RequestQuery& query);
/// The error begins with the name of the invalid filter.
[[nodiscard]] Result<void> check_filters(const RequestQuery& query);

struct RequestList {
    std::vector<LoggedRequest> requests{};  ///< The oldest first.
    std::string position{};
    std::string fault{};  ///< Why the log cannot be read, with the remedy.
    /// The Unix time of the log's oldest request, if the search has reached it. Otherwise zero.
    std::int64_t begins_at_ms = 0;
};
void visit_fields(StructFields& json, RequestList& list);
/// Returns what a reader must know if the list is empty, or does not reach back to `since`, which
/// is a Unix time or zero. Otherwise the result is empty.
[[nodiscard]] std::string coverage_note(const RequestList& list, std::int64_t since);

/// A line of JSON that may have any bytes in its texts; null if it is none.
[[nodiscard]] Json parse_log_line(std::string_view line);
/// The line's member `termination`, if it has one, is the `cause`.
[[nodiscard]] std::optional<LoggedRequest> read_request(const Json& line);

class RequestFilter {
  public:
    /// The query must have passed check_filters().
    explicit RequestFilter(const RequestQuery& query);
    /// The request in a line of the log, if the query asks for it.
    [[nodiscard]] std::optional<LoggedRequest> operator()(std::string_view line) const;

  private:
    std::string name_;
    std::string path_;  ///< Without a final slash.
    bool failures_only_;
    std::vector<Network> named_visitors_;  ///< Set if the query's site is an address.
    std::vector<Network> visitors_;
    std::vector<std::string> status_prefixes_;  ///< The digits with which the status may begin.
};

/// "203.0.113.9 503 10.0.0.6:8080 2 ms GET shop.example/cart (CAUSE)".
[[nodiscard]] std::string request_text(const LoggedRequest& request);
/// A line for each, with its time.
[[nodiscard]] std::string requests_text(const RequestList& list);
[[nodiscard]] std::string requests_json(const RequestList& list);

}  // namespace scrimp::admin
