// Checks the proxy that a balancer configures: its version, and whether it loads the target.
#include <algorithm>
#include <filesystem>

#include "admin/doctor/checks.h"
#include "app/doctor/doctor.h"
#include "app/engines/engines.h"
#include "runtime/host/command.h"

namespace scrimp::app {
namespace {

/// Returns the first number with a dot: "1.22.1" of "nginx version: nginx/1.22.1", "2.6.12" of
/// "HAProxy version 2.6.12-1", "2.6.2" of "v2.6.2 h1:…".
std::string version_in(std::string_view text) {
    constexpr std::string_view digits = "0123456789";
    for (std::size_t at = 0; (at = text.find_first_of(digits, at)) != std::string_view::npos;) {
        const std::size_t end = std::min(text.find_first_not_of("0123456789.", at), text.size());
        const std::string_view number = text.substr(at, end - at);
        if (number.find('.') != std::string_view::npos) return std::string(number);
        at = end;
    }
    return "";
}

}  // namespace

admin::Diagnoses examine_proxy(const DoctorContext& context) {
    const Engine* const engine = context.has_target() ? engine_of(*context.config) : nullptr;
    if (engine == nullptr) return {};
    const Config& config = *context.config;
    const CheckRequest paths = engine->paths(config);
    admin::ProxyFacts facts{.name = std::filesystem::path(paths.program).filename().string(),
                            .target = paths.target};
    if (runtime::find_program(paths.program).empty()) return admin::judge_proxy(facts);
    const std::string build = describe_proxy(config).value_or("");
    facts.version = version_in(build);
    if (facts.version.empty()) facts.version = "of an unknown version";
    engine->examine(config, build, facts);
    if (const auto ending =
            engine->find_ending_connections(paths, config.load_balancer_config.render.http_port)) {
        facts.ending_connections = ending->cause;
        facts.ending_remedy = ending->fix;
    }
    return admin::judge_proxy(facts);
}

}  // namespace scrimp::app
