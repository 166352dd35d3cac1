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

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include "app/balancer/rollout_setup.h"
#include "app/cli/command_flags.h"
#include "app/cli/verb.h"
#include "app/config/application_files.h"
#include "app/config/config.h"
#include "app/config/sections.h"
#include "app/setup/file_check.h"
#include "app/setup/folder_check.h"
#include "base/lines.h"
#include "runtime/host/files.h"
#include "text/json.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr const char* validate_footer =
    "You can also check site files before you install them. They are checked together, and "
    "against\n"
    "the cluster if a node runs here. The command exits with 3 if they would remove or bypass a\n"
    "guard, or take down a site. If the files have errors, it prints one per line and\n"
    "exits with 2. --fix prints a corrected copy without comments, and does not modify your file.\n"
    "Examples:\n"
    "  scrimplb validate\n"
    "  scrimplb validate sites/*.json\n"
    "  scrimplb validate scrimp.json --fix >fixed.json\n";

struct ValidateOptions {
    AdminOptions admin{};
    std::vector<std::string> paths{};
    bool drop_guards = false;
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
    std::vector<std::string> access{};
    std::vector<std::string> notes{};
    std::string objection{};  ///< Says why valid files should not be installed.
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
    if (!findings.access.empty()) json.raw_field("access", json_text(findings.access));
    if (!findings.notes.empty()) json.raw_field("notes", json_text(findings.notes));
    if (!findings.objection.empty()) json.field("objection", findings.objection);
    json.end_object();
    std::fputs(std::move(json).take().c_str(), stdout);
}

/// Returns the exit status. `fixed` is the file as we would write it.
int print_findings(const ValidateOptions& options, const Findings& findings,
                   const std::string& fixed) {
    const bool valid = findings.mistakes.empty();
    if (!options.fix && options.format == "json") {
        print_json(findings);
        if (!findings.objection.empty()) return exit_degraded;
        return valid ? 0 : exit_usage;
    }
    if (!valid) {
        std::fprintf(stderr, "scrimplb: %s\n", findings.mistakes.c_str());
        return exit_usage;
    }
    for (const std::string& line : findings.access) std::printf("access: %s\n", line.c_str());
    for (const std::string& line : findings.notes) std::printf("note: %s\n", line.c_str());
    for (const std::string& warning : findings.warnings) {
        std::fprintf(options.fix ? stderr : stdout, "warning: %s\n", warning.c_str());
    }
    if (!findings.objection.empty()) {
        std::fflush(stdout);
        return report_error(findings.objection, exit_degraded);
    }
    if (options.fix) {
        std::fputs(fixed.c_str(), stdout);
    } else {
        std::printf("%s: %s, well configured\n", findings.path.c_str(), findings.kind.c_str());
    }
    return 0;
}

/// Returns the file unless it is a node's configuration, which must be the only argument.
std::optional<TextFile> application_file_at(const std::string& path, bool is_single) {
    const auto text = runtime::read_file(path, config_bytes_max).and_then([](const auto& read) {
        return read ? Result<std::string>(*read) : fail("the file does not exist");
    });
    const Result<Json> json = parse_edited_json(text.value_or(""), {.bytes_max = config_bytes_max});
    if (json && holds_applications(*json)) return TextFile{path, text};
    if (is_single) return std::nullopt;
    if (!json || json->contains("domains")) return TextFile{path, text};
    return TextFile{path,
                    fail("this is not a site file. Validate a node's configuration separately")};
}

/// Returns this machine's node if it runs. It is an error if a flag names one that does not.
Result<std::optional<LocalNode>> running_node(const AdminOptions& admin) {
    const Result<LocalNode> node = find_local_node(admin).and_then([](const LocalNode& found) {
        return found.group().map([&found](gid_t) { return found; });
    });
    if (node && node->config.has_applications) return *node;
    if (node || (admin.socket.empty() && admin.config_path.empty())) return std::nullopt;
    return tl::unexpected(node.error());
}

int validate_applications(const ValidateOptions& options, const std::vector<TextFile>& files) {
    Findings findings{.path = fmt::format("{}", fmt::join(options.paths, ", "))};
    std::size_t applications = 0;
    for (const TextFile& file : files) {
        const Result<CheckedFile> checked = check_application_file(file);
        if (!checked) {
            findings.mistakes.append(findings.mistakes.empty() ? "" : "\n")
                .append(checked.error().message);
            continue;
        }
        if (options.fix)
            return print_findings(options, {file.path, checked->warnings}, checked->canonical);
        applications += checked->applications;
    }
    if (!findings.mistakes.empty()) return print_findings(options, findings, "");
    const auto node = running_node(options.admin);
    if (!node) return report_error(node.error().message, exit_failed);
    const Result<plan::FileReview> review = check_files_together(files, *node);
    if (!review) {
        return print_findings(options, {.path = findings.path, .mistakes = review.error().message},
                              "");
    }
    for (const auto* const lines : {&review->warnings, &review->openings, &review->outages}) {
        findings.warnings.insert(findings.warnings.end(), lines->begin(), lines->end());
    }
    findings.kind = counted(applications, "application");
    findings.access = review->access;
    findings.notes = review->notes;
    if (*node && review->access.empty())
        findings.notes.emplace_back("access does not change in this cluster");
    if (!review->outages.empty()) {
        findings.objection = "a site would not be served";
    } else if (!review->openings.empty() && !options.drop_guards) {
        findings.objection =
            "a guard would be missing or bypassed. If you intend that, add --drop-guards";
    }
    return print_findings(options, findings, "");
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
    if (options.paths.empty())
        options.paths = {configuration_in_question(options.admin.config_path)};
    const bool is_single = options.paths.size() == 1;
    if (options.fix && !is_single)
        return report_error("--fix prints one file at a time", exit_usage);
    const std::string& path = options.paths.front();
    std::vector<TextFile> files;
    for (const std::string& each : options.paths) {
        if (auto file = application_file_at(each, is_single)) files.push_back(*std::move(file));
    }
    if (!files.empty()) return validate_applications(options, files);
    Result<Config> config = load_config(path);
    const Result<std::string> fixed =
        config && options.fix ? load_canonical(path) : Result<std::string>();
    if (!config || !fixed) {
        const Error& error = config ? fixed.error() : config.error();
        return print_findings(options, {.path = path, .mistakes = error.message}, "");
    }
    std::ranges::move(unusable_paths(*config), std::back_inserter(config->warnings));
    std::ranges::move(
        plan::review_offline(plan::with_overrides(service::with_paths_apart(config->applications),
                                                  config->load_balancer_config.policy))
            .openings,
        std::back_inserter(config->warnings));
    if (config->load_balancer) {
        const std::string missing = missing_http3(*config, render_options(*config));
        if (!missing.empty()) config->warnings.push_back(missing);
        for (const Problem& each : folder_problems(config->applications, *config))
            config->warnings.push_back(each.text());
    }
    if (options.fix) std::ranges::move(files_to_fix(*config), std::back_inserter(config->warnings));
    std::string kind = config->load_balancer ? "a load balancer" : "a backend";
    if (config->has_applications) {
        kind += " with " + counted(config->applications.size(), "application");
    }
    return print_findings(
        options, {.path = path, .warnings = std::move(config->warnings), .kind = std::move(kind)},
        *fixed);
}

}  // namespace

void add_validate_verb(CLI::App& cli, Verbs& verbs) {
    auto options = std::make_shared<ValidateOptions>();
    CLI::App* const command =
        cli.add_subcommand("validate", "Check a configuration file and list its errors");
    command->footer(validate_footer);
    command
        ->add_option("path", options->paths,
                     "Site files, or the configuration file (default: ./scrimp.json or "
                     "/etc/scrimplb/scrimp.json)")
        ->type_name("PATH");
    command->add_option("--format", options->format, "text or json")
        ->type_name("FORMAT")
        ->check(CLI::IsMember({"text", "json"}))
        ->capture_default_str();
    add_where(*command, {options, &options->admin});
    command->add_flag("--drop-guards", options->drop_guards,
                      "Accept site files that remove or bypass a guard");
    command->add_flag("--fix", options->fix,
                      "Print the file with every value in its canonical form");
    verbs.push_back({command, [options = std::move(options)] { return validate(*options); }});
}

}  // namespace scrimp::app
