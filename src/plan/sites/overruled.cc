#include "plan/sites/overruled.h"

#include <algorithm>
#include <map>
#include <utility>

#include <fmt/format.h>

#include "service/application/access_control.h"
#include "service/table/places.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

struct Overruled {
    service::OverruledOption option;
    std::string sentence;
};

/// Each option is listed once, even if several balancers report it.
std::vector<Overruled> find_overruled(const std::vector<admin::SiteReport>& reports,
                                      const std::string& domain) {
    std::vector<Overruled> found;
    std::map<std::pair<std::string, std::string>, std::size_t> positions;
    for (const admin::SiteReport& report : reports) {
        for (const auto& option : report.overruled) {
            const auto [at, is_new] =
                positions.try_emplace({option.path, option.key}, found.size());
            if (is_new) found.push_back({option, overruled_text(option, domain, report.balancer)});
            // A superseded allow list may also have closed the site.
            if (option.key == service::option_key::allow)
                found[at->second].option.is_weaker |= option.is_weaker;
        }
    }
    return found;
}

/// Returns the outermost site with the same rule of a balancer. Releasing a path would not remove a
/// rule that it inherits.
const Overruled& source_of_rule(const Overruled& inner, const std::vector<Overruled>& all) {
    const auto is_rule = [](const Overruled& each) {
        return each.option.changed.empty() && each.option.machines.empty();
    };
    const Overruled* source = &inner;
    for (const Overruled& each : all) {
        if (is_rule(inner) && is_rule(each) && each.option.key == inner.option.key &&
            service::is_path_within(source->option.path, each.option.path)) {
            source = &each;
        }
    }
    return *source;
}

Result<void> check_not_overruled(const Selection& selection,
                                 const service::Application& application,
                                 const OptionValues& options,
                                 const std::vector<admin::SiteReport>& reports,
                                 const std::string& machine) {
    const std::vector<Overruled> all = find_overruled(reports, selection.domain);
    for (const Overruled& each : all) {
        const service::OverruledOption& option = each.option;
        const bool is_there = selection.is_inner
                                  ? option.path == selection.path
                                  : service::is_at(application, application.listen_port,
                                                   application.domains.front(), option.path);
        // `set` leaves a container's label as it is, so this machine's change supersedes it.
        const bool is_label =
            option.changed.starts_with("on " + machine + " at ") &&
            selection.instances.front()->source == LocalApplication::Source::Container;
        if (!is_there || !options.contains(option.key) || is_label) continue;
        // The command is undone, so removing the balancer's rule is not enough.
        const bool is_rule =
            option.changed.empty() && option.machines.empty() && !option.is_closed_by_loss;
        return fail((selection.is_inner ? source_of_rule(each, all) : each).sentence +
                    (is_rule ? ". Then repeat this command" : ""));
    }
    return {};
}

/// A path without options of its own belongs to its site again, unless another machine guarded it.
Result<void> check_not_closed(const Selection& selection, const service::Application& application,
                              const std::vector<admin::SiteReport>& reports) {
    const auto is_its_own = [&selection](const service::Options& each) {
        return each.paths.front() == selection.path;
    };
    if (!selection.is_inner || std::ranges::any_of(*application.path_options, is_its_own))
        return {};
    for (const admin::SiteReport& report : reports) {
        if (std::ranges::count(report.closed, selection.path) == 0) continue;
        return fail(fmt::format(
            "{0}{1} returns 503, because another machine set access rules for it. Unset those "
            "options on that machine, or run `scrimplb release {0}{1}` on {2}",
            selection.domain, selection.path, report.balancer));
    }
    return {};
}

}  // namespace

std::string overruled_text(const service::OverruledOption& option, const std::string& domain,
                           const std::string& balancer) {
    const std::string site = domain + option.path;
    if (option.is_closed_by_loss) {
        return fmt::format(
            "{0} rejects all clients, because {1} has lost its record of guards, and the site may "
            "be less protected than before. Set its other guards again. If it stays closed, run "
            "`scrimplb config unpin` on {1}",
            site, balancer);
    }
    if (!option.changed.empty()) {
        return fmt::format(
            "{0} of {1} was changed {2}, so this machine's value is superseded. To replace the "
            "value in force, run `scrimplb set {1} {0} VALUE` or `scrimplb unset {1} {0}`",
            option.key, site, option.changed);
    }
    if (!option.machines.empty()) {
        return fmt::format(
            "{0} of {1} is not the same on {2}, so this machine's value is not applied. Use "
            "`scrimplb set {1} {0} VALUE` or `scrimplb unset {1} {0}` to change it for all of them",
            option.key, site, shortened_list(option.machines));
    }
    if (!service::is_access_key(option.key)) {
        return fmt::format("the 'applications' setting on {} overrides {} of {}: change it there",
                           balancer, option.key, site);
    }
    return fmt::format(
        "{0} has its own rule for {1} of {2}, from a former backend or from its 'applications' "
        "setting. To remove the rule, run `scrimplb release {3}{4}` on {0}, or change that setting",
        balancer, option.key, site, domain, option.path.empty() ? "/" : option.path);
}

Result<void> check_set_options(const Selection& selection, const service::Application& application,
                               const OptionValues& options,
                               const std::vector<admin::SiteReport>& reports,
                               const std::string& machine) {
    return check_not_closed(selection, application, reports).and_then([&] {
        return check_not_overruled(selection, application, options, reports, machine);
    });
}

Result<void> check_list_known(const Selection& selection, const std::string& key,
                              const std::vector<admin::SiteReport>& reports) {
    for (const admin::SiteReport& report : reports) {
        for (const service::OverruledOption& each : report.overruled) {
            if (each.key != key || !each.changed.empty() ||
                !service::is_path_within(selection.path, each.path))
                continue;
            return fail(fmt::format(
                "{0} of {1}{2} on {3} is not the list that this machine knows. Nothing was "
                "changed. First set the whole list: scrimplb set {1}{2} {0} VALUE",
                key, selection.domain, each.path,
                each.machines.empty() ? report.balancer : shortened_list(each.machines)));
        }
    }
    return {};
}

Result<ServedOptions> check_served_options(const service::Application& served,
                                           const std::string& domain, bool drops_guards,
                                           const std::vector<admin::SiteReport>& reports) {
    ServedOptions result{.is_guarded = service::has_guard(*served.options)};
    for (const auto& [option, sentence] : find_overruled(reports, domain)) {
        const bool guards_site =
            service::is_access_key(option.key) &&
            service::is_at(served, served.listen_port, served.domains.front(), option.path);
        if (guards_site && drops_guards) return fail(sentence);
        result.is_weaker |= option.is_weaker;
        if (option.is_weaker || (!option.changed.empty() && service::is_access_key(option.key))) {
            result.warnings.push_back(sentence);
        } else {
            result.notes.push_back(sentence);
        }
        result.is_guarded |= guards_site;
    }
    return result;
}

}  // namespace scrimp::plan
