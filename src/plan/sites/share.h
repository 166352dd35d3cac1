// Plans `scrimplb share` and `scrimplb unshare`, which edit the option `share` as `set` does.
//
// All times are Unix seconds.
#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "plan/sites/set.h"

namespace scrimp::plan {

/// A site or path, with the options that are in force for it.
class SharedSite {
  public:
    [[nodiscard]] static Result<SharedSite> find(const service::Site& site,
                                                 const MachineFacts& facts);

    [[nodiscard]] const std::string& label() const { return label_; }
    /// Returns true if the first link would lock out the site's present visitors.
    [[nodiscard]] bool is_public() const;
    [[nodiscard]] std::string url_with(const std::string& key) const;
    /// Returns the names and the ends of the links as a table.
    [[nodiscard]] std::string listing(std::int64_t now) const;
    [[nodiscard]] std::string json_listing(std::int64_t now) const;

    /// A link with the same name, in any case, is replaced. A full list drops its expired links.
    [[nodiscard]] SetRequest adding(const service::ShareLink& link, std::int64_t now) const;
    /// Fails if one of the names has no link.
    [[nodiscard]] Result<SetRequest> removing(const std::vector<std::string>& names) const;

    /// Says which guards a link passes, and which it does not.
    [[nodiscard]] std::vector<std::string> notes_on_adding(const std::string& name) const;
    [[nodiscard]] std::vector<std::string> notes_on_removing(
        const std::vector<std::string>& names) const;

  private:
    [[nodiscard]] std::vector<service::ShareLink> links() const;
    /// Returns the links of the site and those that only a path has, each with its site's label.
    [[nodiscard]] std::vector<std::pair<std::string, service::ShareLink>> labeled_links() const;
    [[nodiscard]] SetRequest request_for(ListEdit edit) const;

    service::Site site_;
    std::string label_;
    bool is_root_ = true;
    service::Options options_;
    /// The paths within the site, by their labels.
    std::vector<std::pair<std::string, service::Options>> inner_;
};

}  // namespace scrimp::plan
