// Any JSON as an engine's description of a container: its labels give sites or a reason, and a
// backend never announces an address without a port.
#include "fuzz.h"
#include "plan/containers/sites.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const std::string_view text = text_of(fuzz::view(data, size));
    if (!parse_json(text)) return 0;
    const plan::Container container = plan::read_container(Json::parse(text, nullptr, false));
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
