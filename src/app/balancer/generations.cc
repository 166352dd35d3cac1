#include "app/balancer/generations.h"

#include <cstdint>
#include <set>
#include <utility>

#include "plan/sites/rollback_review.h"
#include "problems/node_kinds.h"
#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "service/routing/operator_commands.h"
#include "service/table/guard_record.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

Problem lost_pin_problem() {
    return {&problems::pin_lost, "",
            "The files that record a rollback are missing or damaged, so the balancer applies new "
            "changes again.",
            "Run `scrimplb config rollback` to pin an earlier configuration, or `scrimplb config "
            "unpin` to accept the current one."};
}

std::set<std::uint64_t> current_epochs(const service::Registry& registry) {
    std::set<std::uint64_t> epochs;
    for (const auto& [site, record] : registry.facts().ledger.caches.records())
        epochs.insert(record.epoch);
    return epochs;
}

/// Empties the caches that the pinned text does not use. They miss the pages that are deleted while
/// it is served, and would bring those back afterwards.
void empty_other_caches(RegistryDriver& routes, const std::string& pinned_text) {
    const std::set<std::uint64_t> used = proxy::cache_epochs_in(pinned_text);
    routes.change([&used](service::Registry* registry) {
        service::keep_caches(*registry, runtime::now(), used);
    });
}

}  // namespace

Generations::Generations(ConfigHistory& history, RegistryDriver& routes, ProxyDriver& proxy,
                         OpeningLog& openings, Switch perform_switch)
    : history_(history),
      routes_(routes),
      proxy_(proxy),
      openings_(openings),
      switch_(std::move(perform_switch)),
      restorer_(proxy.generator(), history,
                {.options = [this]() -> const proxy::RenderOptions& { return proxy_.options(); },
                 .cache_epochs = [&routes] { return current_epochs(routes.registry()); },
                 .activate =
                     [this](const std::string& name, const std::string& text) {
                         switch_([&] { proxy_.pin(name, text); });
                         empty_other_caches(routes_, text);
                     }}) {}

void Generations::begin() {
    if (!history_.lost_pin().empty())
        return runtime::log_error(as_sentence(history_.lost_pin()) + " " + lost_pin_problem().fix);
    const std::string name = history_.pinned();
    if (name.empty()) return;
    const Generation generation = *history_.find(name);
    const auto text = history_.text_of(generation);
    if (!text)
        return runtime::log_warning("cannot read the pinned generation: " + text.error().message);
    runtime::log_warning(
        "generation " + name +
        " is pinned: changes are not applied until you run 'scrimplb config unpin'");
    const auto guards = history_.guards_of(generation);
    if (!guards) {
        runtime::log_warning("cannot read the pinned generation: " + guards.error().message);
        return proxy_.pin(name, *text);
    }
    const proxy::Rendered served = restorer_.resume(generation, {*text, *guards});
    proxy_.pin(served.generation, served.text);
}

void Generations::pin(std::string_view name, bool drop_guards, Pinned pinned, Reviewed reviewed) {
    const auto generation = history_.find(name);
    if (!generation) return pinned(generation);
    history_.read(*generation,
                  [this, generation = *generation, drop_guards, pinned = std::move(pinned),
                   reviewed = std::move(reviewed)](const auto& texts) {
                      if (!texts) return pinned(tl::unexpected(texts.error()));
                      pin(generation, *texts, drop_guards, pinned, reviewed);
                  });
}

void Generations::pin(const Generation& generation, const GenerationTexts& texts, bool drop_guards,
                      const Pinned& pinned, const Reviewed& reviewed) {
    const plan::RollbackReview review =
        plan::review_rollback(routes_.registry(), generation.name, texts.guards);
    const std::string& lost = review.lost;
    const bool proceeds = !reviewed || reviewed(review.access);
    if (!lost.empty() && !drop_guards) {
        return pinned(fail(lost + ". `scrimplb config rollback " + generation.name +
                           " --drop-guards` rolls back anyway"));
    }
    if (!proceeds) return pinned(restorer_.check(generation, texts));
    if (lost.empty()) return restorer_.restore(generation, texts, pinned);
    const auto report_openings = [this, lost, guards = texts.guards,
                                  pinned](const Result<Generation>& restored) {
        if (restored) {
            runtime::log_warning("rollback with --drop-guards: " + lost);
            openings_.handle_rollback(
                service::parse_guard_record(guards).value_or(service::RoutingTable()));
        }
        pinned(restored);
    };
    restorer_.restore(generation, texts, report_openings);
}

void Generations::unpin(Shown unpinned) {
    const auto& lost = routes_.registry().facts().ledger.lost_guards;
    // If all stored configurations were destroyed, no rollback is left to end.
    const bool may_be_pinned = !history_.lost_pin().empty() && !(lost && lost->closes_all);
    const bool is_pinned = !history_.pinned().empty() || may_be_pinned;
    // An operator who only ends a rollback must not accept weaker guards by accident.
    if (lost && !is_pinned) {
        const std::vector<std::string>& closed = routes_.registry().plan().weakened_sites;
        const std::string done =
            "the loss of guards is accepted: each site has the guards that its backends announce" +
            (closed.empty() || lost->closes_all
                 ? ""
                 : "; now less protected than before: " + shortened_list(closed));
        runtime::log_info(done);
        routes_.accept_lost_guards();
        if (history_.lost_pin().empty()) return unpinned(done);
        return history_.set_pinned("", [done, unpinned](const Result<void>& kept) {
            unpinned(kept ? Result<std::string>(done) : tl::unexpected(kept.error()));
        });
    }
    if (!is_pinned) return unpinned(fail("no generation is pinned"));
    history_.set_pinned("", [this, unpinned = std::move(unpinned)](const Result<void>& kept) {
        if (!kept) return unpinned(tl::unexpected(kept.error()));
        const std::string done = "unpinned: the latest configuration is applied";
        runtime::log_info(done);
        switch_([this] { proxy_.unpin(); });
        unpinned(done);
    });
}

void Generations::show(std::string_view name, const Shown& shown) {
    if (name.empty()) return shown(render(routes_.registry().table(), proxy_.options()));
    const auto generation = history_.find(name);
    if (!generation) return shown(tl::unexpected(generation.error()));
    history_.read(*generation, [shown](const Result<GenerationTexts>& texts) {
        if (!texts) return shown(tl::unexpected(texts.error()));
        shown(std::string(proxy::without_input_note(texts->text)));
    });
}

Result<void> Generations::check_redactable() const {
    if (proxy_.options().template_text.empty()) return {};
    return fail("secrets cannot be redacted from a configuration that uses a custom template");
}

Result<std::string> Generations::render_without_secrets() const {
    if (const Result<void> possible = check_redactable(); !possible)
        return tl::unexpected(possible.error());
    proxy::RenderOptions options = proxy_.options();
    if (options.automatic_https) options.automatic_https->email.clear();
    return render(service::without_secrets(routes_.registry().table()), options);
}

std::vector<Problem> Generations::problems() const {
    if (history_.lost_pin().empty()) return {};
    return {lost_pin_problem()};
}

Result<std::string> Generations::render(const service::RoutingTable& table,
                                        const proxy::RenderOptions& options) const {
    return proxy_.generator().render(table, options).map([](proxy::Rendered rendered) {
        return std::move(rendered.text);
    });
}

}  // namespace scrimp::app
