#include "app/cluster/log_text.h"

#include <algorithm>

#include "app/config/keyring_file.h"
#include "base/backoff.h"
#include "base/strings.h"
#include "problems/node_kinds.h"
#include "text/text_format.h"

namespace scrimp::app {
std::string shown(const std::string& name) {
    return printable(name);
}

std::string member_text(const swim::Profile& profile) {
    return shown(profile.name) + " at " + profile.endpoint.text();
}

Problem conflict_problem(const swim::NameConflict& conflict, const std::string& own_name) {
    const swim::Profile& holder = *conflict.existing.profile;
    const std::string name = shown(holder.name);
    const std::string other = conflict.claimed_by.text();
    if (holder.name == own_name) {
        return {
            &problems::name_conflict, name,
            "This node at " + holder.endpoint.text() + " and another one at " + other +
                " are both called " + name + ". Balancers route to only one of them.",
            "Set another `node-name` on one of the two machines, then restart Scrimp LB there."};
    }
    return {
        &problems::name_conflict, name,
        "The node at " + other + " is ignored, because " + member_text(holder) +
            " already has the same name.",
        "Set another `node-name` on the machine at " + other + ", then restart Scrimp LB there."};
}

std::string blocked_text(const swim::PacketsBlocked& blocked) {
    const swim::Profile& profile = *blocked.member.profile;
    return "UDP seems to be blocked between us and " + member_text(profile) +
           ": it answers by TCP and never by UDP; gossip needs both, in both directions, on port " +
           std::to_string(profile.endpoint.port) + " there and on ours here";
}

std::string unreadable_text(const swim::PeerUnreadable& unreadable, const wire::Envelope& ours) {
    std::string line = unreadable.from.port == 0 ? "connections from " + unreadable.from.ip_text()
                                                 : "packets from " + unreadable.from.text();
    switch (unreadable.reason) {
        case wire::Reason::NotEncrypted:
            line +=
                " are not encrypted, and verify-incoming refuses them: that node lacks the "
                "keyring-file, or has verify-outgoing set to false";
            break;
        case wire::Reason::Elsewhere:
            line +=
                " are refused: that is another public network, and gossip is not encrypted; give "
                "all nodes one keyring-file, or name that network in gossip-config.allowed-cidrs";
            break;
        case wire::Reason::LabelMismatch:
            line += ours.label.empty()
                        ? " carry a label, and we have none: another cluster, or one of us needs "
                          "another gossip-config.label"
                        : " do not carry our label '" + shown(ours.label) +
                              "': another cluster, or one of us needs another gossip-config.label";
            break;
        default:
            line +=
                ours.keys.empty()
                    ? " seem to be encrypted, and this node has no key: set "
                      "gossip-config.keyring-file to the file that node has"
                    : " use a different gossip key or label (our keys: " + keys_text(ours.keys) +
                          "): copy this node's keyring file to that machine, and compare "
                          "gossip-config.label";
    }
    if (unreadable.times > 1) line += " (" + std::to_string(unreadable.times) + " times)";
    return line;
}

std::optional<std::string> FailureLog::handle_failed(Instant now, const std::string& reason) {
    reason_ = reason;
    if (failures_++ == 0) {
        began_ = now;
        told_every_ = told_every_min;
        tell_at_ = now + told_every_;
        return what_ + " failed: " + reason;
    }
    if (now < tell_at_) return std::nullopt;
    told_every_ = Backoff{told_every_min, told_every_max}.after(told_every_);
    tell_at_ = now + told_every_;
    return text(now) + " (" + counted(failures_, "time") + ")";
}

std::optional<std::string> FailureLog::handle_worked(Instant now) {
    if (failures_ == 0) return std::nullopt;
    std::string line = what_ + " works again after " + counted(failures_, "failure") + " in " +
                       rough_text(now - began_);
    failures_ = 0;
    return line;
}

std::string FailureLog::text(Instant now) const {
    return text(rough_text(now - began_));
}

std::string FailureLog::text(const std::string& since) const {
    return what_ + " fails since " + since + ": " + reason_;
}

}  // namespace scrimp::app
