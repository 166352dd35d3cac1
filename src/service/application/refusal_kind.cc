#include "service/application/refusal_kind.h"

#include <algorithm>
#include <array>

namespace scrimp::service {
namespace {

struct RefusalKindRow {
    std::string_view name;
    std::string_view prefix;  ///< Backends of earlier versions rely on it.
};
constexpr auto refusal_kinds = std::to_array<RefusalKindRow>({{"other", ""},
                                                              {"domain-taken", "domains: "},
                                                              {"path-taken", "paths: "},
                                                              {"listen-port", "listen-port: "},
                                                              {"permit", "permit: "},
                                                              {"admission", "admission: "},
                                                              {"unreadable-file", ""},
                                                              {"held-back", ""}});

const RefusalKindRow& row_of_kind(RefusalKind kind) {
    return refusal_kinds[static_cast<std::size_t>(kind)];
}

}  // namespace

std::string_view name_of(RefusalKind kind) {
    return row_of_kind(kind).name;
}

RefusalCause::RefusalCause(RefusalKind of, std::string_view details)
    : kind(of), reason(std::string(row_of_kind(of).prefix).append(details)) {}

std::string_view refusal_details(RefusalKind kind, std::string_view reason) {
    return reason.substr(std::min(reason.size(), row_of_kind(kind).prefix.size()));
}

RefusalKind kind_in_earlier_versions(std::string_view reason) {
    if (reason == "a file of applications cannot be read") return RefusalKind::UnreadableFile;
    if (reason.starts_with("it failed several times")) return RefusalKind::HeldBack;
    const auto* const row = std::ranges::find_if(refusal_kinds, [reason](const auto& each) {
        return !each.prefix.empty() && reason.starts_with(each.prefix);
    });
    return row == refusal_kinds.end() ? RefusalKind::Other
                                      : static_cast<RefusalKind>(row - refusal_kinds.begin());
}

}  // namespace scrimp::service
