#include "helpers/records/records.h"

#include <algorithm>
#include <array>
#include <thread>

#include "base/ascii.h"
#include "base/backoff.h"
#include "base/host_name.h"
#include "base/quoting.h"
#include "base/random.h"
#include "runtime/loop/kernel_random.h"
#include "seed/helper_protocol.h"
#include "seed/setting_rows.h"

namespace scrimp::helpers {
namespace {

using service::RecordChange;
using service::RecordsFate;
using service::RecordValues;

/// Each lost race is a write of another balancer that succeeded.
constexpr int record_writes_max = 10;
/// A write after which the set is the same was no race, unless it was changed and changed back.
constexpr int idle_writes_max = 3;
/// One string of a TXT record. Longer values of others are cut in what is reported.
constexpr std::size_t record_text_bytes_max = 255;

constexpr auto record_stores = std::to_array<std::pair<std::string_view, OpenStore*>>({
    {"cloudflare", open_cloudflare},
    {"exec", open_exec_records},
    {"hetzner", open_hetzner},
    {"lexicon", open_lexicon},
    {"rfc2136", open_rfc2136},
    {"route53", open_route53},
});

Result<void> check_set(const service::DnsZone& zone, const std::string& name,
                       const std::string& type, const RecordValues& added) {
    if (!is_host_name(name) || !service::is_in_zone(name, zone)) {
        return fail(in_quotes(name) + " is not a name in the zone " + in_quotes(zone.name));
    }
    if (type != "A" && type != "AAAA" && type != "TXT") {
        return fail(in_quotes(type) + " is none of A, AAAA and TXT");
    }
    for (const std::string& value : added) {
        const auto address = parse_ip(value);
        const bool fits = type == "TXT" ? !value.empty() && value.size() <= record_text_bytes_max &&
                                              ascii::is_printable(value)
                                        : address && address->is_ipv4() == (type == "A") &&
                                              address->ip_text() == value;
        if (!fits) return fail(in_quotes(value) + " cannot be a value of type " + type);
    }
    return {};
}

Result<FoundSet> read_set(RecordStore& store, const std::string& name, const std::string& type) {
    auto found = store.read(name, type);
    if (!found) return found;
    if (found->records.size() > set_records_max) {
        return fail(name + " has more than " + std::to_string(set_records_max) + " " + type +
                    " records; remove some");
    }
    if (found->records.empty()) found->ttl = 0;
    for (Record& record : found->records) {
        record.value = printable_message(record.value, record_text_bytes_max);
    }
    return found;
}

RecordValues values_of(const FoundSet& set) {
    RecordValues values;
    for (const Record& record : set.records) values.insert(record.value);
    return values;
}

SetEdit edit_of(const RecordChange& change, const FoundSet& found) {
    SetEdit edit{.name = change.name,
                 .type = change.type,
                 .ttl = found.records.empty() ? change.ttl : found.ttl,
                 .is_conditional = !change.expected.empty()};
    std::ranges::set_difference(change.add, values_of(found), std::back_inserter(edit.added));
    for (const Record& record : found.records) {
        const bool goes =
            change.remove.contains(record.value) && !change.add.contains(record.value);
        (goes ? edit.removed : edit.kept).push_back(record);
    }
    return edit;
}

Result<RecordsFate> write_unread(RecordStore& store, const RecordChange& change) {
    FoundSet assumed{.ttl = change.ttl};
    for (const std::string& value : change.remove) assumed.records.push_back({value, value});
    return store.write(edit_of(change, assumed)).map([](const auto&) { return RecordsFate::Done; });
}

/// Done only when a read shows the change: a server may answer with success and do nothing.
Result<RecordsFate> make_change(RecordStore& store, const ZoneAccess& access,
                                const RecordChange& change, service::RecordsResult& result) {
    const bool needs_read =
        !store.may_lack_read() || !change.name.starts_with(service::challenge_label);
    std::optional<RecordValues> before;
    std::string objection;
    for (int writes = 0, idle_writes = 0;; ++writes) {
        const auto found = read_set(store, change.name, change.type);
        result.is_unread = !found && !needs_read && writes == 0;
        if (result.is_unread) return write_unread(store, change);
        if (!found) return tl::unexpected(found.error());
        const RecordValues values = values_of(*found);
        const SetEdit edit = edit_of(change, *found);
        const bool is_made = edit.added.empty() && edit.removed.empty();
        if (is_made && writes > 0 && objection.empty()) return RecordsFate::Done;
        if (edit.is_conditional && values != change.expected) return RecordsFate::Outdated;
        if (is_made) return RecordsFate::Done;
        if (values == before) ++idle_writes;
        if (idle_writes == idle_writes_max || writes == record_writes_max) {
            if (!objection.empty()) return fail(objection);
            return fail("the provider accepted a change of " + change.name + " " + change.type +
                        " but does not show it; check whether another program writes that name");
        }
        before = values;
        const auto written = store.write(edit);
        if (!written) return tl::unexpected(written.error());
        objection = *written;
        if (!objection.empty() || writes > 0) access.pause(writes);
    }
}

Result<std::unique_ptr<RecordStore>> open_store(const seed::DnsProvider& provider,
                                                ZoneAccess& access) {
    const auto row = std::ranges::find(record_stores, provider.name,
                                       &decltype(record_stores)::value_type::first);
    return row->second(access);
}

Result<void> serve_zone(const service::RecordsRequest& request, const seed::DnsProvider& provider,
                        ZoneAccess& access, service::RecordsResult& result) {
    const auto store = open_store(provider, access);
    if (!store) return tl::unexpected(store.error());
    result.has_condition = (*store)->has_condition();
    for (RecordChange change : request.changes) {
        change.ttl = std::max(change.ttl, provider.ttl_min);
        const auto fate =
            check_set(request.zone, change.name, change.type, change.add).and_then([&] {
                return make_change(**store, access, change, result);
            });
        if (!fate) return tl::unexpected(fate.error());
        result.fate = *fate;
        result.change = access.change;
        if (*fate != RecordsFate::Done) break;
    }
    for (const service::RecordSet& set : request.reads) {
        const auto found = check_set(request.zone, set.name, set.type, {}).and_then([&] {
            return read_set(**store, set.name, set.type);
        });
        if (!found) return tl::unexpected(found.error());
        result.sets.push_back({set.name, set.type, values_of(*found), found->ttl});
    }
    return {};
}

}  // namespace

void ZoneAccess::pause(int attempt) const {
    using namespace std::chrono_literals;
    const Duration longest = Backoff{100ms, 2s}.doubled(attempt);
    Random random(runtime::kernel_seed());
    std::this_thread::sleep_for(std::min(longest / 2 + random.below(longest / 2), remaining()));
}

std::string zone_file_text(std::string_view type, std::string_view value) {
    if (type != "TXT") return std::string(value);
    std::string text = "\"";
    for (const char c : value) text.append(c == '"' || c == '\\' ? "\\" : "").push_back(c);
    return text + "\"";
}

std::string record_value(std::string_view type, std::string_view text) {
    if (type != "TXT") {
        return parse_ip(trimmed(text)).map(&Endpoint::ip_text).value_or(std::string(text));
    }
    if (!text.starts_with('"')) return std::string(text);
    std::string value;
    bool is_quoted = false;
    for (std::size_t i = 0; i < text.size(); ++i) {
        if (text[i] == '"') {
            is_quoted = !is_quoted;
        } else if (is_quoted) {
            // A byte by its number stays as it is: providers differ in the base, and we write none.
            const std::string_view escape = text.substr(i, 2);
            if (escape == R"(\")" || escape == R"(\\)") ++i;
            value += text[i];
        }
    }
    return value;
}

service::RecordsResult change_records(const service::RecordsRequest& request) {
    const seed::DnsProvider* const provider = seed::find_dns_provider(request.zone.provider);
    if (provider == nullptr) {
        return {.fate = RecordsFate::Failed,
                .reason = "this helper has no DNS provider " + in_quotes(request.zone.provider) +
                          "; it and the daemon are probably of different versions: reinstall both"};
    }
    const auto settings = Settings::read(request.zone.config, provider->settings);
    if (!settings) return {.fate = RecordsFate::Failed, .reason = settings.error().message};
    // The rest of the time is for reporting the outcome.
    const std::chrono::seconds budget{service::records_seconds_max - 2};
    ZoneAccess access{request.zone.name, *settings, std::chrono::steady_clock::now() + budget};
    service::RecordsResult result;
    const auto served = serve_zone(request, *provider, access, result);
    if (served) return result;
    return {.fate = RecordsFate::Failed,
            .reason = printable_message(served.error().message, seed::helper_error_chars_max),
            .retry_seconds = access.retry_seconds,
            .has_condition = result.has_condition};
}

std::optional<bool> is_change_served(const service::DnsZone& zone, const std::string& change) {
    const seed::DnsProvider* const provider = seed::find_dns_provider(zone.provider);
    if (change.empty() || provider == nullptr) return std::nullopt;
    const auto settings = Settings::read(zone.config, provider->settings);
    if (!settings) return std::nullopt;
    ZoneAccess access{zone.name, *settings,
                      std::chrono::steady_clock::now() + std::chrono::seconds{30}};
    const auto store = open_store(*provider, access);
    return store ? (*store)->is_served(change) : std::nullopt;
}

Result<std::string> serve_records(std::string_view request) {
    return service::parse_records_request(request).map([](const service::RecordsRequest& parsed) {
        return service::encode_records(change_records(parsed));
    });
}

}  // namespace scrimp::helpers
