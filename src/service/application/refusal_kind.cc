#include "service/application/refusal_kind.h"

#include <algorithm>
#include <array>

namespace scrimp::service {
namespace {

struct RefusalKindRow {
    std::string_view name;
    std::string_view prefix;
};
constexpr auto refusal_kinds = std::to_array<RefusalKindRow>({{"other", ""},
                                                              {"domain-taken", "domains: "},
                                                              {"path-taken", "paths: "},
                                                              {"listen-port", "listen-port: "},
                                                              {"permit", "permit: "},
                                                              {"admission", "admission: "},
                                                              {"unreadable-file", ""},
                                                              {"held-back", ""},
                                                              {"missing-login", ""}});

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

}  // namespace scrimp::service
