// Files that HAProxy cannot have in its configuration: a script, authorities, lists of
// certificates. The text has them as comments, so a generation is still one text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// Returns the file's path. `contents` are whole lines, without secrets.
[[nodiscard]] std::string write_haproxy_file(Text& text, const RenderOptions& options,
                                             std::string_view contents);

/// See Generator::extra_files.
[[nodiscard]] std::vector<ExtraFile> haproxy_extra_files(std::string_view text);

}  // namespace scrimp::proxy
