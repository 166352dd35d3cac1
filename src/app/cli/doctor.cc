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
    "Run this as root, so that it can read all files. The node does not have to be running.\n"
    "The command does not change this machine. If public-dns is set, it tests your DNS provider\n"
    "by adding and removing a TXT record.\n"
    "Exit status: 0 no problems, 3 warnings, 1 errors.\n"
    "Example:\n"
    "  sudo scrimplb doctor\n";

constexpr const char* debug_footer =
    "The archive contains the configuration, the state, the events and the results of `doctor`. "
    "It\n"
    "omits keys, passwords and tokens, but includes host names, domains and addresses.\n"
    "Example:\n"
    "  sudo scrimplb debug --output /tmp/node.tar.gz\n";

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
                    "The configuration file (default: ./scrimp.json or /etc/scrimplb/scrimp.json)")
        ->type_name("PATH");
}

}  // namespace

void add_doctor_verbs(CLI::App& cli, Verbs& verbs) {
    auto asked = std::make_shared<DoctorOptions>();
    CLI::App* const doctor = cli.add_subcommand(
        "doctor", "Check this machine's sites, ports, firewall, proxy, files and clock");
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
    CLI::App* const debug = cli.add_subcommand("debug", "Write an archive for a bug report");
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
