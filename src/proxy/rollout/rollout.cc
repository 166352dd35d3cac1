// The last good text: when the proxy has accepted a text, the rollout copies it to a second
// dot-file. After a kill between swap and confirm it is still there to return to. It can be out of
// date: the target may have been replaced by hand, without a reload command, or with another
// generator. So a last good text found at the start counts only if the proxy serves it; else the
// target found there replaces it. Memory holds only fingerprints of texts, and one table, or two
// while they differ.
//
// A refused check: the table's applications are bisected (proxy/rollout/culprits.h). Those at fault
// are left out, each with a RolloutEnded of its own, and the rest is rolled out. They are retried
// with back-off. If even an empty table is refused, or every application, the last good text stays.
// The search is bounded, or a peer with a hundred faults would delay all other changes: when its
// trials are spent, undecided newcomers stay out until the retry. A newer table may be without the
// fault, so it ends the search, but only a few times. After a search, the rest of its table is
// rolled out before a newer one.
//
// A failed reload has two cases, both retried with back-off unless a newer table comes first:
//   - The proxy answers with another generation, or cannot be asked. It refused the text for a
//     reason that the check does not see, such as a port in use by another program. So newcomers
//     are left out, those on new ports first, and the rest is rolled out. Without newcomers the
//     last good text is restored.
//   - The proxy does not answer. It is probably down, and should find the checked target when it
//     starts. So the target stays.
//
// Old workers: proxy/rollout/debounce.h decides when a rollout begins. A rollout with a reload
// waits longer while workers of old_generations_max earlier reloads still run: each generation is a
// copy of the proxy, and constant churn with endless connections would fill the memory. A removal
// of an upstream waits only at twice that number, and only for seconds.
//
// A hurry: if the latest table gives an upstream of the running one to another application,
// visitors are led astray until it is in force. So it waits for nothing, and replaces a table that
// is only being checked. That happens once in a row, or a stream of such tables would delay all
// changes.
//
// Patches: if the generator has a Patch, and the proxy still serves the last configuration, the
// patch replaces the reload. It follows the swap, so that a reload by another program loads the
// same servers. The proxy confirms it by its generation too. If any step fails, the reload follows.
//
// A pinned text is rolled out with a reload, and tables wait until it is unpinned.
#include "proxy/rollout/rollout.h"

#include <algorithm>
#include <charconv>
#include <deque>
#include <map>
#include <set>
#include <utility>

#include "base/assert.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/table_diff.h"
#include "proxy/rollout/culprits.h"
#include "proxy/rollout/drift.h"
#include "service/routing/places.h"
#include "text/text_format.h"

namespace scrimp::proxy {
namespace {

/// Limit on a command's output in a log line.
constexpr std::size_t detail_bytes_max = 2000;

/// nginx takes some 30 ms to start new workers, so the first questions follow quickly and later
/// ones slowly.
constexpr Duration confirm_pause_min = std::chrono::milliseconds{20};
constexpr Duration confirm_pause_max = std::chrono::milliseconds{500};

/// A lost reload is repeated once. The wait is a second or, for a large configuration, twice the
/// time since the rollout began, which includes the check's reading of the same text.
constexpr int repeated_max = 1;
constexpr Duration repeat_pause = std::chrono::seconds{1};

const std::string nobody_answers = "the reload command succeeded, but the proxy does not answer: ";

/// Limit on the check's output when a line of the candidate is quoted after it.
constexpr std::size_t reason_bytes_max = 400;

/// Limit on a quoted line of the candidate. Our directives are shorter, except lists of domains.
constexpr std::size_t quoted_bytes_max = 120;

/// How long a domain without a backend gets the 503 page where it would otherwise get an error of
/// TLS, and how many such domains are remembered.
constexpr Duration away_longest = std::chrono::hours{72};
constexpr std::size_t away_max = 1000;

/// Pause between two counts of old workers.
constexpr Duration crowd_pause = std::chrono::seconds{1};

/// Longest time that a removal of an upstream waits for old workers: the proxy avoids dead
/// upstreams by itself, but an operator who drains a backend is waiting. A newcomer waits as long
/// if there are no more old workers than allowed.
constexpr Duration short_crowd_wait = std::chrono::seconds{10};

/// Reads the format of old_workers_text(); returns zeros for any other text.
OldWorkers parse_old_workers(std::string_view text) {
    OldWorkers workers;
    const char* const end = text.data() + text.size();
    const auto first = std::from_chars(text.data(), end, workers.generations);
    if (first.ec != std::errc() || first.ptr == end) return {};
    const auto second = std::from_chars(first.ptr + 1, end, workers.workers);
    return second.ec == std::errc() ? workers : OldWorkers{};
}

/// Cuts off a header's value or a password hash, since many people may read the log.
std::string_view without_secret(std::string_view line) {
    for (const std::string_view word : {"add_header ", "set_header ", "-header "}) {
        const auto at = line.find(word);
        if (at != std::string_view::npos) return line.substr(0, line.find(' ', at + word.size()));
    }
    return line.substr(0, line.find(" password "));
}

/// The purpose of the action in flight, or of the pause.
enum class Step : std::uint8_t {
    Idle,
    AskFound,   ///< The last good text differs from the target: does the proxy serve it?
    KeepFound,  ///< Copy the target found at the start to the last good text.
    AskBefore,  ///< The target is as rendered: does the proxy serve it?
    AskServed,  ///< Before a patch: does the proxy still serve the last configuration?
    CountOld,   ///< Is there room for another generation of workers?
    WriteNew,
    Check,
    WriteTrial,  ///< Bisecting a refused table.
    CheckTrial,
    SwapNew,
    Patch,  ///< Replaces the reload.
    ConfirmPatch,
    Reload,
    Confirm,
    ConfirmPause,     ///< No action in flight; the next question is at ask_at.
    KeepGood,         ///< The proxy has accepted the text: copy it to the last good text.
    AskAfterFailure,  ///< The reload command failed: which generation does the proxy serve, if any?
    CopyOld,
    SwapOld,
    ReloadOld,
    LookAgain,     ///< Does the proxy still serve the last configuration?
    LookAtTarget,  ///< The proxy does not answer: is the target still as written?
};

Phase phase_of(Step step, bool waiting) {
    switch (step) {
        case Step::Idle:
        case Step::LookAgain:
        case Step::LookAtTarget:
            return waiting ? Phase::Waiting : Phase::Idle;
        case Step::AskFound:
        case Step::KeepFound:
        case Step::AskBefore:
        case Step::AskServed:
        case Step::CountOld:
        case Step::WriteNew:
        case Step::Check:
            return Phase::Checking;
        case Step::WriteTrial:
        case Step::CheckTrial:
            return Phase::Searching;
        case Step::SwapNew:
        case Step::Patch:
        case Step::Reload:
            return Phase::Reloading;
        case Step::Confirm:
        case Step::ConfirmPatch:
        case Step::ConfirmPause:
        case Step::KeepGood:
            return Phase::Confirming;
        case Step::AskAfterFailure:
        case Step::CopyOld:
        case Step::SwapOld:
        case Step::ReloadOld:
            return Phase::Restoring;
    }
    return Phase::Idle;
}

using Table = std::shared_ptr<const service::RoutingTable>;

/// A text that is rolled out in place of tables.
struct Pinned {
    std::string generation;
    std::string text;
};

/// The input of a rendered text.
struct Source {
    Table table;
    Routes routes;                             ///< The table's routes, without those left out.
    std::vector<service::Application> closed;  ///< Claimed places without a route here.
    std::shared_ptr<const Certificates> certificates;
};

/// The state of a reload that the proxy has not confirmed yet.
struct Confirmation {
    Instant until{};
    int repeated = 0;  ///< Reloads repeated because one seemed lost.
    Instant repeat_at{};
    Instant ask_at{};  ///< Time of the next question.
    Duration pause{};
    Verdict verdict{};  ///< Reported once the last good text is copied.
};

}  // namespace

std::string_view name_of(Phase phase) {
    constexpr std::array<std::string_view, 7> names = {
        "idle",      "waiting",    "checking", "looking for the fault",
        "reloading", "confirming", "restoring"};
    return names[static_cast<std::size_t>(phase)];
}

std::string_view name_of(Verdict verdict) {
    switch (verdict) {
        case Verdict::Activated:
            return "activated";
        case Verdict::Unchanged:
            return "unchanged";
        case Verdict::Rejected:
            return "rejected";
        case Verdict::ReloadFailed:
            return "reload failed";
        case Verdict::WriteFailed:
            return "write failed";
    }
    return "unknown";
}

std::string old_workers_text(const OldWorkers& workers) {
    return std::to_string(workers.generations) + " " + std::to_string(workers.workers);
}

struct Rollout::State {
    State(const Generator& row, RolloutConfig settings, const std::optional<std::string>& found,
          const std::optional<std::string>& kept)
        : generator(row),
          config(std::move(settings)),
          candidate(candidate_path(config.target_path)),
          last_good(last_good_path(config.target_path)),
          debounce(config.debounce) {
        if (found) target = fingerprint(*found);
        if (!found || config.reload_command.empty()) return;
        if (kept) kept_text = fingerprint(*kept);
        if (kept_text == target) {
            good = target;
            return;
        }
        keeps_found = true;
        if (kept && can_ask()) kept_generation = generator.generation_in(*kept);
    }

    // The known state of files and proxy. Texts are known by their fingerprints.
    const Generator& generator;
    RolloutConfig config;
    std::string candidate;
    std::string last_good;
    /// Fingerprint of the file at target_path; nothing: no file, or unknown.
    std::optional<std::string> target;
    /// Fingerprint of the file at last_good; nothing: not to be restored.
    std::optional<std::string> good;
    /// The target found at the start may have to become the last good text.
    bool keeps_found = false;
    std::optional<std::string> kept_text;  ///< Fingerprint of the file at last_good at the start.
    /// The generation named in kept_text; empty: the proxy cannot be asked for it.
    std::string kept_generation;
    /// The generation that the proxy serves; empty: unknown.
    std::string served;
    std::optional<std::string> printed;
    Source active;  ///< The last one rolled out successfully; without a table: none.
    std::uint64_t reloads = 0;
    std::uint64_t patches = 0;
    std::array<std::uint64_t, verdicts_count> ended_as{};
    std::string patch_complaint;  ///< Why the last patch failed.

    std::map<service::Domain, Instant> away;  ///< RenderOptions::away, and since when.

    Drift drift;
    /// The proxy lost its configuration, or leads visitors astray: the rollout must not wait.
    bool urgent = false;
    bool has_replaced = false;        ///< The rollout took the place of an older table's.
    std::optional<std::string> told;  ///< The text for which a reload command last succeeded.

    // The wanted table, and when to roll it out.
    Table table;
    Debounce debounce;  ///< Waiting: the rollout of `table` or `pinned` has not begun.
    std::optional<Pinned> pinned;
    Instant begun_at{};
    Instant retry_at = never;
    Duration retry_wait{};
    OldWorkers old_workers;
    std::optional<Instant> crowded_since;  ///< Since when old workers delay `table`.
    Instant crowd_until{};                 ///< Time of the next count.
    std::string failure;

    // The current rollout.
    Step step = Step::Idle;
    bool of_pin = false;  ///< It rolls out `pinned`, not `next`.
    bool serves_pinned = false;
    Source next;
    std::string next_generation;
    std::string next_text;  ///< Fingerprint of the text.
    /// The text to be written and checked, kept to quote lines from.
    std::string candidates;
    std::string remarked;          ///< The check's last warning, without digits.
    std::string advice;            ///< The first line of it, for a reload that fails.
    std::unique_ptr<Patch> patch;  ///< Replaces the reload; null: the proxy is reloaded.
    Culprits culprits;
    Confirmation confirmation;
    std::string complaint;  ///< Why the rollout failed, while the last good text is restored.
    std::string refusal;    ///< The check's output, unchanged.
    ActionQueue<RolloutAction> actions;

    [[nodiscard]] bool can_ask() const {
        return generator.serves_generation && config.options.http_port != 0 &&
               !config.reload_command.empty();
    }
    [[nodiscard]] bool runs_next(const Result<std::string>& answer) {
        return drift.serves(answer, next_generation);
    }
    void perform(Step now_at, RolloutAction action) {
        step = now_at;
        actions.add(std::move(action));
    }
    void ask(Step now_at) { perform(now_at, AskGeneration{config.options.http_port}); }
    void write(Step now_at, std::string text) {
        candidates = text;
        perform(now_at, WriteFile{candidate, std::move(text)});
    }
    void copy(Step now_at, const std::string& from, const std::string& to) {
        perform(now_at, CopyFile{from, to});
    }
    void swap(Step now_at) { perform(now_at, SwapFile{candidate, config.target_path}); }
    void check(Step now_at) { run(now_at, config.check_command, config.check_timeout); }
    void reload_proxy(Instant now, Step now_at) {
        drift.stop();
        debounce.handle_reload(now);
        run(now_at, config.reload_command, config.reload_timeout);
    }
    void run(Step now_at, const Command& pattern, Duration timeout) {
        perform(now_at,
                RunCommand{fill_placeholders(pattern, candidate, config.target_path), timeout});
    }

    /// Whether the proxy serves a pinned text, or may do so.
    [[nodiscard]] bool may_serve_pinned() const;
    [[nodiscard]] bool table_removes() const;
    [[nodiscard]] bool table_hands_over() const;
    void handle_change(Instant now);
    [[nodiscard]] bool is_outdated() const;
    void begin_if_due(Instant now);
    [[nodiscard]] Instant next_deadline() const;
    [[nodiscard]] bool wants_count() const {
        return generator.counts_old_workers && config.old_generations_max > 0 &&
               !config.reload_command.empty();
    }
    [[nodiscard]] Duration newcomers_wait() const;
    void counted(Instant now, const Result<std::string>& outcome);
    void remark(const std::string& said);
    void refused_whole(Instant now);
    [[nodiscard]] std::string blamed_line(const std::string& reason) const;
    void begin(Instant now);
    void roll(Instant now);
    void roll_what_is_left(Instant now);
    void find_culprits(Instant now);
    [[nodiscard]] Result<Rendered> render(const Routes& part) const;
    [[nodiscard]] std::vector<service::Application> closed_beside(const Routes& part) const;
    [[nodiscard]] Routes newcomers(std::size_t from) const;
    bool out_of_trials();
    [[nodiscard]] std::vector<Blame> suspects() const;
    void leave_out();
    void keep_found();
    void find_away();
    [[nodiscard]] std::set<service::Domain> secured_domains(const Routes& routes) const;
    [[nodiscard]] Result<Rendered> render_next();
    void reload(Instant now);
    [[nodiscard]] std::unique_ptr<Patch> plan_patch() const;
    void answered_for_served(const Result<std::string>& outcome);
    void patch_on();
    void patched(Instant now, const Result<std::string>& outcome);
    void patch_failed(Instant now, const std::string& reason);
    void check_drift_if_due(Instant now);
    void looked_again(Instant now, const Result<std::string>& outcome);
    void load_anew(Instant now, const std::string& why);
    void reloaded(Instant now, const Result<std::string>& outcome);
    void confirmed(Instant now, Verdict verdict);
    void confirm_answered(Instant now, const Result<std::string>& answer);
    void restore(Instant now);
    void ended(Instant now, Verdict verdict, std::string detail);
    /// Takes the proxy's answer: does it serve kept_text?
    void answered_for_kept(Instant now, const Result<std::string>& outcome);
    [[nodiscard]] bool learned(const Result<std::string>& outcome);
    void checked(Instant now, const Result<std::string>& outcome);
    void done(Instant now, const Result<std::string>& outcome);
    void done_restoring(Instant now, const Result<std::string>& outcome, const std::string& reason);
};

// When a rollout begins

Instant Rollout::State::next_deadline() const {
    if (step == Step::ConfirmPause) return confirmation.ask_at;
    if (step != Step::Idle) return never;
    return std::min(drift.due(),
                    debounce.is_waiting() ? std::max(debounce.due(), crowd_until) : retry_at);
}

bool Rollout::State::may_serve_pinned() const {
    return pinned || serves_pinned || (of_pin && step != Step::Idle);
}

/// Whether the latest table removes an upstream that gets traffic now, or will get it from the
/// current rollout. A pinned text may contain any upstream.
bool Rollout::State::table_removes() const {
    if (!table) return false;
    const Routes latest = routes_of(*table);
    return may_serve_pinned() || takes_out(active.routes, latest) ||
           (step != Step::Idle && takes_out(next.routes, latest));
}

/// Whether visitors are led to another application than they asked for until the latest table is in
/// force.
bool Rollout::State::table_hands_over() const {
    if (!table || may_serve_pinned()) return false;
    const Routes latest = routes_of(*table);
    return hands_over(active.routes, latest) ||
           (step != Step::Idle && hands_over(next.routes, latest));
}

void Rollout::State::handle_change(Instant now) {
    const bool removes = table_removes();
    const bool hurries = removes && table_hands_over();
    if (hurries || (removes && !debounce.removes())) crowd_until = {};
    debounce.handle_change(now, removes, hurries);
}

/// Whether the text on its way should not reach the proxy any more.
bool Rollout::State::is_outdated() const {
    const bool is_early = step == Step::CountOld || step == Step::WriteNew || step == Step::Check;
    return is_early && !of_pin && !has_replaced && debounce.is_waiting() && debounce.hurries();
}

void Rollout::State::begin_if_due(Instant now) {
    if (step != Step::Idle) return;
    const bool retry = now >= retry_at;
    if (debounce.is_waiting() ? now < std::max(debounce.due(), crowd_until) : !retry) {
        return check_drift_if_due(now);
    }
    if (retry) {
        culprits.handle_retry(urgent);
        retry_at = never;
    } else if (culprits.left_out().empty()) {
        // The new table may be without the last one's fault.
        retry_wait = Duration::zero();
        retry_at = never;
    }
    begun_at = now;
    begin(now);
}

void Rollout::State::begin(Instant now) {
    urgent = urgent || debounce.hurries();
    debounce.handle_begun();
    of_pin = pinned.has_value();
    // Unpinned before the first table came. That table begins a new rollout.
    if (!of_pin && !table) {
        next.routes.clear();
        step = Step::Idle;
        return;
    }
    if (!of_pin) next.table = table;
    roll(now);
}

/// Rolls out the rest of the current table. A newer table has to wait: otherwise a peer that
/// announces one fault after the other would delay all changes. A pin does not wait.
void Rollout::State::roll_what_is_left(Instant now) {
    pinned ? begin(now) : roll(now);
}

void Rollout::State::roll(Instant now) {
    complaint.clear();
    confirmation.repeated = 0;
    next_generation.clear();
    next.routes.clear();
    if (!of_pin) {
        for (const auto& route : next.table->routes) {
            if (!culprits.left_out().contains(route.application)) next.routes.push_back(&route);
        }
    }
    if (keeps_found) return keep_found();
    auto rendered = render_next();
    // Handled like a text that the check refuses: one application may be at fault, the others not.
    if (!rendered && next.routes.size() > 1) return checked(now, tl::unexpected(rendered.error()));
    if (!rendered) return ended(now, Verdict::Rejected, rendered.error().message);
    next_generation = rendered->generation;
    next_text = fingerprint(rendered->text);
    if (config.print && printed != next_text) {
        printed = next_text;
        actions.add(PrintText{rendered->text});
    }
    const bool same = target == next_text;
    if (config.target_path.empty()) {
        target = next_text;
        return ended(now, same ? Verdict::Unchanged : Verdict::Activated, "");
    }
    patch = same ? nullptr : plan_patch();
    if (patch) {
        candidates = std::move(rendered->text);
        return ask(Step::AskServed);
    }
    // A pin or a lost configuration does not wait: something is wrong now.
    if (!same && wants_count() && !of_pin && !urgent) {
        candidates = std::move(rendered->text);
        return perform(Step::CountOld, CountOldWorkers{});
    }
    if (!same) return write(Step::WriteNew, std::move(rendered->text));
    if (served == next_generation || config.reload_command.empty()) {
        return ended(now, Verdict::Unchanged, "");
    }
    // A kill between swap and reload leaves this target. Does the proxy serve it?
    if (can_ask()) return ask(Step::AskBefore);
    reload(now);
}

/// If the proxy serves the last good text, a kill prevented the reload of the target. In any other
/// case the target is newer and replaces the last good text.
void Rollout::State::keep_found() {
    if (!kept_generation.empty()) return ask(Step::AskFound);
    copy(Step::KeepFound, config.target_path, last_good);
}

/// Remembers the domains that are served now and not in the next table. Old ones are forgotten only
/// together with such a change, which needs a reload in any case.
void Rollout::State::find_away() {
    const std::set<service::Domain> before = secured_domains(active.routes);
    const std::set<service::Domain> after = secured_domains(next.routes);
    if (before == after) return;
    for (const service::Domain& domain : before) {
        if (!after.contains(domain) && away.size() < away_max) away.try_emplace(domain, begun_at);
    }
    std::erase_if(away, [&](const auto& each) {
        return after.contains(each.first) || begun_at - each.second > away_longest;
    });
    config.options.away.clear();
    for (const auto& [domain, since] : away) config.options.away.push_back(domain);
}

/// The domains on https_port.
std::set<service::Domain> Rollout::State::secured_domains(const Routes& routes) const {
    std::set<service::Domain> domains;
    for (const service::Route* const route : routes) {
        const service::Application& application = route->application;
        if (application.listen_port != config.options.https_port) continue;
        domains.insert(application.domains.begin(), application.domains.end());
    }
    return domains;
}

Result<Rendered> Rollout::State::render_next() {
    if (of_pin) return Rendered{.text = pinned->text, .generation = pinned->generation};
    find_away();
    next.certificates = config.options.certificates;
    next.closed = closed_beside(next.routes);
    return render(next.routes);
}

/// Places to close if only `part` is rendered: those closed in the table, and those of its other
/// routes.
std::vector<service::Application> Rollout::State::closed_beside(const Routes& part) const {
    Routes others;
    auto kept = part.begin();
    for (const service::Route& route : next.table->routes) {
        if (kept != part.end() && *kept == &route) {
            ++kept;
        } else {
            others.push_back(&route);
        }
    }
    return service::closed_with(next.table->closed, others);
}

/// Renders a part of the current routes.
Result<Rendered> Rollout::State::render(const Routes& part) const {
    if (part.size() == next.table->routes.size())
        return generator.render(*next.table, config.options);
    service::RoutingTable copied{.revision = next.table->revision, .routes = {}};
    copied.routes.reserve(part.size());
    for (const service::Route* route : part) copied.routes.push_back(*route);
    copied.closed = closed_beside(part);
    return generator.render(copied, config.options);
}

/// The longest wait for old workers. It doubles with each further generation of them: a new
/// application comes within seconds even if WebSockets keep old workers for days, and constant
/// churn does not fill the memory.
Duration Rollout::State::newcomers_wait() const {
    Duration wait = short_crowd_wait;
    for (std::uint32_t more = config.old_generations_max;
         more < old_workers.generations && wait < config.crowd_longest; ++more) {
        wait *= 2;
    }
    return std::min(wait, config.crowd_longest);
}

/// Continues the rollout, or waits for old workers to exit.
void Rollout::State::counted(Instant now, const Result<std::string>& outcome) {
    // A failed count must not delay the rollout.
    old_workers = outcome ? parse_old_workers(*outcome) : OldWorkers{};
    const bool removes = debounce.removes();
    const std::uint32_t most = (removes ? 2 : 1) * config.old_generations_max;
    const Duration longest = removes ? short_crowd_wait : newcomers_wait();
    if (old_workers.generations < most || (crowded_since && now - *crowded_since >= longest)) {
        crowded_since.reset();
        return write(Step::WriteNew, std::move(candidates));
    }
    if (!crowded_since) {
        crowded_since = now;
        actions.add(
            RolloutNotice{"a rollout waits: workers of " + std::to_string(old_workers.generations) +
                          " earlier reloads still have open connections, and each reload uses more "
                          "memory; worker_shutdown_timeout limits how long they stay"});
    }
    crowd_until = now + crowd_pause;
    step = Step::Idle;
    std::string().swap(candidates);
    debounce.handle_put_off(now);
}

/// Reports warnings of a check that accepted the text, once. Nobody else sees them.
void Rollout::State::remark(const std::string& said) {
    std::string line = one_line(said, detail_bytes_max);
    std::string kind = line;  // Line numbers differ from table to table.
    std::erase_if(kind, [](char c) { return c >= '0' && c <= '9'; });
    if (std::exchange(remarked, kind) == kind || line.empty()) return;
    actions.add(RolloutNotice{std::string(generator.name) + " warns: " + line});
}

// Applications at fault

/// Routes from `from` on that were not active before.
Routes Rollout::State::newcomers(std::size_t from) const {
    const auto less = [](const service::Route* a, const service::Route* b) {
        return a->application < b->application;
    };
    const std::set<const service::Route*, decltype(less)> known(active.routes.begin(),
                                                                active.routes.end());
    Routes found(next.routes.begin() + static_cast<std::ptrdiff_t>(from), next.routes.end());
    std::erase_if(found, [&](const service::Route* route) { return known.contains(route); });
    return found;
}

/// Tries the next part of a refused table, or rolls out the rest.
void Rollout::State::find_culprits(Instant now) {
    if (debounce.is_waiting() && now >= debounce.due() && culprits.give_up_search()) {
        // The applications proven guilty stay out of the new table. The trials so far count for it
        // too, or a stream of tables would delay all changes.
        leave_out();
        step = Step::Idle;
        return begin_if_due(now);
    }
    if (!culprits.is_search_over() && !out_of_trials()) {
        Routes part;
        for (const std::size_t i : culprits.next_trial()) part.push_back(next.routes[i]);
        auto rendered = render(part);
        if (rendered) return write(Step::WriteTrial, std::move(rendered->text));
        if (const auto found = culprits.handle_verdict(false)) {
            culprits.blame(*next.routes[*found], rendered.error().message);
        }
        return find_culprits(now);
    }
    // No application is at fault, or all are. Then the cause is probably another one, and a
    // configuration without applications is no better than the running one.
    if (!culprits.spare_some_of(next.routes.size())) return refused_whole(now);
    leave_out();
    roll_what_is_left(now);
}

/// The applications that may be at fault when the proxy did not load a table that the check
/// accepted. The usual reason is a port in use, so newcomers on new ports come first. An
/// application that was served there before with other options is no newcomer: the last good text
/// has it.
std::vector<Blame> Rollout::State::suspects() const {
    std::vector<Blame> on_new_ports;
    std::vector<Blame> others;
    std::set<std::uint16_t> ports = {config.options.http_port, config.options.https_port};
    std::set<std::string_view> names;
    for (const service::Route* route : active.routes) {
        ports.insert(route->application.listen_port);
        names.insert(route->application.name.text());
    }
    for (const service::Route* route : newcomers(0)) {
        if (!ports.contains(route->application.listen_port)) {
            on_new_ports.emplace_back(route, complaint);
        } else if (!names.contains(route->application.name.text())) {
            others.emplace_back(route, complaint);
        }
    }
    // After a start every application is new: only a new port points to a fault.
    return on_new_ports.empty() && active.table ? others : on_new_ports;
}

/// Ends the rollout without any part of the table.
void Rollout::State::refused_whole(Instant now) {
    const bool one = next.routes.size() == 1;
    ended(now, Verdict::Rejected, one ? named(*next.routes.front()) + ": " + complaint : complaint);
}

/// Adds to the check's output the line of the candidate that it names. The file will have changed
/// before an operator reads the log.
std::string Rollout::State::blamed_line(const std::string& reason) const {
    const std::string name = candidate + ":";
    const auto at = reason.find(name);
    if (at == std::string::npos) return reason;
    std::size_t number = 0;
    const char* const end = reason.data() + reason.size();
    if (std::from_chars(reason.data() + at + name.size(), end, number).ec != std::errc()) {
        return reason;
    }
    std::string_view rest = candidates;
    for (; number > 1 && !rest.empty(); --number)
        rest = rest.substr(std::min(rest.find('\n'), rest.size() - 1) + 1);
    const std::string line =
        one_line(without_secret(rest.substr(0, rest.find('\n'))), quoted_bytes_max);
    return line.empty() ? reason : one_line(reason, reason_bytes_max) + " (the line: " + line + ")";
}

/// Whether the trials are spent. If so, blames the undecided newcomers.
bool Rollout::State::out_of_trials() {
    return culprits.has_spent_trials() &&
           culprits.blame_untried(newcomers(culprits.decided()), complaint, next.routes.size());
}

/// Leaves out the applications at fault and reports them.
void Rollout::State::leave_out() {
    for (const std::string& line : culprits.leave_out()) {
        actions.add(RolloutEnded{Verdict::Rejected, next.table->revision, next_generation, line});
    }
}

// Changes without a reload

/// Needs a table that the proxy has confirmed. After a failed or pinned text, or one only found at
/// the start, the proxy's state is unknown.
std::unique_ptr<Patch> Rollout::State::plan_patch() const {
    const bool known = active.table && !of_pin && !serves_pinned && !served.empty();
    // The proxy reads certificate files only when it loads a configuration.
    const bool same_files = active.certificates == next.certificates;
    if (!known || !same_files || active.closed != next.closed || !can_ask() ||
        config.runtime_socket.empty() || generator.patch == nullptr) {
        return nullptr;
    }
    return generator.patch({active.routes, next.routes, config.target_path, next_generation});
}

/// Another program may have loaded another text into the proxy. A patch would make the proxy report
/// our generation all the same, so a reload is needed.
void Rollout::State::answered_for_served(const Result<std::string>& outcome) {
    if (!drift.serves(outcome, served)) {
        patch.reset();
        served.clear();
        drift.stop();
        if (wants_count()) return perform(Step::CountOld, CountOldWorkers{});
    }
    write(Step::WriteNew, std::move(candidates));
}

/// Sends the next request or, after the last one, asks for the generation.
void Rollout::State::patch_on() {
    if (auto request = patch->next()) {
        return perform(Step::Patch, AskRuntime{config.runtime_socket, *std::move(request)});
    }
    ask(Step::ConfirmPatch);
}

void Rollout::State::patched(Instant now, const Result<std::string>& outcome) {
    if (!outcome) return patch_failed(now, outcome.error().message);
    if (step == Step::Patch) {
        if (const auto taken = patch->handle_answer(*outcome); !taken) {
            return patch_failed(now, taken.error().message);
        }
        return patch_on();
    }
    if (!runs_next(outcome)) {
        return patch_failed(
            now, "the proxy still serves generation '" + shown_generation(*outcome) + "'");
    }
    ++patches;
    patch_complaint.clear();
    confirmed(now, Verdict::Activated);
    drift.check_soon(now);
}

/// A partly applied patch does no harm: the target has the same changes, and the reload loads all
/// of it.
void Rollout::State::patch_failed(Instant now, const std::string& reason) {
    patch.reset();
    const std::string line = one_line(reason, detail_bytes_max);
    if (std::exchange(patch_complaint, line) != line) {
        actions.add(RolloutNotice{"servers could not be changed without a reload: " + line});
    }
    reload_proxy(now, Step::Reload);
}

// Swap, reload, confirm

void Rollout::State::reload(Instant now) {
    if (patch) return patch_on();
    if (!config.reload_command.empty()) return reload_proxy(now, Step::Reload);
    served = next_generation;
    ended(now, Verdict::Activated, "");
}

/// The proxy serves the target.
void Rollout::State::confirmed(Instant now, Verdict verdict) {
    served = next_generation;
    drift.handle_loaded(now, can_ask());
    confirmation.verdict = verdict;
    if (good == target) return ended(now, verdict, "");
    copy(Step::KeepGood, config.target_path, last_good);
}

void Rollout::State::confirm_answered(Instant now, const Result<std::string>& answer) {
    if (runs_next(answer)) return confirmed(now, Verdict::Activated);
    if (generator.loses_reloads && answer && confirmation.repeated < repeated_max &&
        now >= confirmation.repeat_at) {
        ++confirmation.repeated;
        return reload_proxy(now, Step::Reload);
    }
    if (now < confirmation.until) {
        step = Step::ConfirmPause;
        confirmation.ask_at = std::min(now + confirmation.pause, confirmation.until);
        confirmation.pause = std::min(2 * confirmation.pause, confirm_pause_max);
        return;
    }
    if (!answer) {
        complaint = nobody_answers + answer.error().message + advice;
        return ended(now, Verdict::ReloadFailed, complaint);
    }
    complaint = "the reload command succeeded, but the proxy still serves another generation, '" +
                shown_generation(*answer) + "'; see its error log" + advice;
    culprits.set_suspects(suspects());
    if (!culprits.spare_some_of(next.routes.size())) return restore(now);
    leave_out();
    roll_what_is_left(now);
}

/// Restores the last good text, unless there is none or the target is the same.
void Rollout::State::restore(Instant now) {
    if (!good || good == target) return ended(now, Verdict::ReloadFailed, complaint);
    copy(Step::CopyOld, last_good, candidate);
}

void Rollout::State::ended(Instant now, Verdict verdict, std::string detail) {
    step = Step::Idle;
    urgent = has_replaced = false;
    ++ended_as[static_cast<std::size_t>(verdict)];
    culprits.end_search();
    std::string().swap(candidates);
    patch.reset();
    const bool well = verdict == Verdict::Activated || verdict == Verdict::Unchanged;
    std::string why;
    if (verdict == Verdict::Activated) {
        why = of_pin ? "pinned" : describe_difference(active.routes, next.routes);
        if (why.empty() && active.closed != next.closed) why = "the set of closed sites changed";
        if (why.empty() && active.certificates != next.certificates) why = "certificates";
    }
    failure = well ? std::string() : one_line(detail, detail_bytes_max);
    actions.add(RolloutEnded{verdict, next.table ? next.table->revision : 0, next_generation,
                             one_line(detail, detail_bytes_max), std::move(why),
                             verdict == Verdict::Rejected ? refusal : std::string()});
    refusal.clear();
    if (well) serves_pinned = of_pin;
    if (well && !of_pin) active = next;
    if (well && culprits.left_out().empty()) {
        retry_wait = Duration::zero();
        retry_at = never;
    } else if (retry_at == never) {
        retry_wait = std::clamp(2 * retry_wait, config.retry_min, config.retry_max);
        retry_at = now + retry_wait;
    }
    // The next rollout gets the full time to wait for old workers.
    crowded_since.reset();
    crowd_until = {};
    debounce.handle_ended(now, now - begun_at, !pinned && table_removes());
    begin_if_due(now);
}

void Rollout::State::answered_for_kept(Instant now, const Result<std::string>& outcome) {
    if (!drift.serves(outcome, kept_generation)) {
        return copy(Step::KeepFound, config.target_path, last_good);
    }
    keeps_found = false;
    good = kept_text;
    begin(now);
}

/// Renders again if the check says that the text must be another one. A pinned text stays.
bool Rollout::State::learned(const Result<std::string>& outcome) {
    return !of_pin && generator.learn != nullptr &&
           generator.learn(outcome ? *outcome : outcome.error().message, config.options);
}

void Rollout::State::checked(Instant now, const Result<std::string>& outcome) {
    if (learned(outcome)) return roll(now);
    if (outcome) {
        remark(*outcome);
        const std::string first = outcome->substr(0, outcome->find('\n'));
        advice = first.empty()
                     ? ""
                     : "; the configuration check warned: " + one_line(first, reason_bytes_max);
        return swap(Step::SwapNew);
    }
    refusal = outcome.error().message;
    complaint = blamed_line(refusal);
    if (next.routes.size() < 2) return refused_whole(now);
    culprits.begin_search(next.routes.size());
    find_culprits(now);
}

void Rollout::State::reloaded(Instant now, const Result<std::string>& outcome) {
    if (!outcome) {
        complaint = outcome.error().message;
        return can_ask() ? ask(Step::AskAfterFailure) : restore(now);
    }
    ++reloads;
    told = target;
    if (!can_ask()) return confirmed(now, Verdict::Activated);
    confirmation.until = now + config.confirm_timeout;
    confirmation.repeat_at = now + std::max(repeat_pause, 2 * (now - begun_at));
    confirmation.pause = confirm_pause_min;
    ask(Step::Confirm);
}

void Rollout::State::done(Instant now, const Result<std::string>& outcome) {
    if (is_outdated()) {
        has_replaced = true;
        patch.reset();
        step = Step::Idle;
        return begin_if_due(now);
    }
    const std::string reason = outcome ? std::string() : outcome.error().message;
    switch (step) {
        case Step::AskFound:
            return answered_for_kept(now, outcome);
        case Step::KeepFound:
            if (!outcome) return ended(now, Verdict::WriteFailed, reason);
            keeps_found = false;
            good = *outcome;
            return begin(now);
        case Step::AskBefore:
            if (runs_next(outcome)) return confirmed(now, Verdict::Unchanged);
            if (outcome || told != next_text) return reload(now);
            // The reload command succeeded for this text. Another reload would not make the proxy
            // answer.
            return ended(now, Verdict::ReloadFailed, nobody_answers + reason);
        case Step::AskServed:
            return answered_for_served(outcome);
        case Step::CountOld:
            return counted(now, outcome);
        case Step::WriteNew:
            if (!outcome) return ended(now, Verdict::WriteFailed, reason);
            if (config.check_command.empty()) return swap(Step::SwapNew);
            return check(Step::Check);
        case Step::Check:
            return checked(now, outcome);
        case Step::WriteTrial:
            if (!outcome) return ended(now, Verdict::WriteFailed, reason);
            return check(Step::CheckTrial);
        case Step::CheckTrial:
            if (const auto found = culprits.handle_verdict(outcome.has_value())) {
                culprits.blame(*next.routes[*found], blamed_line(reason));
            } else if (!outcome && culprits.is_search_over()) {  // Even an empty table.
                refusal = reason;
                complaint = blamed_line(reason);
            }
            return find_culprits(now);
        case Step::SwapNew:
            if (!outcome) {
                target.reset();  // Renamed or not: unknown until it is written again.
                return ended(now, Verdict::WriteFailed, reason);
            }
            target = next_text;
            served.clear();
            return reload(now);
        case Step::Patch:
        case Step::ConfirmPatch:
            return patched(now, outcome);
        case Step::LookAgain:
        case Step::LookAtTarget:
            return looked_again(now, outcome);
        case Step::Reload:
            return reloaded(now, outcome);
        case Step::Confirm:
            return confirm_answered(now, outcome);
        case Step::KeepGood:
            if (!outcome) {  // The previous last good text is still there.
                return ended(now, confirmation.verdict,
                             "cannot save it as the last good configuration: " + reason);
            }
            good = *outcome;
            return ended(now, confirmation.verdict, "");
        case Step::AskAfterFailure:
        case Step::CopyOld:
        case Step::SwapOld:
        case Step::ReloadOld:
            return done_restoring(now, outcome, reason);
        case Step::Idle:
        case Step::ConfirmPause:
            SCRIMP_ASSERT(!"an outcome of an action that is not in flight");
    }
}

void Rollout::State::done_restoring(Instant now, const Result<std::string>& outcome,
                                    const std::string& reason) {
    switch (step) {
        case Step::AskAfterFailure:
            if (!outcome) return ended(now, Verdict::ReloadFailed, complaint);
            return runs_next(outcome) ? confirmed(now, Verdict::Activated) : restore(now);
        case Step::CopyOld:
            if (!outcome) {
                return ended(now, Verdict::ReloadFailed, complaint + "; not restored: " + reason);
            }
            good = *outcome;
            return swap(Step::SwapOld);
        case Step::SwapOld:
            if (!outcome) {
                target.reset();
                return ended(now, Verdict::ReloadFailed, complaint + "; not restored: " + reason);
            }
            target = good;
            served.clear();
            return reload_proxy(now, Step::ReloadOld);
        case Step::ReloadOld:
            if (outcome) ++reloads;
            return ended(now, Verdict::ReloadFailed, complaint);
        default:
            SCRIMP_ASSERT(!"a step of a restoration");
    }
}

// Later checks of what the proxy serves

void Rollout::State::check_drift_if_due(Instant now) {
    if (drift.take_due(now)) ask(Step::LookAgain);
}

void Rollout::State::looked_again(Instant now, const Result<std::string>& outcome) {
    if (step == Step::LookAgain && !outcome) {
        const std::string& installed = config.installed_path;
        // The copy goes to the candidate's path, where a rollout writes too.
        return copy(Step::LookAtTarget, installed.empty() ? config.target_path : installed,
                    candidate);
    }
    const bool looked_at_file = std::exchange(step, Step::Idle) == Step::LookAtTarget;
    if (looked_at_file && (!outcome || *outcome != target)) {
        load_anew(now, "the proxy's configuration is not what we wrote");
    } else if (looked_at_file) {
        drift.handle_silence(now);
    } else if (drift.serves(outcome, served)) {
        drift.handle_served(now);
    } else {
        load_anew(now, "the proxy still serves '" + shown_generation(*outcome) +
                           "', an earlier or foreign configuration");
    }
    begin_if_due(now);
}

void Rollout::State::load_anew(Instant now, const std::string& why) {
    if (!drift.handle_difference(now)) return;
    actions.add(RolloutNotice{why + ": writing and loading the latest one again"});
    served.clear();
    target.reset();
    urgent = true;
    retry_at = now;
}

Rollout::Rollout(const Generator& generator, RolloutConfig config,
                 const std::optional<std::string>& target_text,
                 const std::optional<std::string>& last_good_text)
    : state_(std::make_unique<State>(generator, std::move(config), target_text, last_good_text)) {}

Rollout::~Rollout() = default;

void Rollout::handle_table(Instant now, const service::RoutingTable& table) {
    State& state = *state_;
    state.table = std::make_shared<const service::RoutingTable>(table);
    if (state.pinned) return;
    state.handle_change(now);
    state.begin_if_due(now);
}

void Rollout::handle_certificates(Instant now, std::shared_ptr<const Certificates> certificates) {
    State& state = *state_;
    use_certificates(state.config.options, std::move(certificates));
    if (state.pinned || !state.table) return;
    state.handle_change(now);
    state.begin_if_due(now);
}

void Rollout::handle_pin(Instant now, std::string generation, std::string text) {
    state_->pinned = Pinned{std::move(generation), std::move(text)};
    state_->debounce.handle_change(now, false);
    state_->begin_if_due(now);
}

void Rollout::handle_unpin(Instant now) {
    State& state = *state_;
    if (!state.pinned) return;
    state.pinned.reset();
    if (!state.table) {  // No table to retry.
        state.retry_at = never;
        return;
    }
    state.handle_change(now);
    state.begin_if_due(now);
}

void Rollout::handle_done(Instant now, const Result<std::string>& outcome) {
    state_->done(now, outcome);
}

void Rollout::handle_deadline(Instant now) {
    State& state = *state_;
    if (state.step == Step::ConfirmPause) {
        if (now >= state.confirmation.ask_at) state.ask(Step::Confirm);
        return;
    }
    state.begin_if_due(now);
}

std::optional<RolloutAction> Rollout::poll_action() {
    return state_->actions.take();
}

Instant Rollout::next_deadline() const {
    return state_->next_deadline();
}

std::uint64_t Rollout::reloads() const {
    return state_->reloads;
}

std::uint64_t Rollout::patches() const {
    return state_->patches;
}

const RenderOptions& Rollout::options() const {
    return state_->config.options;
}

std::optional<service::RoutingTable> Rollout::accepted() const {
    const Source& active = state_->active;
    if (!active.table || state_->serves_pinned) return std::nullopt;
    service::RoutingTable table{.revision = active.table->revision, .routes = {}};
    table.routes.reserve(active.routes.size());
    for (const service::Route* const route : active.routes) table.routes.push_back(*route);
    table.closed = active.closed;
    return table;
}

RolloutView Rollout::view() const {
    const State& state = *state_;
    RolloutView view;
    view.phase = phase_of(state.step, state.debounce.is_waiting());
    view.generation = state.served;
    view.revision = state.active.table ? state.active.table->revision : 0;
    view.latest = state.table ? state.table->revision : 0;
    view.serves_pinned = state.may_serve_pinned();
    view.next = state.next_deadline();
    if (state.pinned) {
        view.pinned = state.pinned->generation;
        view.waits_for = "a pinned generation; scrimplb config unpin releases it";
    } else if (state.crowded_since) {
        view.waits_for = "workers of " + std::to_string(state.old_workers.generations) +
                         " earlier reloads to end";
    } else if (state.debounce.is_limited()) {
        view.waits_for = "the rate limit of reloads";
    }
    if (state.table) view.left_out = state.culprits.left_out_of(*state.table);
    view.old_workers = state.old_workers;
    view.reloads = state.reloads;
    view.patches = state.patches;
    view.ended = state.ended_as;
    view.failure = state.failure;
    return view;
}

}  // namespace scrimp::proxy
