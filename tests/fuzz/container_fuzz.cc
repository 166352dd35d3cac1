// Any JSON as an engine's description of a container: its labels give sites or a reason, and a
// backend never announces an address without a port. Each unknown has a text, and stored
// definitions survive a round trip. Any text as a file of nginx-proxy: a denial before it is always
// found.
#include "fuzz.h"
#include "plan/containers/nginx_directives.h"
#include "plan/containers/sites.h"
#include "plan/containers/stored_definitions.h"
#include "plan/containers/unknowns.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const std::string_view text = text_of(fuzz::view(data, size));
    const std::string lines = plan::nginx_lines("deny all;\n" + std::string(text));
    SCRIMP_ASSERT(plan::restricting_directives(lines).contains("deny"));
    if (!parse_json(text)) return 0;
    const plan::Container container = plan::read_container(Json::parse(text, nullptr, false));
    for (const plan::Unknown& unknown : plan::unknowns_of(container, {&container, 1}))
        SCRIMP_ASSERT(!unknown.text.empty());
    const plan::Labels stored = plan::store_definitions(container);
    plan::Container restored;
    plan::restore_definitions(stored, restored);
    SCRIMP_ASSERT(plan::store_definitions(restored) == stored);
    const plan::ContainerSites sites = plan::sites_of(container, {&container, 1});
    SCRIMP_ASSERT(sites || !sites.error().message.empty());
    if (!sites) return 0;
    for (const plan::ContainerSite& site : *sites) {
        const auto address = plan::inner_port(site, container).and_then([&](const auto& inner) {
            return plan::address_of(container.network, inner, false, "");
        });
        SCRIMP_ASSERT(site.keys.is_object() && (!address || address->port != 0));
    }
    return 0;
}
