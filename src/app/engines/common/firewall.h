// Finds ports that this machine's firewall probably blocks. It is asked, and never changed: its
// rules are the operator's word.
//
// The rules are not evaluated. A firewall that drops by default blocks a port that none of its
// rules names, and a rule that drops a port without any condition blocks it too. A provider's
// firewall cannot be seen from here.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "admin/reach/findings.h"
#include "base/endpoint.h"
#include "base/result.h"

namespace scrimp::app {

struct FirewallPort {
    std::uint16_t number = 0;
    bool is_udp = false;
    bool is_tcp = true;
    std::vector<Endpoint> from{};  ///< The machines that need it; empty: everybody.
};

/// Runs a program and returns its output.
using AskProgram = std::function<Result<std::string>(std::vector<std::string> argv)>;

/// A sentence with the commands that open the blocked ports; empty if none seems blocked.
[[nodiscard]] std::string firewall_doubt(const std::vector<FirewallPort>& ports,
                                         const AskProgram& ask);

/// Completes each port in `request`, and runs each program only once. A public port counts as
/// blocked only if the firewall drops by default, and no rule might allow it for everybody.
[[nodiscard]] admin::FirewallRules read_firewall(admin::FirewallRules request,
                                                 const AskProgram& ask);

/// Like firewall_doubt(), for all that comes in by an interface.
[[nodiscard]] std::string interface_doubt(const std::string& interface, const AskProgram& ask);

}  // namespace scrimp::app
