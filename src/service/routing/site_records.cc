#include "service/routing/site_records.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "service/application/access_control.h"
#include "service/application/conditions.h"
#include "service/application/metadata.h"
#include "service/routing/places.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

constexpr std::array dependent_lists{
    std::pair("dependents", &RuleRecord::dependents),
    std::pair("dependents-around", &RuleRecord::dependents_around)};

/// JSON cannot hold every name that gossip can.
std::string stored_name(const std::string& member) {
    return printable_message(member);
}

Json record_json(const SiteRecord& site) {
    Json entry = application_json(site.application);
    entry["version"] = site.version;
    entry["since"] = site.since;
    if (site.has_ended) entry["ended"] = true;
    if (site.maintenance) entry["maintenance"] = *site.maintenance;
    for (const std::string& member : site.members) entry["members"].push_back(stored_name(member));
    return entry;
}

Json record_json(const RuleRecord& rule) {
    Json entry = application_json(rule.application);
    entry["key"] = rule.key;
    entry["version"] = rule.version;
    if (rule.is_withdrawn) entry["withdrawn"] = true;
    for (const auto& [member, holder] : rule.holders) {
        entry["holders"].push_back(holder.digest + " " + stored_name(member));
    }
    for (const auto& [key, members] : dependent_lists) {
        for (const std::string& member : rule.*members) entry[key].push_back(stored_name(member));
    }
    return entry;
}

bool is_single_site(const Result<Application>& application) {
    return application && application->domains.size() == 1 && paths_of(*application).size() == 1;
}

std::optional<SiteRecord> read_site(const Json& entry, Result<Application> application) {
    if (!is_single_site(application)) return std::nullopt;
    SiteRecord site{.application = *std::move(application),
                    .version = count_at(entry, "version"),
                    .since = count_at(entry, "since"),
                    .has_ended = flag_at(entry, "ended"),
                    .members = texts_at(entry, "members", former_members_max)};
    if (entry.contains("maintenance")) {
        site.maintenance = plain_text_at(entry, "maintenance").substr(0, reason_bytes_max);
    }
    return site;
}

std::optional<RuleRecord> read_rule(const Json& entry, Result<Application> application) {
    if (!is_single_site(application)) return std::nullopt;
    RuleRecord rule{.application = *std::move(application),
                    .key = plain_text_at(entry, "key"),
                    .version = count_at(entry, "version"),
                    .is_withdrawn = flag_at(entry, "withdrawn")};
    for (const std::string& holder : texts_at(entry, "holders", remembered_sites_max)) {
        const std::size_t space = holder.find(' ');
        if (space == std::string::npos) continue;
        rule.holders[holder.substr(space + 1)].digest = holder.substr(0, space);
    }
    for (const auto& [key, members] : dependent_lists) {
        const std::vector<std::string> names = texts_at(entry, key, former_members_max);
        rule.*members = {names.begin(), names.end()};
    }
    return rule;
}

/// Whether the record has the rule of its key, and nothing else.
bool is_consistent(const RuleRecord& rule) {
    const Application& application = rule.application;
    if (rule.key == unreadable_rule ||
        rule.key == std::string(named_rule_prefix) + application.name.folded()) {
        return *application.options == Options{.paths = application.options->paths};
    }
    Options options = *application.options;
    // The other rule has its own record.
    if (options.satisfy == Satisfy::Any) options.satisfy.reset();
    Application alone = application;
    alone.options = SharedOptions(std::move(options));
    const std::vector<RuleRecord> rules = rules_of(alone, false);
    return !rules.empty() && rules.front().key == rule.key &&
           rules.front().application.options == alone.options;
}

}  // namespace

Json application_json(const Application& application) {
    return parse_json(render_list({application}))->front();
}

void write_site_records(Json& object, const SiteRecords& records) {
    std::size_t bytes = 0;
    const auto add = [&](const char* key, const auto& record) {
        if (bytes > site_records_bytes_max) return;
        Json entry = record_json(record);
        bytes += json_text(entry).size();
        object[key].push_back(std::move(entry));
    };
    for (const RuleRecord& rule : records.rules) add("rules", rule);
    for (const SiteRecord& site : records.sites) add("sites", site);
}

SiteRecords read_site_records(const Json& object) {
    SiteRecords records;
    for (const Json& entry : list_at(object, "sites")) {
        if (auto site = read_site(entry, parse_application(entry)))
            records.sites.push_back(*std::move(site));
    }
    for (const Json& entry : list_at(object, "rules")) {
        auto rule = read_rule(entry, parse_application(entry));
        if (rule && is_consistent(*rule)) records.rules.push_back(*std::move(rule));
    }
    return records;
}

SiteRecords read_stored_site_records(const Json& object, std::size_t& unreadable) {
    SiteRecords records;
    for (const char* const key : {"sites", "rules"}) {
        if (object.contains(key) && !object[key].is_array()) ++unreadable;
    }
    for (const Json& entry : list_at(object, "sites")) {
        auto site = read_site(entry, parse_application(entry));
        if (!site) {
            ++unreadable;
            site = read_site(entry, parse_place(entry).map(place_of));
        }
        if (site) records.sites.push_back(*std::move(site));
    }
    for (const Json& entry : list_at(object, "rules")) {
        auto rule = read_rule(entry, parse_application(entry));
        if (!rule || !is_consistent(*rule)) {
            ++unreadable;
            rule = read_rule(entry, parse_place(entry).map(place_of));
            if (!rule || rule->is_withdrawn) continue;
            rule->key = unreadable_rule;
            rule->version = 0;
        }
        records.rules.push_back(*std::move(rule));
    }
    return records;
}

}  // namespace scrimp::service
