#include "app/setup/set_setting.h"

#include <algorithm>
#include <array>
#include <cstdio>

#include <fmt/format.h>

#include "admin/views/answers.h"
#include "app/config/keys.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/setup/arguments.h"
#include "app/setup/balancer_queries.h"
#include "app/setup/managed_file.h"
#include "app/setup/systemctl.h"
#include "base/quoting.h"
#include "plan/input/unknown_words.h"
#include "plan/sites/list_edit.h"
#include "problems/catalogue.h"
#include "problems/proxy_kinds.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"
#include "text/json_edit.h"
#include "text/json_fields.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// With these a node that works could still lose its cluster, its state or a guard.
constexpr auto keys_of_setup = std::to_array<std::string_view>(
    {"lb", "bind-address", "advertise-address", "resolver", "resolver-config", "provider",
     "provider-config", "providers", "generator"});
constexpr auto keys_for_an_editor = std::to_array<std::string_view>(
    {"layout", "port", "node-name", "state-dir", "admin-socket", "gossip-config", "gossip-profile",
     "delegate-versions", "generator-target", "activation-socket", "applications",
     "application-config-dir", "admission", "require-permit"});

/// A balancer keeps `notify` in load-balancer-config, where every version reads it, unless its file
/// already has the key at the top level.
NodeSetting placed_in_file(NodeSetting setting, const ManagedFile& file, const Config& config) {
    if (config.load_balancer && setting.path.front() == "notify" &&
        value_at(file.content(), "notify").is_null())
        setting.path.insert(setting.path.begin(), "load-balancer-config");
    return setting;
}

Result<void> check_settable(const NodeSetting& setting, const ManagedFile& file,
                            const Config& config) {
    const auto& [path, spec] = setting;
    const std::string& key = path.back();
    if (path.front() == "load-balancer-config" && !config.load_balancer)
        return fail(key + " is a balancer setting: run this command on a balancer");
    const bool is_of_tunnel = path.size() > 1 && path.front() == "tunnel";
    if (is_of_tunnel && !config.tunnel) return fail("this machine has no tunnel");
    if (std::ranges::count(keys_of_setup, key) > 0 || (is_of_tunnel && key != "mtu"))
        return fail(key + " is changed by a flag of `scrimplb setup`; its --help lists them");
    const bool is_section = path.size() == 1 && spec.type.members != nullptr;
    if (is_section || std::ranges::find_first_of(path, keys_for_an_editor) != path.end()) {
        return fail(key +
                    " cannot be changed with this command, because it affects other machines, "
                    "stored state or access control. Edit it in " +
                    config.path + ". For an option of a site, name the site first");
    }
    // Such a section turns its feature on.
    if (path.size() > 2 && value_at(value_at(file.content(), path[0]), path[1]).is_null()) {
        return fail(key + " belongs to " + path[1] +
                    ", which is disabled. Enable that section first by setting it to an object "
                    "such as '{}'");
    }
    if (!spec.is_live && config.path != packaged::main_file) {
        return fail(key +
                    " needs a restart, and this command can only restart the packaged service. "
                    "Change the setting in " +
                    config.path + ", then restart the node");
    }
    return {};
}

Environment lenient_environment() {
    Environment environment = environment_of_this_host();
    environment.skips_bad_files = true;
    return environment;
}

/// Returns the setting's value in the text of a main file, in its canonical spelling.
Json spelled_setting(const std::string& text, const NodeSetting& setting, const ManagedFile& file) {
    Json value = parse_json(canonical_config(text, file.path(), lenient_environment()).value_or(""))
                     .value_or(Json());
    for (const std::string& key : setting.path) value = Json(value_at(value, key));
    return value;
}

/// The file with the value in its canonical spelling.
Result<std::string> changed_text(const NodeSetting& setting, const Json& value,
                                 const ManagedFile& file, const Config& before) {
    const Result<std::string> typed = with_member(file.text(), setting.path, value);
    if (!typed) return fail(file.path() + " " + typed.error().message);
    const Result<Config> after = parse_config(*typed, file.path(), lenient_environment());
    if (!after) return tl::unexpected(after.error());
    for (const std::string& doubt : unusable_paths(*after)) {
        if (std::ranges::count(unusable_paths(before), doubt) == 0) return fail(doubt);
    }
    const Json spelled = spelled_setting(*typed, setting, file);
    return spelled.is_null() ? typed : with_member(file.text(), setting.path, spelled);
}

Result<Json> edited_setting(const NodeSetting& setting, const TypedEdit& typed,
                            const ManagedFile& file, const Config& config,
                            const CommandOptions& command) {
    const std::string& key = setting.path.back();
    if (!setting.spec.type.is_list)
        return fail(key + " is not a list. Give its new value without --add or --remove");
    const auto list_in = [&](const std::string& text) {
        const Json value = spelled_setting(text, setting, file);
        return value.is_null() || value.is_array() ? value : Json::array({value});
    };
    const auto entries = [&](const std::vector<std::string>& words) -> Result<Json> {
        if (words.empty()) return Json();
        return read_value(setting.spec, words)
            .and_then([&](const Json& value) { return changed_text(setting, value, file, config); })
            .map(list_in);
    };
    const Result<Json> added = entries(typed.added);
    const Result<Json> removed = entries(typed.removed);
    if (!added || !removed) return added ? removed : added;
    Json list = list_in(file.text());
    if (list.is_null() && !setting.spec.default_help.empty()) {
        return fail(
            fmt::format("{} has no list yet, because its default is: {}. Set the whole list", key,
                        setting.spec.default_help));
    }
    if (list.is_null()) list = parse_json(setting.spec.default_json).value_or(Json());
    if (const auto missing = plan::missing_entries(key, list, *removed); !missing.empty())
        command.report("note", key + " does not list " + shortened_list(missing));
    return plan::edited_list("", key, list, {*added, *removed});
}

Result<void> apply_setting(const NodeSetting& setting, const LocalNode& node,
                           const CommandOptions& command) {
    if (setting.spec.is_live) {
        const auto reloaded = node.client.act("/v1/reload", {{"wait", false}});
        return reloaded ? Result<void>() : fail(reloaded.error().message);
    }
    // As in an upgrade: a node that stops in order would take its applications out of service.
    (void)runtime::ask_program(
        {"systemctl", "kill", "--kill-who=main", "--signal=KILL", "scrimplb"});
    return systemctl("restart", "scrimplb").map([&command] {
        command.report("restarted", "the node; the proxy and the applications kept running");
    });
}

Result<void> await_sites(const admin::StatusAnswer& before, const NodeClient& node,
                         const CommandOptions& command) {
    const auto are_up = [&](const admin::StatusAnswer& now) {
        return now.sites.down <= before.sites.down
                   ? Result<void>()
                   : fail("a site is down after the change: " + shortened_list(now.warnings, 1));
    };
    reload_node(node);
    return await_served(node, command, service::scope_of_removal).and_then([&] {
        return command.retry(
            [&] { return node.view<admin::StatusAnswer>("/v1/status").and_then(are_up); });
    });
}

Result<void> predict_setting(const LocalNode& node, const CommandOptions& command) {
    command.report("unchecked", "whether the node, the proxy and the sites work with this setting");
    const auto served =
        ask_if_served(node.client, {.timeout = command.timeout}, service::scope_of_removal);
    if (served) return {};
    // The new setting may be the fix for a proxy that does not work, but it cannot end a pin.
    const ProblemKind* const kind = &problems::kind_with_code(served.error().code);
    if (kind == &problems::config_pinned || kind == &problems::balancer_silent ||
        !node.is_running())
        return fail(served.error().message);
    CommandOptions::warn(served.error().message);
    return {};
}

Result<void> change_setting(const NodeSetting& named, const std::vector<std::string>& words,
                            const TypedEdit& edit, const LocalNode& node,
                            const CommandOptions& command) {
    const ValueType& type = named.spec.type;
    if (words.size() > 1 && !type.is_list && type.kind != ValueKind::Object &&
        type.kind != ValueKind::Command)
        return fail(named.path.back() + " takes one value");
    if (named.path.back() == service::option_key::compression) {
        command.report("note",
                       "this setting compresses the messages between nodes. For a site's "
                       "responses, run `scrimplb set SITE compression on` or `off`");
    }
    const auto lock = node.lock_files(command);
    if (!lock) return tl::unexpected(lock.error());
    const Result<ManagedFile> file = ManagedFile::read(node.config.path);
    if (!file) return tl::unexpected(file.error());
    const NodeSetting setting = placed_in_file(named, *file, node.config);
    const Result<std::string> text =
        check_settable(setting, *file, node.config)
            .and_then([&] {
                if (!edit.empty())
                    return edited_setting(setting, edit, *file, node.config, command);
                return words.empty() ? Result<Json>(Json()) : read_value(setting.spec, words);
            })
            .and_then([&](const Json& value) {
                return changed_text(setting, value, *file, node.config);
            });
    if (!text) return tl::unexpected(text.error());
    if (command.print_only) {
        command.report("would write", file->path());
        std::fputs(text->c_str(), stdout);
        return {};
    }
    if (command.dry_run) {
        command.report(file->has_text(*text) ? "unchanged" : "would write",
                       std::string(trimmed(file->path() + "\n" + file->difference(*text))));
        return predict_setting(node, command);
    }
    const Result<gid_t> group = node.group();
    const auto before =
        group.and_then([&](gid_t) { return node.client.view<admin::StatusAnswer>("/v1/status"); });
    if (!before) return tl::unexpected(before.error());
    const bool changes = !file->has_text(*text);
    if (!changes) command.report("unchanged", file->path());
    if (!changes && node.client.act("/v1/reload", {{"wait", false}}))
        return await_sites(*before, node.client, command);
    if (auto written = changes ? file->amend(*text, *group, command) : Result<void>(); !written)
        return written;
    Result<void> works = apply_setting(setting, node, command).and_then([&] {
        return await_sites(*before, node.client, command);
    });
    if (works || !changes) return works;
    const Result<void> undone =
        file->restore(*text, *group, command)
            .and_then([&] { return apply_setting(setting, node, command); })
            .and_then([&] { return await_sites(*before, node.client, command); });
    if (!undone) CommandOptions::warn(undone.error().message);
    return works;
}

/// A failure is only a warning, because the receiver may be set up later.
void send_test_alert(const LocalNode& node, const CommandOptions& command) {
    const auto sent = node.client.act("/v1/test-alert", Json::object());
    if (sent) return command.report("notify", *sent);
    CommandOptions::warn("the setting is kept, but a test message was not delivered: " +
                         sent.error().message);
}

}  // namespace

std::vector<NodeSetting> all_settings() {
    std::vector<NodeSetting> all;
    for (const KeySpec& key : node_keys()) all.push_back({{std::string(key.name)}, key});
    for (std::size_t i = 0; i < all.size(); ++i) {
        const NodeSetting section = all[i];
        if (section.spec.type.members == nullptr || section.spec.type.is_list) continue;
        for (const KeySpec& key : section.spec.type.members()) {
            all.push_back({section.path, key});
            all.back().path.emplace_back(key.name);
        }
    }
    return all;
}

Result<NodeSetting> find_setting(const std::string& typed) {
    std::string name = lower(trimmed(typed));
    std::ranges::replace(name, '_', '-');
    std::vector<std::string_view> names;
    for (NodeSetting& each : all_settings()) {
        names.push_back(each.spec.name);
        std::string whole;
        for (const std::string& key : each.path) whole.append(".").append(key);
        if (whole.ends_with("." + name)) return std::move(each);
    }
    if (find_site_option(name))
        return fail(in_quotes(typed) + " is an option of a site, so name the site first");
    return fail(in_quotes(typed) + " is not a setting of the node." +
                plan::advice_for_option(name, names) +
                " configuration.md lists the settings, and "
                "`scrimplb set SITE` lists the options of a site");
}

Result<void> set_setting(const NodeSetting& named, const std::vector<std::string>& words,
                         const LocalNode& node, const CommandOptions& command,
                         const TypedEdit& edit) {
    return change_setting(named, words, edit, node, command).map([&] {
        if (named.path.back() == "notify" && !words.empty() && !command.changes_nothing() &&
            !command.skips_target_check) {
            send_test_alert(node, command);
        }
    });
}

}  // namespace scrimp::app
