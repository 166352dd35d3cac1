// Any text as the operator's configuration of nginx: each directive that is found lies in the text
// behind the one before, and its name stands there.
#include <string_view>

#include "app/engines/nginx/config.h"
#include "fuzz.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const std::string_view text = text_of(fuzz::view(data, size));
    std::size_t end = 0;
    for (const app::NginxDirective& each : app::find_nginx_directives(text)) {
        SCRIMP_ASSERT(each.begin >= end && each.begin < each.end && each.end <= text.size());
        end = each.end;
        const auto named = app::find_nginx_directives(text, each.name);
        SCRIMP_ASSERT(!named.empty() && named.front().begin <= each.begin);
    }
    return 0;
}
