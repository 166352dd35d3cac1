#include "app/balancer/start_facts.h"

#include <algorithm>

#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "service/application/option_rows.h"
#include "service/table/guard_record.h"

namespace scrimp::app {
namespace {

/// Returns false for a custom template that implements no guard.
bool can_enforce_guards(const service::RoutingPolicy& policy) {
    bool can_enforce = false;
    service::for_each_guard([&](const auto& row) {
        can_enforce |= row.key != service::option_key::share &&
                       std::ranges::count(policy.unheeded, row.key) == 0;
    });
    return can_enforce;
}

}  // namespace

service::StartFacts read_start_facts(const Config& config, const FoundConfigs& found,
                                     const ConfigHistory& history) {
    service::StartFacts facts{.proxy_has_text = found.target && !found.target->empty()};
    const std::string& path = config.load_balancer_config.generator_target;
    if (config.state_dir.empty() || path.empty()) return facts;
    const auto read = runtime::read_file(path, target_bytes_max);
    if (!read) {
        runtime::log_warning("cannot compare the proxy's configuration with the history: " +
                             read.error().message);
    }
    const std::string installed = read.value_or(found.target).value_or("");
    facts.is_text_destroyed =
        read && *read && (installed.empty() || installed.find('\0') != std::string::npos);
    const proxy::Generator& generator = generator_of(config);
    // It is empty if another program, such as the Go program, has written the file.
    const std::string generation =
        generator.generation_in == nullptr ? "" : generator.generation_in(installed);
    const std::vector<Generation>& kept = history.generations();
    const auto known = std::ranges::find(kept, generation, &Generation::name);
    facts.proxy_has_latest_generation = !kept.empty() && known == kept.begin();
    // Without its index, the history does not know which of its generations is the latest.
    facts.is_record_outdated =
        known == kept.end() && (!generation.empty() || !history.lost_pin().empty());
    // The Go program keeps no last good text, and has no guards.
    const bool is_ours = !kept.empty() || found.last_good.has_value();
    facts.may_have_served_guards =
        generation.empty()
            ? is_ours && can_enforce_guards(config.load_balancer_config.policy)
            : proxy::shows_guards(generator.name, proxy::without_input_note(installed));
    if (kept.empty()) return facts;
    const Generation& served = known == kept.end() ? kept.front() : *known;
    const Result<std::string> record = history.guards_of(served);
    facts.guard_record = record.value_or("");
    if (!record) {
        runtime::log_warning(record.error().message);
    } else if (!service::parse_guard_record(*record)) {
        runtime::log_warning("the guard record " + served.name + ".guards.json is " +
                             (record->empty() ? "missing" : "damaged"));
        facts.guard_record.clear();
    }
    return facts;
}

}  // namespace scrimp::app
