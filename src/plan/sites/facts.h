// What the planners of `serve`, `set`, `unset` and `unserve` know about this machine. The commands
// gather these facts while they hold the lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/endpoint.h"
#include "base/result.h"
#include "plan/sites/application_file.h"
#include "service/application/application.h"
#include "service/files/application_reader.h"
#include "service/input/site.h"
#include "service/sites/site_memory.h"

namespace scrimp::plan {

/// An application that this machine announces.
struct LocalApplication {
    enum class Source : std::uint8_t {
        OwnFile,     ///< A valid file of application-config-dir that has no other site.
        SharedFile,  ///< Any other file of application-config-dir.
        MainFile,
        Container,
    };

    service::Application application;
    std::string path;  ///< Of its file.
    Source source = Source::OwnFile;
    std::size_t index = 0;  ///< Among the valid applications of its file.
    /// The container whose labels define the application. Empty if that container was removed.
    std::string container{};

    [[nodiscard]] bool has_domain(const std::string& domain) const;
    /// Whether it has one of the site's domains, or is named like the first one. The planners need
    /// the files of these applications only.
    [[nodiscard]] bool is_candidate_for(const service::Site& site) const;
};

struct LocalFile {
    Result<ApplicationFile> contents;
    bool is_edited = false;  ///< A person has written or changed it.
};

struct NetworkFacts {
    bool is_balancer = false;
    bool has_tunnel = false;
    /// The address that the node announces, if it is fixed and one of `own_addresses`.
    std::optional<Endpoint> announced{};
    std::vector<Endpoint> own_addresses{};  ///< The ports are zero.
    /// The sockets that listen on the port of the command's target.
    std::vector<Endpoint> tcp_listeners{};
    std::vector<Endpoint> udp_listeners{};
};

struct MachineFacts {
    std::string node_name{};
    std::string directory{};  ///< application-config-dir.
    std::vector<LocalApplication> applications{};
    /// By path: the files in `directory` of the candidates for the command's site.
    std::map<std::string, LocalFile> files{};
    NetworkFacts network{};
    service::SiteMemory changes{};  ///< The cluster's changes, as far as the node knows them.
    service::FileAccess access{};

    /// Returns what the node would read from the file. The error begins with a key.
    [[nodiscard]] Result<service::ReadApplications> read(const ApplicationFile& file) const;
    /// Returns a valid file with its values in their canonical form. A typed `path-options` value
    /// becomes ApplicationEntry::paths.
    [[nodiscard]] ApplicationFile spelled(const ApplicationFile& file) const;
};

}  // namespace scrimp::plan
