// The sites that a container's labels ask for: those translated from another proxy's labels, with
// the `scrimplb.*` labels applied to them. The reader of application files validates the values.
#pragma once

#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "plan/containers/container.h"
#include "plan/containers/translated_site.h"
#include "text/json.h"

namespace scrimp::plan {

struct ContainerSite {
    /// An object of an application file, without the address. `forward-auth` may name a container.
    Json keys = Json::object();
    ContainerPort port{};
    std::string login_port{};  ///< The port of the container that `forward-auth` names.
    Json inherited{};  ///< The keys that still have their translated value; null if there are none.
    bool is_plain_too = false;                ///< As in TranslatedSite.
    std::set<std::string> omitted_headers{};  ///< As in TranslatedSite.
};

using ContainerSites = Result<std::vector<ContainerSite>>;

/// Empty for a container without labels. `all` contains the engine's containers, which may define
/// middlewares. The error begins with the label.
[[nodiscard]] ContainerSites sites_of(const Container& container, std::span<const Container> all);

/// Whether it has the label `scrimplb.enable=false`.
[[nodiscard]] bool is_disabled(const Container& container);
/// Whether only another proxy's labels ask for its sites, even if those labels are rejected or the
/// container is disabled.
[[nodiscard]] bool has_only_foreign_sites(const Container& container,
                                          std::span<const Container> all);

/// The port in the container, such as "80/tcp".
[[nodiscard]] Result<std::string> inner_port(const ContainerSite& site, const Container& container);

}  // namespace scrimp::plan
