// Decides whether the kernel's connection tracking table is full.
#pragma once

#include <cstdint>

#include "problems/problem.h"

namespace scrimp::admin {

/// The arguments are the kernel's nf_conntrack_count and nf_conntrack_max. A `limit` of 0 means
/// that there is no limit or no table. Returns no problem while the table has room.
[[nodiscard]] Problem conntrack_problem(std::uint64_t entries, std::uint64_t limit);

}  // namespace scrimp::admin
