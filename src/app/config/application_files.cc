#include "app/config/application_files.h"

#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <ctime>
#include <functional>
#include <iterator>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "app/config/container_addresses.h"
#include "app/config/fields.h"
#include "app/config/keys.h"
#include "app/config/sections.h"
#include "base/strings.h"
#include "runtime/host/idn.h"
#include "service/application/access_control.h"
#include "service/application/application.h"
#include "service/application/options_json.h"
#include "service/input/domain.h"
#include "service/sites/container_guards.h"
#include "service/sites/openings.h"
#include "text/json.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Whether each of the two has paths of the domain, and none that the other has.
bool divide_domains(const service::Application& one, const service::Application& other) {
    const auto& paths = one.options->paths;
    const auto& others = other.options->paths;
    return !paths.empty() && !others.empty() &&
           std::ranges::find_first_of(paths, others) == paths.end();
}

bool names_files(const service::Application& application) {
    const auto names_file = [](const service::Options& options) {
        const std::vector<std::string_view> keys = service::said_keys(options);
        return std::ranges::find_first_of(keys, service::file_keys()) != keys.end();
    };
    return (application.options && names_file(*application.options)) ||
           std::ranges::any_of(*application.path_options, names_file);
}

/// Both definitions have the same target, so their guards are compared whatever their addresses.
bool allows_more(const service::Application& application, const service::Application& other) {
    if (&application == &other || application == other) return false;
    const auto table_of = [&other](service::Application each) {
        each.domains = {other.domains.front()};
        each.listen_port = other.listen_port;
        each.protocol = service::Protocol::Http;
        service::RoutingTable table;
        for (auto& part : service::with_paths_apart({each}))
            table.routes.push_back({std::move(part), {}});
        return table;
    };
    return !service::weaker_rules(*application.options, *other.options).empty() ||
           !service::weaker_guards(table_of(other), table_of(application)).found.empty();
}

bool is_guards_path(const std::string& path) {
    return path.substr(path.rfind('/') + 1) == container_guards_file;
}

void append_report(ContainerReport& all, const ContainerReport& more) {
    std::ranges::copy(more.containers, std::back_inserter(all.containers));
    std::ranges::copy(more.faults, std::back_inserter(all.faults));
    std::ranges::copy(more.unapproved, std::back_inserter(all.unapproved));
    std::ranges::copy(more.upgraded, std::back_inserter(all.upgraded));
    std::ranges::copy(more.checks, std::back_inserter(all.checks));
}

void warn_of_surprises(GatheredApplications& gathered) {
    std::ranges::move(doubts_about(gathered.applications), std::back_inserter(gathered.warnings));
    std::map<std::pair<std::uint16_t, service::Domain>, const service::Application*> domains;
    for (const service::Application& application : gathered.applications) {
        for (const service::Domain& domain : application.domains) {
            const auto [held, is_new] =
                domains.emplace(std::pair(application.listen_port, domain), &application);
            if (is_new || service::is_same_service(*held->second, application) ||
                divide_domains(*held->second, application)) {
                continue;
            }
            gathered.warnings.push_back(
                "the applications '" + held->second->name.text() + "' and '" +
                application.name.text() + "' both use the domain '" + domain.text() + "' on port " +
                std::to_string(application.listen_port) +
                ", so only one of them receives requests. Change the domain of one");
        }
    }
}

}  // namespace

std::vector<std::string> doubts_about(const std::vector<service::Application>& applications) {
    std::vector<std::string> doubts;
    for (const service::Application& application : applications) {
        for (const service::Domain& domain : application.domains) {
            if (domain.text() != "_") continue;
            doubts.push_back("the application '" + application.name.text() +
                             "' has the domain '_', which matches no request: there is no "
                             "catch-all; list the application's domains");
        }
    }
    return doubts;
}

void ApplicationFiles::set_list(const std::string& path,
                                std::vector<service::Application> applications, Checks checks) {
    main_.path = path;
    main_.applications = std::move(applications);
    main_.checks = std::move(checks);
}

void ApplicationFiles::read(File& file, const TextFile& text) {
    const std::string& contents = text.text ? *text.text : text.text.error().message;
    const std::size_t hash = std::hash<std::string_view>{}(contents);
    const bool is_new = std::exchange(file.seen, hash) != hash;
    // A page or an authority is in a file of its own, which may have changed or may have been
    // missing.
    const bool has_files =
        file.applications && std::ranges::any_of(*file.applications, names_files);
    if (!is_new && !has_files && file.containers.checks.empty() && file.mistakes.empty()) return;
    Mistakes mistakes;
    ApplicationList list = read_application_file(text, mistakes);
    file.changed = file.changed || is_new || mistakes.lines() != file.mistakes;
    file.mistakes = mistakes.lines();
    if (!file.mistakes.empty()) return;
    file.applications = std::move(list.applications);
    file.checks = std::move(list.checks);
    file.containers = std::move(list.containers);
}

void ApplicationFiles::set_files(const std::vector<TextFile>& files) {
    std::vector<File> present;
    present.reserve(files.size());
    misnamed_.clear();
    auto known = files_.begin();
    for (const TextFile& text : files) {
        if (text.is_misnamed) {
            misnamed_.push_back(text.path);
            continue;
        }
        while (known != files_.end() && known->path < text.path) ++known;
        const bool is_known = known != files_.end() && known->path == text.path;
        File file = is_known ? std::move(*known++) : File{.path = text.path};
        read(file, text);
        present.push_back(std::move(file));
    }
    files_ = std::move(present);
}

bool ApplicationFiles::is_served(const File& file) const {
    const auto hides_guards = [](const File& each) {
        return !each.applications && is_guards_path(each.path);
    };
    return file.applications &&
           (file.containers.containers.empty() || std::ranges::none_of(files_, hides_guards));
}

std::map<std::string, ApplicationFiles::Claim> ApplicationFiles::claims() const {
    std::map<std::string, std::vector<Claim>> definitions;
    const auto add = [&](const File& file) {
        if (!is_served(file)) return;
        for (const service::Application& application : *file.applications) {
            const std::string instance = application_key(application);
            std::vector<Claim>& all = definitions[instance];
            const auto holder = holders_.find(instance);
            const bool holds = holder != holders_.end() && holder->second == file.path;
            all.insert(holds ? all.begin() : all.end(), {&file, &application});
        }
    };
    add(main_);
    std::ranges::for_each(files_, add);
    std::map<std::string, Claim> claims;
    for (const auto& [instance, all] : definitions) {
        Claim strictest = all.front();
        const auto is_stricter = [&strictest](const Claim& other) {
            return allows_more(*strictest.application, *other.application);
        };
        for (const Claim& each : all) {
            if (is_stricter(each)) strictest = each;
        }
        strictest.is_disputed = std::ranges::any_of(all, is_stricter);
        const auto holder = holders_.find(instance);
        if (strictest.is_disputed && holder != holders_.end() &&
            holder->second == all.front().file->path)
            strictest = all.front();
        claims.emplace(instance, strictest);
    }
    return claims;
}

void ApplicationFiles::report_mistakes(GatheredApplications& gathered) {
    for (File& file : files_) {
        gathered.is_partial = gathered.is_partial || !file.applications;
        for (const std::string& line : file.mistakes) {
            gathered.mistakes.push_back(line);
            if (!file.changed) continue;
            gathered.news.push_back(line + (file.applications
                                                ? "; its previous version stays in force"
                                                : "; no application in this file is served"));
        }
        file.changed = false;
    }
}

GatheredApplications ApplicationFiles::gather() {
    GatheredApplications gathered;
    report_mistakes(gathered);
    const std::map<std::string, Claim> held = claims();
    std::map<std::string, std::string> holders;
    std::set<std::string> refused;
    const auto take = [&](const File& file) {
        if (is_guards_path(file.path))
            gathered.containers.guards = file.applications ? file.containers.guards : std::nullopt;
        if (!is_served(file)) return;
        append_report(gathered.containers, file.containers);
        for (const service::Application& application : *file.applications) {
            const auto& [instance, claim] = *held.find(application_key(application));
            if (claim.is_disputed) {
                gathered.is_partial = true;
                if (claim.application == &application) continue;
                refused.insert(printable(
                    fmt::format("{}: the application '{}' is not served, because {} defines it "
                                "with different guards; remove one of the definitions",
                                file.path, application.name.text(), claim.file->path)));
            } else if (claim.application == &application) {
                holders.emplace(instance, file.path);
                gathered.applications.push_back(application);
                const auto check = file.checks.find(service::instance_name(application));
                if (check != file.checks.end()) gathered.checks.insert(*check);
            } else if (*claim.application == application) {
                gathered.warnings.push_back("the application '" + application.name.text() +
                                            "' is listed twice, in " + claim.file->path + " and " +
                                            file.path);
            } else {
                const std::string line =
                    file.path + ": the application '" + application.name.text() +
                    "' is ignored, because an application with the same name and application-port "
                    "is defined in " +
                    claim.file->path + "; remove one of them, or give each its own name or port";
                refused.insert(printable(line, line.size() * 4));
            }
        }
    };
    take(main_);
    std::ranges::for_each(files_, take);
    for (const std::string& line : refused) {
        gathered.mistakes.push_back(line);
        if (!refused_.contains(line)) gathered.news.push_back(line);
    }
    for (const std::string& path : misnamed_) {
        const std::string line =
            path + " is not read: applications are in JSON, in files named *.json";
        gathered.misnamed.push_back(printable(line, line.size() * 4));
    }
    gathered.warnings.insert(gathered.warnings.end(), gathered.misnamed.begin(),
                             gathered.misnamed.end());
    refused_ = std::move(refused);
    holders_ = std::move(holders);
    warn_of_surprises(gathered);
    return gathered;
}

namespace {

ApplicationList without_containers(service::ReadApplications read) {
    return {std::move(read.applications), std::move(read.checks)};
}

/// The applications of a container that is not running point to the discard port.
bool has_running_container(const ContainerEntry& entry, const ApplicationList& list) {
    return entry.removed_at == 0 &&
           std::ranges::any_of(list.applications, [](const service::Application& each) {
               return each.application_port != service::discard_port;
           });
}

/// The watcher of a rootless engine can start after the node, or not at all, so its file may still
/// contain the addresses of an earlier boot. The boot ID alone does not prove that: in LXC, a
/// sandboxed service sees a different ID than other processes do.
ContainerFile confirmed_containers(const Json& json, const std::string& path) {
    ContainerFile file = parse_container_file(json);
    struct stat status{};
    timespec uptime{};
    const bool predates_boot = stat(path.c_str(), &status) == 0 &&
                               clock_gettime(CLOCK_BOOTTIME, &uptime) == 0 &&
                               status.st_mtime < std::time(nullptr) - uptime.tv_sec;
    if (predates_boot && !file.boot.empty() && file.boot != current_boot())
        withdraw_unconfirmed(file);
    return file;
}

/// A mistake concerns one container only, so that the others go on following their engine.
ApplicationList read_containers(ContainerFile file, const std::string& path) {
    ApplicationList all;
    if (AddressCheck check = withdraw_unverified(file, path); !check.evidence.empty())
        all.containers.checks.push_back(std::move(check));
    all.containers.upgraded = file.upgraded;
    if (!file.fault.empty()) all.containers.faults.push_back(file.fault);
    for (ContainerEntry& entry : file.containers) {
        Mistakes mistakes;
        const ApplicationList list =
            read_application_list(entry.applications, entry.name, "", mistakes);
        if (mistakes.count() > 0) entry.refusal = mistakes.lines().front();
        ContainerStatus status{entry.name, entry.refusal, {}};
        status.service = entry.service.empty() ? entry.name : entry.service;
        if (has_running_container(entry, list)) status.published = std::move(entry.published);
        if (entry.refusal.empty()) {
            status.why = service::words_of_reason(entry.condition.reason);
            status.is_unhealthy = has_running_container(entry, list) &&
                                  entry.condition.state == service::Availability::Unhealthy;
            if (entry.is_unconfirmed && entry.removed_at == 0) {
                all.containers.faults.push_back(
                    "The container " + entry.name +
                    " accepts only clients on this machine, as the old proxy did. To change that, "
                    "run `scrimplb containers balancer`");
            }
        } else if (entry.is_unapproved) {
            all.containers.unapproved.push_back(entry.name);
        } else {
            all.containers.faults.push_back("The container " + entry.name +
                                            " is not served: " + entry.refusal);
        }
        for (const service::Application& application : list.applications) {
            all.applications.push_back(application);
            status.applications.push_back(application.name.text());
            const service::Check* const own = check_of(list.checks, application);
            if (own == nullptr && entry.condition == service::Condition{}) continue;
            service::Check check =
                own != nullptr ? *own : service::Check{.port = application.application_port};
            check.of_container = entry.condition;
            all.checks.emplace(service::instance_name(application), std::move(check));
        }
        all.containers.containers.push_back(std::move(status));
    }
    return all;
}

ApplicationList read_contents(Json& json, const std::string& path, Mistakes& mistakes) {
    if (is_container_file(json)) return read_containers(confirmed_containers(json, path), path);
    return without_containers(service::read_applications(json, path, mistakes, file_access()));
}

ApplicationList read_guards_file(const TextFile& file, Mistakes& mistakes) {
    const auto parsed = file.text.and_then(service::parse_stored_guards);
    if (parsed) return {.containers = {.guards = *file.text}};
    mistakes.add(file.path, "",
                 "the containers' guards cannot be read (" + parsed.error().message +
                     "), and no container is served without them. Restore this file from a backup, "
                     "or delete it and check each container's site with `scrimplb set SITE`");
    return {};
}

/// Null after a mistake.
Json parse_application_file(const TextFile& file, Mistakes& mistakes) {
    if (!file.text) {
        mistakes.add(file.path, "", file.text.error().message);
        return {};
    }
    Result<Json> json = parse_edited_json(*file.text, {.bytes_max = file.text->size()});
    if (json) return *std::move(json);
    mistakes.add(file.path, "", json.error().message);
    return {};
}

}  // namespace

bool holds_applications(const Json& contents) {
    if (contents.is_array() || is_container_file(contents)) return true;
    if (contents.contains("application-port") && contents.contains("listen-port")) return true;
    const bool has_port = contents.contains("application-port") || contents.contains("port") ||
                          service::needs_no_port(contents);
    const auto has = [&contents](const char* key) { return contents.contains(key); };
    if (has("domains") && has_port &&
        std::ranges::none_of(std::array{"layout", "lb", "provider", "providers"}, has)) {
        return true;
    }
    // A main file that lists its applications in the wrong place has other keys too.
    const std::size_t ignored = contents.contains(schema_key) ? 1 : 0;
    return contents.contains(service::applications_key) && contents.size() == 1 + ignored;
}

service::FileAccess file_access() {
    return {load_pages, runtime::domain_in_punycode};
}

std::vector<KeySpec> application_keys() {
    return service::file_application_keys();
}

ApplicationList read_application_list(Json& list, const std::string& file, const std::string& key,
                                      scrimp::Mistakes& mistakes) {
    return without_containers(
        service::read_application_list(list, file, key, mistakes, file_access()));
}

ApplicationList read_application_file(const TextFile& file, Mistakes& mistakes) {
    if (is_guards_path(file.path)) return read_guards_file(file, mistakes);
    Json json = parse_application_file(file, mistakes);
    return mistakes.count() == 0 ? read_contents(json, file.path, mistakes) : ApplicationList();
}

Result<CheckedFile> check_application_file(const TextFile& file) {
    Mistakes mistakes;
    if (is_guards_path(file.path)) {
        (void)read_guards_file(file, mistakes);
        if (mistakes.count() > 0) return tl::unexpected(mistakes.error());
        return CheckedFile{.canonical = *file.text, .is_canonical = true};
    }
    const Json typed = parse_application_file(file, mistakes);
    Json json = typed;
    if (mistakes.count() == 0) (void)read_contents(json, file.path, mistakes);
    if (mistakes.count() > 0) return tl::unexpected(mistakes.error());
    ApplicationFiles files;
    files.set_files({file});
    GatheredApplications gathered = files.gather();
    return CheckedFile{.applications = gathered.applications.size(),
                       .warnings = std::move(gathered.warnings),
                       .canonical = canonical_text(json, mistakes.known_keys()),
                       .is_canonical = json == typed};
}

Result<std::string> spell_domain(std::string_view typed, std::optional<std::uint16_t> port) {
    return service::parse_domain(typed, runtime::domain_in_punycode, port);
}

Result<void> spell_application(Json& object) {
    return service::spell_application(object, runtime::domain_in_punycode);
}

}  // namespace scrimp::app
