#include "app/setup/public_dns.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "app/config/fields.h"
#include "app/setup/command_options.h"
#include "app/setup/seed_url.h"
#include "base/lines.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"
#include "seed/setting_rows.h"
#include "text/json_fields.h"

namespace scrimp::app {
namespace {

/// As much as scrimplb-fetch reads.
constexpr std::size_t dns_token_bytes_max = std::size_t{16} * 1024;

Json list_of_parts(std::string_view text) {
    Json list = Json::array();
    while (!text.empty()) list.push_back(trimmed(take_until(text, ',')));
    return list;
}

/// The key that names the file of the provider's secret; null if it has none.
const KeySpec* secret_key_of(const seed::DnsProvider& provider) {
    const auto found = std::ranges::find_if(provider.settings, [](const seed::Setting& row) {
        return row.spec.name.ends_with("-file") && row.spec.name != "ca-file";
    });
    return found == provider.settings.end() ? nullptr : &found->spec;
}

/// The settings without a default that a provider of lexicon has.
Result<Json> lexicon_settings(const std::string& name) {
    const auto said =
        runtime::ask_program({runtime::program_path(std::string(seed::lexicon_program)), name});
    const Json answer = parse_json(said.value_or("")).value_or(Json());
    if (value_at(answer, "settings").is_array()) return answer["settings"];
    std::vector<std::string_view> own;
    for (const seed::DnsProvider& each : seed::dns_providers) own.push_back(each.name);
    const std::string subject = "--public-dns: " + in_quotes(name) + " is not a built-in provider";
    if (const std::string meant = key_suggestion(name, own); !meant.empty())
        return fail(subject + meant);
    return fail(subject + ", and " +
                (answer.contains("error") ? string_at(answer, "error")
                                          : "lexicon does not run: install python3"));
}

/// The text for the file of secrets; empty if nobody answers.
std::string ask_for_token(const Json& public_dns) {
    const std::string name = dns_provider_name(public_dns);
    if (string_at(public_dns, "provider") != "lexicon")
        return ask_person("The API token for " + name + ":", Answer::Hidden).value_or("");
    const Json& given = value_at(value_at(public_dns, "provider-config"), "config");
    std::string lines;
    for (const Json& each : lexicon_settings(name).value_or(Json())) {
        const std::string key = read_text(each).value_or("");
        if (given.contains(key)) continue;
        const auto value =
            ask_person(fmt::format("{} for {} (empty: none):", key, name), Answer::Hidden);
        if (value && !trimmed(*value).empty()) lines += fmt::format("{}={}\n", key, *value);
    }
    return lines;
}

}  // namespace

std::string dns_provider_name(const Json& public_dns) {
    const std::string name = lower(string_at(public_dns, "provider"));
    return name == "lexicon" ? string_at(value_at(public_dns, "provider-config"), "name") : name;
}

Result<Json> public_dns_of_url(const std::string& typed) {
    std::string_view query = trimmed(typed);
    std::string_view names = take_until(query, '?');
    const std::string provider = lower(take_until(names, ':'));
    if (names.starts_with("//")) names.remove_prefix(2);
    const std::string_view zone = take_until(names, '/');
    if (zone.empty()) {
        return fail(
            "--public-dns: write PROVIDER://ZONE/NAME, such as cloudflare://example.com/lb");
    }
    Json dns = {{"provider", provider}, {"zone", zone}};
    const bool is_of_lexicon = seed::find_dns_provider(provider) == nullptr;
    if (is_of_lexicon) {
        if (auto known = lexicon_settings(provider); !known) return known;
        dns.update({{"provider", "lexicon"}, {"provider-config", {{"name", provider}}}});
    }
    if (!names.empty()) dns["names"] = list_of_parts(trimmed(names, "/"));
    const Result<Json> settings = settings_of_query(query);
    if (!settings) return fail("--public-dns: " + settings.error().message);
    for (const auto& [key, value] : settings->items()) {
        if (key == "address") {
            dns[key] = list_of_parts(value.get<std::string>());
        } else if (key == "ttl") {
            dns[key] = value;
        } else {
            Json& config = dns["provider-config"];
            (is_of_lexicon && key != "token-file" ? config["config"] : config)[key] = value;
        }
    }
    return dns;
}

Result<std::string> take_dns_token(Json& public_dns, const std::string& token_file,
                                   bool has_token_already) {
    const auto* const provider = seed::find_dns_provider(lower(string_at(public_dns, "provider")));
    if (provider == nullptr) return "";  // The reader of the configuration refuses it.
    const KeySpec* const key = secret_key_of(*provider);
    const std::string name = dns_provider_name(public_dns);
    std::string token;
    if (!token_file.empty()) {
        if (key == nullptr)
            return fail("--dns-token-file: the provider " + name + " does not use a token file");
        const auto text = runtime::read_edited_file(token_file, dns_token_bytes_max);
        if (!text) return fail("--dns-token-file: " + text.error().message);
        token = text->value_or("");
        if (trimmed(token).empty()) {
            return fail("--dns-token-file: " + token_file + (*text ? " is empty" : " is missing"));
        }
    } else if (key == nullptr || !key->is_required ||
               !value_at(value_at(public_dns, "provider-config"), key->name).is_null()) {
        return "";
    } else if (!has_token_already) {
        // A TSIG key has several lines.
        if (key->name == "token-file") token = ask_for_token(public_dns);
        if (trimmed(token).empty()) {
            return fail("the provider " + name + " needs its secret: add --dns-token-file FILE");
        }
    }
    public_dns.merge_patch({{"provider-config", {{key->name, dns_token_path}}}});
    return token;
}

}  // namespace scrimp::app
