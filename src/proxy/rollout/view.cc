#include "proxy/rollout/view.h"

namespace scrimp::proxy {

std::string_view name_of(Phase phase) {
    constexpr std::array<std::string_view, 7> names = {
        "idle",      "waiting",    "checking", "looking for the fault",
        "reloading", "confirming", "restoring"};
    return names[static_cast<std::size_t>(phase)];
}

std::string_view name_of(Verdict verdict) {
    switch (verdict) {
        case Verdict::Activated:
            return "activated";
        case Verdict::Unchanged:
            return "unchanged";
        case Verdict::Rejected:
            return "rejected";
        case Verdict::ReloadFailed:
            return "reload failed";
        case Verdict::WriteFailed:
            return "write failed";
    }
    return "unknown";
}

}  // namespace scrimp::proxy
