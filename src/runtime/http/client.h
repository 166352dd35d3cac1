// HTTP clients: one for the event loop, one that blocks, and their parser of responses.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <boost/asio/io_context.hpp>

#include "base/endpoint.h"
#include "base/result.h"
#include "base/time.h"

namespace scrimp::runtime {

// Parses an HTTP response incrementally, with Boost.Beast.

class HttpAnswerReader {
  public:
    /// Refuses an answer once body() holds, or the header announces, more than `body_bytes_max`.
    explicit HttpAnswerReader(std::size_t body_bytes_max);
    ~HttpAnswerReader();

    /// The error is a sentence without the server's name: "the answer is not HTTP".
    [[nodiscard]] Result<void> take(std::string_view bytes);
    /// To be called when the connection has ended. Fails if the response is incomplete.
    [[nodiscard]] Result<void> end();

    [[nodiscard]] bool has_head() const;
    /// Whether the response is complete. One without a length is complete when the connection ends.
    [[nodiscard]] bool is_whole() const;

    /// The following need has_head().
    [[nodiscard]] int status() const;
    [[nodiscard]] bool has_length() const;
    /// The value of a header; empty if there is none. The case of `name` does not matter.
    [[nodiscard]] std::string_view header(std::string_view name) const;
    /// The part of the body received so far. The caller may remove what it has processed.
    [[nodiscard]] std::string& body();

  private:
    struct State;
    std::unique_ptr<State> state_;
};

// One HTTP GET with limits on time and size, to ask the proxy on this machine which configuration
// it serves. It uses HTTP/1.0, so there are no chunks and no keep-alive. There is no name
// resolution, no TLS and no redirect.

/// The limit for the body; a larger one is an error.
inline constexpr std::size_t http_response_bytes_max = std::size_t{64} * 1024;

class HttpGet {
  public:
    /// Receives the body of a 200. Any other status is an error that names it.
    using Done = std::function<void(Result<std::string>)>;

    /// `path` is sent unchanged. `done` is called once, from the loop, within `timeout`, and may
    /// destroy the HttpGet.
    HttpGet(boost::asio::io_context& loop, const Endpoint& server, const std::string& path,
            Duration timeout, Done done);
    /// Cancels the request; `done` is not called any more.
    ~HttpGet();
    HttpGet(const HttpGet&) = delete;
    HttpGet& operator=(const HttpGet&) = delete;

  private:
    struct Exchange;
    std::shared_ptr<Exchange> exchange_;
};

// Sends a request to the admin socket and blocks until the response is there; the command line uses
// it.

struct AdminAnswer {
    int status = 0;
    bool degraded = false;
    bool by_lines = true;  ///< Whether the response had no length: it was sent line by line, as
                           ///< events occurred.
    std::string content_type{};
    std::string body{};
};

/// A larger response is an error. This is twice the limit of a node's unsent bytes.
inline constexpr std::size_t admin_answer_bytes_max = std::size_t{64} * 1024 * 1024;

/// `method` is "GET" or "POST", `target` a path with query. `line` receives each line of a response
/// without a length as it arrives, for as long as that takes. Any other response must arrive within
/// ten seconds. Fails, in a sentence that names the socket, if there is no valid HTTP response.
[[nodiscard]] Result<AdminAnswer> ask_admin(const std::string& socket, std::string_view method,
                                            const std::string& target, const std::string& body,
                                            const std::function<void(std::string_view)>& line);

}  // namespace scrimp::runtime
