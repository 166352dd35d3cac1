// Finds ports that this machine's firewall probably blocks. It is asked, and never changed: its
// rules are the operator's word.
//
// The rules are not evaluated. A firewall that drops by default blocks a port that none of its
// rules names. A provider's firewall cannot be seen from here.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/result.h"

namespace scrimp::app {

struct FirewallPort {
    std::uint16_t number = 0;
    bool is_udp_too = false;
};

/// Runs a program and returns its output.
using AskProgram = std::function<Result<std::string>(std::vector<std::string> argv)>;

/// A sentence with the commands that open the blocked ports; empty if none seems blocked.
[[nodiscard]] std::string firewall_doubt(const std::vector<FirewallPort>& ports,
                                         const AskProgram& ask);

}  // namespace scrimp::app
