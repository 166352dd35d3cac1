// Vectors that serve as sets.
#pragma once

#include <algorithm>
#include <functional>
#include <vector>

namespace scrimp {

/// Sorts the items, and keeps one of those that are equal.
template <class Item>
void sort_and_deduplicate(std::vector<Item>& items) {
    std::ranges::sort(items);
    items.erase(std::ranges::unique(items).begin(), items.end());
}

/// Returns the item with this key, or null. The items must be sorted by `key_of`.
template <class Items, class Key, class KeyOf>
[[nodiscard]] auto* find_sorted(Items& items, const Key& key, KeyOf key_of) {
    const auto found = std::ranges::lower_bound(items, key, {}, key_of);
    return found != items.end() && std::invoke(key_of, *found) == key ? &*found : nullptr;
}

}  // namespace scrimp
