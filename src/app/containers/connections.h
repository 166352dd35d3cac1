// The watcher's connections by TCP: to an engine behind a socket proxy, and to containers with
// several addresses, of which this machine may reach only some.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.h"
#include "runtime/host/unix_stream.h"

namespace scrimp::app {

/// `server`: "HOST:PORT", or a host with Docker's port. The error is a few words.
[[nodiscard]] Result<runtime::UnixStream> connect_to_engine(std::string_view server, Instant until);

class AddressChooser {
  public:
    /// The first address that accepts a connection, else that refuses it, else the first. It may
    /// block for a tenth of a second. The choice stays once an address has accepted.
    [[nodiscard]] std::string choose(const std::vector<std::string>& addresses, std::uint16_t port);
    /// Forgets what was not asked for since the last call. Returns when to ask again.
    [[nodiscard]] Instant end_round();

  private:
    struct Choice {
        std::string address{};
        Instant retry_at{};
        Duration pause{};
        bool is_asked = false;
    };
    std::map<std::pair<std::vector<std::string>, std::uint16_t>, Choice> choices_;
};

}  // namespace scrimp::app
