#include "app/config/sections.h"

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <system_error>
#include <utility>

#include "app/config/keys.h"
#include "app/config/rows.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "service/application/metadata.h"
#include "service/input/site.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

void read_listed_applications(const Setting& key, Config& to) {
    Json* const list = key.fields.list(key.spec.name);
    if (list == nullptr) return;
    ApplicationList read =
        read_application_list(*list, key.file, "backend-config.applications", key.mistakes);
    to.applications = std::move(read.applications);
    to.checks = std::move(read.checks);
}

/// A supervisor kills a node that stops too slowly; none is configured to wait for an hour.
constexpr ValueType drain_time = takes::duration(Duration::zero(), std::chrono::hours{1});

constexpr auto backend_table = std::to_array<KeyRow<Config>>({
    {"applications", takes::list(takes::object(application_keys)), "[]", Shown::All, Needs::Reload,
     "the applications that this machine serves", read_listed_applications},
    {"application-config-dir", takes::path, no_default, Shown::All, Needs::Reload,
     "directory of `*.json` and `*.jsonc` files with more applications",
     [](const Setting& key, auto& to) { key.into(to.application_directory); }},
    {"drain-timeout", drain_time, R"("30s")", Shown::All, Needs::Reload,
     "the timeout of a [drain](health.md#drain), and of each step of `deploy`",
     [](const Setting& key, auto& to) { key.into(to.drain.timeout); }},
    {"drain-wait", drain_time, R"("5s")", Shown::All, Needs::Reload,
     "how long to wait for balancers that cannot confirm a drain",
     [](const Setting& key, auto& to) { key.into(to.drain.wait); }},
    {"permit", takes::text, no_default, Shown::Nothing, Needs::Reload,
     "the permit that this backend presents to balancers",
     [](const Setting& key, auto& to) { read_own_permit(key.fields, to); }},
    {"permit-file", takes::path, no_default, Shown::All, Needs::Reload, "a file with the permit"},
});

}  // namespace

std::vector<KeySpec> backend_keys() {
    return specs_of(backend_table);
}

void read_backend_config(Json& object, Config& config, scrimp::Mistakes& mistakes) {
    read_object(backend_table, object, config.path, "backend-config.", mistakes, config);
}

void read_applications(const Environment& environment, Config& config, Mistakes& mistakes) {
    config.application_files.set_list(config.path, std::exchange(config.applications, {}),
                                      std::exchange(config.checks, {}));
    if (!config.application_directory.empty()) {
        const auto files = environment.read_directory(config.application_directory);
        if (!files) {
            return mistakes.add(config.path, "backend-config.application-config-dir",
                                files.error().message);
        }
        config.application_files.set_files(*files);
    }
    // A copy gathers, so that the running node reports the mistakes as new.
    const GatheredApplications gathered = environment.skips_bad_files
                                              ? ApplicationFiles(config.application_files).gather()
                                              : config.application_files.gather();
    if (!environment.skips_bad_files) mistakes.add_lines(gathered.mistakes);
    // After a mistake the list is incomplete, and the checks below would mislead.
    if (mistakes.count() > 0) return;
    const Result<void> adopted = adopt_applications(gathered, config);
    if (!adopted) mistakes.add(config.path, "backend-config", adopted.error().message);
}

Result<void> adopt_applications(const GatheredApplications& gathered, Config& config) {
    const service::Role role =
        config.load_balancer ? service::Role::LoadBalancer : service::Role::Backend;
    const auto metadata =
        service::encode_metadata(role, service::with_paths_apart(gathered.applications));
    if (!metadata) return tl::unexpected(metadata.error());
    config.applications = gathered.applications;
    config.checks = gathered.checks;
    config.containers = gathered.containers;
    config.lacks_applications = gathered.is_partial;
    config.warnings.resize(config.main_warnings);
    config.warnings.insert(config.warnings.end(), gathered.warnings.begin(),
                           gathered.warnings.end());
    if (config.applications.empty() && !config.load_balancer) {
        config.warnings.emplace_back(
            !config.application_directory.empty()
                ? "no application is served yet; add one: scrimplb serve DOMAIN PORT"
                : "no application is served yet; list one under 'applications' of backend-config "
                  "or in a "
                  "file of its 'application-config-dir', or set 'lb' to true for a load balancer");
    }
    config.go_warnings.clear();
    for (const service::Application& each : config.applications) {
        if (each.listen_port != service::standard_http_port) continue;
        config.go_warnings.push_back("the application '" + each.name.text() +
                                     "' has listen-port 80, so a balancer that runs the original "
                                     "Go program does not serve it");
    }
    if (!metadata->rest) return {};
    const std::vector<std::string> unseen =
        service::unseen_names(config.applications, metadata->shown);
    config.go_warnings.push_back(
        "the list of applications exceeds the 512 bytes of gossip metadata, so balancers that run "
        "the original Go program see " +
        std::to_string(metadata->shown) + " of " + std::to_string(config.applications.size()) +
        ", not " + shortened_list(unseen));
    return {};
}

namespace {

enum class FileUse : std::uint8_t { Read, Misnamed, Ignored };

/// Copies of editors and packages stay out, and so do notes.
FileUse use_of(const std::string& file) {
    const std::string name = lower(file);
    const auto ends_in_any = [&name](std::initializer_list<std::string_view> endings) {
        return std::ranges::any_of(endings, [&](auto each) { return name.ends_with(each); });
    };
    if (name.starts_with('.')) return FileUse::Ignored;
    if (ends_in_any({".json", ".jsonc"}) || file == container_guards_file) return FileUse::Read;
    return ends_in_any({".json.txt", ".jsonc.txt", ".json5", ".yaml", ".yml", ".toml"})
               ? FileUse::Misnamed
               : FileUse::Ignored;
}

}  // namespace

Result<void> check_directory_size(const std::string& subject, std::size_t files,
                                  std::size_t bytes) {
    if (files > service::applications_max) {
        return fail(subject + " has more than " + std::to_string(service::applications_max) +
                    " JSON files");
    }
    if (bytes <= config_bytes_max) return {};
    return fail("the JSON files of " + subject + " hold more than " +
                std::to_string(config_bytes_max) + " bytes");
}

Result<std::vector<TextFile>> read_application_files(const std::string& directory) {
    namespace fs = std::filesystem;
    std::error_code error;
    const std::string subject = "'" + directory + "'";
    std::vector<std::string> paths;
    for (fs::directory_iterator entry(directory, error), end; !error && entry != end;
         entry.increment(error)) {
        const fs::path& path = entry->path();
        // A pipe would block.
        std::error_code ignored;
        if (use_of(path.filename()) == FileUse::Ignored || !entry->is_regular_file(ignored)) {
            continue;
        }
        paths.push_back(path.string());
        if (const auto fits = check_directory_size(subject, paths.size(), 0); !fits)
            return tl::unexpected(fits.error());
    }
    if (error) return fail("cannot read the directory '" + directory + "': " + error.message());
    std::ranges::sort(paths);
    std::vector<TextFile> files;
    std::size_t bytes = 0;
    for (std::string& path : paths) {
        if (use_of(fs::path(path).filename()) == FileUse::Misnamed) {
            files.push_back({.path = std::move(path), .text = "", .is_misnamed = true});
            continue;
        }
        auto text = runtime::read_file(path, config_bytes_max);
        if (text && !*text) continue;  // Removed since the directory was listed.
        bytes += text ? (*text)->size() : 0;
        if (const auto fits = check_directory_size(subject, 0, bytes); !fits)
            return tl::unexpected(fits.error());
        if (text) {
            files.push_back({.path = std::move(path), .text = **std::move(text)});
        } else {
            files.push_back({.path = std::move(path), .text = tl::unexpected(text.error())});
        }
    }
    return files;
}

}  // namespace scrimp::app
