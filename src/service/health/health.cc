// When checks run:
//
// Between two checks of an application lies its interval, shortened at random by up to a tenth, so
// that a hundred backends do not check at the same time.
//
// A failure of a healthy application, or a success of an unhealthy one, is confirmed at once: all
// `fall` (or `rise`) checks run within a tenth of an interval. So an application that refuses
// connections is out within 1.1 intervals.
//
// An application that hangs would cost one timeout after another. So if a check of a healthy
// application takes longer than usual, further checks start beside it, each with its full timeout.
// Only the first waits for twice the usual time. The application is out within 1.1 intervals, one
// timeout and twice its usual time: 1.5 intervals by default, if it usually answers fast. Commands
// get no second check beside the first, since two may disturb each other.
//
// The price is that a fault longer than a tenth of an interval may count as an outage. Recovery is
// as fast. A longer interval or timeout makes the checks more tolerant.
//
// A check that could not run, for example for lack of descriptors, changes nothing. The next one
// runs an interval later.
//
// At most checks_running_max checks run at a time. The others wait, the longest due first.
//
// Three rules keep many applications cheap, and none of them delays a check:
// - Applications with identical checks are scheduled for the same moment and share one run.
// - A plain TCP check moves to a nearby moment at which another check is due, within the tenth
//   by which its interval may be shortened. The process then wakes up once for many checks.
// - The schedule is ordered by time, so no event visits all applications.
#include "service/health/health.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "base/assert.h"
#include "base/random.h"
#include "service/application/application.h"

namespace scrimp::service {
namespace {

/// The checks that confirm a change run within this fraction of an interval.
constexpr int settling_part = 10;
/// The shortest pause between them, however short the interval, so that a momentary fault can pass.
constexpr Duration settling_least = std::chrono::milliseconds{20};

/// An application that may be starting is checked so often, for so long.
constexpr Duration starting_interval = std::chrono::milliseconds{500};
constexpr Duration starting_longest = std::chrono::minutes{2};

/// A plain TCP check moves by at most this fraction of its interval to run together with others.
constexpr int batching_part = 25;

/// A check, shared by all applications that have an identical one.
struct SharedCheck : Check {
    Instant next_round = Instant::min();  ///< When its applications are due next.
    CheckId latest_run{};
};

/// The fields in which the checks of different applications usually differ.
using CheckKey = std::tuple<std::uint16_t, std::optional<Endpoint>, std::string, std::string>;

struct Watched;
using CheckSchedule = std::multimap<Instant, Watched*>;

/// A check that is running.
struct SharedRun {
    Instant since;
    std::vector<Watched*> members;  ///< Null for an application that no longer needs the result.
    std::size_t waiting = 0;        ///< The number of members that are not null.
};

/// An application's part in a SharedRun.
struct Running {
    CheckId id;
    std::size_t member;  ///< The index in SharedRun::members.
};

/// An application and the results of its checks.
struct Watched {
    std::string name;
    std::shared_ptr<SharedCheck> check;  ///< Null if it has none.
    Condition found;                     ///< Healthy, Initial or Unhealthy.
    int successes = 0;
    int failures = 0;
    std::optional<CheckSchedule::iterator> scheduled;
    std::vector<Running> running;
    Instant starts_until = Instant::min();
    decltype(Subject::readiness) readiness;
    bool has_restarted = false;
    Duration usual{};  ///< Duration of the latest successful check.

    Condition told;  ///< As conditions() returns it.
    Instant since{};
    std::optional<CheckOutcome> last;
    Duration took{};
    std::string hindrance;

    [[nodiscard]] Instant check_at() const { return scheduled ? (*scheduled)->first : never; }

    /// Whether the engine says that its container takes no requests.
    [[nodiscard]] bool is_held() const {
        return check && check->of_container.value_or(Condition{}) != Condition{};
    }

    [[nodiscard]] bool awaits_response(Instant now) const {
        return readiness && has_restarted && now < starts_until;
    }

    /// The pause between the checks that confirm a change.
    [[nodiscard]] Duration pause(int times) const {
        return std::max(settling_least, check->interval / settling_part / std::max(times - 1, 1));
    }
};

}  // namespace

struct Health::State {
    State(Instant now, std::uint64_t seed) : latest(now), random(seed) {}

    void watch(const Subject& subject);
    void forget(const std::string& name);
    [[nodiscard]] std::shared_ptr<SharedCheck> share(const Check& check);
    void schedule(Watched& watched, Instant at);
    void run_what_is_due();
    void join_run(Watched& watched, CheckId id);
    void stop_all(Watched& watched);
    void take_outcome(Watched& watched, Instant since, const CheckOutcome& outcome);
    void succeed(Watched& watched, Instant since);
    void fail(Watched& watched, const std::string& reason);
    void hinder(Watched& watched, const std::string& reason);
    [[nodiscard]] Condition condition_of(const Watched& watched) const;
    void report_condition(Watched& watched);
    void report_conditions();
    [[nodiscard]] Instant next_round(const Watched& watched, Instant since);

    Instant latest;
    Random random;
    bool begun = false;
    ActionQueue<HealthAction> actions;
    std::map<std::string, Watched> all;
    std::multimap<CheckKey, std::weak_ptr<SharedCheck>> shared_checks;
    CheckSchedule due;  ///< Applications that are due at the same moment keep their order.
    std::map<CheckId, SharedRun> runs;
    std::uint64_t last_id = 0;
    CheckCounts counts;
    std::map<std::string, std::string> maintenance;  ///< An empty name stands for all.
    std::set<std::string> draining;
    bool all_draining = false;
};

void Health::State::watch(const Subject& subject) {
    const auto [place, is_new] = all.try_emplace(subject.application);
    Watched& watched = place->second;
    watched.readiness = subject.readiness;
    const bool is_unchanged =
        watched.check ? subject.check == static_cast<const Check&>(*watched.check) : !subject.check;
    if (!is_new && is_unchanged) return;
    watched.name = subject.application;
    stop_all(watched);
    const bool was_held = watched.is_held();
    watched.check = subject.check ? share(*subject.check) : nullptr;
    watched.successes = 0;
    watched.failures = 0;
    schedule(watched, subject.check ? latest : never);
    watched.usual = Duration::zero();
    watched.hindrance.clear();
    watched.last.reset();
    if (!subject.check) {
        watched.found = {};
    } else if (is_new || was_held) {
        watched.has_restarted = !is_new;
        watched.found = {Availability::Initial, std::string(reason::initial)};
        if (subject.check->of_container == Condition{})
            watched.starts_until = latest + starting_longest;
    }
    if (is_new) {
        watched.told = condition_of(watched);
        watched.since = latest;
    }
    report_condition(watched);
}

void Health::State::forget(const std::string& name) {
    const auto found = all.find(name);
    stop_all(found->second);
    schedule(found->second, never);
    all.erase(found);
}

std::shared_ptr<SharedCheck> Health::State::share(const Check& check) {
    auto made = std::make_shared<SharedCheck>(SharedCheck{check});
    // A command may have side effects, so it runs once for each application.
    if (check.kind == CheckKind::Exec) return made;
    const CheckKey key(check.port, check.address, check.host, check.path);
    for (auto [at, end] = shared_checks.equal_range(key); at != end; ++at) {
        auto known = at->second.lock();
        if (known && static_cast<const Check&>(*known) == check) return known;
    }
    shared_checks.emplace(key, made);
    return made;
}

void Health::State::schedule(Watched& watched, Instant at) {
    if (watched.scheduled) due.erase(*watched.scheduled);
    watched.scheduled.reset();
    if (at != never) watched.scheduled = due.emplace(at, &watched);
}

void Health::State::stop_all(Watched& watched) {
    for (const Running& each : watched.running) {
        SharedRun& run = runs.at(each.id);
        run.members[each.member] = nullptr;
        if (--run.waiting > 0) continue;
        runs.erase(each.id);
        actions.add(StopCheck{each.id});
    }
    watched.running.clear();
}

void Health::State::run_what_is_due() {
    // An application does not join a run that began earlier: its result could be out of date.
    const CheckId last_earlier_run{last_id};
    while (begun && !due.empty() && due.begin()->first <= latest) {
        Watched& watched = *due.begin()->second;
        SharedCheck& check = *watched.check;
        if (auto request = watched.awaits_response(latest)
                               ? watched.readiness(watched.last.value_or(CheckOutcome()))
                               : std::nullopt) {
            if (runs.size() >= checks_running_max) return;
            const CheckId id{++last_id};
            runs[id].since = latest;
            actions.add(RunCheck{id, watched.name, *std::move(request)});
            join_run(watched, id);
            continue;
        }
        if (check.latest_run <= last_earlier_run) {
            if (runs.size() >= checks_running_max) return;
            check.latest_run = CheckId{++last_id};
            runs[check.latest_run].since = latest;
            actions.add(RunCheck{check.latest_run, watched.name, check});
        }
        join_run(watched, check.latest_run);
    }
}

void Health::State::join_run(Watched& watched, CheckId id) {
    const Check& check = *watched.check;
    SharedRun& run = runs.at(id);
    watched.running.push_back({id, run.members.size()});
    run.members.push_back(&watched);
    ++run.waiting;
    // If this check takes too long, the next one starts beside it. Only the first waits for twice
    // the usual time; the others follow after the short pause.
    const auto under_way = static_cast<int>(watched.running.size());
    const bool joined = watched.found.state == Availability::Healthy &&
                        check.kind != CheckKind::Exec && watched.failures + under_way < check.fall;
    const Duration pause = watched.pause(check.fall);
    const bool is_first = watched.failures + under_way == 1;
    const Duration wait = is_first ? std::max(pause, 2 * watched.usual) : pause;
    schedule(watched, joined ? latest + wait : never);
}

/// Returns the time of the next regular check, at most one interval after `since`.
Instant Health::State::next_round(const Watched& watched, Instant since) {
    SharedCheck& check = *watched.check;
    const Instant last = since + check.interval;
    const bool is_shared = watched.check.use_count() > 1;
    if (is_shared && check.next_round > latest && check.next_round <= last) return check.next_round;
    check.next_round = last - random.below(check.interval / 10);
    // Other checks make the application work or start a process, so they stay spread out.
    if (check.kind != CheckKind::Tcp || check.tls) return check.next_round;
    const Duration slack = check.interval / batching_part;
    const auto near =
        due.lower_bound(std::max(check.next_round - slack, last - check.interval / 10));
    if (near != due.end() && near->first <= std::min(check.next_round + slack, last)) {
        check.next_round = near->first;
    }
    return check.next_round;
}

void Health::State::take_outcome(Watched& watched, Instant since, const CheckOutcome& outcome) {
    if (outcome.hindered) {
        ++counts.hindered;
        return hinder(watched, outcome.reason);
    }
    watched.last = outcome;
    watched.took = latest - since;
    watched.hindrance.clear();
    if (outcome.well) {
        ++counts.well;
        succeed(watched, since);
    } else {
        ++counts.failed;
        fail(watched, outcome.reason.substr(0, reason_bytes_max));
    }
    report_condition(watched);
}

void Health::State::succeed(Watched& watched, Instant since) {
    const Check& check = *watched.check;
    // The other running checks started about when this one did, or hang. This success counts for
    // them too.
    stop_all(watched);
    watched.failures = 0;
    ++watched.successes;
    watched.usual = latest - since;
    const bool was_initial = watched.found.state == Availability::Initial;
    if (watched.found.state != Availability::Healthy) {
        if (!was_initial && !watched.awaits_response(latest) && watched.successes < check.rise) {
            schedule(watched, latest + watched.pause(check.rise));
            return;
        }
        watched.found = {};
        watched.starts_until = Instant::min();
        watched.has_restarted = false;
    }
    schedule(watched, std::max(latest, next_round(watched, since)));
}

void Health::State::fail(Watched& watched, const std::string& reason) {
    const auto code_of = [](std::string_view text) {
        return text == reason::only_local ? text : text.substr(0, text.find(':'));
    };
    const Check& check = *watched.check;
    watched.successes = 0;
    ++watched.failures;
    if (watched.found.state != Availability::Unhealthy && watched.failures >= check.fall) {
        watched.found = {Availability::Unhealthy, reason};
        stop_all(watched);
    }
    if (watched.found.state == Availability::Unhealthy) {
        // Another kind of failure has another remedy. Details alone are not worth an announcement.
        if (code_of(reason) != code_of(watched.found.reason)) watched.found.reason = reason;
        const Instant next = next_round(watched, latest);
        const bool is_starting = latest < watched.starts_until;
        schedule(watched, is_starting ? std::min(next, latest + starting_interval) : next);
        return;
    }
    // Enough checks to reach `fall` may be running already.
    const auto under_way = static_cast<int>(watched.running.size());
    if (watched.failures + under_way >= check.fall) return;
    schedule(watched, std::min(watched.check_at(), latest + watched.pause(check.fall)));
}

void Health::State::hinder(Watched& watched, const std::string& reason) {
    watched.hindrance = reason;
    // Other running checks schedule the next one when they end.
    if (watched.running.empty()) schedule(watched, next_round(watched, latest));
}

Condition Health::State::condition_of(const Watched& watched) const {
    const std::string application(application_of_instance(watched.name));
    for (const std::string& word : {application, std::string()}) {
        const auto said = maintenance.find(word);
        if (said == maintenance.end()) continue;
        return {Availability::Maintenance, reason_with_words(reason::maintenance, said->second)};
    }
    if (all_draining || draining.contains(application) || draining.contains(watched.name)) {
        return {Availability::Draining, std::string(reason::draining)};
    }
    if (!watched.is_held()) return watched.found;
    Condition reported = *watched.check->of_container;
    // Balancers assume that a running container responds if only the engine finds it unhealthy.
    if (reported.state == Availability::Unhealthy && watched.found.state == reported.state &&
        watched.check->port != discard_port) {
        reported.reason =
            reason_with_words(reason::failed_checks, words_of_reason(reported.reason));
    }
    return reported;
}

void Health::State::report_condition(Watched& watched) {
    const auto is_out = [](const Condition& each) {
        return each.state == Availability::Draining || each.state == Availability::Maintenance;
    };
    if (watched.check && is_out(watched.told) && !is_out(condition_of(watched))) {
        stop_all(watched);
        watched.found = {Availability::Initial, std::string(reason::initial)};
        watched.successes = 0;
        watched.failures = 0;
        watched.has_restarted = true;
        schedule(watched, latest);
        watched.starts_until = latest + starting_longest;
    }
    const Condition condition = condition_of(watched);
    if (condition == watched.told) return;
    if (condition.state != watched.told.state) watched.since = latest;
    actions.add(ConditionChanged{watched.name, watched.told, condition});
    watched.told = condition;
}

void Health::State::report_conditions() {
    for (auto& [name, watched] : all) report_condition(watched);
    run_what_is_due();
}

Health::Health(Instant now, std::uint64_t seed) : state_(std::make_unique<State>(now, seed)) {}

Health::~Health() = default;

void Health::set_subjects(Instant now, const std::vector<Subject>& subjects) {
    State& state = *state_;
    advance(state.latest, now);
    std::set<std::string> gone;
    for (const auto& [name, watched] : state.all) gone.insert(name);
    for (const Subject& subject : subjects) gone.erase(subject.application);
    for (const std::string& name : gone) state.forget(name);
    for (const Subject& subject : subjects) state.watch(subject);
    std::erase_if(state.shared_checks, [](const auto& each) { return each.second.expired(); });
    std::erase_if(state.draining, [&](const std::string& name) {
        return std::ranges::none_of(subjects, [&](const Subject& subject) {
            return is_instance_of(subject.application, name);
        });
    });
    state.run_what_is_due();
}

void Health::begin(Instant now) {
    advance(state_->latest, now);
    state_->begun = true;
    state_->run_what_is_due();
}

void Health::handle_outcome(Instant now, CheckId id, const CheckOutcome& outcome) {
    State& state = *state_;
    advance(state.latest, now);
    const auto run = state.runs.extract(id);
    if (!run) return;
    for (Watched* const watched : run.mapped().members) {
        if (watched == nullptr) continue;
        watched->running.erase(std::ranges::find(watched->running, id, &Running::id));
        state.take_outcome(*watched, run.mapped().since, outcome);
    }
    state.run_what_is_due();
}

void Health::set_maintenance(Instant now, const std::optional<std::string>& application,
                             const std::string& words) {
    advance(state_->latest, now);
    state_->maintenance[application.value_or("")] = words;
    state_->report_conditions();
}

void Health::clear_maintenance(Instant now, const std::optional<std::string>& application) {
    advance(state_->latest, now);
    if (application) {
        state_->maintenance.erase(*application);
    } else {
        state_->maintenance.clear();
    }
    state_->report_conditions();
}

void Health::set_draining(Instant now, const std::optional<std::string>& application) {
    advance(state_->latest, now);
    if (application) {
        state_->draining.insert(*application);
    } else {
        state_->all_draining = true;
    }
    state_->report_conditions();
}

void Health::clear_draining(Instant now, const std::optional<std::string>& application) {
    advance(state_->latest, now);
    if (application) {
        std::erase_if(state_->draining,
                      [&](const std::string& each) { return is_instance_of(each, *application); });
    } else {
        state_->draining.clear();
        state_->all_draining = false;
    }
    // The operator expects it to be back, so it is checked like one that starts.
    for (auto& [name, watched] : state_->all) {
        const bool is_meant = !application || is_instance_of(name, *application);
        if (!is_meant || watched.found.state != Availability::Unhealthy) continue;
        watched.starts_until = now + starting_longest;
        if (watched.running.empty()) state_->schedule(watched, std::min(watched.check_at(), now));
    }
    state_->report_conditions();
}

void Health::handle_deadline(Instant now) {
    advance(state_->latest, now);
    state_->run_what_is_due();
}

std::optional<HealthAction> Health::poll_action() {
    return state_->actions.take();
}

Instant Health::next_deadline() const {
    const State& state = *state_;
    // At the limit, the end of a running check starts the next one.
    if (!state.begun || state.runs.size() >= checks_running_max) return never;
    return state.due.empty() ? never : state.due.begin()->first;
}

std::vector<std::string> Health::applications_of(CheckId id) const {
    std::vector<std::string> names;
    const auto run = state_->runs.find(id);
    if (run == state_->runs.end()) return names;
    names.reserve(run->second.waiting);
    for (const Watched* const watched : run->second.members) {
        if (watched != nullptr) names.push_back(watched->name);
    }
    return names;
}

std::map<std::string, Condition> Health::conditions() const {
    std::map<std::string, Condition> conditions;
    for (const auto& [name, watched] : state_->all) {
        if (watched.told.state != Availability::Healthy) conditions.emplace(name, watched.told);
    }
    return conditions;
}

std::vector<CheckStatus> Health::checkups() const {
    std::vector<CheckStatus> checkups;
    for (const auto& [name, watched] : state_->all) {
        checkups.push_back(
            {.application = name,
             .condition = watched.told,
             .since = watched.since,
             .kind = watched.check ? std::optional(watched.check->kind) : std::nullopt,
             .tls = watched.check && watched.check->tls,
             .last = watched.last,
             .took = watched.took,
             .hindrance = watched.hindrance});
    }
    return checkups;
}

const CheckCounts& Health::counts() const {
    return state_->counts;
}

bool Health::any_unknown() const {
    return std::ranges::any_of(
        state_->all, [](const auto& each) { return each.second.check && !each.second.last; });
}

const std::map<std::string, std::string>& Health::maintenance() const {
    return state_->maintenance;
}

}  // namespace scrimp::service
