#include "proxy/rollout/old_workers.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "base/backoff.h"
#include "text/text_format.h"

namespace scrimp::proxy::rollout {
namespace {

/// The longest wait of a change that removes an upstream, adds a guard or restores a site.
constexpr Duration important_wait_max = std::chrono::seconds{10};
/// How long any other change waits for memory before old workers lose their connections.
constexpr Duration memory_wait_max = std::chrono::minutes{5};

constexpr std::uint64_t generations_if_unknown = 4;
/// However much memory is free: each is also some processes, and connections to backends.
constexpr std::uint64_t generations_most = 32;

constexpr std::uint64_t megabyte = 1 << 20;

/// The new configuration in the master, the pages that its workers change, and the programs that
/// check it. That leaves room for an urgent reload, which does not wait.
std::uint64_t reload_bytes(const OldWorkers& workers) {
    return 2 * workers.generation_bytes + 16 * megabyte;
}

std::uint32_t generations_by_memory(const OldWorkers& workers) {
    if (workers.generation_bytes == 0) return generations_if_unknown;
    const std::uint64_t fitting =
        workers.generations + workers.free_bytes / workers.generation_bytes;
    return static_cast<std::uint32_t>(std::clamp<std::uint64_t>(fitting / 2, 1, generations_most));
}

}  // namespace

bool lacks_memory(const OldWorkers& workers) {
    return workers.generation_bytes > 0 && workers.free_bytes < reload_bytes(workers);
}

bool must_end_overdue(const OldWorkers& workers) {
    return workers.overdue_workers > 0 &&
           (workers.used_bytes >= workers.machine_bytes / 10 || lacks_memory(workers));
}

bool must_wait_for(const OldWorkers& workers, const RolloutConfig& config, WaitingChange change,
                   Duration waited) {
    if ((change.removes || change.adds_site) && waited >= important_wait_max) return false;
    if (lacks_memory(workers)) return change.only_bans || waited < memory_wait_max;
    const std::uint32_t allowed =
        config.old_generations_max.value_or(generations_by_memory(workers));
    if (workers.generations < (change.removes ? 2 : 1) * allowed) return false;
    // The wait doubles with each further generation.
    const Backoff wait{important_wait_max, config.crowd_longest};
    return change.removes || waited < wait.doubled(workers.generations - allowed);
}

std::string wait_in_words(const OldWorkers& workers) {
    std::string words = "workers of " + counted(workers.generations, "earlier reload") + " to end";
    if (!lacks_memory(workers)) return words;
    return words + ", since a reload needs " + std::to_string(reload_bytes(workers) / megabyte) +
           " MB and " + std::to_string(workers.free_bytes / megabyte) +
           " MB are free; a restart of the proxy ends their connections";
}

}  // namespace scrimp::proxy::rollout
