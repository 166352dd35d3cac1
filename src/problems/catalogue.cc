#include "problems/catalogue.h"

#include <algorithm>
#include <array>
#include <utility>

#include "problems/certificate_kinds.h"
#include "problems/cluster_kinds.h"
#include "problems/node_kinds.h"
#include "problems/proxy_kinds.h"
#include "problems/site_kinds.h"
#include "text/struct_fields.h"

namespace scrimp::problems {
namespace {

constexpr std::array other_kinds{&unclassified};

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

Problem from_older_node(std::string subject, std::string_view text) {
    return {&unclassified, std::move(subject), as_sentence(text)};
}

void visit_with_legacy_text(StructFields& json, const char* key, const char* text_key,
                            Problem& problem) {
    std::string text = problem.legacy_text();
    const bool was_set = static_cast<bool>(problem);
    json.unless_empty(text_key, text, {FieldLimits::Text::Escaped});
    if (!problem.is(unclassified)) json.unless_empty(key, problem);
    if (!was_set && !problem && !text.empty()) problem = {&unclassified, "", text};
}

}  // namespace scrimp::problems
