#include "service/sites/link_merge.h"

#include <algorithm>

#include "service/application/share_links.h"

namespace scrimp::service {
namespace {

std::span<const ShareLink> links_of_change(const OptionChange& change) {
    const auto& links = change.value().share;
    return links ? std::span(*links) : std::span<const ShareLink>();
}

/// Returns true if the history of `judge` lists every link of `other` that `judge` has ended. It
/// does if it reaches back to a list that both have replaced, or if `other` began with the first
/// link.
bool remembers_ended_links(const OptionChange& judge, const OptionChange& other) {
    if (judge.history.revoked.size() >= history_digests_max) return false;
    const ValueDigests unset = digests_of({});
    const auto is_common = [&](const PastDigest& each) {
        return each.digest != unset.value && other.history.has_replaced({each.digest});
    };
    const auto is_common_writer = [&other](const auto& each) {
        return other.replaces.contains(each.first);
    };
    return std::ranges::any_of(judge.history.replaced, is_common) ||
           (other.history.has_replaced(unset) &&
            std::ranges::none_of(judge.replaces, is_common_writer));
}

bool has_room_for(const std::vector<ShareLink>& links, const ShareLink& link) {
    return links.size() < share_links_max && std::ranges::none_of(
                                                 links,
                                                 [&link](const auto& each) {
                                                     return each.name == link.name ||
                                                            share_id(each) == share_id(link);
                                                 });
}

}  // namespace

MergedLinks merge_concurrent_links(std::span<const OptionChange* const> changes) {
    MergedLinks merged;
    for (const OptionChange* const change : changes) {
        std::vector<const OptionChange*> forgetful;
        for (const OptionChange* const each : changes) {
            if (each != change && !remembers_ended_links(*each, *change)) forgetful.push_back(each);
        }
        for (const ShareLink& link : links_of_change(*change)) {
            const auto has_ended = [&link](const auto* each) {
                return each->history.revokes(link);
            };
            const auto has_link = [&link](const OptionChange* each) {
                return std::ranges::binary_search(links_of_change(*each), link);
            };
            if (std::ranges::any_of(changes, has_ended)) continue;
            const auto same = std::ranges::find(merged.links, link.hash, &ShareLink::hash);
            if (same != merged.links.end()) {
                if (same->expires == 0 || is_expired_link(link, same->expires))
                    same->expires = link.expires;
            } else if (std::ranges::all_of(forgetful, has_link) &&
                       has_room_for(merged.links, link)) {
                merged.links.push_back(link);
            } else {
                merged.has_lost_link = true;
            }
        }
    }
    std::ranges::sort(merged.links);
    return merged;
}

}  // namespace scrimp::service
