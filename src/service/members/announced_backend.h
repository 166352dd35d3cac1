// A member as it announces itself: its metadata, and the list whose digest the metadata may hold.
//
// If metadata does not hold the whole list, the list arrives later, or never. Until then the last
// complete list of the member stays in force (service/routing/README.md has the reasons).
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/time.h"
#include "service/application/metadata.h"

namespace scrimp::service {

/// A parsed list, shared by all backends that announce it.
struct ReadList {
    Announcement announcement;
    std::string fault;      ///< Why the text cannot be used; empty if it can.
    std::size_t bytes = 0;  ///< Size of its text.
};
using ListPointer = std::shared_ptr<const ReadList>;

struct AnnouncedBackend {
    std::string shown_name;
    Endpoint endpoint;
    Bytes metadata;
    /// The contents of the metadata.
    std::shared_ptr<const Announcement> told = std::make_shared<const Announcement>();
    std::string fault;       ///< Why the metadata cannot be used; empty if it can.
    bool confirmed = false;  ///< The cluster has reported the member since this process started.
    Instant since{};         ///< Since when the member has been present.

    /// The last complete list, if metadata does not hold the announced one. If `complete`, this is
    /// the announced list, else the previous one. Null: no complete list is known.
    ListPointer list;
    std::string list_source;
    Instant list_until{};    ///< Since when `list` has not been what the cluster reports.
    std::string list_fault;  ///< Why the announced list is known but unusable.
    bool complete = true;    ///< The announced applications are known: in `told` or in `list`.

    /// The announcement with the cluster's option changes, or null if they do not affect it.
    std::shared_ptr<const Announcement> changed;
    std::uint64_t changes_hash = 0;  ///< Identifies the changes that were last applied.

    /// Replaces the list, which must receive the option changes again.
    void set_list(ListPointer next) {
        list = std::move(next);
        changed.reset();
        changes_hash = 0;
    }
    /// Where the application's requests go.
    [[nodiscard]] Endpoint endpoint_of(const Application& application) const;
    [[nodiscard]] const Announcement& announced() const {
        return list ? list->announcement : *told;
    }
    [[nodiscard]] const Announcement& in_force() const { return changed ? *changed : announced(); }
    /// Returns a pointer that keeps in_force() alive.
    [[nodiscard]] std::shared_ptr<const void> owner_in_force() const {
        if (changed) return changed;
        return list ? std::shared_ptr<const void>(list) : told;
    }
    /// Whether the list in force is a previous one, or one that the cluster has not confirmed.
    [[nodiscard]] bool lives_on_the_past() const { return list && !(complete && confirmed); }
    [[nodiscard]] std::string source() const {
        if (list) return list_source;
        return std::string(confirmed ? source_metadata : source_memory);
    }
    /// Whether the routing table and its refusals would be the same without this member.
    [[nodiscard]] bool says_nothing() const;
    /// The addresses of the applications on its own machine, sorted and unique.
    [[nodiscard]] std::vector<Endpoint> endpoints() const;
    /// Takes over the list that is in force for `before`, the previous member of this name. Used if
    /// this one announces only a part of its list.
    void inherit(Instant now, AnnouncedBackend& before);
};

[[nodiscard]] AnnouncedBackend read_announced_backend(const std::string& name,
                                                      const Endpoint& endpoint, ByteView metadata,
                                                      bool confirmed);

/// Compares the list's length with the announced count. Returns the fault, or an empty string.
[[nodiscard]] std::string count_fault(const ListSummary& announced, const Announcement& list);

/// Limit on the total size of previous lists in force. It equals what an Exchange keeps of the
/// current lists (kept_bytes_max), so all backends may change their lists at once.
inline constexpr std::size_t past_lists_bytes_max = std::size_t{32} << 20;

/// Drops the oldest previous lists in force until the rest is within the limit. Their members fall
/// back to the applications in their metadata.
void bound_past_lists(std::map<std::string, AnnouncedBackend>& announcers);

}  // namespace scrimp::service
