// The command line of scrimplb-containers, and what it reads from the node's configuration file.
#pragma once

#include <string>

#include "app/config/container_file.h"
#include "app/config/layout.h"
#include "app/containers/entries.h"

namespace scrimp::app {

struct WatcherSettings {
    std::string socket{};  ///< Empty for usual_engine_socket().
    std::string main_file = packaged::main_file;
    std::string output = usual_container_file;
    std::string traefik{};  ///< The Traefik files that the operator provides.
    std::string preview{};  ///< The role for which to print a preview.
    std::string record{};   ///< The role for which to record the closed containers.
    std::string confirm{};  ///< The containers to confirm, separated by commas.

    [[nodiscard]] std::string engine() const;
    /// Reads the main file on each call, because `setup` may write it later.
    [[nodiscard]] ContainerHost host() const;

    [[nodiscard]] std::string output_path(const ContainerHost& host) const {
        return host.directory + "/" + output;
    }
    [[nodiscard]] std::string kept_path(const ContainerHost& host) const {
        return host.directory + "/." + output + ".kept";
    }
    [[nodiscard]] std::string record_name() const { return "." + output + ".move"; }
    [[nodiscard]] std::string record_path(const ContainerHost& host) const {
        return host.directory + "/" + record_name();
    }
};

/// A sentence for an error of ContainerEngine.
[[nodiscard]] std::string engine_fault(const std::string& socket, const Error& error);

}  // namespace scrimp::app
