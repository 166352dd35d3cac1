#include "app/engines/nginx/setup.h"

#include <filesystem>
#include <system_error>

#include "app/engines/nginx/config.h"
#include "runtime/host/command.h"

namespace scrimp::app {
namespace {

constexpr const char* example_link = "/etc/nginx/sites-enabled/default";
constexpr const char* example_site = "/etc/nginx/sites-available/default";
constexpr const char* example_pages = "/var/www/html";
/// Debian's nginx.conf includes this folder in its main block.
constexpr const char* worker_limit_file = "/etc/nginx/modules-enabled/90-scrimplb.conf";

/// Whether the example site is as Debian made it, and has no pages but the web servers' own.
bool is_unused_example() {
    namespace fs = std::filesystem;
    std::error_code error;
    if (!fs::is_symlink(example_link, error) ||
        !fs::equivalent(example_link, example_site, error)) {
        return false;
    }
    for (fs::directory_iterator page(example_pages, error), end; page != end;
         page.increment(error)) {
        if (page->path().filename() != "index.nginx-debian.html") return false;
    }
    const auto sum = runtime::ask_program({"md5sum", example_site});
    const auto packaged =
        runtime::ask_program({"dpkg-query", "--show", "--showformat=${Conffiles}", "nginx-common"});
    return sum && packaged &&
           packaged->find(example_site + (" " + sum->substr(0, sum->find(' ')))) !=
               std::string::npos;
}

}  // namespace

Result<std::vector<ProxyChange>> plan_nginx_setup(const LoadBalancerConfig& given,
                                                  const std::string& main) {
    const auto survey = survey_nginx(main, given.generator_target, given.stream_target,
                                     {given.render.http_port, given.render.https_port});
    if (!survey) return tl::unexpected(survey.error());
    if (!survey->reads_target) {
        return fail(main + " does not read our file: add 'include /etc/nginx/conf.d/*.conf;' to " +
                    "its http block");
    }
    std::vector<ProxyChange> changes;
    for (const std::string& server : survey->default_servers) {
        if (!server.starts_with(example_link + std::string(" ")) || !is_unused_example()) {
            return fail("a port can have only one default server, and a site of yours is one, " +
                        server + ": give it a server_name and take out default_server, or " +
                        "disable that site");
        }
        changes = {{example_link, "", "the link to Debian's example site, which had port 80"}};
    }
    if (!survey->bounds_old_workers) {
        changes.push_back({worker_limit_file,
                           "# By scrimplb setup. Remove this file if you set a limit elsewhere.\n"
                           "worker_shutdown_timeout 4h;\n",
                           "so that old workers end 4 h after a reload"});
    }
    return changes;
}

}  // namespace scrimp::app
