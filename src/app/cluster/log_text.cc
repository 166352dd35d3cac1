#include "app/cluster/log_text.h"

#include <algorithm>

#include "app/config/keyring_file.h"
#include "base/backoff.h"
#include "base/strings.h"
#include "problems/cluster_kinds.h"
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
           ": it responds over TCP but never over UDP; gossip needs both, in both directions, on "
           "port " +
           std::to_string(profile.endpoint.port) + " of that node and on this node's gossip port";
}

Problem unreadable_problem(const swim::PeerUnreadable& unreadable, const wire::Envelope& ours) {
    const auto problem = [&unreadable](const std::string& predicate, std::string fix) {
        const Endpoint& from = unreadable.from;
        return Problem{&problems::gossip_unreadable, from.ip_text(),
                       (from.port == 0 ? "Connections from " + from.ip_text()
                                       : "Packets from " + from.text()) +
                           " " + predicate + ".",
                       std::move(fix)};
    };
    if (unreadable.reason == wire::Reason::NotEncrypted) {
        return problem("are not encrypted, and `verify-incoming` rejects them",
                       "Give that node the `keyring-file`, and do not turn off its "
                       "`verify-outgoing`.");
    }
    if (unreadable.reason == wire::Reason::Elsewhere) {
        return problem(
            "are rejected because they come from another public network and gossip is "
            "not encrypted",
            "Give all nodes the same `keyring-file`, or add that network to "
            "`gossip-config.allowed-cidrs`.");
    }
    if (unreadable.reason == wire::Reason::LabelMismatch) {
        return problem(ours.label.empty() ? "carry a label, and this node has none"
                                          : "do not carry our label '" + shown(ours.label) + "'",
                       "If that machine belongs to this cluster, set the same "
                       "`gossip-config.label` on both.");
    }
    if (ours.keys.empty()) {
        return problem("seem to be encrypted, and this node has no key",
                       "Copy that node's keyring file here, and set `gossip-config.keyring-file`.");
    }
    return problem(
        "use a different gossip key or label",
        "Use the same keyring file and the same `gossip-config.label` on both machines.");
}

std::string unreadable_text(const swim::PeerUnreadable& unreadable, const wire::Envelope& ours) {
    std::string text = unreadable_problem(unreadable, ours).text();
    if (unreadable.reason == wire::Reason::Undecryptable && !ours.keys.empty()) {
        text += " This node's keys: " + keys_text(ours.keys);
    }
    return unreadable.times > 1 ? text + " (" + std::to_string(unreadable.times) + " times)" : text;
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
    return what_ + " has been failing since " + since + ": " + reason_;
}

}  // namespace scrimp::app
