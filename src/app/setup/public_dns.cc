#include "app/setup/public_dns.h"

#include <algorithm>

#include "app/setup/manner.h"
#include "app/setup/seed_url.h"
#include "base/lines.h"
#include "base/strings.h"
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

}  // namespace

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
    if (!names.empty()) dns["names"] = list_of_parts(trimmed(names, "/"));
    const Json settings = settings_of_query(query);
    for (const auto& [key, value] : settings.items()) {
        if (key == "address") {
            dns[key] = list_of_parts(value.get<std::string>());
        } else {
            (key == "ttl" ? dns : dns["provider-config"])[key] = value;
        }
    }
    return dns;
}

Result<std::string> take_dns_token(Json& public_dns, const std::string& token_file,
                                   bool has_token_already) {
    const auto* const provider = seed::find_dns_provider(lower(string_at(public_dns, "provider")));
    if (provider == nullptr) return "";  // The reader of the configuration refuses it.
    const KeySpec* const key = secret_key_of(*provider);
    const std::string name(provider->name);
    std::string token;
    if (!token_file.empty()) {
        if (key == nullptr) return fail("--dns-token-file: the provider " + name + " reads none");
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
        if (key->name == "token-file") {
            token = ask_person("The API token for " + name + ":", Answer::Hidden).value_or("");
        }
        if (trimmed(token).empty()) {
            return fail("the provider " + name + " needs its secret: add --dns-token-file FILE");
        }
    }
    public_dns.merge_patch({{"provider-config", {{key->name, dns_token_path}}}});
    return token;
}

}  // namespace scrimp::app
