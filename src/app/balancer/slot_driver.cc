#include "app/balancer/slot_driver.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <fstream>
#include <utility>

#include <fmt/format.h>

#include "proxy/generator/hold.h"
#include "runtime/loop/kernel_random.h"

namespace scrimp::app {
namespace {

/// Returns the clock ticks between the boot and the start of a process.
std::uint64_t process_start(const std::string& process) {
    constexpr int fields_after_name = 20;
    std::ifstream file("/proc/" + process + "/stat");
    std::string field;
    std::getline(file, field, ')');
    for (int i = 1; i < fields_after_name; ++i) file >> field;
    std::uint64_t ticks = 0;
    file >> ticks;
    return ticks;
}

bool is_process_running(std::uint32_t process) {
    return ::getpgid(static_cast<pid_t>(process)) >= 0 || errno != ESRCH;
}

}  // namespace

SlotDriver::SlotDriver(boost::asio::io_context& loop, Ended ended, Count count)
    : ended_(std::move(ended)),
      epoch_(runtime::kernel_seed()),
      socket_(loop),
      timer_(loop, [this, count = std::move(count)](Instant now) {
          find_exited_workers();
          for (const std::string& site : queue_.sites_to_check(now))
              queue_.handle_connections(now, site, count(site));
          queue_.handle_deadline(now);
          run_actions();
      }) {}

SlotDriver::~SlotDriver() {
    if (!path_.empty()) ::unlink(path_.c_str());
}

Result<void> SlotDriver::listen(const std::string& path) {
    constexpr mode_t socket_mode = 0666;  // The proxy's workers run as another user.
    const boost::asio::local::datagram_protocol::endpoint where(path);
    boost::system::error_code error;
    ::unlink(path.c_str());
    socket_.open(where.protocol(), error);
    if (!error) socket_.bind(where, error);
    if (!error && ::chmod(path.c_str(), socket_mode) != 0)
        error.assign(errno, boost::system::system_category());
    if (!error) {
        path_ = path;
        receive();
        return {};
    }
    const std::string cause = error.message();
    socket_.close(error);
    return fail(cause);
}

void SlotDriver::handle_request(service::HoldId id, service::SlotRequest request,
                                std::size_t waiting_max) {
    if (!socket_.is_open()) return ended_({id, service::SlotDecision::Verdict::Trial}, "");
    find_exited_workers();
    auto worker = workers_.find(request.worker);
    if (worker == workers_.end() && is_process_running(request.worker)) {
        const bool is_older = process_start(std::to_string(request.worker)) < process_start("self");
        worker = workers_.emplace(request.worker, is_older).first;
    }
    queue_.handle_request(runtime::now(), id, std::move(request), waiting_max,
                          worker != workers_.end() && worker->second);
    run_actions();
}

void SlotDriver::shorten_longest_queue(std::size_t spared) {
    queue_.shorten_longest_queue(spared);
    run_actions();
}

void SlotDriver::receive() {
    const auto received = [this](const boost::system::error_code& error, std::size_t bytes) {
        if (error == boost::asio::error::operation_aborted) return;
        if (const auto ended = proxy::parse_ended_slot({line_.data(), bytes})) {
            if (const auto worker = workers_.find(ended->request.worker); worker != workers_.end())
                worker->second = false;
            queue_.handle_ended(runtime::now(), ended->request, ended->was_accepted);
            run_actions();
        }
        receive();
    };
    socket_.async_receive(boost::asio::buffer(line_), received);
}

void SlotDriver::find_exited_workers() {
    std::erase_if(workers_, [this](const auto& each) {
        if (is_process_running(each.first)) return false;
        // nginx never decrements the counters of a crashed worker.
        if (queue_.handle_exit(runtime::now(), each.first)) ++epoch_;
        return true;
    });
}

void SlotDriver::run_actions() {
    while (const auto ended = queue_.poll_action()) ended_(*ended, fmt::format("{:x}", epoch_));
    timer_.arm(queue_.next_deadline());
}

}  // namespace scrimp::app
