// The seeds of the guard models. They are fixed, unless SCRIMP_RUNS asks for that many new ones,
// which differ each day. SCRIMP_SEED then sets the first seed, to repeat a failure.
#pragma once

#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <numeric>
#include <string>
#include <vector>

namespace scrimp::service::model {

inline std::vector<std::uint64_t> seeds(std::size_t fixed_count) {
    const char* const runs = std::getenv("SCRIMP_RUNS");
    const char* const chosen = std::getenv("SCRIMP_SEED");
    std::vector<std::uint64_t> all(runs == nullptr ? fixed_count : std::stoull(runs));
    const auto day = static_cast<std::uint64_t>(
        std::chrono::system_clock::now().time_since_epoch() / std::chrono::days{1});
    std::uint64_t first = 1;
    if (runs != nullptr) first = chosen == nullptr ? day * all.size() : std::stoull(chosen);
    std::iota(all.begin(), all.end(), first);
    return all;
}

}  // namespace scrimp::service::model
