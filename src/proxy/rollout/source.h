// What a text of the proxy is rendered from: a routing table, or a part of its routes.
#pragma once

#include <cstddef>
#include <memory>
#include <vector>

#include "proxy/generator/generator.h"
#include "proxy/generator/table_diff.h"
#include "proxy/rollout/rollout.h"

namespace scrimp::proxy::rollout {

struct Source {
    /// The `part` of `table`, in the table's order. The sites of its other routes are closed.
    [[nodiscard]] static Source of(std::shared_ptr<const service::RoutingTable> table, Routes part);

    /// A table of only these routes. Like render(), it needs `table`.
    [[nodiscard]] service::RoutingTable to_table() const;
    [[nodiscard]] bool differs_only_in_bans(const Source& other) const;
    [[nodiscard]] Result<Rendered> render(const Generator& generator,
                                          const RolloutConfig& config) const;
    /// The routes from index `from` on whose applications `before` does not have.
    [[nodiscard]] Routes added_since(const Source& before, std::size_t from = 0) const;

    std::shared_ptr<const service::RoutingTable> table;  ///< Null: the text is not from a table.
    Routes routes;                                       ///< They point into `table`.
    std::vector<service::Application> closed;            ///< Claimed sites without a route here.
    std::shared_ptr<const Certificates> certificates;
    service::Shared<service::FolderAccessMap> folders{};
};

}  // namespace scrimp::proxy::rollout
