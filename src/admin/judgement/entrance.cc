#include "admin/judgement/entrance.h"

#include <fmt/format.h>

#include "problems/node_kinds.h"

namespace scrimp::admin {
namespace {

Problem silent_address_problem(const EntranceRow& row, const EntranceAddress& silent) {
    if (silent.is_own) {
        return {&problems::failover_limited, row.name,
                fmt::format("This balancer cannot reach its own address {}, to which {} points. "
                            "That is normal behind NAT.",
                            silent.address, row.name),
                "If the balancer is not behind NAT, open port 80 in its firewall."};
    }
    if (row.name == floating_row) {
        return {&problems::failover_address_dead, row.name,
                fmt::format("No balancer responds at the floating address {}.", silent.address),
                "Check that the address is assigned to a balancer whose proxy is running."};
    }
    if (silent.balancer.empty()) {
        return {&problems::failover_address_dead, row.name,
                fmt::format("{} also points to {}, where no balancer of this cluster responds. "
                            "Scrimp LB did not create that record.",
                            row.name, silent.address),
                "Remove the record at your DNS provider."};
    }
    return {&problems::failover_address_dead, row.name,
            fmt::format("{} points to {}, but the balancer {} does not respond there.", row.name,
                        silent.address, silent.balancer),
            fmt::format("Start the proxy on {}, and open its port 80 to the other balancers.",
                        silent.balancer)};
}

}  // namespace

std::string addresses_words(const EntranceRow& row) {
    std::string words;
    for (const auto& [address, balancer, is_own, answers] : row.addresses) {
        const char* const found = !answers ? "not tried" : *answers ? "answers" : "does not answer";
        words += fmt::format("{}{} ({}) {}", words.empty() ? "" : ", ", address,
                             balancer.empty() ? "no balancer of this cluster" : balancer, found);
    }
    return words.empty() ? "no address is known" : words;
}

std::vector<Problem> judge_entrance(const std::vector<EntranceRow>& rows) {
    std::vector<Problem> found;
    for (const EntranceRow& row : rows) {
        if (!row.failure.empty()) {
            found.push_back(
                {&problems::failover_update_failed, row.name,
                 fmt::format("{} cannot be updated: {}", row.name, as_sentence(row.failure)),
                 "Correct that error. The update is retried automatically."});
        }
        if (!row.absence.empty()) {
            found.push_back({&problems::failover_limited, row.name,
                             fmt::format("{} does not point to this balancer, because {}", row.name,
                                         as_sentence(row.absence))});
        }
        for (const EntranceAddress& each : row.addresses) {
            if (each.answers == false) found.push_back(silent_address_problem(row, each));
        }
        if (row.ttl > row.ttl_wish) {
            found.push_back(
                {&problems::failover_limited, row.name,
                 fmt::format("{} has a TTL of {} s, so visitors keep trying a failed balancer for "
                             "that long.",
                             row.name, row.ttl),
                 fmt::format("Lower the TTL to {} s at your DNS provider.", row.ttl_wish)});
        }
    }
    return found;
}

}  // namespace scrimp::admin
