// The entries that `scrimplb set` edits: each starts as a copy from its file or its container,
// with the values that are in force in the cluster. set.cc decides what changes in them.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "plan/sites/set.h"

namespace scrimp::plan {

class EntryDrafts {
  public:
    /// The drafts are kept in `plan`. All arguments must outlive this object.
    EntryDrafts(const SetRequest& request, const MachineFacts& facts, const Selection& selection,
                SetPlan& plan)
        : request_(request), facts_(facts), selection_(selection), plan_(plan) {}

    /// Returns the application's entry in the plan's copy of its file.
    Result<ApplicationEntry*> entry_of(const LocalApplication& local);
    /// Returns the applications for which entry_of() has made a draft.
    [[nodiscard]] const std::set<const LocalApplication*>& changed() const { return changed_; }
    /// A command starts from the values in force for the keys that it changes. A site that moves
    /// takes all of them along, because changes belong to the previous domain, port and path.
    [[nodiscard]] ApplicationEntry entry_in_force(const LocalApplication& local) const;
    /// Returns the application's entry with the edited key's values in force at every path.
    [[nodiscard]] Result<ApplicationEntry> lists_in_force(const LocalApplication& local) const;
    /// A path's new value may depend on the values in force around it. Those stay out of a file
    /// that lacked them, because a later `serve` would remove them for the whole cluster.
    void drop_borrowed_values(const LocalApplication& local,
                              const std::set<std::string>& divided_keys);
    [[nodiscard]] std::string site_at(const LocalApplication& local, std::string_view path) const;

  private:
    /// Only a label can change the options that describe one backend.
    Result<ApplicationEntry*> labelled_entry(const LocalApplication& local,
                                             const std::string& site);
    [[nodiscard]] ApplicationEntry stored_entry(const LocalApplication& local) const;

    const SetRequest& request_;
    const MachineFacts& facts_;
    const Selection& selection_;
    SetPlan& plan_;
    std::set<const LocalApplication*> changed_;
};

}  // namespace scrimp::plan
