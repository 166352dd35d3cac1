#include "runtime/drivers/health_driver.h"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include "base/machine.h"
#include "base/strings.h"
#include "runtime/host/command.h"
#include "runtime/host/log.h"
#include "runtime/host/socket_table.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/socket_address.h"
#include "runtime/loop/timer.h"
#include "service/application/conditions.h"
#include "service/health/check.h"
#include "service/health/fastcgi_check.h"
#include "service/health/visitor_request.h"
#include "text/text_format.h"
#include "wire/stream.h"

namespace scrimp::runtime {
namespace {

/// A shortage on this machine affects all checks again and again, so it is logged once a minute.
constexpr Duration between_warnings = std::chrono::minutes{1};
constexpr Duration port_proxy_longest = std::chrono::milliseconds{100};

using boost::asio::ip::tcp;
using boost::system::error_code;
using service::CheckOutcome;
namespace reason = service::reason;

CheckOutcome failed_check(std::string_view code, const std::string& words = "") {
    std::string text(code);
    if (!words.empty()) text += ": " + printable(words, service::reason_bytes_max);
    return {.well = false, .reason = text.substr(0, service::reason_bytes_max)};
}

/// "Target.ConnectionRefused: at 172.31.0.9:8080", "Target.ResponseCodeMismatch: 503 at …".
std::string with_place(const std::string& reason, const std::string& place) {
    const bool has_words = reason.find(':') != std::string::npos;
    return (reason + (has_words ? " at " : ": at ") + place).substr(0, service::reason_bytes_max);
}

CheckOutcome hindered_check(const std::string& words) {
    return {.well = false, .reason = words, .hindered = true};
}

bool is_local_shortage(const error_code& error) {
    return error.category() == boost::asio::error::get_system_category() &&
           runtime::is_shortage(error.value());
}

CheckOutcome failed_outcome(const error_code& error) {
    if (is_local_shortage(error)) return hindered_check(error.message());
    if (error == boost::asio::error::connection_refused) return failed_check(reason::refused);
    return failed_check(reason::unreachable, error.message());
}

error_code system_error_code(int number) {
    return {number, boost::asio::error::get_system_category()};
}

/// Whether the handshake of a connection has completed without an error.
bool is_established(int descriptor) {
    pollfd asked{.fd = descriptor, .events = POLLOUT, .revents = 0};
    return ::poll(&asked, 1, 0) == 1 && asked.revents == POLLOUT;
}

CheckOutcome outcome_of_tls(const service::Check& check,
                            const Result<CommandEnd, StartFault>& end) {
    if (!end && end.error().is_shortage) return hindered_check(end.error().message);
    if (!end) return failed_check(reason::command_failed, end.error().message);
    if (end->succeeded()) return service::judge_tls_check(check, end->output);
    if (end->fate == CommandEnd::Fate::TimedOut) return failed_check(reason::timeout);
    const bool is_told = end->fate == CommandEnd::Fate::Exited && !end->output.empty();
    if (is_told && end->output.starts_with(reason::untrusted))
        return failed_check(reason::untrusted, std::string(service::words_of_reason(end->output)));
    return is_told ? failed_check(reason::code_mismatch, end->output)
                   : failed_check(reason::command_failed, end->fate_text());
}

/// The command's output is left out of the reason, which all members can read: it may contain
/// secrets.
CheckOutcome failed_outcome(const Result<CommandEnd, StartFault>& end) {
    if (!end && end.error().is_shortage) return hindered_check(end.error().message);
    if (!end) return failed_check(reason::command_failed, end.error().message);
    if (end->succeeded()) return {.well = true};
    if (end->fate == CommandEnd::Fate::TimedOut) return failed_check(reason::timeout);
    return failed_check(reason::command_failed, end->fate_text());
}

/// php-fpm's socket usually allows only the proxy's user to connect. It then passes if it exists.
CheckOutcome outcome_of_socket(const std::string& path) {
    const bool is_forbidden = ::access(path.c_str(), W_OK) != 0 && errno == EACCES;
    return is_forbidden || has_unix_listener(path) ? CheckOutcome{.well = true}
                                                   : failed_check(reason::refused);
}

/// Discards the rest of a response for a moment, so that the application logs no broken connection.
struct BodyDrain {
    static constexpr std::size_t bytes_max = std::size_t{1} << 20;

    static void start(tcp::socket socket) {
        const auto drain = std::make_shared<BodyDrain>(std::move(socket));
        drain->timeout.async_wait([weak = std::weak_ptr(drain)](error_code ignored) {
            if (const auto running = weak.lock()) running->socket.close(ignored);
        });
        read(drain, 0);
    }
    static void read(const std::shared_ptr<BodyDrain>& drain, std::size_t total) {
        drain->socket.async_read_some(boost::asio::buffer(drain->chunk),
                                      [drain, total](const error_code& error, std::size_t bytes) {
                                          if (!error && total < bytes_max)
                                              read(drain, total + bytes);
                                      });
    }
    explicit BodyDrain(tcp::socket open)
        : socket(std::move(open)), timeout(socket.get_executor(), std::chrono::seconds{1}) {}

    tcp::socket socket;
    boost::asio::steady_timer timeout;
    std::array<char, 16384> chunk{};
};

}  // namespace

HealthDriver::HealthDriver(boost::asio::io_context& loop, service::Health& health, Changed changed)
    : loop_(loop), health_(health), changed_(std::move(changed)), timer_(loop, [this](Instant now) {
          health_.handle_deadline(now);
          run_actions();
      }) {}

void HealthDriver::call(const std::function<void(Instant now, service::Health&)>& what) {
    what(now(), health_);
    run_actions();
}

void HealthDriver::stop() {
    running_ = false;
    runs_.clear();
    timer_.arm(never);
}

void HealthDriver::run_actions() {
    if (pumping_) return;  // A callback has called the driver again: the outer loop below goes on.
    pumping_ = true;
    while (const std::optional<service::HealthAction> action = health_.poll_action()) {
        std::visit(
            Overloaded{[this](const service::RunCheck& run) {
                           if (running_) perform(run);
                       },
                       [this](const service::StopCheck& stop) { runs_.erase(stop.id); },
                       [this](const service::ConditionChanged& change) { changed_(change); }},
            *action);
    }
    pumping_ = false;
    if (running_) timer_.arm(health_.next_deadline());
}

void HealthDriver::perform(const service::RunCheck& run) {
    Endpoint to = run.check.address.value_or(local_);
    to.port = run.check.port;
    const bool is_told = run.check.kind != service::CheckKind::Exec && !run.check.address &&
                         run.check.php_fpm.empty() && local_.ip != announced_.ip;
    runs_[run.id] = std::make_unique<CheckRun>(
        loop_, run.check, to,
        [this, id = run.id, application = run.application,
         place = is_told ? to.text() : ""](service::CheckOutcome outcome) {
            const auto ended = runs_.extract(id);
            if (outcome.hindered) warn(application, outcome.reason);
            const bool says_where = outcome.reason == service::reason::only_local;
            if (!outcome.well && !outcome.hindered && !says_where && !place.empty()) {
                outcome.reason = with_place(outcome.reason, place);
            }
            if (outcome.well && passed_) {
                for (const std::string& each : health_.applications_of(id)) passed_(each, outcome);
            }
            health_.handle_outcome(now(), id, outcome);
            run_actions();
        });
}

void HealthDriver::warn(const std::string& application, const std::string& hindrance) {
    ++unwarned_;
    if (now() < warn_at_) return;
    warn_at_ = now() + between_warnings;
    log_warning("health: the check of '" + application + "' could not be made: " + hindrance +
                "; the application keeps its state" +
                (unwarned_ == 1 ? "" : " (" + counted(unwarned_, "such check") + " so far)"));
    unwarned_ = 0;
}

struct CheckRun::Asking : std::enable_shared_from_this<CheckRun::Asking> {
    Asking(boost::asio::io_context& context, service::Check given, Done then)
        : loop(context),
          check(std::move(given)),
          done(std::move(then)),
          socket(loop),
          patience(loop) {}

    void run_command();
    void ask_with_tls(const Endpoint& to);
    void connect(const Endpoint& to);
    void start_timeout();
    void post_connection(const error_code& error, const Endpoint& to);
    void await_connection(int descriptor, const Endpoint& to);
    void handle_connection(const error_code& error, const Endpoint& to);
    void handle_refused(const Endpoint& to);
    void try_loopback(const Endpoint& local);
    void send();
    void await_close();
    void judge();
    void read_more();
    void finish(CheckOutcome outcome);
    void abandon();

    boost::asio::io_context& loop;
    service::Check check;
    std::string loopback;   ///< See CheckOutcome.
    std::string tls_fault;  ///< Why there was no answer over TLS.
    Done done;
    tcp::socket socket;
    boost::asio::steady_timer patience;
    std::optional<Command> command;
    std::string request;
    std::string received;
    std::array<char, 2048> chunk;
};

CheckRun::CheckRun(boost::asio::io_context& loop, const service::Check& check, const Endpoint& to,
                   Done done)
    : asking_(std::make_shared<Asking>(loop, check, std::move(done))) {
    if (check.kind == service::CheckKind::Exec) {
        asking_->run_command();
    } else if (check.php_fpm.starts_with('/')) {
        boost::asio::post(loop, [asking = asking_] {
            if (asking->done) asking->finish(outcome_of_socket(asking->check.php_fpm));
        });
    } else if (check.tls) {
        asking_->ask_with_tls(to);
    } else {
        asking_->connect(to);
    }
}

CheckRun::~CheckRun() {
    asking_->abandon();
}

void CheckRun::Asking::run_command() {
    // Capturing `this` is safe: the callback runs from the loop, and never after abandon().
    command.emplace(loop, CommandSpec{.argv = check.command, .timeout = check.timeout},
                    [this](const auto& end) { finish(failed_outcome(end)); });
}

/// After a failure a connection by TCP tells whether anything listens. It does not come first,
/// since servers log a connection without a handshake.
void CheckRun::Asking::ask_with_tls(const Endpoint& to) {
    const CommandSpec spec{
        .argv = {std::string(service::tls_check_program), std::string(service::tls_check_argument)},
        .timeout = check.timeout,
        .input = service::tls_check_request(check, to)};
    command.emplace(loop, spec, [this, to](const auto& end) {
        const CheckOutcome outcome = outcome_of_tls(check, end);
        if (!end || end->succeeded() || outcome.reason == reason::timeout) return finish(outcome);
        tls_fault = outcome.reason;
        connect(to);
    });
}

/// On this machine the handshake completes within connect(). A TCP check then needs no timer and
/// no registration with the event loop, which together cost as much as the connection.
void CheckRun::Asking::connect(const Endpoint& to) {
    if (!check.tls) request = service::check_request(check, to);
    const tcp::endpoint peer = socket_endpoint<tcp>(to, false);
    const int descriptor =
        ::socket(peer.protocol().family(), SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    const bool has_begun =
        descriptor >= 0 &&
        (::connect(descriptor, peer.data(), static_cast<socklen_t>(peer.size())) == 0 ||
         errno == EINPROGRESS);
    const error_code error = has_begun ? error_code() : system_error_code(errno);
    const bool uses_connection = !request.empty() || check.of_container;
    if (has_begun && (uses_connection || !is_established(descriptor))) {
        return await_connection(descriptor, to);
    }
    if (descriptor >= 0) ::close(descriptor);
    if (error) start_timeout();  // A refused check continues at the loopback address.
    post_connection(error, to);
}

void CheckRun::Asking::start_timeout() {
    patience.expires_after(check.timeout);
    patience.async_wait([self = shared_from_this()](const error_code& error) {
        if (error) return;
        CheckOutcome outcome = failed_check(reason::timeout);
        error_code unconnected;
        std::ignore = self->socket.remote_endpoint(unconnected);
        outcome.is_unconnected = unconnected.failed();
        self->finish(outcome);
    });
}

/// Takes ownership of `descriptor`.
void CheckRun::Asking::await_connection(int descriptor, const Endpoint& to) {
    error_code unassigned;
    socket.assign(to.is_ipv4() ? tcp::v4() : tcp::v6(), descriptor, unassigned);
    if (unassigned) {
        ::close(descriptor);
        return post_connection(unassigned, to);
    }
    start_timeout();
    socket.async_wait(tcp::socket::wait_write,
                      [self = shared_from_this(), descriptor, to](const error_code& error) {
                          if (!self->done) return;
                          int number = 0;
                          socklen_t size = sizeof number;
                          if (::getsockopt(descriptor, SOL_SOCKET, SO_ERROR, &number, &size) != 0)
                              number = errno;
                          self->handle_connection(error ? error : system_error_code(number), to);
                      });
}

void CheckRun::Asking::post_connection(const error_code& error, const Endpoint& to) {
    boost::asio::post(loop, [self = shared_from_this(), error, to] {
        if (self->done) self->handle_connection(error, to);
    });
}

void CheckRun::Asking::handle_connection(const error_code& error, const Endpoint& to) {
    if (error == boost::asio::error::connection_refused) return handle_refused(to);
    if (error) return finish(failed_outcome(error));
    if (check.tls) return finish(CheckOutcome{.reason = tls_fault});
    send();
}

/// Many applications listen on 127.0.0.1 or ::1 only, unless they are told otherwise.
void CheckRun::Asking::handle_refused(const Endpoint& to) {
    const bool was_local = !loopback.empty() || (to == to.on_loopback() && !check.accepts_loopback);
    if (was_local || check.is_remote) return finish(failed_check(reason::refused));
    try_loopback(*parse_ip("127.0.0.1", to.port));
}

void CheckRun::Asking::try_loopback(const Endpoint& local) {
    const auto connected = [this, self = shared_from_this(), local](error_code error) {
        if (!done) return;
        if (error && local.is_ipv4()) return try_loopback(*parse_ip("::1", local.port));
        if (error) return finish(failed_check(reason::refused));
        if (!check.accepts_loopback) return finish({.reason = std::string(reason::only_local)});
        if (check.refuses_ipv6_loopback && !local.is_ipv4()) {
            return finish({.reason = std::string(reason::only_ipv6_local)});
        }
        loopback = local.ip_text();
        if (!check.tls) return send();
        socket.close(error);
        ask_with_tls(local);
    };
    error_code ignored;
    socket.close(ignored);
    socket.async_connect(socket_endpoint<tcp>(local, false), connected);
}

void CheckRun::Asking::send() {
    if (request.empty()) return check.of_container ? await_close() : judge();
    boost::asio::async_write(socket, boost::asio::buffer(request),
                             [self = shared_from_this()](const error_code& error, std::size_t) {
                                 if (!self->done) return;
                                 // The answer is read even if the write failed: the server may have
                                 // sent it before it closed.
                                 (void)error;
                                 self->read_more();
                             });
}

/// An engine's port proxy accepts before the container listens, and closes at once.
void CheckRun::Asking::await_close() {
    patience.expires_after(port_proxy_longest);
    patience.async_wait([self = shared_from_this()](const error_code& error) {
        if (!error && self->done) self->judge();
    });
    socket.async_read_some(boost::asio::buffer(chunk), [self = shared_from_this()](
                                                           const error_code& error, std::size_t) {
        if (self->done) error ? self->finish(failed_check(reason::refused)) : self->judge();
    });
}

void CheckRun::Asking::judge() {
    if (const auto outcome = service::judge_check_answer(check, received)) {
        if (check.keeps_head) BodyDrain::start(std::move(socket));
        return finish(*outcome);
    }
    read_more();
}

void CheckRun::Asking::read_more() {
    socket.async_read_some(
        boost::asio::buffer(chunk),
        [self = shared_from_this()](const error_code& error, std::size_t bytes) {
            if (!self->done) return;
            if (is_local_shortage(error)) return self->finish(failed_outcome(error));
            // See await_close() for the port proxy.
            if (error && self->check.of_container && self->received.empty())
                return self->finish(failed_check(reason::refused));
            if (error) {
                return self->finish(failed_check(reason::code_mismatch,
                                                 std::string(service::closed_without_response)));
            }
            self->received.append(self->chunk.data(), bytes);
            self->received.resize(std::min(self->received.size(), service::check_answer_bytes_max));
            self->judge();
        });
}

void CheckRun::Asking::finish(CheckOutcome outcome) {
    // The callback may destroy the CheckRun.
    const auto self = shared_from_this();
    const Done call = std::exchange(done, nullptr);
    abandon();
    outcome.loopback = loopback;
    if (!check.php_fpm.empty() && outcome.reason == reason::refused)
        outcome =
            failed_check(reason::refused, std::string(service::php_fpm_is_stopped) + check.php_fpm);
    if (call) call(outcome);
}

void CheckRun::Asking::abandon() {
    done = nullptr;
    command.reset();
    patience.cancel();
    error_code ignored;
    socket.close(ignored);
}

using boost::asio::ip::tcp;
using boost::system::error_code;

namespace {

class Question : public std::enable_shared_from_this<Question> {
  public:
    Question(boost::asio::io_context& loop, const wire::Envelope& envelope,
             std::function<void(Result<void>)> done)
        : envelope_(envelope),
          reader_(envelope_, wire::Direction::FromAcceptor),
          socket_(loop),
          patience_(loop),
          done_(std::move(done)) {}

    void begin(const Endpoint& peer, Duration longest) {
        patience_.expires_after(longest);
        patience_.async_wait([self = shared_from_this()](const error_code& error) {
            if (error) return;
            self->end(fail(self->connected_ ? "no answer in time" : "no connection in time"));
        });
        socket_.async_connect(socket_endpoint<tcp>(peer, false),
                              [self = shared_from_this()](const error_code& error) {
                                  if (error) return self->end(fail(error.message()));
                                  self->connected_ = true;
                                  self->ask();
                              });
    }

  private:
    void ask() {
        // An empty node name addresses any member, since its name is not known.
        ping_ = wire::encode_stream(wire::Ping{.seq_no = 1, .node = "", .source = {}}, envelope_,
                                    wire::Direction::FromDialer, kernel_nonces());
        boost::asio::async_write(socket_, boost::asio::buffer(ping_),
                                 [self = shared_from_this()](const error_code& error, std::size_t) {
                                     if (error) return self->end(fail(error.message()));
                                     self->read();
                                 });
    }
    void read() {
        socket_.async_read_some(
            boost::asio::buffer(chunk_),
            [self = shared_from_this()](const error_code& error, std::size_t bytes) {
                if (error) return self->end(fail("hung up: it is no member of this cluster"));
                self->take(ByteView(self->chunk_).first(bytes));
            });
    }
    void take(ByteView bytes) {
        switch (reader_.feed(bytes)) {
            case wire::StreamReader::Status::NeedsMore:
                return read();
            case wire::StreamReader::Status::Refused:
                return end(fail("its answer cannot be read: " + reader_.refusal().detail));
            case wire::StreamReader::Status::Complete:
                break;
        }
        const bool lives = std::holds_alternative<wire::Ack>(reader_.take());
        end(lives ? Result<void>() : fail("it answers, but is not a cluster member"));
    }
    void end(const Result<void>& outcome) {
        error_code ignored;
        socket_.close(ignored);
        patience_.cancel();
        if (const auto done = std::exchange(done_, nullptr)) done(outcome);
    }

    const wire::Envelope envelope_;
    wire::StreamReader reader_;
    tcp::socket socket_;
    boost::asio::steady_timer patience_;
    std::function<void(Result<void>)> done_;
    Bytes ping_;
    bool connected_ = false;
    std::array<std::byte, 512> chunk_{};  ///< An ack takes some 20 bytes, encrypted some 60.
};

}  // namespace

void ask_member(boost::asio::io_context& loop, const Endpoint& peer, const wire::Envelope& envelope,
                Duration longest, std::function<void(Result<void>)> done) {
    std::make_shared<Question>(loop, envelope, std::move(done))->begin(peer, longest);
}

}  // namespace scrimp::runtime
