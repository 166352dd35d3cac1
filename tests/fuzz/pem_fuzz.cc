// Any text as a certificate's file: what is made of it for a proxy is clean PEM, which reads the
// same once more, and holds nothing that the text did not; or one printable sentence says why not.
#include <algorithm>
#include <string>
#include <string_view>

#include "app/certificates/pair.h"
#include "base/bytes.h"
#include "fuzz.h"

namespace {

using namespace scrimp;

void check_sentence(const std::string& sentence) {
    SCRIMP_ASSERT(!sentence.empty());
    SCRIMP_ASSERT(std::ranges::all_of(sentence, [](char c) { return c >= ' ' && c < 0x7f; }));
}

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(text_of(fuzz::view(data, size)));
    if (const auto clean = app::clean_certificates(text)) {
        SCRIMP_ASSERT(std::ranges::all_of(
            *clean, [](char c) { return c == '\n' || (c >= ' ' && c < 0x7f); }));
        SCRIMP_ASSERT(app::clean_certificates(*clean) == *clean);
    } else {
        check_sentence(clean.error().message);
    }
    (void)app::clean_pair(text, text);
    (void)app::holds_pair(text);
    if (const auto facts = app::read_pair(text, text)) {
        SCRIMP_ASSERT(!facts->domains.empty());
        SCRIMP_ASSERT(app::read_chain(text));
    } else {
        check_sentence(facts.error().message);
    }
    return 0;
}
