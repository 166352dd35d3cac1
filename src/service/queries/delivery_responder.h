// The balancer's side of deliveries.h. It knows which table first had the announcement that each
// member asks about, so that a member does not wait for the later changes of others.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "service/application/metadata.h"
#include "service/queries/delivery.h"

namespace scrimp::service {

class Registry;

class DeliveryResponder {
  public:
    /// See ServedTables::of_table().
    using OfTable = std::function<Delivery(std::optional<std::uint64_t> first)>;

    /// `registry` must outlive this object.
    DeliveryResponder(std::string self, const Registry& registry, OfTable of_table)
        : self_(std::move(self)), registry_(registry), of_table_(std::move(of_table)) {}

    /// Call when the registry may have changed.
    void handle_table();
    [[nodiscard]] Delivery answer(const std::string& member, const ListDigest& digest,
                                  bool is_new_command);
    /// The members that are to ask again: their announcements have become stuck, or are served
    /// after that.
    [[nodiscard]] std::vector<std::string> take_changed();

  private:
    struct Question {
        ListDigest digest{};
        std::optional<std::uint64_t> first{};  ///< The first table that has the announcement.
        bool is_stuck = false;                 ///< As the member last heard.
    };

    [[nodiscard]] std::optional<std::uint64_t> revision_with(const std::string& member,
                                                             const ListDigest& digest) const;

    std::string self_;
    const Registry& registry_;
    OfTable of_table_;
    std::map<std::string, Question> questions_;     ///< The latest of each member.
    std::uint64_t revision_ = 0;                    ///< Of the table in the last handle_table().
    std::map<std::string, std::size_t> upstreams_;  ///< Of each member in that table.
};

}  // namespace scrimp::service
