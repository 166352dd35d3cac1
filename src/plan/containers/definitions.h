// Finds what one container defines for others: middlewares, snippets and the old proxy's settings.
//
// If several containers define the same thing, the operator's files come first. They are followed
// by running, stopped and removed containers. Two different definitions of one rank are an error.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "plan/containers/container.h"

namespace scrimp::plan {

inline constexpr const char* middleware_label_prefix = "traefik.http.middlewares.";

// Each function returns an empty value if no container has a definition. `subject` names the
// definition in the error.

/// The labels below `prefix`.
[[nodiscard]] Result<Labels> find_in_labels(const std::string& prefix,
                                            std::span<const Container> all,
                                            std::string_view subject);
/// The settings below `prefix` in Traefik's dynamic files.
[[nodiscard]] Result<Labels> find_in_dynamic_files(const std::string& prefix,
                                                   std::span<const Container> all,
                                                   std::string_view subject);
/// Also fails if Traefik's static file cannot be read.
[[nodiscard]] Result<Labels> find_static_settings(std::span<const Container> all);

// These also return an empty value if the definitions differ.

[[nodiscard]] std::string find_user_file(const std::string& path, std::span<const Container> all);
[[nodiscard]] PublishedPorts find_traefik_ports(std::span<const Container> all);
[[nodiscard]] std::string find_https_method(std::span<const Container> all);
[[nodiscard]] Labels find_snippet(const std::string& name, std::span<const Container> all);

/// Whether the container is an old proxy, or defines a middleware or snippet that another one uses.
[[nodiscard]] bool has_lasting_definitions(const Container& container,
                                           std::span<const Container> all);

}  // namespace scrimp::plan
