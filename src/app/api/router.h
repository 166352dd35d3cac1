// Routes HTTP requests from operators to their handlers, by method and path.
//
// Each part of the node registers its own routes; openapi.json describes them. Requests from
// foreign web pages are refused first (admin/http/authorization.h). Each action (POST) is logged
// with the user who sent it, or over TCP with the address.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/http/http.h"
#include "admin/http/index.h"
#include "app/config/fields.h"
#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "runtime/host/file_thread.h"
#include "runtime/http/server.h"

namespace scrimp::app {

/// Counts the answers by HTTP status, for GET /metrics. Many 401 in a row mean that somebody is
/// guessing the token.
class AnswerCounts {
  public:
    using ByStatus = std::map<int, std::uint64_t>;

    /// Wraps a reply so that its answer is counted when it is sent.
    [[nodiscard]] std::shared_ptr<runtime::HttpReply> watch(
        std::shared_ptr<runtime::HttpReply> reply) const;
    [[nodiscard]] const ByStatus& by_status() const { return *counts_; }

  private:
    /// Shared with replies that are still open. Status 200 is always present, with 0 at first.
    std::shared_ptr<ByStatus> counts_ = std::make_shared<ByStatus>(ByStatus{{200, 0}});
};

struct AdminToken;

/// The loop must not run on after the router is destroyed.
class HttpRouter {
  public:
    /// Answers at once.
    using Page = std::function<admin::Response(const admin::Request&)>;
    /// Answers now or later, in one piece or line by line.
    using Action =
        std::function<void(const admin::Request&, const std::shared_ptr<runtime::HttpReply>&)>;

    explicit HttpRouter(boost::asio::io_context& loop) : loop_(loop) {}

    [[nodiscard]] boost::asio::io_context& loop() { return loop_; }
    /// Adds a page whose answers have an entity tag. A client that sends the tag of its latest
    /// answer does not get the same answer again.
    void get(const std::string& path, Page page);
    /// Adds a page that takes time to answer. Its answers have no entity tag.
    void get_later(const std::string& path, Action action);
    /// `state` is the get() page that shows what the action changes. A request whose If-Match has
    /// the tag of an older answer of that page is refused.
    void post(const std::string& path, Action action, std::string state = {});

    /// Listens on a Unix socket at `path`; an empty path means none. If the socket cannot be made,
    /// a warning is logged and the node works without it.
    void open(const std::string& path);
    /// Listens on TCP at `where`. Requests need the token in the file at `token_path`; see
    /// obtain_admin_token().
    void open(const Endpoint& where, const std::string& token_path);
    /// Reads the token file again by `files`, then calls `then`, perhaps before this returns. If
    /// that fails, the present token stays valid.
    void reread_token(runtime::FileThread& files, std::function<void()> then);
    void close() {
        socket_.reset();
        tcp_.reset();
    }

    /// Every registered route, sorted by path.
    [[nodiscard]] std::vector<admin::ServedRoute> routes() const;
    [[nodiscard]] const AnswerCounts::ByStatus& answers() const { return counts_.by_status(); }

  private:
    struct Handlers {
        Page page;  ///< A path has either this or `get`.
        Action get;
        Action post;
        std::string state;  ///< See post().
    };

    void handle(const admin::Request& request, const std::shared_ptr<runtime::HttpReply>& reply);
    [[nodiscard]] bool is_as_read(const admin::Request& request, const std::string& state) const;
    void take(AdminToken&& token);

    boost::asio::io_context& loop_;
    std::map<std::string, Handlers> pages_;
    AnswerCounts counts_;
    std::unique_ptr<runtime::HttpServer> socket_;
    std::string token_path_;
    Secret token_;
    std::unique_ptr<runtime::HttpServer> tcp_;
};

/// Runs one step of a GET request. Such a request changes nothing, so an exception is logged and
/// results in status 500, and the node continues.
void run_read_only(runtime::HttpReply& reply, const std::function<void()>& step);

/// Wraps the callback in which a GET request continues after a wait. The router itself runs the
/// first step with run_read_only().
template <class Step>
[[nodiscard]] auto read_only_step(std::shared_ptr<runtime::HttpReply> reply, Step step) {
    return [reply = std::move(reply), step = std::move(step)](const auto&... results) {
        run_read_only(*reply, [&] { step(results...); });
    };
}

/// Answers a long action line by line, each line a JSON object. Progress lines have `progress`. The
/// last line has `done`, which is true after success, and `detail`. Create it before the action
/// waits, because the command line allows only ten seconds until a response begins.
class AdminProgress {
  public:
    explicit AdminProgress(std::shared_ptr<runtime::HttpReply> reply);
    /// Sends a sentence about what the action is waiting for.
    void report(const std::string& sentence);
    /// `code` identifies the problem that made the action fail, if there is one.
    void finish(bool well, const std::string& detail, const std::string& awaited = "",
                const std::string& code = "");
    /// Whether the client has disconnected.
    [[nodiscard]] bool gone() const { return reply_->gone(); }

  private:
    std::shared_ptr<runtime::HttpReply> reply_;
};

// The body of an action: a small JSON object, parsed as strictly as a configuration file.

/// Enough for some names, reasons and flags.
inline constexpr std::size_t admin_body_bytes_max = 4096;

/// `read` takes the keys that the action knows; any other key is refused. An empty body counts as
/// an empty object. The error has one line for each mistake, with its key.
[[nodiscard]] Result<void> read_body(const std::string& body,
                                     const std::function<void(Fields&)>& read,
                                     std::size_t bytes_max = admin_body_bytes_max);

// The token that requests over TCP need, and its file.
//
// Any user who may read the file may send requests. We create it with mode 0600; mode 0640 also
// admits the group that may open the admin socket. To replace the token, remove the file and reload
// the node.

struct AdminToken {
    Secret secret;
    bool is_new = false;  ///< There was no file.
};

/// Reads the token from the file at `path`. If there is no file, it makes one with a random token.
/// Fails if other users than owner and group may read or write the file, or if it has no valid
/// token. The error is one sentence with the path and never quotes the token.
[[nodiscard]] Result<AdminToken> obtain_admin_token(const std::string& path);

}  // namespace scrimp::app
