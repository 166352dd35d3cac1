// `scrimplb setup` makes a machine with the packages a balancer or a backend.
//
//   gather facts (setup_facts.h) -> plan (plan/setup) -> parse and check (setup_change.h)
//                                -> apply (setup_steps.h)
//
// Only the last step changes anything, so a rejected command leaves the machine as it was.
#pragma once

#include <string>
#include <vector>

#include "app/setup/command_options.h"
#include "base/result.h"
#include "plan/setup/options.h"

namespace scrimp::app {

/// The command line of `scrimplb setup`.
struct SetupArguments {
    CommandOptions command{};
    /// The flags that need no parsing. setup_options() adds the others.
    plan::SetupOptions options{};
    std::string proxy{};
    std::vector<std::string> seeds{};
    std::string public_dns{};  ///< As for public_dns_of_url().
    std::string dns_token_file{};
    std::string invitation{};  ///< As for read_invitation().
    std::string tunnel_endpoint{};
};

/// Returns the exit status: 0 or exit_unconfirmed. With --run, it returns only on failure.
[[nodiscard]] Result<int> run_setup(const SetupArguments& arguments);

}  // namespace scrimp::app
