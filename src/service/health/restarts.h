// Marks the applications that `scrimplb deploy` is restarting, in a backend's announcement.
//
// From the drain until it is healthy again, such an application is announced with
// deploying_condition(), so that balancers keep holding its requests while its checks fail. If the
// deployment ends early, the mark stays until the fresh check has a result: the old version may
// still be running.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "service/application/conditions.h"

namespace scrimp::service {

class Restarts {
  public:
    /// `hold`: how long a request may wait for the application.
    void begin(const std::string& application, Duration hold);
    void end(const std::string& application);
    /// Call before each announcement. Drops the marks that are no longer needed.
    void handle_conditions(const Conditions& conditions);
    /// Returns the conditions as they are announced.
    [[nodiscard]] Conditions marked(Conditions conditions) const;

  private:
    struct Restart {
        Duration hold{};
        bool has_ended = false;
    };
    std::map<std::string, Restart> restarts_;
};

/// Returns the other applications that share a port or socket with the named one. Each is mapped to
/// its first site. Those that an operator has taken out of service are left out.
[[nodiscard]] std::map<std::string, std::string> sharing_target(
    const std::vector<Application>& applications, const Conditions& conditions,
    const std::string& name);

/// Returns the entry of instance_names() for one target of the application. `target` is a port, or
/// HOST:PORT. The host `localhost` stands for this machine.
[[nodiscard]] Result<std::string> instance_at(const std::vector<Application>& applications,
                                              const std::string& name, std::string_view target);

}  // namespace scrimp::service
