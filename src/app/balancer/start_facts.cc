#include "app/balancer/start_facts.h"

#include <algorithm>

#include "proxy/engines.h"
#include "proxy/generator/input_note.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "service/routing/guards.h"

namespace scrimp::app {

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
    const proxy::Generator& generator = generator_of(config);
    // It is empty if another program, such as the Go program, has written the file.
    const std::string generation =
        generator.generation_in == nullptr ? "" : generator.generation_in(installed);
    const std::vector<Generation>& kept = history.generations();
    const auto known = std::ranges::find(kept, generation, &Generation::name);
    facts.proxy_has_latest_generation = !kept.empty() && known == kept.begin();
    facts.is_record_outdated = !generation.empty() && known == kept.end();
    facts.may_have_served_guards =
        generation.empty()
            ? !kept.empty()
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
