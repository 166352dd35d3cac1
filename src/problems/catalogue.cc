#include "problems/catalogue.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/strings.h"
#include "problems/certificate_kinds.h"
#include "problems/cluster_kinds.h"
#include "problems/node_kinds.h"
#include "problems/proxy_kinds.h"
#include "problems/site_kinds.h"

namespace scrimp::problems {
namespace {

constexpr std::array other_kinds{&node_outdated, &unclassified};

constexpr std::array areas{
    Area{"Machines and the tunnel", cluster_kinds},  Area{"Sites and applications", site_kinds},
    Area{"The reverse proxy", proxy_kinds},          Area{"Certificates", certificate_kinds},
    Area{"Configuration and this node", node_kinds}, Area{"Other versions", other_kinds}};

}  // namespace

std::span<const Area> catalogue() {
    return areas;
}

const ProblemKind& kind_with_code(std::string_view code) {
    for (const Area& area : areas) {
        const auto found = std::ranges::find(area.kinds, code, &ProblemKind::code);
        if (found != area.kinds.end()) return **found;
    }
    return unclassified;
}

Problem outdated_node_problem(const std::string& node) {
    const std::string name = printable(node);
    return {&node_outdated, name, name + " runs a version of Scrimp LB before 0.6.0.",
            "Upgrade Scrimp LB on " + name + "."};
}

}  // namespace scrimp::problems
