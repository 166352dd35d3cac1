// Shows the sites and the problems of a judgement in the status, as text and as JSON.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "admin/judgement/judgement.h"
#include "text/json_writer.h"

namespace scrimp::admin {

/// Writes the members `problems` and `problem_count`, and `warnings`, which shows a part of the
/// same list as text.
void write_problems(JsonWriter& json, const Judgement& judgement);

/// Returns each problem with its sites and its fix, then the sites that are well, then the notes.
[[nodiscard]] std::string problems_and_sites_text(const Judgement& judgement, std::int64_t now);

/// Returns a line of the status, with `word` in its first column.
[[nodiscard]] std::string status_line(std::string_view word, std::string_view text);

}  // namespace scrimp::admin
