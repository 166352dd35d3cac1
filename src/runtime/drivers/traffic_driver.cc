#include "runtime/drivers/traffic_driver.h"

#include <sys/socket.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <utility>

#include <boost/asio/ip/udp.hpp>
#include <boost/asio/local/datagram_protocol.hpp>

#include "base/endpoint.h"
#include "proxy/generator/traffic.h"
#include "runtime/loop/socket_address.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {
namespace {

using Datagrams = boost::asio::generic::datagram_protocol;
using LocalDatagrams = boost::asio::local::datagram_protocol;

constexpr std::size_t lines_at_once = 32;
/// Lines of one turn, which take a millisecond at most. Gossip comes between two of them.
constexpr std::size_t lines_in_turn = 1024;

/// With a queue of so many lines, as systemd sets it, lines are read in groups: to wake up for each
/// of them would cost ten times what it costs to count it.
constexpr std::size_t long_queue = 256;
constexpr Duration pause_with_long_queue = std::chrono::milliseconds{100};
/// The kernel's buffer has room for 250 lines, and a line comes for each request.
constexpr Duration pause_with_udp = std::chrono::milliseconds{10};
/// Between two looks whether a sample is still enough. Few lines may come meanwhile.
constexpr Duration pause_between_looks = std::chrono::seconds{1};

/// The proxy notices a changed link within this time.
constexpr Duration link_delay = std::chrono::milliseconds{1200};

std::size_t datagram_queue_length() {
    std::size_t longest = 10;  // The kernel's default.
    std::ifstream("/proc/sys/net/unix/max_dgram_qlen") >> longest;
    return longest;
}

/// Whether a process has a socket at `where`.
bool is_taken(boost::asio::io_context& loop, const LocalDatagrams::endpoint& where) {
    LocalDatagrams::socket probe(loop);
    boost::system::error_code error;
    probe.connect(where, error);
    return !error;
}

}  // namespace

TrafficDriver::TrafficDriver(boost::asio::io_context& loop, const proxy::TrafficSource& source,
                             proxy::TrafficCounts& traffic)
    : loop_(loop),
      question_(source.question),
      reader_(source.make_reader()),
      traffic_(traffic),
      watch_(loop),
      timer_(loop, [this](Instant) { question_.empty() ? read_lines() : ask_again(); }),
      look_(loop, [this](Instant) { check_volume(); }) {}

TrafficDriver::~TrafficDriver() {
    if (watch_.is_open()) watch_.release();
    if (socket_ >= 0) ::close(socket_);
}

Result<void> TrafficDriver::listen(const std::string& where) {
    if (!where.starts_with('/')) {
        const auto address = parse_endpoint(where);
        if (!address) return tl::unexpected(address.error());
        pause_ = pause_with_udp;
        return open(socket_endpoint<boost::asio::ip::udp>(*address, false));
    }
    if (where.size() >= sizeof sockaddr_un{}.sun_path) return fail(where + ": is too long");
    const LocalDatagrams::endpoint path(where);
    if (is_taken(loop_, path)) return fail(where + ": another process listens there");
    ::unlink(where.c_str());
    path_ = where;
    if (auto opened = open(path); !opened) return opened;
    constexpr mode_t socket_mode = 0666;
    if (::chmod(where.c_str(), socket_mode) != 0) {
        return fail(where + ": " + std::strerror(errno));
    }
    const std::size_t queue = datagram_queue_length();
    pause_ = queue >= long_queue ? pause_with_long_queue : Duration::zero();
    // The sender's buffer is full after a little more than that.
    queue_max_ = std::min<std::size_t>(queue, proxy::told_each_max);
    complete_since_ = now() + link_delay;
    return set_link();
}

Result<void> TrafficDriver::set_link() const {
    const std::string link = proxy::traffic_link_of(path_);
    const std::string next = link + ".new";
    const std::string process = "/proc/" + std::to_string(::getpid());
    ::unlink(next.c_str());
    if (::symlink((is_sample_ ? process : process + "/comm").c_str(), next.c_str()) == 0 &&
        std::rename(next.c_str(), link.c_str()) == 0) {
        return {};
    }
    return fail(link + ": " + std::strerror(errno));
}

Result<void> TrafficDriver::open(const Datagrams::endpoint& where) {
    boost::system::error_code error;
    Datagrams::socket socket(loop_);
    socket.open(where.protocol(), error);
    if (!error) socket.bind(where, error);
    if (!error) socket_ = socket.release(error);
    if (error) return fail("cannot listen for them: " + error.message());
    wait();
    return {};
}

void TrafficDriver::wait() {
    if (!watch_.is_open()) watch_.assign(socket_);
    watch_.async_wait(boost::asio::posix::descriptor_base::wait_read,
                      [this](const boost::system::error_code& error) {
                          if (!error) read_lines();
                      });
}

void TrafficDriver::read_lines() {
    const std::size_t lines = read_group();
    if (!path_.empty()) follow_volume(lines);
    if (lines == 0 || pause_ == Duration::zero()) return wait();
    if (watch_.is_open()) watch_.release();
    timer_.arm(now() + pause_);
}

void TrafficDriver::follow_volume(std::size_t lines) {
    has_lines_ = has_lines_ || lines > 0;
    if (lines >= queue_max_) complete_since_ = std::max(complete_since_, now());
    volume_.add(now(), lines);
    if (volume_.is_high() == is_sample_) return;
    is_sample_ = !is_sample_;
    // If it fails, the proxy goes on as before: each line says for how many requests it stands.
    complete_since_ = set_link() ? now() + link_delay : never;
    if (is_sample_) look_.arm(now() + pause_between_looks);
}

void TrafficDriver::check_volume() {
    follow_volume(0);
    if (is_sample_) look_.arm(now() + pause_between_looks);
}

std::size_t TrafficDriver::read_group() {
    // A longer line is cut: it names more than thirty attempts.
    static std::array<std::array<char, 2048>, lines_at_once> lines;
    std::array<iovec, lines_at_once> parts{};
    std::array<mmsghdr, lines_at_once> messages{};
    for (std::size_t i = 0; i < lines.size(); ++i) {
        parts[i] = {.iov_base = lines[i].data(), .iov_len = lines[i].size()};
        messages[i].msg_hdr.msg_iov = &parts[i];
        messages[i].msg_hdr.msg_iovlen = 1;
    }
    std::size_t read = 0;
    const Instant at = now();
    while (read < lines_in_turn) {
        const int got = ::recvmmsg(socket_, messages.data(), lines_at_once, MSG_DONTWAIT, nullptr);
        for (int i = 0; i < got; ++i) {
            const auto each = static_cast<std::size_t>(i);
            reader_->read(at, {lines[each].data(), messages[each].msg_len}, traffic_);
        }
        read += static_cast<std::size_t>(std::max(got, 0));
        if (got < static_cast<int>(lines_at_once)) break;
    }
    return read;
}

void TrafficDriver::ask(const std::string& socket_path) {
    path_ = socket_path;
    ask_again();
}

void TrafficDriver::ask_again() {
    asked_ =
        std::make_unique<UnixRequest>(loop_, path_, std::string(question_), runtime_answer_longest,
                                      [this](const Result<std::string>& answer) {
                                          if (answer) reader_->read(now(), *answer, traffic_);
                                          timer_.arm(now() + traffic_question_pause);
                                      });
}

void TrafficDriver::close() {
    if (!question_.empty() || path_.empty()) return;
    complete_since_ = never;
    ::unlink(proxy::traffic_link_of(path_).c_str());
    ::unlink(path_.c_str());
}

}  // namespace scrimp::runtime
