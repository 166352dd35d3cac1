// Quotes the line of a candidate that the check has refused, without its secrets.
#include <charconv>

#include "base/lines.h"
#include "proxy/rollout/phase.h"
#include "text/text_format.h"

namespace scrimp::proxy::rollout {
namespace {

/// Our directives are shorter, except lists of domains.
constexpr std::size_t quoted_bytes_max = 120;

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
    for (; number > 1 && !text.empty(); --number) take_line(text);
    std::string line(take_line(text));
    // Many people may read the log.
    if (context.generator.hide_secrets != nullptr) context.generator.hide_secrets(line);
    line = one_line(line, quoted_bytes_max);
    return line.empty() ? output : one_line(output, reason_bytes_max) + " (the line: " + line + ")";
}

}  // namespace scrimp::proxy::rollout
