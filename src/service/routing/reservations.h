// What members that are gone announced, as far as it still counts.
//
// A place without a guard stays closed after a crash of its last backend, since a backend that
// leaves in order no longer wants its requests answered. Such a reservation ends when any backend
// announces the place.
//
// A guard must not vanish with the host that announces it, and other backends may already announce
// a weaker one. So the guard of a gone member stays in force: on the closed place, or on the
// application that has the place now. It ends when the member is back with another announcement.
// A member that left in order may have been replaced, as in a rolling change of passwords. So after
// restart_seconds its guard only counts where the place would have no such rule at all.
//
// All of it ends after reservation_seconds, or when the operator releases it. The time is
// wall-clock time, so a restart of the balancer does not extend it (service/routing/snapshot.h).
// Cost: O(log n) for each announced application while there are reservations.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "service/application/application.h"

namespace scrimp::service {

inline constexpr std::int64_t reservation_seconds = std::int64_t{72} * 3600;
/// Enough for a host to boot.
inline constexpr std::int64_t restart_seconds = 600;

/// Beyond it, the member with the most reservations loses some.
inline constexpr std::size_t reservations_max = 5000;
/// Members that are remembered for one reservation.
inline constexpr std::size_t reserving_members_max = 64;

struct Reservation {
    Application application;    ///< Only its place and its guard.
    std::string member_name{};  ///< A gone member that announced it, unescaped.
    std::int64_t since = 0;     ///< When the last of its members went, in Unix seconds.
    /// True without a guard in the options: there is one that could not be read.
    bool guarded = false;
    bool left = false;                  ///< In order. Else it crashed, or cannot be understood.
    std::vector<std::string> others{};  ///< Further gone members that announced the same.
    friend bool operator==(const Reservation&, const Reservation&) = default;
};

/// A copy of the application with only its place and its guard.
[[nodiscard]] Application guarded_place_of(const Application& application);

class Reservations {
  public:
    void add(Reservation reservation);
    [[nodiscard]] bool empty() const { return all_.empty(); }
    [[nodiscard]] bool has_any_of(std::string_view member_name) const {
        return counts_.contains(member_name);
    }
    /// Ends the reservation of the application's place, unless it is guarded.
    void handle_announced(const Application& application);
    /// Takes each member out of those reservations for which `ends` returns true. A reservation
    /// ends with its last member. Returns whether anything changed.
    using Ends = std::function<bool(const Reservation&, const std::string& member_name)>;
    bool end_if(const Ends& ends);
    /// The members with reservations, sorted.
    [[nodiscard]] std::vector<std::string> member_names() const;
    /// Sorted by place.
    [[nodiscard]] std::vector<Reservation> all() const { return {all_.begin(), all_.end()}; }
    /// Like all(), without a copy. The references are valid until the next change.
    template <class Visit>
    void visit(Visit visit) const {
        for (const Reservation& each : all_) visit(each);
    }

  private:
    /// By place and guard. The name only matters for guards, which the operator releases by it.
    struct Order {
        using is_transparent = void;
        bool operator()(const Reservation& a, const Reservation& b) const;
        bool operator()(const Reservation& a, const Application& unguarded) const;
        bool operator()(const Application& unguarded, const Reservation& b) const;
    };
    void count(const Reservation& reservation, bool more);
    void make_room();

    std::set<Reservation, Order> all_;
    std::map<std::string, std::size_t, std::less<>> counts_;  ///< Reservations of each member.
};

}  // namespace scrimp::service
