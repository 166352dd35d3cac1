// Any text as a configuration file, and as the one file of an application directory: it is refused
// in lines that can be printed, or what it yields keeps the promises of app/config/config.h.
#include <ranges>
#include <string>
#include <string_view>

#include "app/config/config.h"
#include "base/bytes.h"
#include "base/strings.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const std::string_view text = text_of(fuzz::view(data, size));
    const app::Environment environment{
        .host_name = "host",
        .state_directory = "",
        .read_directory = [&](const std::string&) -> Result<std::vector<app::TextFile>> {
            return std::vector<app::TextFile>{{"application.json", std::string(text)}};
        },
        .read_keyring = [](const std::string&) -> Result<wire::Keyring> {
            return wire::Keyring();
        }};
    for (const std::string_view each :
         {text, std::string_view(R"({"backend-config":{"application-config-dir":"d"}})")}) {
        const auto config = app::parse_config(each, "scrimp.json", environment);
        if (!config) {
            const std::string& message = config.error().message;
            SCRIMP_ASSERT(!message.empty());
            for (const auto line : std::views::split(message, '\n')) {
                const std::string_view shown(line.begin(), line.end());
                SCRIMP_ASSERT(readable(shown, shown.size()) == shown);
            }
            continue;
        }
        SCRIMP_ASSERT(config->bind.port != 0 && !config->node_name.empty());
        SCRIMP_ASSERT(config->resolver_config.is_object());
        SCRIMP_ASSERT(config->gossip.probe_timeout <= config->gossip.probe_interval);
        SCRIMP_ASSERT(config->gossip.envelope.label.size() <= 255);
        SCRIMP_ASSERT(config->load_balancer_config.push_period > Duration::zero());
        SCRIMP_ASSERT(config->load_balancer_config.push_jitter >= Duration::zero());
    }
    return 0;
}
