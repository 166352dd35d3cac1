// Where Traefik takes the requests of a router, by its static configuration as far as that is
// known.
#pragma once

#include <span>
#include <string>

#include "plan/containers/container.h"

namespace scrimp::plan {

/// All of a router's entry points together. Neither flag: they only redirect.
struct EntryPoints {
    bool has_tls = false;
    bool has_plain = false;
    std::string middlewares{};  ///< Theirs, and then the router's.
    std::string tls_options{};
    /// An entry point that not everybody may reach, if the router has no other.
    std::string private_name{};
    /// An entry point whose port Traefik's container does not publish, if the router has no other.
    std::string unpublished_name{};
};

/// `router`: its labels, without their prefix. `settings`: the static configuration.
[[nodiscard]] EntryPoints entry_points_of(const Labels& router, const Labels& settings,
                                          std::span<const Container> all);

}  // namespace scrimp::plan
