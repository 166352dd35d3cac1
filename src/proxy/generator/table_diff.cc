#include "proxy/generator/table_diff.h"

#include <algorithm>
#include <compare>
#include <iterator>
#include <tuple>
#include <utility>
#include <vector>

#include "base/sorted.h"
#include "text/text_format.h"

namespace scrimp::proxy {
namespace {

/// Room for three or four applications in a log line.
constexpr std::size_t description_bytes_max = 300;
/// More upstreams of one application, such as those of a failed rack, are only counted.
constexpr std::size_t upstreams_told_max = 4;
constexpr std::size_t nodes_told_max = 4;

using Upstreams = std::span<const service::Upstream>;

bool is_same(const service::Upstream& a, const service::Upstream& b) {
    return a.member_name == b.member_name && a.endpoint == b.endpoint;
}

/// The upstreams in `from` that are missing in `others`. Both are sorted by member and endpoint.
std::vector<const service::Upstream*> without(Upstreams from, Upstreams others) {
    std::vector<const service::Upstream*> left;
    auto other = others.begin();
    for (const service::Upstream& each : from) {
        const auto less = [](const service::Upstream& a, const service::Upstream& b) {
            return std::tie(a.member_name, a.endpoint) < std::tie(b.member_name, b.endpoint);
        };
        while (other != others.end() && less(*other, each)) ++other;
        if (other == others.end() || !is_same(*other, each)) left.push_back(&each);
    }
    return left;
}

/// Calls `visit(before, after)` for each application; one of the two is null if only the other
/// table has it.
template <class Visit>
void side_by_side(const Routes& before, const Routes& after, Visit visit) {
    auto a = before.begin();
    auto b = after.begin();
    while (a != before.end() || b != after.end()) {
        const auto order = a == before.end()  ? std::strong_ordering::greater
                           : b == after.end() ? std::strong_ordering::less
                                              : (*a)->application <=> (*b)->application;
        visit(order <= 0 ? *a : nullptr, order >= 0 ? *b : nullptr);
        if (order <= 0) ++a;
        if (order >= 0) ++b;
    }
}

void append_upstreams(std::string& line, char sign,
                      const std::vector<const service::Upstream*>& upstreams) {
    if (upstreams.size() > upstreams_told_max) {
        line +=
            std::string(line.empty() ? "" : ", ") + sign + counted(upstreams.size(), "upstream");
        return;
    }
    for (const service::Upstream* each : upstreams) {
        line += std::string(line.empty() ? "" : ", ") + sign + each->endpoint.text() + " (" +
                each->member_name + ")";
    }
}

/// Empty if nothing changed.
std::string described(const service::Route* before, const service::Route* after) {
    if (after == nullptr) return "gone";
    if (before == nullptr) return "new, " + counted(after->upstreams.size(), "upstream");
    if (before->upstreams == after->upstreams) {
        if (before->is_held == after->is_held)
            return before->cache.epoch == after->cache.epoch ? "" : "the cache starts empty";
        return after->is_held ? "requests wait for a deployment" : "requests no longer wait";
    }
    std::string line;
    append_upstreams(line, '+', without(after->upstreams, before->upstreams));
    append_upstreams(line, '-', without(before->upstreams, after->upstreams));
    return line.empty() ? "other weights" : line;
}

}  // namespace

bool takes_out(const Routes& before, const Routes& after) {
    bool found = false;
    side_by_side(before, after, [&](const service::Route* old, const service::Route* now) {
        if (found || old == nullptr) return;
        const bool stops = now == nullptr || (now->is_held && !old->is_held);
        found = !without(old->upstreams, stops ? Upstreams() : Upstreams(now->upstreams)).empty();
    });
    return found;
}

bool adds_route(const Routes& before, const Routes& after) {
    bool found = false;
    side_by_side(before, after, [&found](const service::Route* old, const service::Route*) {
        found = found || old == nullptr;
    });
    return found;
}

bool only_adds(const service::RoutingTable& before, const service::RoutingTable& after) {
    bool keeps_all = before.bans == after.bans && before.local_networks == after.local_networks &&
                     std::ranges::includes(before.closed, after.closed) &&
                     std::ranges::includes(before.offline, after.offline);
    const auto compare = [&keeps_all](const service::Route* old, const service::Route* now) {
        if (!keeps_all || old == nullptr || (now != nullptr && *old == *now)) return;
        keeps_all = now != nullptr && without(old->upstreams, now->upstreams).empty();
        if (!keeps_all) return;
        service::Route widened = *old;
        widened.upstreams = now->upstreams;
        widened.is_held &= now->is_held;
        widened.is_login_held &= now->is_login_held;
        keeps_all = widened == *now;
    };
    side_by_side(routes_of(before), routes_of(after), compare);
    return keeps_all;
}

bool hands_over(const Routes& before, const Routes& after) {
    using Place = std::pair<Endpoint, std::string_view>;  ///< With the application's name.
    std::vector<Place> left;
    std::vector<Place> taken;
    side_by_side(before, after, [&](const service::Route* old, const service::Route* now) {
        const Upstreams olds = old == nullptr ? Upstreams() : Upstreams(old->upstreams);
        const Upstreams news = now == nullptr ? Upstreams() : Upstreams(now->upstreams);
        for (const service::Upstream* each : without(olds, news))
            left.emplace_back(each->endpoint, old->application.name.text());
        for (const service::Upstream* each : without(news, olds))
            taken.emplace_back(each->endpoint, now->application.name.text());
    });
    std::ranges::sort(left);
    std::ranges::sort(taken);
    // An application that only has other domains or options now is in both.
    std::vector<Place> gone;
    std::vector<Place> come;
    std::ranges::set_difference(left, taken, std::back_inserter(gone));
    std::ranges::set_difference(taken, left, std::back_inserter(come));
    return std::ranges::any_of(gone, [&](const Place& each) {
        return std::ranges::binary_search(come, each.first, {}, &Place::first);
    });
}

std::string describe_difference(const Routes& before, const Routes& after) {
    std::string text;
    std::size_t untold = 0;
    side_by_side(before, after, [&](const service::Route* old, const service::Route* now) {
        const std::string change = described(old, now);
        if (change.empty()) return;
        const std::string line = (now ? now : old)->application.name.text() + ": " + change;
        if (!text.empty() && text.size() + line.size() > description_bytes_max) {
            ++untold;
            return;
        }
        text += (text.empty() ? "" : "; ") + line;
    });
    if (untold > 0) text += "; and " + counted(untold, "more application");
    return text;
}

std::string nodes_of(Upstreams upstreams) {
    std::vector<std::string_view> names;
    for (const service::Upstream& each : upstreams) names.emplace_back(each.member_name);
    sort_and_deduplicate(names);
    return shortened_list(names, nodes_told_max);
}

Routes routes_of(const service::RoutingTable& table) {
    Routes routes;
    routes.reserve(table.routes.size());
    for (const service::Route& route : table.routes) routes.push_back(&route);
    return routes;
}

}  // namespace scrimp::proxy
