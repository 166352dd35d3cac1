// Decides when a rollout begins, renders its text, and leads it from phase to phase (phase.h).
// Memory holds only fingerprints of texts, and one table, or two while they differ.
//
// debounce.h decides when a changed table is due. A failed rollout is retried with back-off, unless
// a newer table comes first. While a text is pinned, it is rolled out instead of tables.
//
// If the latest table gives an upstream of the running one to another application, requests reach
// the wrong application until it is served. So it waits for nothing, and replaces a table that is
// only being checked. That happens once in a row, or a stream of such tables would delay all
// changes.
#include "proxy/rollout/rollout.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/backoff.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/shared_certificates.h"
#include "proxy/rollout/away_domains.h"
#include "proxy/rollout/busy_certificates.h"
#include "proxy/rollout/old_workers.h"
#include "proxy/rollout/phase.h"
#include "text/text_format.h"

namespace scrimp::proxy {

using namespace rollout;

namespace {

/// When a failed rollout, or an application that was left out, is tried again.
struct RetrySchedule {
    Instant at = never;
    Duration pause{};
    bool is_requested = false;  ///< An operator waits for the next retry, or for the running one.
};

/// What an activated attempt has changed, for the log.
std::string describe_change(const Source& before, const Attempt& attempt) {
    if (attempt.is_pin()) return "pinned";
    const Source& after = attempt.source;
    std::string routes = describe_difference(before.routes, after.routes);
    if (!routes.empty()) return routes;
    if (before.closed != after.closed) return "the set of closed sites changed";
    if (before.table && before.table->bans != after.table->bans) return "bans";
    if (before.table && before.table->local_networks != after.table->local_networks)
        return "the local network changed";
    if (before.certificates != after.certificates) return "certificates";
    return before.folders != after.folders ? "a served folder changed" : "";
}

/// Null if the attempt needs a reload. A patch needs a table that the proxy has confirmed: after a
/// failed or pinned text, or one only found at the start, the proxy's state is unknown.
std::unique_ptr<Patch> plan_patch(const Context& context) {
    const Served& served = context.served;
    const Attempt& attempt = *context.attempt;
    const bool is_known = served.source.table && !served.is_pin && !served.generation.empty();
    // The proxy reads certificate files only when it loads a configuration.
    const bool changes_only_routes = !attempt.is_pin() &&
                                     served.source.certificates == attempt.source.certificates &&
                                     served.source.folders == attempt.source.folders &&
                                     served.source.closed == attempt.source.closed;
    const bool can_patch = context.generator.patch != nullptr && context.can_ask() &&
                           !context.config.runtime_socket.empty();
    if (!is_known || !changes_only_routes || !can_patch) return nullptr;
    if (served.source.table->local_networks != attempt.source.table->local_networks) return nullptr;
    return context.generator.patch({served.source.routes, attempt.source.routes,
                                    context.config.target_path, attempt.generation});
}

}  // namespace

struct Rollout::State {
    /// Whether the proxy serves a pinned text, or may do so.
    [[nodiscard]] bool may_serve_pinned() const {
        return pinned || context.served.is_pin || (context.attempt && context.attempt->is_pin());
    }
    [[nodiscard]] bool table_change_is(bool (*kind)(const Routes&, const Routes&)) const;
    [[nodiscard]] bool table_removes() const {
        return table && (may_serve_pinned() || table_change_is(takes_out));
    }
    [[nodiscard]] Instant rollout_due() const;
    [[nodiscard]] bool replace_if_outdated(Instant now);
    void handle_change(Instant now);
    /// Makes a retry due, and marks it as awaited by an operator.
    void request_retry(Instant now) {
        retry.at = now;
        retry.is_requested = true;
    }
    void begin_if_due(Instant now);
    void begin(Instant now, Instant begun_at);
    void begin_table(Instant now, Instant begun_at, std::shared_ptr<const service::RoutingTable>);
    [[nodiscard]] Result<Rendered> render_attempt();
    void roll_out(Instant now, Rendered rendered);
    void start(Instant now, PhasePointer next);
    void follow(Instant now, Next next);
    void end(Instant now, const Ended& ended);
    void become_idle() {
        phase.reset();
        context.attempt.reset();
    }

    Context context;
    PhasePointer phase{};                  ///< Null while idle.
    std::optional<FoundLastGood> found{};  ///< Set until the last good text is known.
    std::shared_ptr<const service::RoutingTable> table{};  ///< The latest one.
    std::optional<Rendered> pinned{};
    RetrySchedule retry{};
    /// The proxy has lost its configuration, or sends requests to the wrong application.
    bool is_urgent = false;
    bool has_replaced = false;  ///< An attempt was dropped for a newer table since the last end.
    AwayDomains away{};
    std::set<std::string> served_busy{};  ///< The busy certificates of the last table served.
    std::vector<service::Domain> foreign{};
    std::optional<std::vector<std::uint16_t>> foreign_ports{};
    std::uint32_t request_capacity = context.config.options.request_capacity;
    bool has_handover = context.config.options.has_handover;
    CaDirectory ca_directory{};
    std::vector<Endpoint> relayed{};
    service::Shared<service::FolderAccessMap> folders{};
    std::vector<Endpoint> container_endpoints{};  ///< Those of `table`.
    std::optional<std::string> printed{};         ///< Fingerprint of the last PrintText.
    std::uint64_t begun_revision = 0;             ///< Of the last table whose rollout began.
    std::array<std::uint64_t, verdicts_count> verdicts{};
    std::string failure{};
    FailureCause cause{};
    Instant ended_begun_at{};  ///< See RolloutView::begun_at.
};

/// Whether the latest table is a change of that `kind` to the served routes or the attempt's.
bool Rollout::State::table_change_is(bool (*kind)(const Routes&, const Routes&)) const {
    const Routes latest = routes_of(*table);
    return kind(context.served.source.routes, latest) ||
           (context.attempt && kind(context.attempt->source.routes, latest));
}

Instant Rollout::State::rollout_due() const {
    if (!context.debounce.is_waiting()) return retry.at;
    return std::max(context.debounce.due(),
                    context.worker_wait ? context.worker_wait->count_at : Instant{});
}

/// The table or the certificates have changed, or a pin has ended.
void Rollout::State::handle_change(Instant now) {
    if (pinned || !table) return;
    const bool removes = table_removes();
    const bool hurries = removes && !may_serve_pinned() && table_change_is(hands_over);
    if (context.worker_wait && (hurries || (removes && !context.debounce.removes()))) {
        context.worker_wait->count_at = {};
    }
    context.debounce.set_adds_site(table_change_is(adds_route));
    context.debounce.handle_change(now, removes, hurries);
    begin_if_due(now);
}

/// Call when the action in flight is done. Returns whether a newer table has replaced the attempt.
bool Rollout::State::replace_if_outdated(Instant now) {
    SCRIMP_ASSERT(phase && "an outcome of an action that is not in flight");
    const bool hurries = context.debounce.is_waiting() && context.debounce.hurries();
    if (!hurries || has_replaced || !phase->can_be_dropped() || context.attempt->is_pin()) {
        return false;
    }
    has_replaced = true;
    follow(now, Idle{});
    return true;
}

void Rollout::State::begin_if_due(Instant now) {
    if (phase) return;
    if (now < rollout_due()) {
        if (context.drift.take_due(now)) start(now, checking_drift(context));
        return;
    }
    if (now >= retry.at) {
        context.culprits.handle_retry(is_urgent);
        retry.at = never;
    } else if (context.culprits.left_out().empty()) {
        // The new table may be without the last one's fault.
        retry = {.is_requested = retry.is_requested};
    }
    begin(now, now);
}

/// Begins an attempt with the pinned text or the latest table.
void Rollout::State::begin(Instant now, Instant begun_at) {
    become_idle();
    is_urgent = is_urgent || context.debounce.hurries();
    context.debounce.handle_begun();
    if (pinned) {
        context.attempt = Attempt{begun_at};
        return found ? start(now, adopting(context, *found)) : roll_out(now, *pinned);
    }
    // There is none if a text was unpinned before the first table came.
    if (table) begin_table(now, begun_at, table);
}

/// Begins an attempt with the routes of `whole` that are not left out.
void Rollout::State::begin_table(Instant now, Instant begun_at,
                                 std::shared_ptr<const service::RoutingTable> whole) {
    become_idle();
    begun_revision = whole->revision;
    Routes routes = routes_of(*whole);
    std::erase_if(routes, [this](const service::Route* route) {
        return context.culprits.left_out().contains(route->application);
    });
    context.attempt = Attempt{begun_at, Source::of(std::move(whole), std::move(routes))};
    if (found) return start(now, adopting(context, *found));
    Source& source = context.attempt->source;
    RenderOptions& options = context.config.options;
    source.certificates = options.certificates;
    options.foreign = foreign;
    options.relayed = relayed;
    options.folders = *folders;
    source.folders = folders;
    options.foreign_ports = foreign_ports;
    options.request_capacity = request_capacity;
    options.has_handover = has_handover;
    options.uses_ca_directory = should_use_ca_directory(ca_directory, *source.table);
    if (source.table == table) options.container_endpoints = container_endpoints;
    away.update(begun_at, context.served.source.routes, source.routes, options);
    Result<Rendered> rendered = render_attempt();
    if (rendered) return roll_out(now, *std::move(rendered));
    const std::string& reason = rendered.error().message;
    // As with a text that the check refuses, one application may be at fault and the others not.
    if (source.routes.size() > 1) return follow(now, Refused{reason, reason});
    end(now, {Verdict::Rejected, reason});
}

/// Traffic alone must not cause a reload, so the busy certificates are chosen again only if the
/// text with the previous choice differs from the target.
Result<Rendered> Rollout::State::render_attempt() {
    const Source& source = context.attempt->source;
    RenderOptions& options = context.config.options;
    options.busy_certificates = served_busy;
    Result<Rendered> rendered = source.render(context.generator, context.config);
    if (!rendered || context.traffic == nullptr || !context.generator.reads_encrypted_copies)
        return rendered;
    auto busy = choose_busy_certificates(source.routes, options, *context.traffic);
    if (busy == served_busy || context.files.target == text_fingerprint(rendered->text))
        return rendered;
    options.busy_certificates = std::move(busy);
    return source.render(context.generator, context.config);
}

void Rollout::State::roll_out(Instant now, Rendered rendered) {
    const RolloutConfig& config = context.config;
    Attempt& attempt = *context.attempt;
    attempt.generation = std::move(rendered.generation);
    attempt.fingerprint = text_fingerprint(rendered.text);
    if (config.print && std::exchange(printed, attempt.fingerprint) != attempt.fingerprint) {
        context.actions.add(PrintText{std::string(without_input_note(rendered.text))});
    }
    const bool is_installed = context.files.target == attempt.fingerprint;
    if (config.target_path.empty()) {
        context.files.target = attempt.fingerprint;
        return end(now, {is_installed ? Verdict::Unchanged : Verdict::Activated});
    }
    if (!is_installed) {
        return start(now, checking(context, std::move(rendered.text), plan_patch(context),
                                   is_urgent || attempt.is_pin()));
    }
    if (context.served.generation == attempt.generation || config.reload_command.empty()) {
        return end(now, {Verdict::Unchanged});
    }
    start(now, reloading(context, /*may_be_loaded=*/true));
}

void Rollout::State::start(Instant now, PhasePointer next) {
    phase = std::move(next);
    follow(now, phase->start(now));
}

/// The transitions between the phases.
void Rollout::State::follow(Instant now, Next next) {
    const auto render_again = [&] {
        begin_table(now, context.attempt->begun_at, context.attempt->source.table);
    };
    std::visit(
        Overloaded{
            [](Pending) {},
            [&](Idle) {
                become_idle();
                begin_if_due(now);
            },
            [&](Adopted) {
                found.reset();
                begin(now, context.attempt->begun_at);
            },
            [&](RenderAgain) { render_again(); },
            [&](Refused& refused) { start(now, bisecting(context, std::move(refused))); },
            // A pin comes first. A newer table waits, or a peer that announces one fault after the
            // other would delay all changes.
            [&](Narrowed) { pinned ? begin(now, context.attempt->begun_at) : render_again(); },
            [&](Installed& installed) {
                start(now, installed.patch ? patching(context, std::move(installed.patch))
                                           : reloading(context, /*may_be_loaded=*/false));
            },
            [&](Confirmed confirmed) { start(now, saving(context, confirmed.verdict)); },
            [&](NotLoaded& failed) { start(now, restoring(context, std::move(failed))); },
            [&](Drifted) {
                is_urgent = true;
                retry.at = now;
                follow(now, Idle{});
            },
            [&](const Ended& ended) { end(now, ended); }},
        next);
}

void Rollout::State::end(Instant now, const Ended& ended) {
    Attempt attempt = *std::move(context.attempt);
    become_idle();
    is_urgent = has_replaced = false;
    ended_begun_at = attempt.begun_at;
    ++verdicts[static_cast<std::size_t>(ended.verdict)];
    context.culprits.end_search();
    context.worker_wait.reset();  // The next rollout may wait the full time again.
    const bool is_activated = ended.verdict == Verdict::Activated;
    const bool is_served = is_activated || ended.verdict == Verdict::Unchanged;
    // The workers that a reload has replaced still accept connections, so their file stays.
    context.announce_reload(is_served ? context.announced_except(attempt.generation)
                                      : std::vector<std::string>());
    const std::string detail = one_line(ended.detail, detail_bytes_max);
    failure = is_served ? "" : detail;
    cause = ended.verdict == Verdict::WriteFailed ? FailureCause{FailureCause::Kind::Write}
                                                  : ended.cause;
    context.actions.add(RolloutEnded{
        ended.verdict, begun_revision, attempt.generation, detail,
        is_activated ? describe_change(context.served.source, attempt) : "", ended.refusal,
        /*goes_on=*/false, cause});
    std::set<std::string>& busy = context.config.options.busy_certificates;
    if (is_served && !attempt.is_pin()) served_busy = busy;
    busy = served_busy;
    if (is_served) {
        context.served.is_pin = attempt.is_pin();
        if (!attempt.is_pin()) context.served.source = std::move(attempt.source);
    }
    if (is_served && context.culprits.left_out().empty()) {
        retry = {};
    } else if (retry.at == never) {
        retry.pause =
            Backoff{context.config.retry_min, context.config.retry_max}.after(retry.pause);
        retry.at = now + retry.pause;
        retry.is_requested = false;
    }
    context.debounce.handle_ended(now, now - attempt.begun_at, !pinned && table_removes());
    // A retry empties the list of applications that are left out, which the receiver of
    // RolloutEnded has yet to read. So a retry that is due begins in handle_deadline.
    if (now < retry.at || context.culprits.left_out().empty()) begin_if_due(now);
}

Rollout::Rollout(const Generator& generator, RolloutConfig config,
                 const std::optional<std::string>& target_text,
                 const std::optional<std::string>& last_good_text) {
    Files files{candidate_path(config.target_path), last_good_path(config.target_path)};
    const Debounce debounce(config.debounce);
    state_ = std::make_unique<State>(
        State{Context{generator, std::move(config), std::move(files), debounce}});
    if (!target_text) return;
    Context& context = state_->context;
    context.files.target = text_fingerprint(*target_text);
    state_->served_busy = busy_certificates_in(*target_text);
    context.config.options.busy_certificates = state_->served_busy;
    if (context.config.reload_command.empty()) return;
    if (last_good_text == target_text) {
        context.files.last_good = context.files.target;
        return;
    }
    FoundLastGood& found = state_->found.emplace();
    if (!last_good_text || !context.can_ask()) return;
    found = {text_fingerprint(*last_good_text), generator.generation_in(*last_good_text)};
}

Rollout::~Rollout() = default;

void Rollout::handle_table(Instant now, const service::RoutingTable& table) {
    handle_shared_table(now, std::make_shared<const service::RoutingTable>(table));
}

void Rollout::handle_shared_table(Instant now, std::shared_ptr<const service::RoutingTable> table) {
    state_->table = std::move(table);
    state_->handle_change(now);
}

void Rollout::set_foreign(std::vector<service::Domain> domains,
                          std::optional<std::vector<std::uint16_t>> ports) {
    state_->foreign_ports = std::move(ports);
    state_->foreign = std::move(domains);
}

void Rollout::set_request_capacity(std::uint32_t capacity) {
    state_->request_capacity = capacity;
}

void Rollout::set_handover(bool has_handover) {
    state_->has_handover = has_handover;
}

void Rollout::set_ca_directory(CaDirectory directory) {
    state_->ca_directory = std::move(directory);
}

void Rollout::set_folders(service::FolderAccessMap folders) {
    state_->folders = service::Shared(std::move(folders));
}

void Rollout::set_relayed(std::vector<Endpoint> upstreams) {
    state_->relayed = std::move(upstreams);
}

void Rollout::set_container_endpoints(std::vector<Endpoint> endpoints) {
    state_->container_endpoints = std::move(endpoints);
}

void Rollout::set_traffic(const TrafficCounts* traffic) {
    state_->context.traffic = traffic;
}

void Rollout::handle_certificates(Instant now, std::shared_ptr<const Certificates> certificates) {
    use_certificates(state_->context.config.options, std::move(certificates));
    state_->handle_change(now);
}

void Rollout::handle_pin(Instant now, std::string generation, std::string text) {
    state_->pinned = Rendered{.text = std::move(text), .generation = std::move(generation)};
    // The outcome of a running attempt is not that of the pin.
    if (state_->context.attempt) state_->request_retry(now);
    state_->context.debounce.handle_change(now, false);
    state_->begin_if_due(now);
}

void Rollout::handle_unpin(Instant now) {
    if (!std::exchange(state_->pinned, std::nullopt)) return;
    if (!state_->table) {
        state_->retry = {};  // There is nothing to retry.
    } else if (state_->context.attempt) {
        state_->request_retry(now);
    }
    state_->handle_change(now);
}

void Rollout::handle_recheck(Instant now) {
    const Context& context = state_->context;
    // A running retry has emptied the list, and may have seen the cause before it was removed. So
    // another retry follows, unless the running one serves every application.
    const bool may_leave_out = context.attempt || !context.culprits.left_out().empty();
    if (state_->pinned || !state_->table || !may_leave_out) return;
    state_->request_retry(now);
    state_->begin_if_due(now);
}

void Rollout::handle_done(Instant now, const Result<std::string>& outcome) {
    if (state_->replace_if_outdated(now)) return;
    state_->follow(now, state_->phase->handle_done(now, outcome));
}

void Rollout::handle_counted(Instant now, const OldWorkers& workers) {
    if (state_->replace_if_outdated(now)) return;
    state_->follow(now, state_->phase->handle_counted(now, workers));
}

void Rollout::handle_deadline(Instant now) {
    if (!state_->phase) return state_->begin_if_due(now);
    if (now < next_deadline() || state_->replace_if_outdated(now)) return;
    state_->follow(now, state_->phase->handle_deadline(now));
}

std::optional<RolloutAction> Rollout::poll_action() {
    return state_->context.actions.take();
}

Instant Rollout::next_deadline() const {
    if (state_->phase) return state_->phase->next_deadline();
    return std::min(state_->context.drift.due(), state_->rollout_due());
}

std::uint64_t Rollout::reloads() const {
    return state_->context.served.reloads;
}

std::uint64_t Rollout::patches() const {
    return state_->context.served.patches;
}

const RenderOptions& Rollout::options() const {
    return state_->context.config.options;
}

std::optional<service::RoutingTable> Rollout::accepted() const {
    const auto table = shared_accepted();
    return table ? std::optional(*table) : std::nullopt;
}

std::shared_ptr<const service::RoutingTable> Rollout::shared_accepted() const {
    const Served& served = state_->context.served;
    const auto& source = served.source;
    if (!source.table || served.is_pin) return nullptr;
    if (source.routes.size() == source.table->routes.size()) return source.table;
    return std::make_shared<const service::RoutingTable>(source.to_table());
}

RolloutView Rollout::view() const {
    const State& state = *state_;
    const Context& context = state.context;
    RolloutView view;
    view.balancer = context.config.node_name;
    if (state.phase) view.phase = state.phase->phase();
    if (view.phase == Phase::Idle && context.debounce.is_waiting()) view.phase = Phase::Waiting;
    view.generation = context.served.generation;
    view.revision = context.served.source.table ? context.served.source.table->revision : 0;
    view.latest = state.table ? state.table->revision : 0;
    view.serves_pinned = state.may_serve_pinned();
    view.is_rechecking = state.retry.is_requested;
    view.next = next_deadline();
    if (state.pinned) {
        view.pinned = state.pinned->generation;
        view.waits_for = "a pinned generation; scrimplb config unpin releases it";
    } else if (context.worker_wait) {
        view.waits_for = rollout::wait_in_words(context.old_workers);
    } else if (context.debounce.is_limited()) {
        view.waits_for = "the rate limit of reloads";
    }
    if (state.table) view.left_out = context.culprits.left_out_of(*state.table, view.balancer);
    view.old_workers = context.old_workers;
    view.reloads = reloads();
    view.patches = patches();
    view.ended = state.verdicts;
    view.failure = state.failure;
    view.cause = state.cause;
    view.begun_at = state.ended_begun_at;
    return view;
}

}  // namespace scrimp::proxy
