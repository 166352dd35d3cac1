// Runs `nft` for as long as the tunnel is up, and gives it commands.
//
// The kernel keeps a table with the flag `owner` from every other process, so a firewall that
// flushes all rules at its reload cannot open the tunnel. The table ends with its process. So a
// second, ordinary table closes the tunnel without it, until the interface is removed.
#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <string>

#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>

#include "base/result.h"
#include "runtime/host/unix_stream.h"

namespace scrimp::app {

class RuleKeeper {
  public:
    /// `died` is called from the loop if the process ends before this object.
    [[nodiscard]] static Result<std::unique_ptr<RuleKeeper>> start(boost::asio::io_context& loop,
                                                                   std::function<void()> died);
    /// Removes both tables, so the interface must be gone.
    ~RuleKeeper();
    RuleKeeper(const RuleKeeper&) = delete;
    RuleKeeper& operator=(const RuleKeeper&) = delete;

    /// Blocks until all commands of the line are in force, or none. If nft does not answer in time,
    /// it is ended.
    [[nodiscard]] Result<void> run(const std::string& line);

    /// Makes the second table if it is missing: at the start, and after a flush.
    [[nodiscard]] Result<void> restore_fallback();

  private:
    RuleKeeper(boost::asio::io_context& loop, pid_t process, int socket);

    pid_t process_;
    runtime::UnixStream stream_;
    boost::asio::posix::stream_descriptor watch_;
};

}  // namespace scrimp::app
