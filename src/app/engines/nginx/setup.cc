#include "app/engines/nginx/setup.h"

#include <array>
#include <filesystem>
#include <system_error>

#include "app/engines/nginx/config.h"
#include "runtime/host/command.h"

namespace scrimp::app {
namespace {

constexpr const char* example_link = "/etc/nginx/sites-enabled/default";
constexpr const char* example_site = "/etc/nginx/sites-available/default";
constexpr const char* example_pages = "/var/www/html";
/// Folders that nginx.conf includes in its main block: Debian's, and that of Fedora and its kin.
constexpr std::array main_block_folders{"/etc/nginx/modules-enabled/", "/usr/share/nginx/modules/"};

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

/// The main block of nginx.org's package includes nothing, so there the line ends the main file.
Result<ProxyChange> worker_limit(const std::string& main) {
    const std::string line =
        "# By scrimplb setup. Remove this if you set a limit elsewhere.\nworker_shutdown_timeout "
        "4h;\n";
    const std::string purpose = "so that old workers end 4 h after a reload";
    return read_nginx_file(main).map([&](const std::string& text) -> ProxyChange {
        for (const NginxDirective& include : find_nginx_directives(text, "include")) {
            for (const std::string folder : main_block_folders) {
                std::error_code ignored;
                if (include.blocks.empty() &&
                    include.parameters == std::vector{folder + "*.conf"} &&
                    std::filesystem::is_directory(folder, ignored))
                    return {folder + "90-scrimplb.conf", line, purpose};
            }
        }
        std::error_code ignored;
        return {std::filesystem::canonical(main, ignored), text + "\n" + line,
                "with one more line, " + purpose};
    });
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
        const Result<ProxyChange> limit = worker_limit(main);
        if (!limit) return tl::unexpected(limit.error());
        changes.push_back(*limit);
    }
    return changes;
}

}  // namespace scrimp::app
