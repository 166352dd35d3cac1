// The name that a node makes for itself, because another member has the name of its host: machines
// made from one image. It is kept in the state directory; without one, it lasts for this process.
//
// The file `node-name` has the host's name and the made one: "web web-x7k2p". A host that gets
// another name, and then a node-name in the configuration, leave it unused.
#pragma once

#include <string>

#include "base/endpoint.h"
#include "base/result.h"
#include "runtime/host/stored_file.h"

namespace scrimp::app {

/// "web-x7k2p". The same arguments give the same name. `current` is the name that is taken: the
/// host's, or one made before, which a copied disk has too.
[[nodiscard]] std::string make_name(const std::string& host_name, const std::string& current,
                                    const Endpoint& self);

/// Empty if there is none for this host.
[[nodiscard]] std::string made_name(const std::string& state_dir, const std::string& host_name);
/// Returns the name in the file. It is empty if the file is for another host.
[[nodiscard]] runtime::Stored<std::string> read_made_name(const std::string& state_dir,
                                                          const std::string& host_name);

/// After a failure the name still lasts for this process, and any program that takes its place.
[[nodiscard]] Result<void> keep_made_name(const std::string& state_dir,
                                          const std::string& host_name, const std::string& name);

/// The node uses the host's name again from its next start.
[[nodiscard]] Result<void> remove_made_name(const std::string& state_dir);

}  // namespace scrimp::app
