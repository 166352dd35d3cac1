#include "proxy/rollout/source.h"

#include <algorithm>
#include <set>
#include <utility>

#include "proxy/generator/input_note.h"
#include "service/application/access_control.h"
#include "service/table/places.h"

namespace scrimp::proxy::rollout {

Source Source::of(std::shared_ptr<const service::RoutingTable> table, Routes part) {
    Routes others;
    auto kept = part.begin();
    for (const service::Route& route : table->routes) {
        if (kept != part.end() && *kept == &route) {
            ++kept;
        } else {
            others.push_back(&route);
        }
    }
    auto closed = service::closed_with(table->closed, others);
    return {std::move(table), std::move(part), std::move(closed), nullptr};
}

service::RoutingTable Source::to_table() const {
    service::RoutingTable copy{.revision = table->revision, .routes = {}};
    copy.routes.reserve(routes.size());
    for (const service::Route* route : routes) copy.routes.push_back(*route);
    copy.closed = closed;
    copy.offline = table->offline;
    copy.bans = table->bans;
    copy.local_networks = table->local_networks;
    copy.has_closed_guards =
        table->has_closed_guards ||
        std::ranges::any_of(table->routes, [this](const service::Route& route) {
            return service::has_guard(*route.application.options) &&
                   !std::ranges::binary_search(routes, &route);
        });
    return copy;
}

Result<Rendered> Source::render(const Generator& generator, const RolloutConfig& config) const {
    const auto render_table = [&](const service::RoutingTable& whole) {
        Result<Rendered> rendered = generator.render(whole, config.options);
        if (rendered && config.adds_input_note) rendered->text += input_note(whole, config.options);
        return rendered;
    };
    return routes.size() == table->routes.size() ? render_table(*table) : render_table(to_table());
}

bool Source::differs_only_in_bans(const Source& other) const {
    const auto is_equal = [](const service::Route* a, const service::Route* b) { return *a == *b; };
    return table && other.table && table->bans != other.table->bans &&
           table->local_networks == other.table->local_networks && closed == other.closed &&
           certificates == other.certificates && folders == other.folders &&
           std::ranges::equal(routes, other.routes, is_equal);
}

Routes Source::added_since(const Source& before, std::size_t from) const {
    const auto less = [](const service::Route* a, const service::Route* b) {
        return a->application < b->application;
    };
    const std::set<const service::Route*, decltype(less)> known(before.routes.begin(),
                                                                before.routes.end());
    Routes added(routes.begin() + static_cast<std::ptrdiff_t>(from), routes.end());
    std::erase_if(added, [&](const service::Route* route) { return known.contains(route); });
    return added;
}

}  // namespace scrimp::proxy::rollout
