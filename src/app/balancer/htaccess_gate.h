// Responds to the proxy's questions about .htaccess files (proxy/generator/htaccess_gate.h). A
// rule in a subfolder applies at once, and one in the web root within two seconds.
#pragma once

#include <memory>
#include <set>
#include <string>

#include <boost/asio/io_context.hpp>

#include "app/balancer/htaccess_marks.h"
#include "runtime/host/file_thread.h"
#include "runtime/http/server.h"
#include "runtime/loop/timer.h"
#include "service/application/application.h"

namespace scrimp::app {

/// The loop must not run on after this object is destroyed.
class HtaccessGate {
  public:
    /// `hold_socket` may be empty.
    HtaccessGate(boost::asio::io_context& loop, std::string hold_socket);

    /// Allows questions about the application's folder if it runs PHP, and creates the socket.
    void add(const service::Application& application);

  private:
    void handle_request(const admin::Request& request, std::shared_ptr<runtime::HttpReply> reply);
    void refresh_soon();
    void log_once(const std::string& message);

    boost::asio::io_context& loop_;
    std::string hold_socket_;
    std::set<std::string> roots_;
    std::set<std::string> logged_;
    std::shared_ptr<HtaccessMarks> marks_;  ///< Only `thread_` uses it.
    runtime::FileThread thread_;
    runtime::DeadlineTimer refresh_;
    bool will_refresh_ = false;
    std::unique_ptr<runtime::HttpServer> server_;
};

}  // namespace scrimp::app
