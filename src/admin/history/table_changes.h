// Finds the access changes and the switched targets between the tables that the proxy serves.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "admin/history/hour_record.h"
#include "service/table/routing_table.h"
#include "service/table/site_key.h"

namespace scrimp::admin {

/// Returns the application's first site in the form of Site::place.
[[nodiscard]] std::string history_place(const service::Application& application);

class TableChanges {
  public:
    /// The events name the keys of guards but never their values, which may be visitors' addresses.
    [[nodiscard]] std::vector<SiteEvent> handle_table(std::int64_t now,
                                                      const service::RoutingTable& table);

  private:
    struct Served {
        std::string place;
        service::SharedOptions options;
        std::map<std::string, std::string> targets{};  ///< By machine.
    };
    using Sites = std::map<service::SiteKey, Served>;

    /// Returns the site itself or the nearest one around it, or null.
    [[nodiscard]] static const Served* receiver(const Sites& sites, const service::SiteKey& site);

    Sites sites_;  ///< A site that is down stays here, so that it can be compared when it returns.
};

}  // namespace scrimp::admin
