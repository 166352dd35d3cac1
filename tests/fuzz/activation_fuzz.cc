// Any bytes as a request to scrimplb-activate: what it accepts is the generator's own text and
// nothing beside, and an answer of any bytes is refused or read whole.
#include <algorithm>

#include "app/activation/protocol.h"
#include "base/bytes.h"
#include "fuzz.h"
#include "proxy/engines.h"
#include "proxy/generator/verify.h"
#include "proxy/nginx/verify.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const std::string_view bytes = text_of(fuzz::view(data, size));
    const std::size_t newline = bytes.find('\n');
    const std::string_view line = bytes.substr(0, newline);
    if (const auto head = app::parse_activation_head(line)) {
        SCRIMP_ASSERT(head->bytes <= app::activation_text_bytes_max);
        SCRIMP_ASSERT(app::parse_activation_head(line) == *head);
    } else {
        SCRIMP_ASSERT(
            std::ranges::all_of(head.error().message, [](char c) { return c >= ' ' && c < 0x7f; }));
    }
    if (const auto answer = app::parse_activation_answer(bytes)) {
        SCRIMP_ASSERT(answer->text.size() <= size);
    }
    const std::string_view text =
        newline == std::string_view::npos ? bytes : bytes.substr(newline + 1);
    const proxy::RenderOptions options{.tls_chain_path = "/c", .tls_key_path = "/k"};
    const proxy::RenderOptions noted{
        .tls_chain_path = "/c", .tls_key_path = "/c", .target_path = "/t"};
    if (proxy::check_nginx_rendering(text, options)) {
        SCRIMP_ASSERT(!proxy::generation_in_comment(text).empty() && text.ends_with('\n'));
    }
    for (const proxy::Generator& generator : proxy::generators()) {
        if (!generator.serves_generation) continue;
        if (proxy::check_rendering(generator, text, noted)) {
            SCRIMP_ASSERT(!generator.generation_in(text).empty());
        }
    }
    return 0;
}
