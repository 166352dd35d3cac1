// Static site generators write the content of a page twice: as HTML, and as a data file that the
// browser loads when a visitor follows a link. A guard on the page must cover both.
//
// In the patterns, `*` stands for one or more characters of a segment, and a final slash includes
// everything below it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace scrimp::service {

/// Returns patterns for the data files of the pages at and below `path`. `root` is the path at
/// which the build is served, without a final slash, and must contain `path`.
[[nodiscard]] std::vector<std::string> page_data_patterns(std::string_view path,
                                                          std::string_view root);

/// Returns true if `url` is a matching file or a precompressed copy of one, in any case.
[[nodiscard]] bool is_page_data(std::string_view pattern, std::string_view url);

}  // namespace scrimp::service
