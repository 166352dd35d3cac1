#include "service/entrance/readiness.h"

#include <algorithm>

namespace scrimp::service {
namespace {

std::string why_not_ready(const Readiness::Own& own) {
    if (!own.has_met_cluster) return "it has not joined the cluster yet";
    if (!own.proxy_has_sites) return "its proxy has not loaded the sites yet";
    const std::string& domain = own.awaited_certificate;
    return domain.empty() ? "" : "it has no certificate for " + domain + " yet";
}

}  // namespace

BalancerFacts Readiness::update(Instant now, const Own& own) {
    std::erase_if(peers_, [&own](const auto& each) { return !own.living.contains(each.first); });
    BalancerFacts facts{.lack = why_not_ready(own), .living = own.living};
    bool another_may_serve = own.living.empty();
    for (const auto& [balancer, peer] : peers_) {
        if (peer.is_leaving) facts.leaving.insert(balancer);
        if (peer.is_cut_off && facts.lack.empty() && !own.lacks_backends) {
            facts.cut_off.insert(balancer);
        }
        another_may_serve = another_may_serve || (peer.reaches_backends && !peer.is_leaving);
    }
    lacks_backends_since_ = own.lacks_backends ? std::min(lacks_backends_since_, now) : never;
    facts.is_cut_off = another_may_serve && lacks_backends_since_ <= now - cut_off_after;
    return facts;
}

void visit_fields(StructFields& json, Readiness::Peer& peer) {
    json.required("leaving", peer.is_leaving);
    json.optional("reaches-backends", peer.reaches_backends);
    json.unless_empty("cut-off", peer.is_cut_off);
}

void visit_fields(StructFields& json, EntranceCall& call) {
    json.unless_empty("asks", call.asks);
}

}  // namespace scrimp::service
