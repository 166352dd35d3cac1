// Sends calls to members and answers theirs (service/queries/calls.h). A call to this node itself
// goes through the event loop. Nothing is sent to members that run other programs, such as Serf:
// they log an error for each message that they do not know.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>

#include <boost/asio/io_context.hpp>

#include "runtime/loop/timer.h"
#include "service/queries/calls.h"
#include "swim/types.h"

namespace scrimp::runtime {

inline constexpr Duration call_longest = std::chrono::seconds{2};

/// A positive number of 52 random bits, which JSON holds exactly.
[[nodiscard]] std::int64_t random_call_number();

/// The loop must not run on after this object is destroyed.
class PeerCalls {
  public:
    /// A message that cannot be sent is lost.
    using Send = std::function<void(const std::string& member, ByteView payload)>;
    using Reply = std::function<void(Json body)>;
    /// `from` is a claim. The handler may reply later, or never.
    using Handler = std::function<void(const std::string& from, const Json& body, Reply reply)>;
    /// Null: the member did not answer in time.
    using Done = std::function<void(const Json* body)>;
    using Each = std::function<void(const std::string& member, const Json* body)>;

    PeerCalls(boost::asio::io_context& loop, std::string self, Send send);

    [[nodiscard]] const std::string& self() const { return self_; }
    /// The other living members that run Scrimp LB.
    [[nodiscard]] const std::set<std::string>& members() const { return members_; }
    void serve(const std::string& topic, Handler handler) { handlers_[topic] = std::move(handler); }
    /// `done` is called once, from the loop. Without it, no answer is asked for.
    void call(const std::string& member, const std::string& topic, Json body, Done done = nullptr,
              Duration longest = call_longest);
    /// Calls each member with its body. `each` is called like the `done` of call(), and `done`
    /// after the last of them; at once if there is no member.
    void call_all(const std::map<std::string, Json>& bodies, const std::string& topic,
                  const Each& each, const std::function<void()>& done,
                  Duration longest = call_longest);
    void handle_call(const service::PeerCall& call);
    void handle_event(const swim::MemberEvent& event);

  private:
    struct Open {
        std::string member;
        Instant until;
        Done done;
    };

    void send(const std::string& member, service::PeerCall call);
    void give_up(Instant now);

    boost::asio::io_context& loop_;
    std::string self_;
    Send send_;
    std::set<std::string> members_;
    std::map<std::string, Handler> handlers_;
    std::map<std::int64_t, Open> open_;
    DeadlineTimer timer_;
};

}  // namespace scrimp::runtime
