#include "app/api/router.h"

#include <algorithm>
#include <array>
#include <exception>
#include <optional>
#include <string_view>
#include <utility>

#include "admin/http/authorization.h"
#include "admin/http/http.h"
#include "base/ascii.h"
#include "base/bytes.h"
#include "base/strings.h"
#include "base/unescape.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/loop/kernel_random.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

/// Length at which an unknown path is cut.
constexpr std::size_t path_chars_max = 80;

/// A JSON object in one line, without a newline at the end.
template <class Write>
std::string line_of(Write write) {
    JsonWriter json;
    json.begin_object();
    write(json);
    json.end_object();
    return std::move(json).take_without_newline();
}

/// Shows the letters of a text page unescaped. A proxy's configuration must stay byte for byte.
admin::Response for_reading(const admin::Request& request, admin::Response page) {
    if (page.content_type == admin::text_type && !request.path.starts_with("/v1/config")) {
        page.body = unescaped(page.body);
    }
    return page;
}

class WatchedReply : public runtime::HttpReply {
  public:
    WatchedReply(std::shared_ptr<runtime::HttpReply> reply,
                 std::shared_ptr<AnswerCounts::ByStatus> counts)
        : reply_(std::move(reply)), counts_(std::move(counts)) {}

    void send(const admin::Response& response) override {
        ++(*counts_)[response.status];
        reply_->send(response);
    }
    void begin_lines(std::string_view content_type) override {
        ++(*counts_)[200];
        reply_->begin_lines(content_type);
    }
    void line(std::string_view text) override { reply_->line(text); }
    void end() override { reply_->end(); }
    [[nodiscard]] bool gone() const override { return reply_->gone(); }

  private:
    std::shared_ptr<runtime::HttpReply> reply_;
    std::shared_ptr<AnswerCounts::ByStatus> counts_;
};

/// As long as an AES-256 key, so it cannot be guessed.
constexpr std::size_t token_bytes = 32;
/// Shortest token written by hand. At a thousand guesses a second, it takes ages to find.
constexpr std::size_t token_chars_min = 16;
/// The token must fit into a request header of 8 KiB.
constexpr std::size_t token_chars_max = 1024;

/// The characters of b64token in RFC 6750.
bool is_of_token(char letter) {
    return ascii::is_alphanumeric_or("-._~+/=", letter);
}

Result<AdminToken> make_token(const std::string& path) {
    std::array<std::byte, token_bytes> bytes{};
    runtime::fill_from_kernel(bytes);
    Secret token(to_hex(bytes));
    explicit_bzero(bytes.data(), bytes.size());
    const Secret line(token.text() + '\n');
    if (Result<void> written = runtime::replace_private_file(path, line.text()); !written) {
        return tl::unexpected(written.error());
    }
    return AdminToken{.secret = std::move(token), .is_new = true};
}

/// Empty if there is no file.
auto read_token_file(const std::string& path) {
    return runtime::read_edited_secret(path, token_chars_max, runtime::Readers::OwnerAndGroup);
}

}  // namespace

void HttpRouter::get(const std::string& path, Page page) {
    pages_[path].page = std::move(page);
}

void HttpRouter::get_later(const std::string& path, Action action) {
    pages_[path].get = std::move(action);
}

void HttpRouter::post(const std::string& path, Action action, std::string state) {
    Handlers& handlers = pages_[path];
    handlers.post = std::move(action);
    handlers.state = std::move(state);
}

void HttpRouter::open(const std::string& path) {
    if (path.empty()) return;
    auto server = runtime::HttpServer::listen(
        loop_, path, [this](const admin::Request& request, const auto& reply) {
            handle(request, counts_.watch(reply));
        });
    if (!server) {
        return runtime::log_warning("no admin socket at " + path + ": " + server.error().message);
    }
    socket_ = *std::move(server);
    runtime::log_info("admin socket at " + path);
}

std::vector<admin::ServedRoute> HttpRouter::routes() const {
    std::vector<admin::ServedRoute> routes;
    for (const auto& [path, handlers] : pages_) {
        if (handlers.page || handlers.get) routes.push_back({admin::Method::Get, path});
        if (handlers.post) routes.push_back({admin::Method::Post, path});
    }
    return routes;
}

void HttpRouter::open(const Endpoint& where, const std::string& token_path) {
    const std::string none = "no admin interface at " + where.text() + ": ";
    Result<AdminToken> token = obtain_admin_token(token_path);
    if (!token) return runtime::log_warning(none + token.error().message);
    auto server = runtime::HttpServer::listen(
        loop_, where,
        [this](const admin::Request& request) {
            return admin::bears_token(request, token_.text());
        },
        [this](const admin::Request& request, const auto& reply) {
            handle(request, counts_.watch(reply));
        });
    if (!server) return runtime::log_warning(none + server.error().message);
    token_path_ = token_path;
    take(*std::move(token));
    tcp_ = *std::move(server);
    runtime::log_info("admin interface at " + where.text() + ", protected by the token in " +
                      token_path);
    if (!where.is_loopback()) {
        runtime::log_warning(
            "admin-listen: the token travels to " + where.text() +
            " unencrypted; listen on loopback, and use a TLS proxy or an ssh tunnel");
    }
}

void HttpRouter::take(AdminToken&& token) {
    if (token.is_new) {
        runtime::log_info("made a token for the admin interface, in " + token_path_);
    }
    token_ = std::move(token.secret);
}

void HttpRouter::reread_token(runtime::FileThread& files, std::function<void()> then) {
    if (!tcp_) return then();
    files.run(
        [path = token_path_] { return obtain_admin_token(path); },
        [this, then = std::move(then)](Result<AdminToken> token) {
            if (token) {
                take(*std::move(token));
            } else {
                runtime::log_warning("keeping the current admin token: " + token.error().message);
            }
            then();
        },
        runtime::file_answer_longest);
}

void HttpRouter::handle(const admin::Request& request,
                        const std::shared_ptr<runtime::HttpReply>& reply) {
    if (!admin::is_for_everybody(request.path)) {
        if (const auto refusal = admin::refuse_stranger(request)) return reply->send(*refusal);
    }
    const auto found = pages_.find(request.path);
    if (found == pages_.end()) {
        return reply->send(admin::problem(
            404, "there is no " + printable(request.path, path_chars_max) + " on this node",
            admin::reason::unknown_page));
    }
    const Handlers& handlers = found->second;
    const bool is_post = request.method == admin::Method::Post;
    if (!is_post && handlers.page) {
        return run_read_only(*reply, [&] {
            reply->send(admin::tagged(request, for_reading(request, handlers.page(request))));
        });
    }
    const Action& action = is_post ? handlers.post : handlers.get;
    if (!action) {
        return reply->send(
            admin::problem(405, request.path + " accepts " + (is_post ? "GET" : "POST") + " only"));
    }
    if (!is_post) return run_read_only(*reply, [&] { action(request, reply); });
    if (!is_as_read(request, handlers.state)) {
        return reply->send(
            admin::problem(412, handlers.state.empty()
                                    ? "nothing was changed: this route does not support If-Match"
                                    : "nothing was changed: If-Match is not the current ETag of " +
                                          handlers.state + "; read it again"));
    }
    runtime::log_event(runtime::LogLevel::Info,
                       "admin: " + request.path +
                           (request.user   ? " by user " + std::to_string(*request.user)
                            : request.from ? " from " + request.from->text()
                                           : ""),
                       routine_event());
    action(request, reply);
}

/// Whether If-Match, if present, has the present tag of the page at `state`.
bool HttpRouter::is_as_read(const admin::Request& request, const std::string& state) const {
    const auto wanted = request.headers.find("if-match");
    if (wanted == request.headers.end()) return true;
    const auto found = pages_.find(state);
    if (found == pages_.end() || !found->second.page) return false;
    const admin::Response now = found->second.page({.path = state});
    return now.status == 200 && admin::names_tag(wanted->second, admin::entity_tag(now.body));
}

void run_read_only(runtime::HttpReply& reply, const std::function<void()>& step) {
    try {
        step();
    } catch (const std::exception& error) {
        const std::string sentence =
            "a request failed because of a bug in Scrimp LB: " + printable_message(error.what());
        runtime::log_error(sentence);
        reply.send(admin::problem(500, sentence));
        reply.end();
    }
}

AdminProgress::AdminProgress(std::shared_ptr<runtime::HttpReply> reply) : reply_(std::move(reply)) {
    reply_->begin_lines(admin::lines_type);
}

void AdminProgress::report(const std::string& sentence) {
    reply_->line(line_of([&](JsonWriter& json) { json.field("progress", sentence); }));
}

void AdminProgress::finish(bool well, const std::string& detail, const std::string& awaited,
                           const std::string& code) {
    reply_->line(line_of([&](JsonWriter& json) {
        json.field("done", well);
        json.field("detail", detail);
        if (!awaited.empty()) json.field("awaited", awaited);
        if (!code.empty()) json.field("code", code);
    }));
    reply_->end();
}

std::shared_ptr<runtime::HttpReply> AnswerCounts::watch(
    std::shared_ptr<runtime::HttpReply> reply) const {
    return std::make_shared<WatchedReply>(std::move(reply), counts_);
}

Result<void> read_body(const std::string& body, const std::function<void(Fields&)>& read,
                       std::size_t bytes_max) {
    const Result<Json> json = parse_json(body.empty() ? "{}" : body, {.bytes_max = bytes_max});
    if (!json) return tl::unexpected(json.error());
    if (!json->is_object()) return fail("the body must be an object");
    Mistakes mistakes;
    Fields fields(*json, "body", "", mistakes);
    read(fields);
    fields.refuse_unknown();
    if (mistakes.count() > 0) return tl::unexpected(mistakes.error());
    return {};
}

Result<AdminToken> obtain_admin_token(const std::string& path) {
    auto found = read_token_file(path);
    if (found && !*found) {
        // If two nodes share a state directory, the lock lets only one of them make the token. A
        // node whose token file exists never gets here, so it never waits for the lock.
        const Result<runtime::EditLock> lock = runtime::EditLock::of(path);
        if (!lock) return tl::unexpected(lock.error());
        found = read_token_file(path);
        if (found && !*found) return make_token(path);
    }
    if (!found) return tl::unexpected(found.error());
    const std::string& token = (**found).text();
    if (token.size() < token_chars_min || !std::ranges::all_of(token, is_of_token)) {
        return fail(path + ": must hold a token of at least " + std::to_string(token_chars_min) +
                    " letters, digits and -._~+/= and nothing else; remove the file, and the node "
                    "makes one");
    }
    return AdminToken{.secret = **std::move(found)};
}

}  // namespace scrimp::app
