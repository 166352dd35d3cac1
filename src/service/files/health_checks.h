// Reads `health-check` of an application.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "service/application/application.h"
#include "service/health/check.h"
#include "text/fields.h"
#include "text/key_spec.h"

namespace scrimp::service {

/// By the instance, as instance_name() returns it; only those that have a check.
using Checks = std::map<std::string, Check>;

/// The check of an application that has none configured: whether its port accepts a connection.
/// None for UDP.
[[nodiscard]] std::optional<Check> usual_check(const Application& application);

/// Null if the application has no check.
[[nodiscard]] const Check* check_of(const Checks& checks, const Application& application);

/// Parses the check of `application`. `file` and `key` are for messages only. Returns nullopt after
/// a mistake, which is recorded.
[[nodiscard]] std::optional<Check> read_health_check(Json& value, const std::string& file,
                                                     const std::string& key,
                                                     const Application& application,
                                                     Mistakes& mistakes);

[[nodiscard]] std::vector<KeySpec> health_check_keys();

}  // namespace scrimp::service
