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
#include "service/health/health.h"

#include <algorithm>
#include <deque>
#include <set>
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

struct Running {
    CheckId id;
    Instant since;
};

/// An application and the results of its checks.
struct Watched {
    std::optional<Check> check;
    Condition found;  ///< Healthy, Initial or Unhealthy.
    int successes = 0;
    int failures = 0;
    Instant check_at = never;
    std::vector<Running> running;
    Instant starts_until = Instant::min();
    Duration usual{};  ///< Duration of the latest successful check.

    Condition told;  ///< As conditions() returns it.
    Instant since{};
    std::optional<CheckOutcome> last;
    Duration took{};
    std::string hindrance;

    /// Whether the engine says that its container takes no requests.
    [[nodiscard]] bool is_held() const {
        return check && check->of_container.value_or(Condition{}) != Condition{};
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
    void run_what_is_due();
    void run(const std::string& name, Watched& watched);
    void stop_all(Watched& watched);
    void succeed(Watched& watched, Instant since);
    void fail(Watched& watched, const std::string& reason);
    void hinder(Watched& watched, const std::string& reason);
    [[nodiscard]] Condition condition_of(const std::string& name, const Watched& watched) const;
    void report_condition(const std::string& name, Watched& watched);
    void report_conditions();
    [[nodiscard]] Duration next_interval(const Check& check);

    Instant latest;
    Random random;
    bool begun = false;
    ActionQueue<HealthAction> actions;
    std::map<std::string, Watched> all;
    std::map<CheckId, std::string> runs;
    std::uint64_t last_id = 0;
    CheckCounts counts;
    std::map<std::string, std::string> maintenance;  ///< An empty name stands for all.
    std::set<std::string> draining;
    bool all_draining = false;
};

void Health::State::watch(const Subject& subject) {
    const auto [place, is_new] = all.try_emplace(subject.application);
    Watched& watched = place->second;
    if (!is_new && watched.check == subject.check) return;
    stop_all(watched);
    const bool was_held = watched.is_held();
    watched.check = subject.check;
    watched.successes = 0;
    watched.failures = 0;
    watched.check_at = subject.check ? latest : never;
    watched.usual = Duration::zero();
    watched.hindrance.clear();
    watched.last.reset();
    if (!subject.check) {
        watched.found = {};
    } else if (is_new || was_held) {
        watched.found = {Availability::Initial, std::string(reason::initial)};
        if (subject.check->of_container == Condition{})
            watched.starts_until = latest + starting_longest;
    }
    if (is_new) {
        watched.told = condition_of(subject.application, watched);
        watched.since = latest;
    }
    report_condition(subject.application, watched);
}

void Health::State::forget(const std::string& name) {
    const auto found = all.find(name);
    stop_all(found->second);
    all.erase(found);
}

void Health::State::stop_all(Watched& watched) {
    for (const Running& each : watched.running) {
        runs.erase(each.id);
        actions.add(StopCheck{each.id});
    }
    watched.running.clear();
}

void Health::State::run_what_is_due() {
    if (!begun) return;
    std::vector<std::pair<Instant, std::string>> due;
    for (const auto& [name, watched] : all) {
        if (watched.check_at <= latest) due.emplace_back(watched.check_at, name);
    }
    std::ranges::sort(due);
    for (const auto& [at, name] : due) {
        if (runs.size() >= checks_running_max) return;
        run(name, all.at(name));
    }
}

void Health::State::run(const std::string& name, Watched& watched) {
    const Check& check = *watched.check;
    const CheckId id{++last_id};
    runs.emplace(id, name);
    watched.running.push_back({id, latest});
    actions.add(RunCheck{id, name, check});
    // If this check takes too long, the next one starts beside it. Only the first waits for twice
    // the usual time; the others follow after the short pause.
    const auto under_way = static_cast<int>(watched.running.size());
    const bool joined = watched.found.state == Availability::Healthy &&
                        check.kind != CheckKind::Exec && watched.failures + under_way < check.fall;
    const Duration pause = watched.pause(check.fall);
    const bool is_first = watched.failures + under_way == 1;
    watched.check_at =
        joined ? latest + (is_first ? std::max(pause, 2 * watched.usual) : pause) : never;
}

Duration Health::State::next_interval(const Check& check) {
    return check.interval - random.below(check.interval / 10);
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
        if (!was_initial && watched.successes < check.rise) {
            watched.check_at = latest + watched.pause(check.rise);
            return;
        }
        watched.found = {};
        watched.starts_until = Instant::min();
    }
    watched.check_at = std::max(latest, since + next_interval(check));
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
        const Duration pause = next_interval(check);
        watched.check_at =
            latest + (latest < watched.starts_until ? std::min(pause, starting_interval) : pause);
        return;
    }
    // Enough checks to reach `fall` may be running already.
    const auto under_way = static_cast<int>(watched.running.size());
    if (watched.failures + under_way >= check.fall) return;
    watched.check_at = std::min(watched.check_at, latest + watched.pause(check.fall));
}

void Health::State::hinder(Watched& watched, const std::string& reason) {
    watched.hindrance = reason;
    // Other running checks schedule the next one when they end.
    if (watched.running.empty()) watched.check_at = latest + next_interval(*watched.check);
}

Condition Health::State::condition_of(const std::string& name, const Watched& watched) const {
    const std::string application(application_of_instance(name));
    for (const std::string& word : {application, std::string()}) {
        const auto said = maintenance.find(word);
        if (said == maintenance.end()) continue;
        return {Availability::Maintenance, reason_with_words(reason::maintenance, said->second)};
    }
    if (all_draining || draining.contains(application)) {
        return {Availability::Draining, std::string(reason::draining)};
    }
    return watched.is_held() ? *watched.check->of_container : watched.found;
}

void Health::State::report_condition(const std::string& name, Watched& watched) {
    const auto is_out = [](const Condition& each) {
        return each.state == Availability::Draining || each.state == Availability::Maintenance;
    };
    if (watched.check && is_out(watched.told) && !is_out(condition_of(name, watched))) {
        stop_all(watched);
        watched.found = {Availability::Initial, std::string(reason::initial)};
        watched.successes = 0;
        watched.failures = 0;
        watched.check_at = latest;
        watched.starts_until = latest + starting_longest;
    }
    const Condition condition = condition_of(name, watched);
    if (condition == watched.told) return;
    if (condition.state != watched.told.state) watched.since = latest;
    actions.add(ConditionChanged{name, watched.told, condition});
    watched.told = condition;
}

void Health::State::report_conditions() {
    for (auto& [name, watched] : all) report_condition(name, watched);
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
    std::erase_if(state.draining, [&](const std::string& name) {
        return std::ranges::none_of(subjects, [&](const Subject& subject) {
            return application_of_instance(subject.application) == name;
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
    const std::string& name = run.mapped();
    Watched& watched = state.all.at(name);
    const auto running = std::ranges::find(watched.running, id, &Running::id);
    const Instant since = running->since;
    watched.running.erase(running);
    if (outcome.hindered) {
        ++state.counts.hindered;
        state.hinder(watched, outcome.reason);
        return state.run_what_is_due();
    }
    watched.last = outcome;
    watched.took = now - since;
    watched.hindrance.clear();
    if (outcome.well) {
        ++state.counts.well;
        state.succeed(watched, since);
    } else {
        ++state.counts.failed;
        state.fail(watched, outcome.reason.substr(0, reason_bytes_max));
    }
    state.report_condition(name, watched);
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
        state_->draining.erase(*application);
    } else {
        state_->draining.clear();
        state_->all_draining = false;
    }
    // The operator expects it to be back, so it is checked like one that starts.
    for (auto& [name, watched] : state_->all) {
        const bool is_meant = !application || application_of_instance(name) == *application;
        if (!is_meant || watched.found.state != Availability::Unhealthy) continue;
        watched.starts_until = now + starting_longest;
        if (watched.running.empty()) watched.check_at = std::min(watched.check_at, now);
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
    Instant next = never;
    for (const auto& [name, watched] : state.all) next = std::min(next, watched.check_at);
    return next;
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
