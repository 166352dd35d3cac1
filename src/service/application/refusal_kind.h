// The kinds of reasons for which a balancer refuses an application. The kind selects the remedy.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace scrimp::service {

enum class RefusalKind : std::uint8_t {
    Other,  ///< The reason has its own remedy, if there is one.
    DomainTaken,
    PathTaken,
    ListenPort,
    Permit,
    Admission,
    UnreadableFile,  ///< The member says that it announces only a part of its applications.
    HeldBack,        ///< The application has failed repeatedly, and must stay healthy for a while.
    MissingLogin,    ///< Its authentication service is not served.
};
[[nodiscard]] std::string_view name_of(RefusalKind kind);

struct RefusalCause {
    RefusalCause(const char* sentence) : reason(sentence) {}
    RefusalCause(std::string sentence) : reason(std::move(sentence)) {}
    /// The reason is the kind's configuration key, if it has one, and then `details`.
    RefusalCause(RefusalKind of, std::string_view details);

    RefusalKind kind = RefusalKind::Other;
    std::string reason;
};

/// The `details` from which a RefusalCause has made `reason`.
[[nodiscard]] std::string_view refusal_details(RefusalKind kind, std::string_view reason);

}  // namespace scrimp::service
