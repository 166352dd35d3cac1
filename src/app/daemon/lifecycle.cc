#include "app/daemon/lifecycle.h"

#include <utility>

namespace scrimp::app {

void Lifecycle::handle_address(const OwnAddress& address) {
    if (is_stopping()) return;
    const Endpoint before = std::exchange(address_, address).endpoint;
    const bool stays = membership_ == Membership::Joined && address.endpoint == before;
    if (!stays) actions_.add(LifecycleStep::RouteAtAddress);
    if (has_applications_) actions_.add(LifecycleStep::CheckAtAddress);
    if (stays) return;
    if (membership_ == Membership::Outside) {
        if (!has_applications_) handle_checked();
        return;
    }
    notice("our address was " + before.text() + " and is " + address.endpoint.text() + " now (" +
           address.origin + "): leaving the cluster to rejoin with the new address");
    // A node that is moving already will rejoin under the latest address.
    if (membership_ != Membership::Joined) return;
    membership_ = Membership::Leaving;
    actions_.add(LifecycleStep::RememberMembers);
    actions_.add(LifecycleStep::LeaveCluster);
}

void Lifecycle::handle_checked() {
    if (is_stopping() || membership_ != Membership::Outside) return;
    membership_ = Membership::Joined;
    actions_.add(LifecycleStep::Join);
}

void Lifecycle::handle_stop_signal(Instant now, const std::string& signal) {
    if (stage_ == Stage::HandingOver || stage_ == Stage::Draining) {
        return leave(now, signal + ": waiting no longer, ");
    }
    if (stage_ == Stage::Restarting) stage_ = Stage::Exiting;
    if (is_stopping()) return notice(signal + ": already leaving");
    actions_.add(LifecycleStep::StopWatching);
    if (!hands_over_ || signal == "SIGINT") return drain(now, signal + ": ");
    stage_ = Stage::HandingOver;
    notice(signal + ": handing visitors over to the other balancers");
    actions_.add(LifecycleStep::HandOver);
}

void Lifecycle::handle_handed_over(Instant now) {
    if (stage_ == Stage::HandingOver) drain(now, "");
}

void Lifecycle::drain(Instant now, const std::string& cause) {
    if (!has_applications_ || membership_ == Membership::Outside) return leave(now, cause);
    stage_ = Stage::Draining;
    notice(cause + "draining");
    actions_.add(LifecycleStep::Drain);
}

void Lifecycle::handle_leave_request(Instant now) {
    if (is_stopping()) return;
    is_asked_to_leave_ = true;
    handle_stop_signal(now, "an operator");
}

void Lifecycle::handle_hangup() {
    if (is_stopping()) return;
    notice("SIGHUP: reading the configuration again");
    actions_.add(LifecycleStep::Reload);
}

void Lifecycle::handle_drained(Instant now) {
    if (stage_ == Stage::Draining) leave(now, "");
}

void Lifecycle::leave(Instant now, const std::string& cause) {
    stage_ = Stage::Leaving;
    deadline_ = now + stop_longest;
    notice(cause + "leaving the cluster");
    actions_.add(LifecycleStep::ReportLeaving);
    actions_.add(LifecycleStep::CloseState);
    if (membership_ == Membership::Joined) {
        membership_ = Membership::Leaving;
        actions_.add(LifecycleStep::LeaveCluster);
    }
    if (membership_ != Membership::Leaving) finish(Stage::Exiting);
}

void Lifecycle::handle_left(Instant now) {
    if (membership_ != Membership::Leaving) return;
    if (stage_ == Stage::Leaving) return finish(Stage::Exiting);
    membership_ = Membership::Rejoining;
    deadline_ = now;
}

/// No member has accepted this node, so there is nothing to drain. A leave message would remove the
/// node that has the name.
void Lifecycle::handle_name_taken(Instant now, const Endpoint& holder) {
    if (is_stopping()) return;
    deadline_ = now + stop_longest;
    actions_.add(TakeOtherName{holder});
    actions_.add(LifecycleStep::StopWatching);
    actions_.add(LifecycleStep::CloseState);
    finish(Stage::Restarting);
}

void Lifecycle::finish(Stage stage) {
    stage_ = stage;
    membership_ = Membership::Outside;
    actions_.add(LifecycleStep::Finish);
}

void Lifecycle::handle_deadline(Instant now) {
    if (now < deadline_) return;
    deadline_ = never;
    if (membership_ != Membership::Rejoining) return actions_.add(LifecycleStep::ExitNow);
    membership_ = Membership::Joined;
    actions_.add(LifecycleStep::Rejoin);
}

}  // namespace scrimp::app
