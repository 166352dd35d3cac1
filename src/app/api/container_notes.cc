#include "app/api/container_notes.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "problems/node_kinds.h"

namespace scrimp::app {

std::vector<Problem> container_approval_notes(const ContainerReport& report, bool is_balancer) {
    std::vector<Problem> notes;
    notes.reserve(report.unapproved.size());
    for (const std::string& name : report.unapproved) {
        notes.push_back(
            {&problems::container_approval, name,
             fmt::format("The container {} is not served, because it has only another proxy's "
                         "labels and you have not approved it.",
                         name),
             fmt::format("To publish it, run `scrimplb containers {} --confirm {}`. To hide this "
                         "note, add the label scrimplb.enable=false.",
                         is_balancer ? "balancer" : "backend", name)});
    }
    if (report.upgraded.empty()) return notes;
    notes.push_back(
        {&problems::container_approval, "",
         fmt::format("The upgrade has approved these containers, which were already served: {}.",
                     fmt::join(report.upgraded, ", ")),
         "If one of them should not be public, add the label scrimplb.enable=false to it."});
    return notes;
}

}  // namespace scrimp::app
