// Responses that stay open and send a line at a time: events, and the progress of a leave.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "admin/views/event_log.h"
#include "app/api/router.h"
#include "runtime/http/server.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

// The journal of recent log lines, and the clients that follow it. GET /v1/events returns what the
// journal has; GET /v1/events/follow goes on until the client disconnects.

/// A server-sent event stream gets an empty comment this often. A proxy in between closes a
/// connection after a minute of silence, and a write reveals a follower whose network is gone.
inline constexpr Duration event_silence_longest = std::chrono::seconds{15};

/// Each follower holds a connection permanently. The other half is left for short requests.
inline constexpr std::size_t event_followers_max = runtime::http_connections_max / 2;

/// Only one may exist at a time, since it is the log's only listener. The loop must not run on
/// after it is destroyed.
class Events {
  public:
    explicit Events(boost::asio::io_context& loop);
    ~Events();
    Events(const Events&) = delete;
    Events& operator=(const Events&) = delete;

    void add_pages(HttpRouter& router);
    [[nodiscard]] const admin::EventLog& journal() const { return journal_; }
    /// The lines logged after the event of this number, from level info up.
    [[nodiscard]] std::vector<std::string> told_since(std::uint64_t number) const;

  private:
    enum class Form : std::uint8_t { Text, Lines, ServerSent };
    struct Follower {
        std::shared_ptr<runtime::HttpReply> reply;
        Form form;
        bool wants_only_news = false;
    };

    void record(admin::Severity severity, std::string_view text, EventFields fields);
    void follow(const admin::Request& request, const std::shared_ptr<runtime::HttpReply>& reply);
    void send_event(const Follower& follower, admin::Event event);
    void send_keepalive();
    void forget_gone();

    admin::EventLog journal_;
    std::vector<Follower> followers_;
    runtime::DeadlineTimer keepalive_;
};

// Reports the progress of POST /v1/leave to the clients that sent it, until this node exits.

/// Time for the clients to receive the last line. Most run on this machine, and all wait for it.
inline constexpr Duration last_word_longest = std::chrono::seconds{1};

class LeaveProgress {
  public:
    explicit LeaveProgress(boost::asio::io_context& loop);

    void attend(std::shared_ptr<runtime::HttpReply> reply);
    void report(const std::string& sentence);
    /// Sets the outcome and the sentence that end() sends.
    void conclude(bool well, const std::string& sentence);
    /// Sends the last line. Calls `then` when every client has received it, or after
    /// last_word_longest.
    void end(std::function<void()> then);

  private:
    void check_progress();

    std::vector<AdminProgress> attending_;
    bool well_ = true;
    std::string conclusion_;
    std::function<void()> then_;
    Instant until_{};
    runtime::DeadlineTimer timer_;
};

}  // namespace scrimp::app
