#include "cluster/warnings.h"

#include "base/machine.h"
#include "base/strings.h"

namespace scrimp::cluster {
namespace {

std::string shown(const std::string& name) {
    return printable(name, 4 * name.size());
}

std::string unreadable_text(const swim::PeerUnreadable& unreadable) {
    const std::string from =
        unreadable.from.port == 0 ? unreadable.from.ip_text() : unreadable.from.text();
    switch (unreadable.reason) {
        case wire::Reason::NotEncrypted:
            return "what comes from " + from + " is not encrypted, and ignored: it has no key";
        case wire::Reason::LabelMismatch:
            return "what comes from " + from + " has another label, and is ignored";
        default:
            return "what comes from " + from +
                   " cannot be read: it has other keys, another label, or another protocol";
    }
}

}  // namespace

std::optional<std::string> warning_of(const swim::Action& action) {
    using Warning = std::optional<std::string>;
    return std::visit(Overloaded{[](const swim::NameConflict& conflict) -> Warning {
                                     const swim::Profile& holder = *conflict.existing.profile;
                                     return "two members are called " + shown(holder.name) +
                                            ", at " + holder.endpoint.text() + " and " +
                                            conflict.claimed_by.text() +
                                            ": give one of them another name";
                                 },
                                 [](const swim::AnnouncementRefused& refused) -> Warning {
                                     return shown(refused.name) + " is not taken as a member: it " +
                                            shown(refused.reason);
                                 },
                                 [](const swim::PacketsBlocked& blocked) -> Warning {
                                     const swim::Profile& profile = *blocked.member.profile;
                                     return shown(profile.name) +
                                            " answers by TCP and never by UDP: open UDP to " +
                                            profile.endpoint.text() + " and back";
                                 },
                                 [](const swim::PeerUnreadable& unreadable) -> Warning {
                                     return unreadable_text(unreadable);
                                 },
                                 [](const auto&) -> Warning { return std::nullopt; }},
                      action);
}

}  // namespace scrimp::cluster
