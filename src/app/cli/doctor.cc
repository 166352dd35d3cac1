// `scrimplb doctor` and `scrimplb debug`: diagnose this machine, and collect everything in one
// file.
#include <cstdio>
#include <memory>
#include <string>
#include <system_error>
#include <utility>

#include <CLI/CLI.hpp>

#include "app/cli/verb.h"
#include "app/doctor/doctor.h"

namespace scrimp::app {
namespace {

constexpr const char* doctor_footer =
    "It changes nothing, except that it adds and removes a TXT record if public-dns is set. The\n"
    "node need not run. Run it as root: other users may not read all files.\n"
    "Exit status: 0 nothing is wrong, 3 there are warnings, 1 there are problems.\n"
    "Examples:\n"
    "  sudo scrimplb doctor\n"
    "  scrimplb doctor --config-file scrimp.json --format json | jq '.checks[] | "
    "select(.verdict != \"ok\")'\n";

constexpr const char* debug_footer =
    "Examples:\n"
    "  sudo scrimplb debug\n"
    "  sudo scrimplb debug --output /tmp/node.tar.gz && tar -xOzf /tmp/node.tar.gz | less\n"
    "  ssh lb1 sudo scrimplb debug --output - >lb1.tar.gz\n";

struct DoctorOptions {
    std::string config_path{};
    std::string format = "text";
};

int status_of(admin::Verdict worst) {
    if (worst == admin::Verdict::Problem) return exit_failed;
    return worst == admin::Verdict::Warning ? exit_degraded : 0;
}

void add_configuration_option(CLI::App& command, std::string& path) {
    command
        .add_option("--config-file", path,
                    "The node's configuration file; ./scrimp.json or /etc/scrimplb/scrimp.json if "
                    "not given")
        ->type_name("PATH");
}

}  // namespace

void add_doctor_verbs(CLI::App& cli, Verbs& verbs) {
    auto asked = std::make_shared<DoctorOptions>();
    CLI::App* const doctor = cli.add_subcommand(
        "doctor",
        "Check this machine: sites, configuration, ports, firewall, proxy, files, seeds, clock");
    doctor->footer(doctor_footer);
    add_configuration_option(*doctor, asked->config_path);
    add_format(*doctor, asked->format);
    verbs.push_back({doctor, [asked = std::move(asked)] {
                         const admin::DoctorView found =
                             examine(gather_context(configuration_in_question(asked->config_path)));
                         std::fputs((asked->format == "json" ? admin::doctor_json(found)
                                                             : admin::doctor_text(found))
                                        .c_str(),
                                    stdout);
                         return status_of(admin::worst_of(found.diagnoses));
                     }});

    auto wanted = std::make_shared<DebugOptions>();
    CLI::App* const debug =
        cli.add_subcommand("debug", "Write one archive for a fault report, without secrets");
    debug->footer(debug_footer);
    add_configuration_option(*debug, wanted->config_path);
    debug
        ->add_option(
            "--output", wanted->output,
            "The file to write, or - for standard output (default: a name with the current time)")
        ->type_name("FILE.tar.gz");
    verbs.push_back({debug, [wanted = std::move(wanted)] {
                         wanted->config_path = configuration_in_question(wanted->config_path);
                         return write_debug_archive(*wanted);
                     }});
}

}  // namespace scrimp::app
