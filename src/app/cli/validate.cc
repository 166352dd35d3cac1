// `scrimplb validate`: checks a configuration, with output for a person or a program.
#include <algorithm>
#include <cstdio>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/balancer/rollout_setup.h"
#include "app/cli/verb.h"
#include "app/config/application_files.h"
#include "app/config/config.h"
#include "app/config/sections.h"
#include "base/lines.h"
#include "runtime/host/files.h"
#include "text/json.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* validate_footer =
    "You can also check a single site's file. If there are errors, the command prints one per\n"
    "line and exits with 2. --fix prints a corrected copy without comments, and does not modify\n"
    "your file.\n"
    "Examples:\n"
    "  scrimplb validate\n"
    "  scrimplb validate scrimp.json --fix >fixed.json\n";

struct ValidateOptions {
    std::string path{};
    std::string format = "text";
    bool fix = false;
};

/// Writes the lines of `text` as a JSON list.
void write_lines(JsonWriter& json, std::string_view text) {
    json.begin_list();
    while (!text.empty()) json.value(take_line(text));
    json.end_list();
}

/// What was found in one file.
struct Findings {
    std::string path;
    std::vector<std::string> warnings{};
    std::string mistakes{};  ///< A line for each.
    std::string kind{};      ///< "a load balancer", "2 applications".
};

void print_json(const Findings& findings) {
    JsonWriter json;
    json.begin_object();
    json.field("file", findings.path);
    json.field("valid", findings.mistakes.empty());
    json.key("warnings");
    json.begin_list();
    for (const std::string& warning : findings.warnings) json.value(warning);
    json.end_list();
    json.key("mistakes");
    write_lines(json, findings.mistakes);
    json.end_object();
    std::fputs(std::move(json).take().c_str(), stdout);
}

/// Returns the exit status. `fixed` is the file as we would write it.
int print(const ValidateOptions& options, const Findings& findings, const std::string& fixed) {
    const bool valid = findings.mistakes.empty();
    if (!options.fix && options.format == "json") {
        print_json(findings);
        return valid ? 0 : exit_usage;
    }
    if (!valid) {
        std::fprintf(stderr, "scrimplb: %s\n", findings.mistakes.c_str());
        return exit_usage;
    }
    for (const std::string& warning : findings.warnings) {
        std::fprintf(options.fix ? stderr : stdout, "warning: %s\n", warning.c_str());
    }
    if (options.fix) {
        std::fputs(fixed.c_str(), stdout);
    } else {
        std::printf("%s: %s, well configured\n", findings.path.c_str(), findings.kind.c_str());
    }
    return 0;
}

/// The file at `path`, if it holds applications instead of a node's configuration.
std::optional<TextFile> application_file_at(const std::string& path) {
    auto text = runtime::read_file(path, config_bytes_max);
    if (!text || !*text) return std::nullopt;
    const Result<Json> json = parse_edited_json(**text, {.bytes_max = config_bytes_max});
    if (!json || !holds_applications(*json)) return std::nullopt;
    return TextFile{.path = path, .text = **std::move(text)};
}

int validate_applications(const ValidateOptions& options, const TextFile& file) {
    Result<CheckedFile> checked = check_application_file(file);
    if (!checked)
        return print(options, {.path = file.path, .mistakes = checked.error().message}, "");
    return print(options,
                 {.path = file.path,
                  .warnings = std::move(checked->warnings),
                  .kind = counted(checked->applications, "application")},
                 checked->canonical);
}

/// Names the application files that --fix would change, since it prints one file at a time.
std::vector<std::string> files_to_fix(const Config& config) {
    std::vector<std::string> lines;
    if (config.application_directory.empty()) return lines;
    const auto files = read_application_files(config.application_directory);
    if (!files) return lines;
    for (const TextFile& file : *files) {
        if (file.is_misnamed) continue;
        const auto checked = check_application_file(file);
        if (!checked || checked->is_canonical) continue;
        lines.push_back(file.path +
                        " has values that are not in canonical form; `scrimplb validate --fix " +
                        file.path + "` prints the canonical form");
    }
    return lines;
}

int validate(ValidateOptions options) {
    options.path = configuration_in_question(options.path);
    if (const auto file = application_file_at(options.path)) {
        return validate_applications(options, *file);
    }
    Result<Config> config = load_config(options.path);
    const Result<std::string> fixed =
        config && options.fix ? load_canonical(options.path) : Result<std::string>();
    if (!config || !fixed) {
        const Error& error = config ? fixed.error() : config.error();
        return print(options, {.path = options.path, .mistakes = error.message}, "");
    }
    std::ranges::move(unusable_paths(*config), std::back_inserter(config->warnings));
    if (config->load_balancer) {
        const std::string missing = missing_http3(*config, render_options(*config));
        if (!missing.empty()) config->warnings.push_back(missing);
    }
    if (options.fix) std::ranges::move(files_to_fix(*config), std::back_inserter(config->warnings));
    std::string kind = config->load_balancer ? "a load balancer" : "a backend";
    if (config->has_applications) {
        kind += " with " + counted(config->applications.size(), "application");
    }
    return print(
        options,
        {.path = options.path, .warnings = std::move(config->warnings), .kind = std::move(kind)},
        *fixed);
}

}  // namespace

void add_validate_verb(CLI::App& cli, Verbs& verbs) {
    auto options = std::make_shared<ValidateOptions>();
    CLI::App* const command =
        cli.add_subcommand("validate", "Check a configuration file and list its errors");
    command->footer(validate_footer);
    command
        ->add_option("path", options->path,
                     "The configuration file (default: ./scrimp.json or /etc/scrimplb/scrimp.json)")
        ->type_name("PATH");
    command->add_option("--format", options->format, "text or json")
        ->type_name("FORMAT")
        ->check(CLI::IsMember({"text", "json"}))
        ->capture_default_str();
    command->add_flag("--fix", options->fix,
                      "Print the file with every value in its canonical form");
    verbs.push_back({command, [options = std::move(options)] { return validate(*options); }});
}

}  // namespace scrimp::app
