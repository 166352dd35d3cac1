#include "plan/sites/share.h"

#include <algorithm>
#include <ranges>

#include <fmt/format.h>

#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/share_links.h"
#include "service/sites/changed_applications.h"
#include "service/table/places.h"
#include "text/dates.h"
#include "text/json_writer.h"
#include "text/table.h"
#include "text/text_format.h"

namespace scrimp::plan {
namespace {

bool has_link_named(const service::Options& options, const std::string& name) {
    return options.share && std::ranges::any_of(*options.share, [&name](const auto& each) {
               return equal_but_for_case(each.name, name);
           });
}

}  // namespace

Result<SharedSite> SharedSite::find(const service::Site& site, const MachineFacts& facts) {
    const Result<Selection> selection = select_site(site, facts.applications);
    if (!selection) return tl::unexpected(selection.error());
    const service::Application& application = selection->instances.front()->application;
    const std::string& domain = selection->domain;
    const std::string path(service::without_slash(
        selection->path.empty() ? paths_of(application).front() : selection->path));
    SharedSite found;
    found.site_ = site;
    found.label_ = service::site_text(application, domain, path);
    found.is_root_ = path.empty();
    if (!has_requests(application)) {
        return fail(found.label_ +
                    " cannot have links, because the balancer sees no HTTP requests");
    }
    std::size_t longest = 0;
    for (const service::Application& each :
         service::effective_applications({application}, facts.changes)) {
        if (std::ranges::count(each.domains, domain, &service::Domain::text) == 0) continue;
        for (const std::string_view own :
             paths_of(each) | std::views::transform(service::without_slash)) {
            if (service::is_path_within(path, own) && own.size() >= longest) {
                longest = own.size();
                found.options_ = *each.options;
            } else if (service::is_path_within(own, path)) {
                found.inner_.emplace_back(service::site_text(each, domain, own), *each.options);
            }
        }
    }
    return found;
}

bool SharedSite::is_public() const {
    return !options_.share && !has_allow_or_login(options_);
}

std::string SharedSite::url_with(const std::string& key) const {
    return fmt::format("{}{}{}?{}={}", label_.starts_with("http://") ? "" : "https://", label_,
                       is_root_ ? "/" : "", service::share_key_parameter, key);
}

std::vector<std::pair<std::string, service::ShareLink>> SharedSite::labeled_links() const {
    std::vector<std::pair<std::string, service::ShareLink>> all;
    const std::vector<service::ShareLink> own = links();
    all.reserve(own.size());
    for (const service::ShareLink& each : own) all.emplace_back(label_, each);
    for (const auto& [label, options] : inner_) {
        for (const service::ShareLink& each : options.share.value_or(own)) {
            if (!std::ranges::binary_search(own, each)) all.emplace_back(label, each);
        }
    }
    return all;
}

std::string SharedSite::json_listing(std::int64_t now) const {
    JsonWriter json;
    json.begin_object();
    json.begin_list("links");
    for (const auto& [label, link] : labeled_links()) {
        json.begin_object();
        json.field("name", link.name);
        json.field("site", label);
        if (link.expires != 0) json.field("ends", rfc3339(link.expires));
        json.field("expired", is_expired_link(link, now));
        json.end_object();
    }
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string SharedSite::listing(std::int64_t now) const {
    TextTable table({"NAME", "SITE", "ENDS"});
    for (const auto& [label, link] : labeled_links()) {
        table.add({link.name, label,
                   link.expires == 0
                       ? "never"
                       : rfc3339(link.expires) + (is_expired_link(link, now) ? " (expired)" : "")});
    }
    if (!table.empty()) return table.text();
    return fmt::format("{0} has no links{1}. To create one, run `scrimplb share {0} NAME`.\n",
                       label_, needs_link(options_) ? ", so nobody can open it" : "");
}

SetRequest SharedSite::adding(const service::ShareLink& link, std::int64_t now) const {
    ListEdit edit{.added = Json::array({share_link_text(link)})};
    const std::vector<service::ShareLink> own = links();
    for (const service::ShareLink& each : own) {
        // A removal would also end a path's own link of that name.
        const auto has_other = [&each](const auto& inner) {
            return has_link_named(inner.second, each.name) &&
                   !std::ranges::binary_search(inner.second.share.value(), each);
        };
        if (own.size() == service::share_links_max && is_expired_link(each, now) &&
            std::ranges::none_of(inner_, has_other))
            edit.removed.push_back(each.name);
    }
    return request_for(std::move(edit));
}

Result<SetRequest> SharedSite::removing(const std::vector<std::string>& names) const {
    for (const std::string& name : names) {
        if (has_link_named(options_, name)) continue;
        const auto path = std::ranges::find_if(
            inner_, [&name](const auto& inner) { return has_link_named(inner.second, name); });
        return fail(fmt::format(
            "{} has no link named '{}'. Nothing was changed. {}", label_, printable(name),
            path == inner_.end()
                ? fmt::format("To list its links, run `scrimplb share {}`", label_)
                : fmt::format("One of its paths does: run `scrimplb unshare {} {}`", path->first,
                              name)));
    }
    return request_for({.removed = names});
}

std::vector<std::string> SharedSite::notes_on_adding(const std::string& name) const {
    namespace key = service::option_key;
    std::vector<std::string> notes;
    if (has_link_named(options_, name))
        notes.push_back(fmt::format("the new link replaces the earlier one of {}", name));
    std::vector<std::string> passed;
    std::vector<std::string> kept;
    for (const std::string_view each : guards_of(options_)) {
        if (each != key::share)
            (each == key::deny || each == key::client_ca ? kept : passed).emplace_back(each);
    }
    for (const auto& [label, options] : inner_) {
        if (!options.share && has_allow_or_login(options) && !has_same_guard(options, options_))
            kept.push_back("the guard of " + label);
    }
    if (!passed.empty()) notes.push_back("the link passes " + shortened_list(passed));
    if (!kept.empty()) notes.push_back("the link does not pass " + shortened_list(kept));
    return notes;
}

std::vector<std::string> SharedSite::notes_on_removing(
    const std::vector<std::string>& names) const {
    const auto is_removed = [&names](const service::ShareLink& each) {
        return std::ranges::any_of(
            names, [&each](const auto& name) { return equal_but_for_case(each.name, name); });
    };
    if (!needs_link(options_) || !std::ranges::all_of(links(), is_removed)) return {};
    return {fmt::format(
        "{0} stays closed without links. To make it public, run `scrimplb unset {0} share`",
        label_)};
}

std::vector<service::ShareLink> SharedSite::links() const {
    return options_.share.value_or(std::vector<service::ShareLink>());
}

SetRequest SharedSite::request_for(ListEdit edit) const {
    return {.site = site_,
            .options = {{std::string(service::option_key::share), true}},
            .edit = std::move(edit)};
}

}  // namespace scrimp::plan
