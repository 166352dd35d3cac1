#include "app/tunnel_helper/echo_socket.h"

#include <utility>

#include "runtime/loop/kernel_random.h"
#include "runtime/loop/socket_address.h"
#include "service/tunnel/addresses.h"

namespace scrimp::app {
namespace {

/// Our requests have no options, and so neither have the replies.
constexpr std::size_t ip_header_bytes = 20;
/// Type and code.
constexpr std::uint16_t echo_request = 0x0800;
constexpr std::uint16_t echo_reply = 0x0000;

}  // namespace

EchoSocket::EchoSocket(boost::asio::io_context& loop, Answered answered)
    : socket_(loop),
      answered_(std::move(answered)),
      identifier_(static_cast<std::uint16_t>(runtime::kernel_seed() % 0x8000)),
      buffer_(service::tunnel_mtu_max) {}

Result<void> EchoSocket::open(const Endpoint& own) {
    boost::system::error_code error;
    socket_.open(boost::asio::ip::icmp::v4(), error);
    if (!error) socket_.bind({runtime::address_of(own), 0}, error);
    if (!error) socket_.non_blocking(true, error);
    if (error) return fail("cannot open a socket for ICMP: " + error.message());
    receive();
    return {};
}

void EchoSocket::send(const Endpoint& to, std::size_t packet_bytes) {
    Bytes request;
    append_u16be(request, echo_request);
    // The checksum: all other words are 0, and the sum of these two has no carry.
    append_u16be(request, static_cast<std::uint16_t>(~(echo_request + identifier_)));
    append_u16be(request, identifier_);
    request.resize(packet_bytes - ip_header_bytes);
    boost::system::error_code lost;
    socket_.send_to(boost::asio::buffer(request), {runtime::address_of(to), 0}, 0, lost);
}

void EchoSocket::receive() {
    socket_.async_receive_from(boost::asio::buffer(buffer_), from_,
                               [this](const boost::system::error_code& error, std::size_t bytes) {
                                   if (error == boost::asio::error::operation_aborted) return;
                                   if (bytes >= packet_bytes_min &&
                                       read_u16be(buffer_, ip_header_bytes) == echo_reply &&
                                       read_u16be(buffer_, ip_header_bytes + 4) == identifier_) {
                                       answered_(runtime::endpoint_of(from_.address(), 0), bytes);
                                   }
                                   receive();
                               });
}

}  // namespace scrimp::app
