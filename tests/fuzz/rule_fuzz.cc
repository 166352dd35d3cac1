// Any text as the rule of a Traefik router: refused, or places with hosts that read the same when
// they are written as a rule again.
#include <string>
#include <string_view>

#include "fuzz.h"
#include "plan/containers/rule.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const auto places = plan::parse_rule(text_of(fuzz::view(data, size)));
    SCRIMP_ASSERT(places || !places.error().message.empty());
    const auto outline = plan::outline_rule(text_of(fuzz::view(data, size)));
    SCRIMP_ASSERT(outline ? !outline->places.empty() : !places);
    if (!places) return 0;
    SCRIMP_ASSERT(!places->empty() && places->size() <= plan::rule_places_max);
    const auto quoted = [](const std::string& text) {
        const char quote = text.find('`') == std::string::npos ? '`' : '"';
        return quote + text + quote;
    };
    std::string rule;
    for (const auto& [host, path] : *places) {
        SCRIMP_ASSERT(!host.empty());
        rule += (rule.empty() ? "Host(" : " || Host(") + quoted(host) + ")";
        if (!path.empty()) rule += " && PathPrefix(" + quoted(path) + ")";
    }
    const auto again = plan::parse_rule(rule);
    SCRIMP_ASSERT(again == *places || (!again && again.error().message.ends_with("bytes")));
    return 0;
}
