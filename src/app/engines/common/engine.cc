#include "app/engines/common/engine.h"

#include <filesystem>

namespace scrimp::app {
namespace {

/// The value of `option` in the check command, if that runs scrimplb; else `otherwise`.
std::string option_of_check(const Config& config, std::string_view option,
                            std::string_view otherwise) {
    const auto& given = config.load_balancer_config.check_command;
    if (!given || given->empty() ||
        std::filesystem::path(given->front()).filename() != "scrimplb") {
        return std::string(otherwise);
    }
    for (auto word = given->begin() + 1; word != given->end(); ++word) {
        if (*word == option && word + 1 != given->end()) return *(word + 1);
        if (word->starts_with(std::string(option) + "=")) return word->substr(option.size() + 1);
    }
    return std::string(otherwise);
}

}  // namespace

std::string CheckRequest::main_file() const {
    return prefix.empty() || main.starts_with('/') ? main : prefix + "/" + main;
}

std::optional<ProcessOwner> Engine::configured_owner(const CheckRequest&) const {
    if (!traits_.reads_as_own_user) return std::nullopt;
    const auto user = runtime::user_named(std::string(traits_.name));
    return user ? std::optional(ProcessOwner{user->id, user->group}) : std::nullopt;
}

CheckRequest Engine::paths(const Config& config) const {
    return {.program = option_of_check(config, "--" + std::string(traits_.name), traits_.name),
            .main = option_of_check(config, "--main", traits_.main_file),
            .prefix = option_of_check(config, "--prefix", ""),
            .target = config.load_balancer_config.generator_target};
}

}  // namespace scrimp::app
