#include "plan/sites/serve.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "plan/sites/kept_guards.h"
#include "plan/sites/own_paths.h"
#include "plan/sites/upstream_host.h"
#include "service/application/option_rows.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

using service::Application;
using service::Protocol;

class ServePlanner {
  public:
    ServePlanner(const ServeRequest& request, const ServeFacts& facts)
        : request_(request), facts_(facts), machine_(facts.machine), replaced_(find_replaced()) {}

    Result<ServePlan> plan() && {
        if (const Result<void> allowed = check_replaceable(); !allowed)
            return tl::unexpected(allowed.error());
        ApplicationEntry entry = adapted_entry(request_.target);
        if (is_in_edited_file(entry)) {
            plan_.name = replaced_->application.name.text();
            plan_.edits = {{FileEdit::Action::Keep, replaced_->path}};
            return std::move(plan_);
        }
        name_ = read_text(value_of(request_.options, file_key::name)).value_or("");
        if (name_.empty() && replaced_ != nullptr && !splits())
            name_ = replaced_->application.name.text();
        return fit_to_cluster()
            .and_then([this] { return fit_to_machine(); })
            .and_then([this] { return take_path(); })
            .map([&] {
                add_file(std::move(entry));
                keep_previous_guards();
                name_sites();
                note_final_slashes();
                return std::move(plan_);
            });
    }

  private:
    [[nodiscard]] const std::string& first_domain() const { return request_.site.domains.front(); }

    /// TCP and UDP are separate ports, even with the same number.
    [[nodiscard]] bool has_same_transport(Protocol protocol) const {
        return (protocol == Protocol::Udp) == (request_.protocol == Protocol::Udp);
    }

    [[nodiscard]] bool shares_host(const LocalApplication& local) const {
        const auto has_it = [&local](const std::string& each) { return local.has_domain(each); };
        return local.application.listen_port == request_.listen_port &&
               has_same_transport(local.application.protocol) &&
               std::ranges::any_of(request_.site.domains, has_it);
    }

    /// The application of this machine that has the site. Among several instances, the one on the
    /// requested port is preferred.
    [[nodiscard]] const LocalApplication* find_replaced() const {
        const auto* const port =
            request_.target ? std::get_if<PortTarget>(&*request_.target) : nullptr;
        const LocalApplication* found = nullptr;
        for (const LocalApplication& each : machine_.applications) {
            if (!shares_host(each) || !share_paths(each.application.options->paths, request_.paths))
                continue;
            const bool has_port =
                port != nullptr && port->port == each.application.application_port;
            if (found == nullptr || has_port) found = &each;
        }
        return found;
    }

    /// Whether the typed path is only one of the replaced application's paths.
    [[nodiscard]] bool splits() const {
        return replaced_ != nullptr && request_.site.prefix() && request_.paths.size() == 1 &&
               replaced_->application.options->paths.size() > 1;
    }

    /// The replaced application keeps its file and its other paths.
    Result<void> take_path() {
        if (!splits()) return {};
        const service::Application& previous = replaced_->application;
        const std::string& path = request_.paths.front();
        const auto is_typed = [this](const service::Domain& each) {
            return std::ranges::count(request_.site.domains, each.text()) > 0;
        };
        if (!std::ranges::all_of(previous.domains, is_typed)) {
            return fail(fmt::format(
                "the application '{}' serves {} on several domains. Name all of them, separated by "
                "commas",
                previous.name.text(), path));
        }
        const auto* const port =
            request_.target ? std::get_if<PortTarget>(&*request_.target) : nullptr;
        if (equal_but_for_case(name_, previous.name.text()) && port != nullptr &&
            port->port == previous.application_port) {
            return fail(fmt::format(
                "the application '{0}' already serves {1}{2} from that port, among other paths. To "
                "change an option of this path, run `scrimplb set {1}{2} KEY VALUE`",
                name_, first_domain(), path));
        }
        const Result<ApplicationFile>& file = machine_.files.at(replaced_->path).contents;
        if (!file) return tl::unexpected(file.error());
        plan_.edits.push_back(
            {FileEdit::Action::Update, replaced_->path, without_path(*file, previous, path)});
        plan_.notes.push_back(fmt::format("the application '{}' keeps {}", previous.name.text(),
                                          shortened_list(paths_without(previous, path))));
        return {};
    }

    void keep_previous_guards() {
        if (replaced_ == nullptr) return;
        const std::vector<std::string> kept = keep_guards(
            plan_.edits.back().contents, *replaced_, first_domain(), machine_, facts_.kept_guards);
        if (kept.empty()) return;
        plan_.notes.push_back(fmt::format(
            "the site keeps {}. To remove a guard, run `scrimplb unset SITE KEY`, or add "
            "--drop-guards",
            shortened_list(kept)));
    }

    [[nodiscard]] Result<void> check_replaceable() const {
        if (replaced_ == nullptr || replaced_->source == LocalApplication::Source::OwnFile)
            return {};
        if (replaced_->source == LocalApplication::Source::Container) {
            return fail(fmt::format(
                "{0} belongs to a container. Change its labels, or remove the container and run "
                "`scrimplb unserve {0}`",
                first_domain()));
        }
        return fail(fmt::format(
            "{} belongs to the application '{}' in {}. Edit that file, or remove the application "
            "from it first",
            first_domain(), replaced_->application.name.text(), replaced_->path));
    }

    ApplicationEntry adapted_entry(const std::optional<Target>& target) {
        ServeRequest adapted = request_;
        adapted.target = target;
        auto* const port = adapted.target ? std::get_if<PortTarget>(&*adapted.target) : nullptr;
        if (port != nullptr && !adapted.options.contains(service::option_key::application_host)) {
            *port = with_upstream_host(*port, request_.protocol == Protocol::Udp, machine_.network,
                                       plan_.notes);
        }
        return adapted.entry();
    }

    /// Whether a person's file already has everything in the entry, and perhaps more.
    [[nodiscard]] bool is_in_edited_file(const ApplicationEntry& entry) const {
        if (replaced_ == nullptr || facts_.rewrites) return false;
        const LocalFile& file = machine_.files.at(replaced_->path);
        if (!file.is_edited || !file.contents) return false;
        if (file.contents->entries.size() > 1 || !request_.more_targets.empty()) return false;
        ApplicationFile merged = *file.contents;
        merged.entries.front().update(entry.values);
        const auto before = machine_.read(*file.contents);
        const auto after = machine_.read(merged);
        return before && after && *before == *after;
    }

    [[nodiscard]] Result<void> check_listener(const DomainFacts& domain) const {
        if (!domain.foreign_file.empty()) {
            return fail(fmt::format(
                "the proxy on {} already serves {} itself, in {}. Use another domain, or move that "
                "site: run `scrimplb set certificate-directory /etc/letsencrypt` there to keep a "
                "certbot certificate, disable that file, and run this command again. guide.md has "
                "the steps",
                domain.balancer, domain.domain, domain.foreign_file));
        }
        const service::Scheme scheme = request_.site.scheme;
        if (scheme == service::Scheme::Https && !domain.has_tls) {
            return fail(fmt::format("port {} has no TLS on {}. Use http://, or choose another port",
                                    request_.listen_port, domain.balancer));
        }
        if (scheme == service::Scheme::Http &&
            request_.listen_port == service::standard_http_port && domain.has_tls &&
            !request_.options.contains(service::option_key::plain_http)) {
            return fail("port 80 is not the http-port of " + domain.balancer +
                        ", so it would use TLS. Name that port in the site, or add --plain-http");
        }
        return {};
    }

    /// Takes the name under which other machines serve the site, so that they share its requests.
    Result<void> fit_to_cluster() {
        for (const DomainFacts& domain : facts_.domains) {
            if (Result<void> usable = check_listener(domain); !usable) return usable;
            if (domain.balancer != facts_.domains.front().balancer) continue;
            // Among rivals, the routed application gives its name.
            for (const bool is_routed : {true, false}) {
                for (const RoutedApplication& other : domain.applications) {
                    if (other.is_routed != is_routed || !has_same_transport(other.protocol))
                        continue;
                    if (Result<void> fits = fit_to(other, domain.domain); !fits) return fits;
                }
            }
        }
        return {};
    }

    Result<void> fit_to(const RoutedApplication& other, const std::string& domain) {
        const bool has_site = share_paths(other.paths, request_.paths);
        // A path that leaves an application keeps its name only to share it with other machines.
        if (splits() && other.machines == std::vector{machine_.node_name}) return {};
        if (has_site && name_.empty() && service::Name::parse(other.name)) name_ = other.name;
        std::vector<std::string> machines = other.machines;
        const bool is_replaced = replaced_ != nullptr &&
                                 equal_but_for_case(replaced_->application.name.text(), other.name);
        if (is_replaced || (!has_site && other.paths.empty()))
            std::erase(machines, machine_.node_name);
        if (machines.empty()) return {};  // A site without a backend is free for any name.
        if (!has_site && !other.paths.empty()) {
            // A path with its own options belongs to the application around it.
            shares_domain_ = shares_domain_ || !equal_but_for_case(name_, other.name);
            return {};
        }
        if (!other.is_routed) return {};
        const std::string owned = fmt::format("{} belongs to the application '{}' on {}", domain,
                                              other.name, shortened_list(machines));
        if (!has_site) {
            return fail(fmt::format(
                "{0}, with all its paths. To share the domain, run `scrimplb set {1} paths /` "
                "there. To change an option for the path, run `scrimplb set {1}{2} KEY VALUE` "
                "there",
                owned, domain, request_.paths.front()));
        }
        const std::string release = fmt::format("first run `scrimplb unserve {}` there", domain);
        if (!equal_but_for_case(name_, other.name)) {
            return fail(
                owned +
                ". Omit --name to add this machine as another backend of that application, or " +
                release);
        }
        if (other.protocol == request_.protocol) return {};
        return fail(fmt::format("{0}, which speaks {1}: add --protocol {1}, or {2}", owned,
                                service::name_of(other.protocol), release));
    }

    /// Applications can share a domain only if each of them has `paths`.
    Result<void> fit_to_machine() {
        for (const LocalApplication& other : machine_.applications) {
            const std::vector<std::string>& paths = other.application.options->paths;
            if (!shares_host(other) || share_paths(paths, request_.paths)) continue;
            const bool is_same_application =
                equal_but_for_case(name_, other.application.name.text());
            shares_domain_ = shares_domain_ || !is_same_application;
            if (!paths.empty() || is_same_application) continue;
            if (Result<void> shared = give_root_path(other); !shared) return shared;
        }
        return {};
    }

    Result<void> give_root_path(const LocalApplication& root) {
        const std::string& name = root.application.name.text();
        if (root.source == LocalApplication::Source::Container ||
            root.source == LocalApplication::Source::MainFile) {
            return fail(fmt::format(
                "{} belongs to the application '{}', with all its paths. To share the domain, {}",
                first_domain(), name,
                root.source == LocalApplication::Source::Container
                    ? "give its container the label scrimplb.paths=/"
                    : R"(add "paths": ["/"] to it in )" + root.path));
        }
        if (plan_.edits.empty() || plan_.edits.back().path != root.path) {
            const Result<ApplicationFile>& contents = machine_.files.at(root.path).contents;
            if (!contents) return tl::unexpected(contents.error());
            plan_.edits.push_back({FileEdit::Action::Update, root.path, *contents});
        }
        set_value(plan_.edits.back().contents.entries.at(root.index).values,
                  service::option_key::paths, Json::array({"/"}));
        plan_.notes.push_back(
            fmt::format("the application '{}' keeps the other paths of {}", name, first_domain()));
        return {};
    }

    /// The domain, and whatever distinguishes the site from others on that domain, as in
    /// "shop.example.com-api". No other application of this machine has this name or file.
    [[nodiscard]] std::string unused_name() const {
        std::string base = first_domain();
        if (request_.listen_port != service::standard_https_port)
            base += fmt::format("-{}", request_.listen_port);
        if (!share_paths(request_.paths, {})) base += request_.paths.front();
        std::ranges::replace_if(base, [](char c) { return c == '/' || c == '~'; }, '-');
        for (int attempt = 0;; ++attempt) {
            const std::string suffix = attempt == 1 && service::is_stream(request_.protocol)
                                           ? std::string(service::name_of(request_.protocol))
                                           : std::to_string(attempt + 1);
            std::string name =
                service::name_for_domain(attempt == 0 ? base : fmt::format("{}-{}", base, suffix));
            const auto uses_it = [&](const LocalApplication& each) {
                return each.path == path_for(name) ||
                       equal_but_for_case(each.application.name.text(), name);
            };
            if (std::ranges::none_of(machine_.applications, uses_it)) return name;
        }
    }

    [[nodiscard]] std::string path_for(const std::string& name) const {
        return fmt::format("{}/{}.json", machine_.directory, name);
    }

    void add_file(ApplicationEntry entry) {
        const std::string own_name = unused_name();
        plan_.name = name_.empty() ? own_name : name_;
        const bool is_default = plan_.name == service::name_for_domain(first_domain());
        ApplicationFile file{{std::move(entry)}};
        for (const Target& each : request_.more_targets)
            file.entries.push_back(adapted_entry(each));
        for (ApplicationEntry& each : file.entries) {
            set_value(each.values, file_key::name, is_default ? Json() : Json(plan_.name));
            if (shares_domain_) each.values.emplace(service::option_key::paths, Json::array({"/"}));
        }
        plan_.edits.push_back(
            {FileEdit::Action::Replace,
             replaced_ != nullptr && !splits() ? replaced_->path : path_for(own_name),
             std::move(file)});
    }

    /// "/admin/" does not match "/admin", which then lacks the site's guards.
    void note_final_slashes() {
        for (const std::string& path : request_.paths) {
            if (path == "/" || !path.ends_with('/')) continue;
            plan_.notes.push_back(
                fmt::format("{0}{1}/ does not include the URL {0}{1}. Omit the final slash to "
                            "serve and guard that URL too",
                            first_domain(), service::without_slash(path)));
        }
    }

    /// A site that only a wildcard or a shorter path has served so far is not in the cluster.
    [[nodiscard]] bool is_in_cluster(const service::SiteKey& site) const {
        const std::string path = site.path + "/";
        const auto has_site = [&](const RoutedApplication& each) {
            return has_same_transport(each.protocol) && share_paths(each.paths, {&path, 1});
        };
        return std::ranges::any_of(facts_.domains, [&](const DomainFacts& each) {
            return (site.domain.empty() || site.domain == each.domain) &&
                   std::ranges::any_of(each.applications, has_site);
        });
    }

    /// A new site names the guards in its flags. Where the file had the site already, every guard
    /// counts as named, because dropped_guards() reports those that the new file lacks. With
    /// --all-backends, so do the guards that other backends have for the same site.
    void name_sites() {
        std::vector<std::string> all_keys;
        service::for_each_option([&all_keys](const auto& row) {
            if (row.controls_access) all_keys.emplace_back(row.key);
        });
        Application typed{.name = *service::Name::parse("typed"),
                          .listen_port = request_.listen_port,
                          .protocol = request_.protocol,
                          .domains = {},
                          .options = service::SharedOptions({.paths = request_.paths})};
        for (const std::string& domain : request_.site.domains)
            typed.domains.push_back(*service::Domain::parse(domain));
        const std::vector<service::SiteKey> existing =
            replaced_ != nullptr ? service::SiteKey::all_of(replaced_->application)
                                 : std::vector<service::SiteKey>();
        for (const service::SiteKey& site : service::SiteKey::all_of(typed)) {
            const bool exists = std::ranges::count(existing, site) > 0;
            const bool names_all = exists || (facts_.is_for_all_backends && is_in_cluster(site));
            plan_.named.push_back({site, names_all ? all_keys : named_keys(request_.options)});
            if (!exists) plan_.new_sites.push_back(site);
        }
    }

    const ServeRequest& request_;
    const ServeFacts& facts_;
    const MachineFacts& machine_;
    const LocalApplication* replaced_;
    ServePlan plan_;
    std::string name_;            ///< Empty until a flag, a file or a balancer has given one.
    bool shares_domain_ = false;  ///< Another application has other paths of the domain.
};

}  // namespace

Result<ServePlan> plan_serve(const ServeRequest& request, const ServeFacts& facts) {
    return ServePlanner(request, facts).plan();
}

}  // namespace scrimp::plan
