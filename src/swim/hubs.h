// Hubs: members that every node reaches, even if the nodes do not reach each other.
//
// The layer above names them. Every indirect probe goes through hubs too. A member that answers
// through a hub, and not directly, is "behind" the hubs until it answers directly again. It is no
// relay and gets no gossip or push/pull. A node with many members behind the hubs is a "spoke": its
// news goes to the hubs first. Without hubs nothing changes, not even the random numbers drawn.
// Source: our own; src/swim/README.md.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "swim/roster.h"

namespace scrimp::swim {

class Hubs {
  public:
    explicit Hubs(const Roster& roster) : roster_(roster) {}

    /// See Node::set_hub.
    void set(const std::string& name, bool is_hub);
    /// Call when the member has died or left.
    void forget(const std::string& name);
    /// A member that was taken to be behind the hubs stays there, though its probe has failed.
    void note_behind(const std::string& name) { behind_.insert(name); }
    /// An ack from `from` has ended our probe of `target`.
    void note_ack(const Profile& target, const Endpoint& from);

    [[nodiscard]] bool contains(const Member& member) const {
        return names_.contains(member.profile->name);
    }
    [[nodiscard]] bool contains_self() const { return contains(roster_.self()); }
    /// On a spoke, members that were never probed count as behind the hubs too.
    [[nodiscard]] bool is_behind(const Member& member) const;
    [[nodiscard]] bool is_spoke() const;
    /// Whether some hub has answered our latest probe of it.
    [[nodiscard]] bool any_answers() const;

    /// A few living hubs that we reach directly, by chance, but not `except`.
    [[nodiscard]] std::vector<const Member*> pick(Random& random,
                                                  const Member* except = nullptr) const;
    /// `first`, then what Roster::pick finds among the other members that are not behind the hubs.
    template <class Wanted>
    [[nodiscard]] std::vector<const Member*> pick_after(std::vector<const Member*> first,
                                                        std::size_t count, Random& random,
                                                        Wanted wanted) const {
        const auto others = roster_.pick(count, random, [&](const Member& member) {
            return wanted(member) && !is_behind(member) && std::ranges::count(first, &member) == 0;
        });
        first.insert(first.end(), others.begin(), others.end());
        return first;
    }

  private:
    [[nodiscard]] std::vector<const Member*> reachable() const;

    const Roster& roster_;
    std::set<std::string> names_;
    std::set<std::string> behind_;
};

}  // namespace scrimp::swim
