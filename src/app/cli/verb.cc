#include "app/cli/verb.h"

#include <cstdio>

#include <CLI/CLI.hpp>

#include "base/ascii.h"
#include "base/quoting.h"
#include "base/unescape.h"
#include "runtime/host/own_container.h"

namespace scrimp::app {

void add_format(CLI::App& command, std::string& format) {
    command.add_option("--format", format, "text or json")
        ->type_name("FORMAT")
        ->check(CLI::IsMember({"text", "json"}))
        ->capture_default_str();
}

std::string decimal_number(const std::string& typed) {
    const auto number = ascii::parse_integer<std::uint32_t>(typed);
    if (!number) throw CLI::ValidationError(in_quotes(typed) + " is not a whole number");
    return std::to_string(*number);
}

int report_error(const std::string& sentence, int status) {
    std::fprintf(stderr, "scrimplb: %s\n",
                 runtime::with_local_commands(unescaped(sentence)).c_str());
    return status;
}

}  // namespace scrimp::app
