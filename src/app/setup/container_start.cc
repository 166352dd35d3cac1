#include "app/setup/container_start.h"

#include <chrono>

#include <fmt/format.h>

#include "base/strings.h"

namespace scrimp::app {
namespace {

constexpr const char* container_watcher = "scrimplb-containers";
/// A busy engine may need seconds for each container.
constexpr Duration container_check_timeout = std::chrono::minutes{5};

Result<void> record_closed_containers(const ContainerStart& start) {
    const Result<std::string> output =
        start.run({container_watcher, "--record", start.role, "--config-file", start.main_file},
                  container_check_timeout);
    if (output) return {};
    return fail(fmt::format(
        "{} was not started, because the check for access rules of an old proxy failed: {}. Fix "
        "this, then run: scrimplb setup {} --containers",
        container_watcher, trimmed(output.error().message, ". \n"), start.role));
}

}  // namespace

Result<void> start_container_units(const ContainerStart& start) {
    for (const std::string& unit : start.units) {
        if (unit == container_watcher) {
            if (Result<void> recorded = record_closed_containers(start); !recorded) return recorded;
        }
        if (Result<void> started = start.start_unit(unit); !started) return started;
    }
    return {};
}

}  // namespace scrimp::app
