#include "service/queries/records_sync.h"

#include <algorithm>
#include <utility>

#include "base/strings.h"
#include "problems/proxy_kinds.h"
#include "problems/site_kinds.h"
#include "service/routing/option_intake.h"
#include "service/routing/peer_records.h"
#include "service/routing/registry.h"
#include "service/routing/stored_routing.h"
#include "service/sites/site_records.h"
#include "text/json_fields.h"

namespace scrimp::service {
namespace {

/// A member that has just been met may not know this node yet, and cannot answer then.
constexpr int first_fetch_retries = 3;
constexpr std::size_t first_backends_asked = 3;
/// Anybody can say that a member has news.
constexpr int fetches_open_max = 3;
constexpr std::size_t news_at_once = 8;
constexpr Duration news_pause = std::chrono::milliseconds{200};
constexpr Duration fetch_again_after = std::chrono::minutes{1};
/// A node may notice a failure so much later than the operator who gives the machine up.
constexpr std::int64_t detection_seconds = 60;

constexpr Duration changes_retry_pause = std::chrono::milliseconds{500};
constexpr const char* digest_key = "changes-digest";

struct RequestedHosts {
    std::set<SiteKey> hosts{};
};

void visit_fields(StructFields& json, RequestedHosts& request) {
    json.unless_empty("hosts", request.hosts, {.entries = remembered_sites_max});
}

struct GuardsReport {
    std::vector<BalancerGuard> guards{};
};

void visit_fields(StructFields& json, GuardsReport& report) {
    json.required("own-guards", report.guards, {.entries = remembered_sites_max});
}

bool is_maintenance(const Decision& decision) {
    return decision.kind == Decision::Kind::Maintenance;
}

}  // namespace

void visit_fields(StructFields& json, NewsAnswer& answer) {
    json.optional("refused", answer.refused, {.entries = refused_subjects_max});
    json.optional("delivery", answer.delivery);
}

Delivery delivery_of_news(const std::string& balancer, const std::string& subject,
                          const std::optional<NewsAnswer>& answer) {
    if (!answer) {
        return {Delivery::State::Silent,
                {&problems::balancer_silent, balancer, balancer + " has not confirmed the change.",
                 "Run `scrimplb status` on " + balancer + "."}};
    }
    if (answer->refused.contains(lower(subject.substr(0, subject.find('/'))))) {
        return {Delivery::State::Refused,
                {&problems::site_not_allowed, balancer,
                 "The admission rules or permits on " + balancer +
                     " do not allow this change from this node.",
                 "Repeat the command on " + balancer + "."}};
    }
    Delivery delivery = answer->delivery;
    if (!delivery.is_served()) delivery.problem.subject = printable(balancer);
    return delivery;
}

RecordsSync::RecordsSync(Instant now, std::string self, const BalancerList& balancers,
                         const std::set<std::string>& members)
    : self_(std::move(self)),
      balancers_(balancers),
      members_(members),
      fetch_at_(balancers.is_one() ? now + fetch_again_after : never) {}

void RecordsSync::restore(std::int64_t unix_now, const std::vector<Decision>& decisions) {
    (void)decisions_.merge(unix_now, decisions);
}

void RecordsSync::handle_event(std::int64_t unix_now, const swim::MemberEvent& event,
                               bool is_new_balancer, bool misses_any) {
    const std::string& member = event.member.profile->name;
    const std::string escaped = printable(member);
    // A node that is away now would otherwise take the machine for offline.
    if (event.change == swim::Change::Left && balancers_.is_one()) {
        decisions_.decide(unix_now, {.kind = Decision::Kind::Left, .target = {escaped}});
        actions_.add(DecisionsChanged{});
    }
    const bool is_source =
        members_.contains(member) && (balancers_.is_one() || balancers_.answers(member));
    const auto announced =
        decode_metadata(is_source ? ByteView(event.member.profile->metadata) : ByteView());
    if (announced && !announced->changes.empty()) {
        sources_[member].announced = announced->changes;
    } else {
        sources_.erase(member);
    }
    if (!balancers_.answers(member)) peer_guards_.erase(member);
    if (is_new_balancer) begin_fetch(member, first_fetch_retries);
    fetch_new_changes(member);
    if (event.change != swim::Change::Joined) return;
    if (decisions_.handle_joined(unix_now, escaped)) actions_.add(DecisionsChanged{});
    const bool is_backend = members_.contains(member) && !balancers_.all().contains(member);
    if (is_backend && misses_any && backends_met_++ < first_backends_asked) {
        begin_fetch(member, first_fetch_retries);
    }
}

void RecordsSync::set_applications(std::span<const Application> applications) {
    planned_hosts_.clear();
    if (balancers_.is_one()) return;
    const std::set<SiteKey> before = std::exchange(hosts_, {});
    for (const Application& each : applications) {
        for (const Domain& domain : each.domains) hosts_.insert(SiteKey::of(each, domain, ""));
    }
    if (std::ranges::includes(before, hosts_)) return;
    for (auto& [member, source] : sources_) {
        source = {.announced = source.announced, .outdated_up_to = fetches_};
        fetch_new_changes(member);
    }
}

void RecordsSync::add_hosts(std::span<const SiteKey> sites) {
    for (const SiteKey& each : sites) planned_hosts_.insert(each.host());
}

void RecordsSync::add_changes(Instant now, std::span<const OptionChange> changes,
                              Registry* registry) {
    if (registry != nullptr) {
        registry->update(now,
                         [&](RoutingFacts& facts) { return facts.ledger.sites.merge(changes); });
        return;
    }
    backend_changes_.merge(changes);
}

void RecordsSync::handle_request(const std::string& from) {
    const auto source = sources_.find(from);
    if (source != sources_.end() && !std::exchange(source->second.has_asked, true) &&
        source->second.fetched.empty())
        begin_fetch(from, 0);
}

void RecordsSync::fetch_new_changes(const std::string& member) {
    const auto source = sources_.find(member);
    if (source == sources_.end() || open_fetches_.contains(member)) return;
    if (source->second.announced != source->second.fetched) begin_fetch(member, 0);
}

void RecordsSync::take_changes(Instant now, const FetchRecords& fetch, const Json& body,
                               Registry* registry) {
    const std::string& member = fetch.member;
    const auto source = sources_.find(member);
    const bool is_known =
        registry == nullptr ? body.contains("changes") : registry->members().knows(member);
    const bool is_current =
        is_known && source != sources_.end() && fetch.number > source->second.outdated_up_to;
    // A member that has lost its disk since the announcement may regain the same digest unnoticed.
    const bool is_as_announced = string_at(body, digest_key) == fetch.digest;
    if (is_current) {
        source->second = {source->second.announced, is_as_announced ? fetch.digest : "",
                          fetch.number, true};
    }
    std::vector<OptionChange> changes = read_changes(body);
    if (registry != nullptr) {
        registry->handle_changes(now, member, is_current ? fetch.digest : "", std::move(changes));
    } else if (balancers_.answers(member)) {
        std::erase_if(changes, [hosts = followed_hosts()](const OptionChange& each) {
            return !hosts.contains(each.site().host());
        });
        for (OptionChange& each : changes) each.relays = {member};
        backend_changes_.merge(changes);
    }
    // If only the response differs from the announcement, the retry timer limits the fetches.
    if (is_known && (!is_current || source->second.announced != fetch.digest))
        fetch_new_changes(member);
}

void RecordsSync::handle_revision(Instant now, std::uint64_t revision) {
    if (std::exchange(revision_, revision) == revision) return;
    send_at_ = std::min(send_at_, now + news_pause);
    for (const auto& [name, answers] : balancers_.all()) {
        if (answers && name != self_) recipients_.insert(name);
    }
}

void RecordsSync::decide(Instant now, std::int64_t unix_now, const Decision& decision) {
    decisions_.decide(unix_now, decision);
    actions_.add(DecisionsChanged{});
    if (decision.kind != Decision::Kind::Forgotten) return;
    for (const std::string& member : members_) {
        if (!balancers_.all().contains(member)) recipients_.insert(member);
    }
    send_news(now);
}

void RecordsSync::send_news(Instant now) {
    for (std::size_t i = 0; i < news_at_once && !recipients_.empty(); ++i) {
        actions_.add(SendNews{recipients_.extract(recipients_.begin()).value()});
    }
    send_at_ = recipients_.empty() ? never : now + news_pause;
}

void RecordsSync::handle_deadline(Instant now) {
    if (now >= send_at_) send_news(now);
    if (now >= retry_at_) {
        retry_at_ = never;
        for (const auto& [member, source] : sources_) fetch_new_changes(member);
    }
    if (now < fetch_at_) return;
    fetch_at_ = now + fetch_again_after;
    fetch_from_balancers();
}

std::set<std::uint64_t> RecordsSync::fetch_from_balancers() {
    std::set<std::uint64_t> numbers;
    for (const auto& [name, answers] : balancers_.all()) {
        if (!answers || name == self_) continue;
        if (const auto number = begin_fetch(name, 0)) numbers.insert(*number);
    }
    return numbers;
}

std::optional<std::uint64_t> RecordsSync::handle_news(const std::string& from) {
    return members_.contains(from) ? begin_fetch(from, 1) : std::nullopt;
}

std::optional<std::uint64_t> RecordsSync::begin_fetch(const std::string& member, int retries) {
    if (open_fetches_[member] >= fetches_open_max) return std::nullopt;
    ++open_fetches_[member];
    const auto source = sources_.find(member);
    actions_.add(FetchRecords{member, ++fetches_, retries,
                              source == sources_.end() ? "" : source->second.announced});
    return fetches_;
}

void RecordsSync::handle_answer(Instant now, std::int64_t unix_now, const FetchRecords& fetch,
                                const Json* body, Registry* registry) {
    const std::string& member = fetch.member;
    if (body == nullptr && fetch.retries_left > 0 && members_.contains(member)) {
        return actions_.add(
            FetchRecords{member, fetch.number, fetch.retries_left - 1, fetch.digest});
    }
    if (--open_fetches_[member] == 0) open_fetches_.erase(member);
    if (sources_.contains(member)) retry_at_ = std::min(retry_at_, now + changes_retry_pause);
    if (body == nullptr) return actions_.add(FetchEnded{fetch.number});
    take_changes(now, fetch, *body, registry);
    // Only balancers relay sites and maintenance.
    if (!balancers_.answers(member)) registry = nullptr;
    actions_.add(FetchEnded{fetch.number, merge(now, unix_now, member, *body, registry)});
}

std::set<std::string> RecordsSync::merge(Instant now, std::int64_t unix_now,
                                         const std::string& member, const Json& body,
                                         Registry* registry) {
    std::set<std::string> refused;
    if (registry != nullptr) {
        PeerRecords records{read_site_records(body), read_holders(body), read_failovers(body)};
        for (const Application& site :
             merge_peer_records(*registry, now, member, std::move(records))) {
            if (refused.size() + 2 > refused_subjects_max / 2) break;
            refused.insert({site.name.folded(), site.domains.front().text()});
        }
        if (auto report = read_struct<GuardsReport>(body))
            peer_guards_[member] = std::move(report->guards);
    }
    std::vector<Decision> decisions = read_decisions(body);
    std::erase_if(decisions, [&](const Decision& each) {
        if (!is_maintenance(each)) return false;
        if (registry != nullptr && may_take_out(*registry, member, each.target)) return false;
        if (refused.size() < refused_subjects_max) refused.insert(lower(each.target.member_name));
        return true;
    });
    std::vector<Decision> news = decisions_.merge(unix_now, decisions);
    if (news.empty()) return refused;
    std::erase_if(news, [](const Decision& each) { return !is_maintenance(each); });
    actions_.add(DecisionsChanged{std::move(news)});
    return refused;
}

/// A backend that has left a site must learn of its end, or it would pass old guards to a later
/// site.
std::set<SiteKey> RecordsSync::followed_hosts() const {
    std::set<SiteKey> hosts = hosts_;
    hosts.insert(planned_hosts_.begin(), planned_hosts_.end());
    for (const OptionInForce* const each : backend_changes_.in_force())
        hosts.insert(each->change.site().host());
    return hosts;
}

Json RecordsSync::request() const {
    return struct_json(RequestedHosts{followed_hosts()});
}

const SiteMemory& RecordsSync::changes(const Registry* registry) const {
    return registry == nullptr ? backend_changes_ : registry->facts().ledger.sites;
}

Json RecordsSync::records_for(const std::string& member, const Registry* registry,
                              const Json& request) const {
    Json body = Json::object();
    std::vector<Decision> decisions = decisions_.all();
    if (registry != nullptr && balancers_.answers(member)) {
        RoutingMemory memory = routing_memory(registry->facts(), registry->table());
        write_site_records(body, memory.records);
        // Peers learn the guards from the rules of the sites.
        for (FailoverRecord& each : memory.failovers) each.guards.clear();
        write_failovers(body, memory.failovers);
        write_holders(body, registry->facts().ledger.ties.holders());
        body = struct_json(GuardsReport{balancer_guards(registry->facts().settings.policy)},
                           std::move(body));
    } else {
        std::erase_if(decisions, is_maintenance);
        write_requested_changes(body, member, registry, request);
    }
    write_decisions(body, decisions);
    if (std::string digest = changes(registry).digest(); !digest.empty())
        body[digest_key] = std::move(digest);
    return body;
}

/// Without "changes" in the response, a backend asks again.
void RecordsSync::write_requested_changes(Json& body, const std::string& member,
                                          const Registry* registry, const Json& request) const {
    std::optional<std::vector<OptionChange>> changes;
    if (registry != nullptr) {
        changes =
            changes_for(registry->facts(), member,
                        read_struct<RequestedHosts>(request).value_or(RequestedHosts()).hosts);
    } else if (balancers_.answers(member)) {
        changes = backend_changes_.records().changes;
    }
    if (!changes) return;
    for (OptionChange& each : *changes) {
        if (each.relays.contains(member)) each.relays.clear();  // A balancer trusts itself.
    }
    body["changes"] = Json::array();
    write_changes(body, *changes);
}

std::map<std::string, std::int64_t> RecordsSync::forgotten() const {
    std::map<std::string, std::int64_t> machines = decisions_.machines(Decision::Kind::Forgotten);
    for (auto& [name, at] : machines) at += detection_seconds;
    return machines;
}

std::map<std::string, std::int64_t> RecordsSync::gone() const {
    std::map<std::string, std::int64_t> machines = forgotten();
    for (const auto& [name, at] : decisions_.machines(Decision::Kind::Left)) {
        machines[name] = std::max(machines[name], at);
    }
    return machines;
}

}  // namespace scrimp::service
