// Which request paths belong to a place. A guard is useless if another spelling of the path reaches
// the same content through the enclosing site, so restricted places match more spellings.
#pragma once

#include <optional>
#include <string_view>

#include "service/application/options.h"

namespace scrimp::proxy {

/// Whether the application has a guard or a rate limit. Its paths then match case-insensitively.
[[nodiscard]] bool restricts_clients(const service::Options& options);

/// The directory whose URL also serves the file at `path`: "/docs" for "/docs/index.html", and ""
/// for "/index.html". Returns nullopt if the path is not an index file.
[[nodiscard]] std::optional<std::string_view> directory_of_index(std::string_view path);

/// Likewise, but only if `path` is a restricted file within a served folder.
[[nodiscard]] std::optional<std::string_view> restricted_directory(const service::Options& options,
                                                                   std::string_view path);

}  // namespace scrimp::proxy
