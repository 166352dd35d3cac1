#include "app/balancer/hint_relay.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <utility>

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include "proxy/generator/early_hints.h"
#include "runtime/host/descriptor.h"
#include "runtime/host/log.h"
#include "runtime/loop/socket_address.h"

namespace scrimp::app {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::size_t relayed_backends_max = 64;
/// The limit for all backends together, so that the node keeps its memory and descriptors.
constexpr std::size_t relayed_requests_max = 512;
/// The kernel's socket buffers count as the node's memory, and can grow to megabytes. Only this
/// many requests get such buffers. The others get small ones, which the kernel doubles.
constexpr std::size_t unthrottled_requests_max = 4;
constexpr int small_receive_buffer_bytes = 32 << 10;
constexpr int small_send_buffer_bytes = 16 << 10;
constexpr std::size_t interim_bytes_max = std::size_t{64} << 10;

/// One request and its response. It ends when either side closes.
class RelayedRequest : public std::enable_shared_from_this<RelayedRequest> {
  public:
    /// `slot` is held until the end.
    RelayedRequest(asio::local::stream_protocol::socket proxy, std::shared_ptr<void> slot)
        : slot_(std::move(slot)),
          backend_{Socket(proxy.get_executor())},
          proxy_{std::move(proxy)} {}

    void start(const Endpoint& backend, bool has_small_buffers) {
        const auto address = runtime::socket_endpoint<asio::ip::tcp>(backend, false);
        error_code unreported;  // The connection then fails too.
        backend_.socket.open(address.protocol(), unreported);
        for (Socket* const each : {&backend_.socket, &proxy_.socket}) {
            each->non_blocking(true, unreported);
            if (!has_small_buffers) continue;
            each->set_option(Socket::receive_buffer_size(small_receive_buffer_bytes), unreported);
            each->set_option(Socket::send_buffer_size(small_send_buffer_bytes), unreported);
        }
        const auto connected = [self = shared_from_this()](const error_code& error) {
            if (error) return;
            error_code ignored;
            self->backend_.socket.set_option(asio::ip::tcp::no_delay(true), ignored);
            self->read(self->proxy_, self->backend_);
            self->read(self->backend_, self->proxy_);
        };
        backend_.socket.async_connect(address, connected);
    }

  private:
    using Socket = asio::generic::stream_protocol::socket;
    struct Side {
        Socket socket;
        std::string received{};
    };

    /// Waits before it reads, so that a waiting request needs no buffer.
    void read(Side& from, Side& to) {
        const auto done = [self = shared_from_this(), &from, &to](error_code error) {
            std::array<char, 16384> chunk{};
            const std::size_t bytes = error ? 0 : from.socket.read_some(asio::buffer(chunk), error);
            if (error == asio::error::would_block) return self->read(from, to);
            if (error) return self->close();
            from.received.append(chunk.data(), bytes);
            self->forward(from, to);
        };
        from.socket.async_wait(Socket::wait_read, done);
    }

    void forward(Side& from, Side& to) {
        if (&from == &backend_ && !has_final_status_) {
            auto response = proxy::without_interim_responses(from.received);
            if (!response)
                return from.received.size() < interim_bytes_max ? read(from, to) : close();
            has_final_status_ = true;
            from.received = *std::move(response);
        }
        const auto done = [self = shared_from_this(), &from, &to](const error_code& error,
                                                                  std::size_t /*bytes*/) {
            std::string().swap(from.received);
            // A backend that rejects an upload may still have a response.
            if (error && &to == &self->proxy_) return self->close();
            self->read(from, to);
        };
        asio::async_write(to.socket, asio::buffer(from.received), done);
    }

    void close() {
        error_code ignored;
        proxy_.socket.close(ignored);
        backend_.socket.close(ignored);
    }

    std::shared_ptr<void> slot_;
    Side backend_;
    Side proxy_;
    bool has_final_status_ = false;
};

}  // namespace

struct HintRelay::Load {
    /// At two descriptors for each request, the relay uses at most a quarter of the node's.
    std::size_t requests_max = std::min(relayed_requests_max, runtime::descriptors_max() / 8);
    std::size_t requests = 0;
};

struct HintRelay::Listener : std::enable_shared_from_this<Listener> {
    Listener(asio::io_context& loop, const Endpoint& to, std::shared_ptr<Load> shared_load)
        : backend(to), socket(loop), pause(loop), load(std::move(shared_load)) {}

    /// A backend may have as many requests as the relay has free slots, so hung backends always
    /// leave room for the others. Further connections wait in the kernel's queue.
    void accept() {
        if (requests + load->requests >= load->requests_max) return accept_later();
        socket.async_accept([self = shared_from_this()](const error_code& error, auto proxy) {
            if (error) return self->accept_later();
            const bool is_busy = self->load->requests >= unthrottled_requests_max;
            std::make_shared<RelayedRequest>(std::move(proxy), self->take_slot())
                ->start(self->backend, is_busy);
            self->accept();
        });
    }
    std::shared_ptr<void> take_slot() {
        ++requests;
        ++load->requests;
        return {nullptr, [self = shared_from_this()](const void*) {
                    --self->requests;
                    --self->load->requests;
                }};
    }
    void accept_later() {
        if (!socket.is_open()) return;
        pause.expires_after(std::chrono::milliseconds{20});
        pause.async_wait([self = shared_from_this()](const error_code&) { self->accept(); });
    }

    Endpoint backend;
    asio::local::stream_protocol::acceptor socket;
    asio::steady_timer pause;
    std::shared_ptr<Load> load;
    std::size_t requests = 0;
};

HintRelay::HintRelay(asio::io_context& loop, std::string folder)
    : loop_(loop), folder_(std::move(folder)), load_(std::make_shared<Load>()) {
    std::error_code ignored;
    for (const auto& entry : std::filesystem::directory_iterator(folder_, ignored)) {
        if (const auto backend = parse_endpoint(entry.path().filename().string()))
            listeners_[*backend];
    }
    for (const auto& [backend, unused] : listeners_) listen(backend);
}

bool HintRelay::add(const Endpoint& backend, const service::RoutingTable& table) {
    if (folder_.empty() || listeners_.contains(backend)) return false;
    const auto close_if_unused = [&](const auto& each) {
        const bool is_routed = std::ranges::any_of(table.routes, [&each](const auto& route) {
            return std::ranges::count(route.upstreams, each.first, &service::Upstream::endpoint) >
                   0;
        });
        if (is_routed) return false;
        if (each.second) each.second->socket.close();
        ::unlink((folder_ + each.first.text()).c_str());
        return true;
    };
    if (listeners_.size() >= relayed_backends_max) std::erase_if(listeners_, close_if_unused);
    return listeners_.size() < relayed_backends_max && listen(backend);
}

std::vector<Endpoint> HintRelay::backends() const {
    std::vector<Endpoint> all;
    for (const auto& [backend, listener] : listeners_) {
        if (listener) all.push_back(backend);
    }
    return all;
}

bool HintRelay::listen(const Endpoint& backend) {
    const std::string path = folder_ + backend.text();
    auto& listener = listeners_[backend] = std::make_shared<Listener>(loop_, backend, load_);
    // The proxy's workers run as another user.
    ::mkdir(folder_.c_str(), 0755);
    ::chmod(folder_.c_str(), 0755);
    ::unlink(path.c_str());
    try {
        listener->socket = {loop_, asio::local::stream_protocol::endpoint(path)};
    } catch (const boost::system::system_error& error) {
        runtime::log_warning("cannot remove Early Hints: " + path + ": " + error.what());
        listener.reset();
        return false;
    }
    ::chmod(path.c_str(), 0666);
    runtime::log_info(backend.text() +
                      " sends Early Hints, which this proxy cannot forward, so they are removed");
    listener->accept();
    return true;
}

}  // namespace scrimp::app
