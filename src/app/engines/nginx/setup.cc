#include "app/engines/nginx/setup.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>

#include <fmt/format.h>

#include "app/engines/nginx/config.h"
#include "app/engines/nginx/connection_limit.h"
#include "app/engines/nginx/file_edits.h"
#include "proxy/nginx/stream.h"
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

/// The folder that the main block includes. nginx.org's package has none, so the result is empty.
std::string main_block_folder(const std::string& main) {
    const std::string text = read_nginx_file(main).value_or("");
    for (const NginxDirective& include : find_nginx_directives(text, "include")) {
        for (const std::string folder : main_block_folders) {
            std::error_code ignored;
            if (include.blocks.empty() && include.parameters == std::vector{folder + "*.conf"} &&
                std::filesystem::is_directory(folder, ignored))
                return folder;
        }
    }
    return "";
}

/// nginx accepts worker_connections only once, in its only events block. So this is the one setting
/// that requires an edit of the distribution's nginx.conf.
void plan_limits(const NginxLimits& limits, const std::string& main_block_file, FileEdits& edits) {
    const std::size_t connections =
        limits.has_default_connections() ? recommended_worker_connections : *limits.connections;
    if (!limits.open_files) {
        // A connection may also have a static or temporary file open.
        const std::size_t files = 2 * std::max(connections, recommended_worker_connections);
        edits.append(main_block_file, fmt::format("worker_rlimit_nofile {};", files),
                     fmt::format("a worker may open {} files", files));
    }
    if (!limits.has_default_connections()) return;
    const std::string directive = fmt::format("worker_connections {};", connections);
    const std::string purpose = fmt::format("a worker accepts {} connections", connections);
    if (!limits.connections) {
        if (find_nginx_block(read_nginx_file(limits.connections_file).value_or(""), "events"))
            edits.insert(limits.connections_file, "events", directive, purpose);
        return;
    }
    edits.edit(limits.connections_file, purpose, [&](const std::string& text) {
        const auto found = find_nginx_directives(text, "worker_connections");
        if (found.empty()) return text;
        return with_line_end(
            text, found[0].begin, found[0].end,
            fmt::format("{} # Was {} before scrimplb setup.", directive, *limits.connections));
    });
}

void plan_streams(const LoadBalancerConfig& given, const NginxSurvey& survey,
                  const std::string& main_block_file, FileEdits& edits) {
    if (given.stream_target.empty()) return;
    const std::string purpose = "TCP and UDP ports can be served";
    const std::filesystem::path generated = proxy::nginx_main_block_path(given.generator_target);
    if (survey.stream_block_file.empty()) {
        if (survey.reads_main_block_target) return;
        // A pattern lets nginx start while the file does not exist.
        const std::string pattern = generated.parent_path() / ".*.main";
        return edits.append(main_block_file, "include " + pattern + ";", purpose);
    }
    if (!survey.reads_stream_target) {
        edits.insert(survey.stream_block_file, "stream", "include " + given.stream_target + "*;",
                     purpose);
    }
    if (find_nginx_block(read_nginx_file(generated).value_or(""), "stream"))
        edits.remove(generated, "our stream block, because nginx allows only one");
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
    FileEdits edits;
    for (const std::string& server : survey->default_servers) {
        if (!server.starts_with(example_link + std::string(" ")) || !is_unused_example()) {
            return fail("a port can have only one default server, and a site of yours is one, " +
                        server + ": give it a server_name and take out default_server, or " +
                        "disable that site");
        }
        edits.remove(example_link, "the link to Debian's example site, which had port 80");
    }
    const std::string folder = main_block_folder(main);
    const std::string main_block_file = folder.empty() ? main : folder + "90-scrimplb.conf";
    if (!survey->bounds_old_workers) {
        edits.append(main_block_file, "worker_shutdown_timeout 4h;",
                     "old workers end 4 h after a reload");
    }
    plan_limits(read_nginx_limits(main, given.generator_target), main_block_file, edits);
    plan_streams(given, *survey, main_block_file, edits);
    return edits.take();
}

std::vector<std::string> missing_nginx_stream_packages(const std::string& program) {
    const std::string build = runtime::ask_program({program, "-V"}).value_or("");
    if (build.find("--with-stream=dynamic") == std::string::npos) return {};
    for (const char* const folder : {"/usr/lib/nginx/modules", "/usr/lib64/nginx/modules"}) {
        std::error_code ignored;
        if (std::filesystem::exists(std::string(folder) + "/ngx_stream_module.so", ignored))
            return {};
    }
    return {runtime::find_program("dnf").empty() ? "libnginx-mod-stream" : "nginx-mod-stream"};
}

}  // namespace scrimp::app
