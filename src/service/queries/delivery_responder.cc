#include "service/queries/delivery_responder.h"

#include "service/routing/registry.h"

namespace scrimp::service {

/// This node's own announcement reaches its registry at once, and in another form.
std::optional<std::uint64_t> DeliveryResponder::revision_with(const std::string& member,
                                                              const ListDigest& digest) const {
    return member == self_ ? registry_.settled_revision() : registry_.revision_with(member, digest);
}

void DeliveryResponder::handle_table() {
    const auto revision = registry_.settled_revision();
    if (!revision || std::exchange(revision_, *revision) == *revision) return;
    auto before = std::exchange(upstreams_, {});
    for (const Route& route : registry_.table().routes) {
        for (const Upstream& upstream : route.upstreams) ++upstreams_[upstream.member_name];
    }
    std::erase_if(questions_,
                  [this](const auto& each) { return !registry_.members().knows(each.first); });
    for (auto& [member, question] : questions_) {
        const auto with = revision_with(member, question.digest);
        // An application that was held back gets traffic without another announcement.
        if (!with || !question.first || upstreams_[member] > before[member]) question.first = with;
    }
}

Delivery DeliveryResponder::answer(const std::string& member, const ListDigest& digest,
                                   bool is_new_command) {
    Question& question = questions_[member];
    // A reload of this node may change the balancer's own settings, too.
    if (question.digest != digest || !question.first || (is_new_command && member == self_)) {
        question = {digest, revision_with(member, digest)};
    }
    Delivery delivery = of_table_(question.first);
    question.is_stuck = delivery.state == Delivery::State::Stuck;
    return delivery;
}

std::vector<std::string> DeliveryResponder::take_changed() {
    std::vector<std::string> members;
    std::map<std::optional<std::uint64_t>, Delivery> by_table;
    for (auto& [member, question] : questions_) {
        const auto [known, is_new] = by_table.try_emplace(question.first);
        if (is_new) known->second = of_table_(question.first);
        if (known->second.is_pending() || known->second.is_served() != question.is_stuck) continue;
        question.is_stuck = !question.is_stuck;
        members.push_back(member);
    }
    return members;
}

}  // namespace scrimp::service
