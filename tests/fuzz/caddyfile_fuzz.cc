// Any text as the old proxy's Caddyfile: a container that imports each of its snippets gets sites
// or a reason, and its guards are found without a fault.
#include <string>
#include <string_view>

#include "fuzz.h"
#include "plan/containers/caddyfile.h"
#include "plan/containers/foreign_guards.h"
#include "plan/containers/sites.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    plan::Container container{.status = "running"};
    container.snippets = plan::read_base_caddyfile(text_of(fuzz::view(data, size))).snippets;
    for (const auto& [name, labels] : container.snippets)
        container.labels["caddy.import_" + std::to_string(name.size())] = name;
    container.labels["caddy"] = "a.example";
    container.labels["caddy.reverse_proxy"] = "{{upstreams 80}}";
    const plan::ContainerSites sites = plan::sites_of(container, {&container, 1});
    SCRIMP_ASSERT(sites ? !sites->empty() : !sites.error().message.empty());
    const plan::ForeignGuards guards({&container, 1});
    for (const auto& place : guards.guarded_paths(0)) SCRIMP_ASSERT(place.container == 0);
    return 0;
}
