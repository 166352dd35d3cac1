#include "app/setup/packages.h"

#include "app/setup/systemctl.h"
#include "runtime/host/command.h"
#include "text/text_format.h"

namespace scrimp::app {

/// The package manager may have to wait for another instance and for a slow mirror.
constexpr Duration install_timeout = std::chrono::minutes{10};

Result<void> install_packages(const std::vector<std::string>& packages, const std::string& purpose,
                              const CommandOptions& command) {
    if (packages.empty()) return {};
    // What wireguard-tools recommends would bring a kernel into a container.
    std::vector<std::string> argv{"env",
                                  "DEBIAN_FRONTEND=noninteractive",
                                  "apt-get",
                                  "install",
                                  "-qq",
                                  "--no-install-recommends",
                                  "-oDPkg::Lock::Timeout=300"};
    if (!runtime::find_program("dnf").empty()) argv = {"dnf", "install", "-y", "-q"};
    argv.insert(argv.end(), packages.begin(), packages.end());
    command.report("installing", shortened_list(packages) + ", for " + purpose);
    Result<std::string> installed = run_to_end(argv, install_timeout);
    if (!installed && run_to_end({"apt-get", "update", "-qq"}, install_timeout))
        installed = run_to_end(argv, install_timeout);
    if (installed) return {};
    return fail(installed.error().message + "; install these packages, and run this again");
}

}  // namespace scrimp::app
