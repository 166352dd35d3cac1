// Vectors that serve as sets.
#pragma once

#include <algorithm>
#include <vector>

namespace scrimp {

/// Sorts the items, and keeps one of those that are equal.
template <class Item>
void sort_and_deduplicate(std::vector<Item>& items) {
    std::ranges::sort(items);
    items.erase(std::ranges::unique(items).begin(), items.end());
}

}  // namespace scrimp
