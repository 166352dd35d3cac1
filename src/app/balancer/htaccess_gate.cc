#include "app/balancer/htaccess_gate.h"

#include <filesystem>
#include <utility>

#include "proxy/generator/htaccess_gate.h"
#include "runtime/host/log.h"
#include "text/text_format.h"

namespace scrimp::app {

HtaccessGate::HtaccessGate(boost::asio::io_context& loop, std::string hold_socket)
    : loop_(loop),
      hold_socket_(std::move(hold_socket)),
      marks_(std::make_shared<HtaccessMarks>(proxy::htaccess_marks_of(hold_socket_))),
      thread_(loop, "the disk with a PHP application",
              "files that need an .htaccess check are not served",
              2 * runtime::http_proxy_connections_max),
      refresh_(loop, [this](Instant) {
          thread_.run([marks = marks_] { return Result<bool>(marks->refresh()); },
                      [this](const Result<bool>& has_marks) {
                          will_refresh_ = false;
                          if (has_marks != false) refresh_soon();
                      });
      }) {}

void HtaccessGate::refresh_soon() {
    if (!std::exchange(will_refresh_, true)) refresh_.arm(runtime::now() + std::chrono::seconds{2});
}

void HtaccessGate::add(const service::Application& application) {
    const service::Options& options = *application.options;
    if (!runs_php(options)) return;
    roots_.insert({options.folder, options.folder + std::string(proxy::php_public_folder)});
    if (options.folder == proxy::debian_wordpress) roots_.emplace(proxy::debian_wordpress_data);
    if (server_ || hold_socket_.empty()) return;
    // The rules may have changed while the node was stopped.
    thread_.run(
        [marks = marks_] {
            marks->clear();
            return Result<void>();
        },
        [](const Result<void>&) {});
    const std::string socket = proxy::htaccess_socket_of(hold_socket_);
    auto server = runtime::HttpServer::listen(loop_, socket,
                                              std::bind_front(&HtaccessGate::handle_request, this),
                                              runtime::HttpAccess::Proxy);
    if (!server) return log_once("cannot create " + socket + ": " + server.error().message);
    server_ = *std::move(server);
}

void HtaccessGate::handle_request(const admin::Request& request,
                                  std::shared_ptr<runtime::HttpReply> reply) {
    const auto header = [&request](std::string_view name) {
        const auto found = request.headers.find(std::string(name));
        return found == request.headers.end() ? "" : found->second;
    };
    service::RequestedFile file{
        header(proxy::htaccess_root_header), header(proxy::htaccess_path_header),
        header(proxy::htaccess_prefix_header), header(proxy::htaccess_guard_header) == "1"};
    // Every local user can connect to the socket.
    if (!roots_.contains(file.root) || !file.path.starts_with('/') ||
        file.path.find("/../") != std::string::npos)
        return reply->send({.status = 403});
    // A rule must see the path that the file system resolves.
    file.path = std::filesystem::path(file.path).lexically_normal();
    thread_.run([marks = marks_,
                 file] { return Result<Result<std::string>>(tl::in_place, marks->judge(file)); },
                [this, reply = std::move(reply)](const Result<Result<std::string>>& ended) {
                    if (!ended) return reply->send({.status = 503});
                    refresh_soon();
                    const Result<std::string>& denying = *ended;
                    if (denying != "") {
                        log_once(denying ? "a request was rejected because of " + *denying
                                         : "a request was rejected, because the node " +
                                               denying.error().message);
                    }
                    reply->send({.status = denying == "" ? 204 : 403});
                });
}

void HtaccessGate::log_once(const std::string& message) {
    constexpr std::size_t messages_max = 100;
    constexpr std::size_t message_bytes_max = 500;
    const std::string line = "php: " + printable(message, message_bytes_max);
    if (logged_.size() < messages_max && logged_.insert(line).second) runtime::log_info(line);
}

}  // namespace scrimp::app
