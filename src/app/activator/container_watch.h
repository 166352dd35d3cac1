// Withdraws the addresses of containers from the proxy while the node is stopped or frozen.
//
// The proxy keeps its configuration without the node, but a container engine keeps reassigning
// addresses. The helper therefore stays running while the configuration contains this machine's
// containers, and compares their addresses with the container files
// (app/config/container_addresses.h). It only ever removes addresses. The node adds the new ones
// when it returns.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "app/config/container_file.h"
#include "base/endpoint.h"
#include "base/time.h"
#include "proxy/generator/generator.h"

namespace scrimp::app {

class Installer;

struct ContainerWatchSettings {
    const proxy::Generator* generator;
    std::string target;
    proxy::RenderOptions options;
    std::string application_directory;
    std::string admin_socket;
};

class ContainerWatch {
  public:
    explicit ContainerWatch(ContainerWatchSettings settings);

    /// Returns the time until the next call, or nothing if the proxy serves no local container.
    [[nodiscard]] std::optional<Duration> check(Installer& installer);

  private:
    struct CachedFile {
        std::optional<std::filesystem::file_time_type> time{};  ///< Unset: read it again.
        ContainerFile contents{};
    };

    void read_note();
    void read_container_files();
    [[nodiscard]] std::set<Endpoint> stale_endpoints() const;
    [[nodiscard]] Result<void> withdraw(const std::set<Endpoint>& stale,
                                        Installer& installer) const;

    ContainerWatchSettings settings_;
    std::filesystem::file_time_type note_time_{};
    /// The lower-case names of the applications that the proxy forwards to each endpoint.
    std::map<Endpoint, std::set<std::string>> applications_;
    std::map<std::string, CachedFile> container_files_;  ///< By path.
};

}  // namespace scrimp::app
