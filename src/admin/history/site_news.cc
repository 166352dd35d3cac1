#include "admin/history/site_news.h"

#include <utility>

#include <fmt/format.h>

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
            return join_sentences("degraded.", site.reason);
        case State::Maintenance:
            return "in maintenance.";
        case State::Down:
            break;
    }
    return "";
}

std::vector<std::string> SiteNews::sample(Instant now, std::span<const Site> sites) {
    const auto observe = [now](Tracked& tracked, State state) {
        if (std::exchange(tracked.state, state) != state) tracked.since = now;
    };
    for (const Site& site : sites) {
        if (site.is_rival) continue;
        const auto [at, is_new] = sites_.try_emplace(site.place);
        Tracked& tracked = at->second;
        observe(tracked, state_of(site));
        tracked.seen_at = now;
        if (is_new) tracked.name = site.name;
        if (tracked.state == State::Degraded) tracked.reason = site.reason();
        if (is_first_) tracked.reported = tracked.state;
    }
    is_first_ = has_pending_ = false;
    std::map<std::string, std::vector<std::string>> names_by_change;
    for (auto& [place, tracked] : sites_) {
        if (tracked.seen_at != now) observe(tracked, State::Absent);
        if (tracked.state == tracked.reported) continue;
        const bool is_added = tracked.reported == State::Absent && tracked.state == State::Up;
        if (!is_added && now < tracked.since + news_hold) {
            has_pending_ = true;
            continue;
        }
        if (const std::string words = change_words(tracked); !words.empty())
            names_by_change[words].push_back(tracked.name);
        tracked.reported = tracked.state;
    }
    std::erase_if(sites_, [](const auto& each) {
        return each.second.state == State::Absent && each.second.reported == State::Absent;
    });
    std::vector<std::string> news;
    news.reserve(names_by_change.size());
    for (const auto& [words, names] : names_by_change) {
        news.push_back(fmt::format("{} {} {}", shortened_list(names, 3),
                                   names.size() == 1 ? "is" : "are", words));
    }
    return news;
}

}  // namespace scrimp::admin
