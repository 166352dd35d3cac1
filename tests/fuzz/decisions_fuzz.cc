// Any JSON as the decisions of a peer or of a file: what is read is written and read as the same,
// and the order of a merge does not change its result.
#include <algorithm>

#include "fuzz.h"
#include "service/queries/decisions.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const auto json = parse_json(text_of(fuzz::view(data, size)));
    if (!json) return 0;
    const auto merged = [](const std::vector<service::Decision>& decisions) {
        constexpr std::int64_t now = 1'790'000'000;
        service::Decisions all;
        (void)all.merge(now, decisions);
        Json object = Json::object();
        service::write_decisions(object, all.all());
        return object;
    };
    std::vector<service::Decision> read = service::read_decisions(*json);
    const Json written = merged(read);
    SCRIMP_ASSERT(merged(service::read_decisions(written)) == written);
    std::ranges::reverse(read);
    SCRIMP_ASSERT(merged(read) == written);
    return 0;
}
