// A client of Docker's API on a Unix socket, or by plain TCP. Podman serves the same. It only
// reads.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/result.h"
#include "plan/containers/container.h"
#include "text/json.h"

namespace scrimp::app {

/// The socket that DOCKER_HOST names, else that of Docker or Podman if there is one, else Docker's.
[[nodiscard]] std::string usual_engine_socket();

/// Errors are a few words, such as "no answer in time".
class ContainerEngine {
  public:
    /// Subscribes to the events, so that none is missed between later questions.
    [[nodiscard]] static Result<ContainerEngine> connect(const std::string& socket);
    ContainerEngine(ContainerEngine&&) noexcept;
    ~ContainerEngine();

    [[nodiscard]] Result<void> ping() const;
    /// Of all containers, also those that have stopped.
    [[nodiscard]] Result<std::set<std::string>> ids() const;
    /// Replaces these containers in `known`, or removes those that are gone.
    [[nodiscard]] Result<void> inspect(const std::set<std::string>& ids,
                                       std::vector<plan::Container>& known) const;

    /// Is readable when there are events.
    [[nodiscard]] int descriptor() const;
    /// Waits only if the descriptor is not readable. Fails when the stream has ended.
    [[nodiscard]] Result<std::vector<Json>> read_events();

  private:
    struct Exchange;
    ContainerEngine(std::string socket, std::string version, std::unique_ptr<Exchange> events);
    /// Null for status 404. Keys keep their capitals.
    [[nodiscard]] Result<Json> get(const std::string& path) const;
    /// Finds the old proxy's files that were copied into its container, as Compose does with
    /// configs.
    void add_copied_files(plan::Container& container) const;

    std::string socket_;
    std::string version_;  ///< "/v1.41"
    std::unique_ptr<Exchange> events_;
};

}  // namespace scrimp::app
