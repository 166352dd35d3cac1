#include "runtime/http/client.h"

#include <array>
#include <cerrno>
#include <system_error>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>

#include "base/ascii.h"
#include "runtime/host/unix_stream.h"
#include "runtime/loop/socket_address.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {
namespace {

namespace http = boost::beast::http;
using boost::system::error_code;

constexpr std::uint32_t head_bytes_max = 16 * 1024;

Error refusal_of(const error_code& error, bool has_head) {
    if (error == http::error::header_limit) return {"the answer is too large"};
    return {has_head ? "the answer was cut off" : "the answer is not HTTP"};
}

}  // namespace

struct HttpAnswerReader::State {
    explicit State(std::size_t bytes_max) : body_bytes_max(bytes_max) {}

    [[nodiscard]] bool is_too_large() {
        return parser.is_header_done() && (parser.get().body().size() > body_bytes_max ||
                                           parser.content_length().value_or(0) > body_bytes_max);
    }

    std::size_t body_bytes_max;
    http::response_parser<http::string_body> parser;
    std::string pending;  ///< Received but not parsed yet.
};

HttpAnswerReader::HttpAnswerReader(std::size_t body_bytes_max)
    : state_(std::make_unique<State>(body_bytes_max)) {
    state_->parser.header_limit(head_bytes_max);
    // Beast counts all that ever came. An answer that comes line by line may go on for days.
    state_->parser.body_limit(boost::none);
    // The header alone at first: Beast reserves the length that it announces.
    state_->parser.eager(false);
}

HttpAnswerReader::~HttpAnswerReader() = default;

Result<void> HttpAnswerReader::take(std::string_view bytes) {
    State& state = *state_;
    state.pending += bytes;
    while (!state.pending.empty() && !is_whole()) {
        error_code error;
        const std::size_t taken = state.parser.put(
            boost::asio::const_buffer(state.pending.data(), state.pending.size()), error);
        state.pending.erase(0, taken);
        if (error == http::error::need_more) break;
        if (error) return tl::unexpected(refusal_of(error, has_head()));
        if (state.is_too_large()) return fail("the answer is too large");
        // Beast 1.81 aborts on some bodies in chunks. Requests by HTTP/1.0 get none.
        if (has_head() && state.parser.chunked()) return fail("the answer comes in chunks");
    }
    if (state.is_too_large()) return fail("the answer is too large");
    return {};
}

Result<void> HttpAnswerReader::end() {
    if (is_whole()) return {};
    error_code error;
    if (has_head()) state_->parser.put_eof(error);
    if (!has_head() || error) return tl::unexpected(refusal_of(error, has_head()));
    return {};
}

bool HttpAnswerReader::has_head() const {
    return state_->parser.is_header_done();
}

bool HttpAnswerReader::is_whole() const {
    return state_->parser.is_done();
}

int HttpAnswerReader::status() const {
    return static_cast<int>(state_->parser.get().result_int());
}

bool HttpAnswerReader::has_length() const {
    return state_->parser.content_length().has_value();
}

std::string_view HttpAnswerReader::header(std::string_view name) const {
    const auto value = state_->parser.get()[{name.data(), name.size()}];
    return {value.data(), value.size()};
}

std::string& HttpAnswerReader::body() {
    return state_->parser.get().body();
}

using boost::asio::ip::tcp;
using boost::system::error_code;

struct HttpGet::Exchange : std::enable_shared_from_this<HttpGet::Exchange> {
    explicit Exchange(boost::asio::io_context& loop) : socket(loop), patience(loop) {}

    void start(const Endpoint& server, const std::string& path, Duration timeout);
    void send();
    void read_more();
    /// Called when the response is complete.
    void conclude();
    void finish(Result<std::string> result);
    void abandon();

    tcp::socket socket;
    boost::asio::steady_timer patience;
    Done done;
    std::string url;
    std::string request;
    HttpAnswerReader response{http_response_bytes_max};
    std::array<char, 2048> chunk;
};

HttpGet::HttpGet(boost::asio::io_context& loop, const Endpoint& server, const std::string& path,
                 Duration timeout, Done done)
    : exchange_(std::make_shared<Exchange>(loop)) {
    exchange_->done = std::move(done);
    exchange_->start(server, path, timeout);
}

HttpGet::~HttpGet() {
    exchange_->abandon();
}

void HttpGet::Exchange::start(const Endpoint& server, const std::string& path, Duration timeout) {
    url = "http://" + server.text() + path;
    request = "GET " + path + " HTTP/1.0\r\nHost: " + server.text() +
              "\r\nUser-Agent: scrimplb\r\nConnection: close\r\n\r\n";
    patience.expires_after(timeout);
    patience.async_wait([self = shared_from_this()](const error_code& error) {
        if (!error) self->finish(fail(self->url + ": no answer in time"));
    });
    socket.async_connect(socket_endpoint<tcp>(server, false),
                         [self = shared_from_this()](const error_code& error) {
                             if (!self->done) return;
                             if (error)
                                 return self->finish(fail(self->url + ": " + error.message()));
                             self->send();
                         });
}

void HttpGet::Exchange::send() {
    boost::asio::async_write(socket, boost::asio::buffer(request),
                             [self = shared_from_this()](const error_code& error, std::size_t) {
                                 if (!self->done) return;
                                 if (error)
                                     return self->finish(fail(self->url + ": " + error.message()));
                                 self->read_more();
                             });
}

void HttpGet::Exchange::read_more() {
    socket.async_read_some(
        boost::asio::buffer(chunk),
        [self = shared_from_this()](const error_code& error, std::size_t bytes) {
            if (!self->done) return;
            const Result<void> taken =
                error ? self->response.end() : self->response.take({self->chunk.data(), bytes});
            if (!taken) return self->finish(fail(self->url + ": " + taken.error().message));
            error || self->response.is_whole() ? self->conclude() : self->read_more();
        });
}

void HttpGet::Exchange::conclude() {
    if (response.status() != 200) {
        return finish(fail(url + ": answered with status " + std::to_string(response.status())));
    }
    finish(std::move(response.body()));
}

void HttpGet::Exchange::finish(Result<std::string> result) {
    const Done call = std::exchange(done, nullptr);
    abandon();
    if (call) call(std::move(result));
}

void HttpGet::Exchange::abandon() {
    done = nullptr;
    patience.cancel();
    error_code ignored;
    socket.close(ignored);
}

namespace {

/// A node that is busy with a large table needs a fraction of this.
constexpr Duration answer_longest = std::chrono::seconds{10};

/// Passes each complete line to `line` and removes it from `body`.
void pass_lines(std::string& body, const std::function<void(std::string_view)>& line) {
    std::size_t begin = 0;
    for (std::size_t end = body.find('\n'); end != std::string::npos;
         end = body.find('\n', begin)) {
        line(std::string_view(body).substr(begin, end - begin));
        begin = end + 1;
    }
    body.erase(0, begin);
}

Result<AdminAnswer> ask(const std::string& path, const std::string& request,
                        const std::function<void(std::string_view)>& line) {
    int error = 0;
    Instant until = now() + answer_longest;
    auto stream = UnixStream::connect(path, until, &error);
    if (!stream) {
        if (error == 0) return tl::unexpected(stream.error());
        const std::string why = std::generic_category().message(error);
        if (error == EACCES) return fail(why + "; run this as root, or join the socket's group");
        const bool nobody = error == ENOENT || error == ECONNREFUSED;
        return fail(why + (nobody ? "; the node is not running: start it" : ""));
    }
    // Errors are ignored: a node that refuses early reads no further but still answers.
    (void)stream->write(request);
    HttpAnswerReader reader(admin_answer_bytes_max);
    while (!reader.is_whole()) {
        const Result<std::string> bytes = stream->read_some();
        if (!bytes && reader.has_head()) return fail("the answer was cut off");
        if (!bytes && now() >= until) return fail("no answer in time");
        if (!bytes || (bytes->empty() && !reader.has_head()))
            return fail("hung up without an answer; try again");
        const Result<void> taken = bytes->empty() ? reader.end() : reader.take(*bytes);
        if (!taken) return tl::unexpected(taken.error());
        // Lines come when there is something to report.
        const bool is_by_lines = reader.has_head() && !reader.has_length();
        until = is_by_lines ? never : now() + answer_longest;
        stream->set_deadline(until);
        if (!is_by_lines) continue;
        pass_lines(reader.body(), line);
    }
    return AdminAnswer{.status = reader.status(),
                       .degraded = reader.header("Scrimplb-State") == "degraded",
                       .by_lines = !reader.has_length(),
                       .content_type = std::string(reader.header("Content-Type")),
                       .body = std::move(reader.body())};
}

}  // namespace

Result<AdminAnswer> ask_admin(const std::string& socket, std::string_view method,
                              const std::string& target, const std::string& body,
                              const std::function<void(std::string_view)>& line) {
    const std::string request =
        std::string(method) + " " + target +
        " HTTP/1.0\r\nHost: scrimplb\r\nContent-Length: " + std::to_string(body.size()) +
        "\r\n\r\n" + body;
    Result<AdminAnswer> answer = ask(socket, request, line);
    if (!answer) return fail("admin socket " + socket + ": " + answer.error().message);
    return answer;
}

}  // namespace scrimp::runtime
