// Quotes the line of a candidate that the check has refused, without its secrets.
#include <algorithm>
#include <charconv>

#include "proxy/rollout/phase.h"
#include "text/text_format.h"

namespace scrimp::proxy::rollout {
namespace {

/// Our directives are shorter, except lists of domains.
constexpr std::size_t quoted_bytes_max = 120;

/// Cuts off a header's value or a password hash, since many people may read the log.
std::string_view without_secret(std::string_view line) {
    for (const std::string_view word : {"add_header ", "set_header ", "-header "}) {
        const auto at = line.find(word);
        if (at != std::string_view::npos) return line.substr(0, line.find(' ', at + word.size()));
    }
    return line.substr(0, line.find(" password "));
}

}  // namespace

std::string with_quoted_line(const Context& context, const std::string& output,
                             std::string_view text) {
    const std::string name = context.files.candidate_path + ":";
    const auto at = output.find(name);
    if (at == std::string::npos) return output;
    std::size_t number = 0;
    const char* const end = output.data() + output.size();
    if (std::from_chars(output.data() + at + name.size(), end, number).ec != std::errc()) {
        return output;
    }
    for (; number > 1 && !text.empty(); --number) {
        text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
    }
    const std::string line =
        one_line(without_secret(text.substr(0, text.find('\n'))), quoted_bytes_max);
    return line.empty() ? output : one_line(output, reason_bytes_max) + " (the line: " + line + ")";
}

}  // namespace scrimp::proxy::rollout
