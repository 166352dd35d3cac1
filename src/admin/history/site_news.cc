#include "admin/history/site_news.h"

#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "base/sorted.h"
#include "text/text_format.h"

namespace scrimp::admin {

SiteNews::State SiteNews::state_of(const Site& site) {
    if (site.state == SiteState::Down) return site.is_planned ? State::Maintenance : State::Down;
    return site.state == SiteState::Degraded ? State::Degraded : State::Up;
}

std::string SiteNews::change_words(const Tracked& site) {
    switch (site.state) {
        case State::Absent:
            return "no longer served.";
        case State::Up:
            if (site.reported == State::Down) return "";
            return site.reported == State::Absent ? "now served." : "up again.";
        case State::Degraded:
            return join_sentences("degraded.", site.site->reason());
        case State::Maintenance:
            return "in maintenance.";
        case State::Down:
            break;
    }
    return "";
}

/// Gives each tracked place its first site, and adds the new places.
void SiteNews::match_sites(std::span<const Site> sites) {
    std::vector<Tracked> added;
    for (const Site& site : sites) {
        if (site.is_rival) continue;
        const std::size_t place = std::hash<std::string>{}(site.place);
        if (Tracked* const known = find_sorted(sites_, place, &Tracked::place)) {
            if (known->site == nullptr) known->site = &site;
        } else {
            added.push_back({.place = place, .name = site.name, .site = &site});
        }
    }
    if (added.empty()) return;
    sites_.insert(sites_.end(), added.begin(), added.end());
    std::ranges::stable_sort(sites_, {}, &Tracked::place);
    sites_.erase(std::ranges::unique(sites_, {}, &Tracked::place).begin(), sites_.end());
    copy_names();
}

void SiteNews::copy_names() {
    std::vector<char> names;
    for (const Tracked& each : sites_)
        names.insert(names.end(), each.name.begin(), each.name.end());
    const char* next = names.data();
    for (Tracked& each : sites_) {
        each.name = {next, each.name.size()};
        next += each.name.size();
    }
    names_ = std::move(names);
}

std::vector<std::string> SiteNews::sample(Instant now, std::span<const Site> sites) {
    match_sites(sites);
    has_pending_ = false;
    std::map<std::string, std::vector<std::string>> names_by_change;
    for (Tracked& tracked : sites_) {
        const State state = tracked.site == nullptr ? State::Absent : state_of(*tracked.site);
        if (std::exchange(tracked.state, state) != state) tracked.since = now;
        if (is_first_) tracked.reported = state;
        if (state == tracked.reported) continue;
        const bool is_added = tracked.reported == State::Absent && state == State::Up;
        if (!is_added && now < tracked.since + news_hold) {
            has_pending_ = true;
            continue;
        }
        if (const std::string words = change_words(tracked); !words.empty())
            names_by_change[words].emplace_back(tracked.name);
        tracked.reported = state;
    }
    is_first_ = false;
    for (Tracked& each : sites_) each.site = nullptr;
    std::erase_if(sites_, [](const Tracked& each) {
        return each.state == State::Absent && each.reported == State::Absent;
    });
    std::vector<std::string> news;
    news.reserve(names_by_change.size());
    for (auto& [words, names] : names_by_change) {
        std::ranges::sort(names);
        news.push_back(fmt::format("{} {} {}", shortened_list(names, 3),
                                   names.size() == 1 ? "is" : "are", words));
    }
    return news;
}

}  // namespace scrimp::admin
