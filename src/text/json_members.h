// Reads a struct whose members NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE_WITH_DEFAULT lists. Only our own
// programs write these texts, so an error needs no detail.
#pragma once

#include <string_view>

#include "base/result.h"
#include "text/json.h"

namespace scrimp {

template <class Struct>
[[nodiscard]] Result<Struct> parse_members(std::string_view text) {
    const auto json = parse_json(text, {.bytes_max = text.size()});
    if (!json) return tl::unexpected(json.error());
    try {
        return json->template get<Struct>();
    } catch (const Json::exception&) {
        return fail("a member has the wrong type");
    }
}

}  // namespace scrimp
