#include "app/setup/php_site.h"

#include <unistd.h>

#include <filesystem>
#include <vector>

#include <fmt/format.h>

#include "app/config/htaccess_files.h"
#include "app/config/layout.h"
#include "app/setup/request.h"
#include "base/strings.h"
#include "proxy/generator/htaccess_gate.h"
#include "runtime/host/own_container.h"
#include "service/acme/steps.h"
#include "service/application/folder_prefix.h"
#include "service/application/local.h"
#include "service/health/fastcgi_check.h"
#include "service/health/visitor_request.h"
#include "service/table/places.h"

namespace scrimp::app {
namespace {

bool has_file(const std::string& folder, std::string_view name) {
    return access(fmt::format("{}/{}", folder, name).c_str(), F_OK) == 0;
}

Result<std::string> find_denying_htaccess(const service::RequestedFile& file) {
    return read_htaccess_files(file).map([&](const auto& all) { return denying_path(all, file); });
}

/// The node rejects every file whose rules it cannot read.
Result<void> check_node_access(const std::string& root) {
    const auto user = runtime::user_named(packaged::user);
    if (!user || !has_file(root, ".htaccess")) return {};
    std::error_code ignored;
    if (!runtime::own_container().exists &&
        std::filesystem::canonical(root, ignored).string().starts_with("/home/"))
        return fail("the node must read " + root + "/.htaccess, but cannot see /home. Use /srv");
    const runtime::ScopedUser as_node(*user);
    if (runtime::may_access(root + "/.htaccess", R_OK)) return {};
    return fail(fmt::format(
        "the node runs as {0}, who may not read {1}/.htaccess. Add it to the folder's group, as in "
        "`adduser {0} www-data`, and restart the node",
        user->name, root));
}

std::string php_web_root(const std::string& folder) {
    const std::string inner = folder + std::string(proxy::php_public_folder);
    return has_file(inner, "index.php") ? inner : folder;
}

Result<void> check_not_project(const std::string& root) {
    if (has_file(root, "index.php") && !has_file(root, "composer.json")) return {};
    for (const char* const name :
         {"public", "web", "webroot", "public_html", "pub", "htdocs", "html", "www"}) {
        const std::string inner = fmt::format("{}/{}", root, name);
        if (has_file(inner, "index.php"))
            return fail(fmt::format("{} is a project with private files. Serve {}", root, inner));
    }
    if (has_file(root, "index.php") || !has_file(root, "composer.json")) return {};
    return fail(root + " is a project with private files. Serve its folder that has index.php");
}

Result<void> check_php_socket(const std::string& path, const std::optional<runtime::User>& user) {
    std::error_code ignored;
    if (!std::filesystem::is_socket(path, ignored)) {
        if (runtime::own_container().exists) {
            return fail("there is no php-fpm at " + path +
                        " in this container. Start a php-fpm container with the same folder, and "
                        "name its port, as in --php-fpm 9000");
        }
        return fail("there is no php-fpm at " + path +
                    ". Run `apt install php-fpm`, or start it if it is installed. If it listens "
                    "elsewhere, name its socket or port with --php-fpm");
    }
    if (!user) return {};
    const runtime::ScopedUser as_proxy(*user);
    if (runtime::may_access(path, W_OK)) return {};
    return fail(fmt::format(
        "the proxy runs as {0}, who may not connect to {1}. Set `listen.owner = {0}` in the pool's "
        "configuration, and restart php-fpm",
        user->name, path));
}

Result<void> check_front_page(const service::Application& application, const std::string& root) {
    const service::Options& options = *application.options;
    service::Check check = service::at_php_fpm(
        service::with_proxy_headers({.kind = service::CheckKind::Http,
                                     .headers = {{"User-Agent", "scrimplb-serve"}},
                                     .statuses = {{200, 499}},
                                     .timeout = service::first_response_timeout},
                                    application),
        options);
    check.path = fmt::format("{}/", stripped_prefix(options, paths_of(application).front()));
    if (check.host.empty())
        check.host = service::sample_host_of(application.domains.front().text());
    std::error_code ignored;
    check.script = std::filesystem::canonical(root + "/index.php", ignored);
    if (check.script.empty()) check.kind = service::CheckKind::Tcp;
    const service::CheckOutcome outcome =
        check.address ? run_check_once(check, {.ip = check.address->ip, .port = check.port})
                      : run_socket_check(check, check.php_fpm);
    if (outcome.well) return {};
    const std::string_view words = service::words_of_reason(outcome.reason);
    if (words.starts_with(service::php_fpm_is_stopped))
        return fail(fmt::format("{}. Start it, or correct --php-fpm", words));
    if (words.size() == 3) {
        return fail(fmt::format(
            "{} responds with status {}. Check PHP's log, or add --force to serve it anyway",
            check.script, words));
    }
    return fail(fmt::format(
        "php-fpm at {} fails a test request: {}. It must be running, and its user must be able to "
        "read the folder at the same path",
        check.php_fpm, words.empty() ? "it does not respond" : words));
}

}  // namespace

std::optional<std::string> find_other_php_fpm() {
    namespace fs = std::filesystem;
    std::error_code error;
    if (fs::is_socket(service::default_php_fpm, error)) return std::nullopt;
    std::vector<std::string> found;
    for (const char* const folder : {"/run/php", "/run/php-fpm"}) {
        for (fs::directory_iterator each(folder, error); each != fs::end(each);
             each.increment(error)) {
            if (fs::is_socket(each->symlink_status(error))) found.push_back(each->path());
        }
    }
    return found.size() == 1 ? std::optional(found.front()) : std::nullopt;
}

Result<void> check_php_site(const service::Application& application,
                            const std::optional<runtime::User>& proxy_user,
                            const CommandOptions& command) {
    const service::Options& options = *application.options;
    const std::string root = php_web_root(options.folder);
    if (root != options.folder) {
        command.report("note", "only " + root + " is published");
    } else if (auto checked = check_not_project(root); !checked) {
        return checked;
    }
    if (command.force) return {};
    if (auto checked = check_node_access(root); !checked) return checked;
    const std::string denying = find_denying_htaccess({root, "/index.php"}).value_or("");
    if (!denying.empty() && !proxy::replaces_htaccess_login(options)) {
        return fail(denying +
                    " keeps visitors out of the whole site, but would not apply to index.php. "
                    "Add a guard such as --basic-auth, or remove that rule");
    }
    if (const std::string address = service::php_fpm_address(options); address.starts_with('/')) {
        if (auto checked = check_php_socket(address, proxy_user); !checked) return checked;
    }
    return check_front_page(application, root);
}

Result<void> check_static_folder(const std::string& folder, const CommandOptions& command) {
    namespace fs = std::filesystem;
    // A PHP application has such files near its top, and a folder of media may be very large.
    constexpr int entries_max = 10'000;
    bool has_php = false;
    bool has_private_files = php_web_root(folder) != folder;
    std::error_code error;
    fs::recursive_directory_iterator entry(folder, fs::directory_options::skip_permission_denied,
                                           error);
    for (int count = 0; entry != fs::end(entry) && count < entries_max;
         entry.increment(error), ++count) {
        const fs::path& path = entry->path();
        has_php |= equal_but_for_case(path.extension().string(), ".php");
        if (path.filename() != ".htaccess" || entry.depth() == 0) continue;
        has_private_files |= find_denying_htaccess({path.parent_path(), "/"}) != "";
    }
    if (has_private_files && has_php && !command.force) {
        return fail(folder +
                    " is a PHP application, and a static site would publish its private files. Add "
                    "--php to run it, or --force to publish them");
    }
    if (has_php) {
        CommandOptions::warn(folder +
                             " contains PHP files, which return 404. To run them, add --php");
    }
    return {};
}

}  // namespace scrimp::app
