#include "admin/judgement/entrance.h"

#include <algorithm>

#include <fmt/format.h>

#include "text/text_format.h"

namespace scrimp::admin {
namespace {

void judge_silent(const EntranceRow& row, const EntranceAddress& silent,
                  std::vector<std::string>& faults, std::vector<std::string>& doubts) {
    if (silent.is_own) {
        doubts.push_back(fmt::format(
            "{} has this balancer's address {}, which does not answer from here; that is usual "
            "behind NAT, else open port 80",
            row.name, silent.address));
    } else if (row.name == floating_row) {
        faults.push_back(
            fmt::format("no balancer answers at the floating address {}", silent.address));
    } else if (silent.balancer.empty()) {
        faults.push_back(fmt::format(
            "{} also leads to {}, where no balancer of this cluster answers; scrimplb did not add "
            "that record, so remove it at the provider",
            row.name, silent.address));
    } else {
        faults.push_back(fmt::format(
            "{} leads to {}, where {} does not answer; start its proxy, and open its port 80 to "
            "the other balancers",
            row.name, silent.address, silent.balancer));
    }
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

void judge_entrance(const std::vector<EntranceRow>& rows, std::int64_t now,
                    std::vector<std::string>& faults, std::vector<std::string>& doubts) {
    for (const EntranceRow& row : rows) {
        if (!row.failure.empty()) {
            faults.push_back(fmt::format("{} is not kept up to date: {}; next try in {}", row.name,
                                         row.failure, age_text(std::max(row.next_try, now), now)));
        }
        if (!row.absence.empty()) {
            doubts.push_back(
                fmt::format("{} does not lead to this balancer: {}", row.name, row.absence));
        }
        for (const EntranceAddress& each : row.addresses) {
            if (each.answers == false) judge_silent(row, each, faults, doubts);
        }
        if (row.ttl > row.ttl_wish) {
            doubts.push_back(fmt::format(
                "{} has a TTL of {} s, so visitors try a lost balancer for that long; lower it to "
                "{} s at the provider",
                row.name, row.ttl, row.ttl_wish));
        }
    }
}

}  // namespace scrimp::admin
