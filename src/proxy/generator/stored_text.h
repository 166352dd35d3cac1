// Prepares a stored generation for a rollback through the activation helper.
//
// The helper installs only what today's generator writes (verify.h). A text from another version,
// or from before a setting changed, does not pass. Its input note (input_note.h) still has its
// routing table with all access rules, so that table is rendered again.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// Returns the routing table of `stored` as it is rendered with `present`, followed by its input
/// note. Returns nothing if `stored` should be used as it is: it passes verification, or it has no
/// input note. Fails if the note is invalid or the proxy can no longer serve the table. The name of
/// a generation does not cover its note, so it also fails if the table lacks an access rule of
/// `guard_record` (service/routing/guards.h), or if that record is damaged. The record is empty
/// for generations of early versions.
[[nodiscard]] Result<std::optional<Rendered>> render_if_outdated(const Generator& generator,
                                                                 std::string_view stored,
                                                                 const RenderOptions& present,
                                                                 std::string_view guard_record);

/// Returns `stored` and its input note with each key of `epochs` replaced by its value, as a
/// generation with its own name. Everything else stays as it is, so no input note is needed.
[[nodiscard]] Rendered with_cache_epochs(const Generator& generator, std::string stored,
                                         const std::map<std::uint64_t, std::uint64_t>& epochs);

/// Returns true if `stored` is the unedited configuration of that generation, and its input note,
/// if it has one, contains the whole routing table.
[[nodiscard]] bool is_intact(std::string_view stored, std::string_view generation);

}  // namespace scrimp::proxy
