#include "admin/judgement/conntrack.h"

#include <algorithm>

#include <fmt/format.h>

#include "problems/node_kinds.h"

namespace scrimp::admin {
namespace {

/// An overflowing table does not stay at its limit, because the kernel evicts entries above 95%.
constexpr std::uint64_t conntrack_full_percent = 90;
/// This is the size that packaging/scrimplb-conntrack sets by default.
constexpr std::uint64_t conntrack_suggested_min = 131'072;

}  // namespace

Problem conntrack_problem(std::uint64_t entries, std::uint64_t limit) {
    if (limit == 0 || entries * 100 < limit * conntrack_full_percent) return {};
    return {&problems::conntrack_table_full, "",
            fmt::format("The kernel's connection tracking table is full or nearly full. New "
                        "connections are dropped at its limit of {} entries.",
                        limit),
            fmt::format("Raise the limit as root with `echo net.netfilter.nf_conntrack_max={} "
                        ">/etc/sysctl.d/zz-conntrack.conf && systemctl start scrimplb-conntrack`.",
                        std::max(2 * limit, conntrack_suggested_min))};
}

}  // namespace scrimp::admin
