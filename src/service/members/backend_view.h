// The applications of one backend, as the registry knows them.
#pragma once

#include <span>
#include <string>

#include "service/application/application.h"

namespace scrimp::service {

struct BackendView {
    std::string member_name;  ///< Escaped where it is not printable ASCII.
    /// The applications in force, routed or refused. Valid until the next call to the registry.
    std::span<const Application> applications;
    /// Where they come from: source_metadata, source_memory, or the member that sent the list.
    std::string source;
    /// Whether these are all applications that the member announces now. If not, they are the first
    /// of a longer list that is not known yet, or what the member announced before.
    bool complete = true;
    std::string address{};  ///< The member's IP address.
};

}  // namespace scrimp::service
