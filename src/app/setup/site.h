// The site that `serve` and `unserve` are about: as it is typed, and in this machine's files.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "app/config/config.h"
#include "base/result.h"
#include "service/application/application.h"
#include "text/json.h"
#include "text/key_spec.h"

namespace scrimp::app {

/// The keys of an application that a typed site stands for: `domains`, and perhaps `listen-port`
/// and `paths`. `typed` is a domain or a URL, or several with commas between them. Fails
/// if the path is not valid, so that no caller mistakes such a path for the whole site.
[[nodiscard]] Result<Json> site_keys(const std::string& typed);

/// `application-port`, and perhaps `protocol`, for "8080", "localhost:8080" or
/// "https://localhost:8443". A device, 127.0.0.1 or ::1 becomes `application-host`. A path
/// becomes `folder` or `application-socket` instead.
[[nodiscard]] Result<Json> port_keys(const std::string& typed);

/// The values of the flags, by key, as a file would have them. A value may be JSON, or NAME=VALUE
/// for an object. One that may be a secret is read from a file if it is "file:PATH". For a user
/// of basic-auth without a hash, the password is asked for; that needs the typed `site`.
[[nodiscard]] Result<Json> option_keys(const std::map<std::string, std::vector<std::string>>& flags,
                                       const std::string& site = "");

/// The same for one key.
[[nodiscard]] Result<Json> typed_value(const KeySpec& key, const std::vector<std::string>& words,
                                       const std::string& site = "");

/// An application that this machine announces.
struct LocalApplication {
    service::Application application;
    std::string path;       ///< Of its file.
    bool has_file = false;  ///< Whether the file is in application-config-dir, and has no other.
    bool is_of_container = false;
    std::size_t index = 0;  ///< Among the valid applications of its file.
};

/// Fails, with the remedy, if the node has no application-config-dir that this process may read, or
/// with `changes` write. `config` is of the main file alone.
[[nodiscard]] Result<std::vector<LocalApplication>> local_applications(const Config& config,
                                                                       bool changes);

/// The application's site on the domain, as a verb takes it: "shop.example:8443/api".
[[nodiscard]] std::string typed_site(const service::Application& application,
                                     const std::string& domain);

/// Whether two applications of one domain want the same requests. No path is "/".
[[nodiscard]] bool share_paths(std::vector<std::string> a, std::vector<std::string> b);

}  // namespace scrimp::app
