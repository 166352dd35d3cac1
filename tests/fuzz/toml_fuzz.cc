// Any text as a TOML file of the old proxy: the result is a tree within the depth limit, or an
// error.
#include <string>

#include "document_checks.h"
#include "fuzz.h"
#include "text/formats/toml.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    fuzz::check_document(parse_toml(std::string(text_of(fuzz::view(data, size)))));
    return 0;
}
