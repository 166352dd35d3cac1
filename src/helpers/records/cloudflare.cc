// The DNS provider `cloudflare`, by its API v4. Each value is a record with an id of its own.
#include <algorithm>

#include "helpers/records/records.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/url.h"

namespace scrimp::helpers {
namespace {

constexpr std::size_t cloudflare_page_records = 100;
/// Each balancer that writes at the same moment may cause one.
constexpr int cloudflare_rereads_max = 10;
/// A TTL of 1 means "automatic", which is five minutes.
constexpr std::int64_t cloudflare_automatic_ttl = 300;

void read_cloudflare_refusal(ApiAnswer& answer) {
    const Json object = parse_json(answer.body).value_or(Json());
    const auto errors = list_at(object, "errors");
    if (errors.empty()) return;
    answer.code = std::to_string(count_at(errors.front(), "code"));
    answer.words = string_at(errors.front(), "message");
}

class Cloudflare final : public RecordStore {
  public:
    explicit Cloudflare(ZoneAccess& access)
        : api_(access, "Cloudflare", "https://api.cloudflare.com", "/client/v4/zones",
               read_cloudflare_refusal) {}

    Result<void> find_zone(const ZoneAccess& access) {
        if (const auto token = api_.use_token(); !token) return token;
        std::string id = access.settings.text("zone-id");
        if (id.empty()) {
            const auto zones = api_.object_in(api_.send("?name=" + access.zone));
            if (!zones) return tl::unexpected(zones.error());
            const auto listed = list_at(*zones, "result");
            if (listed.size() != 1) {
                return fail("this Cloudflare token has access to " + std::to_string(listed.size()) +
                            " zones named " + access.zone +
                            "; check 'zone' and the token's rights, or set 'zone-id'");
            }
            id = string_at(listed.front(), "id");
        }
        path_ = "/" + percent_encoded(id) + "/dns_records";
        return {};
    }

    Result<FoundSet> read(const std::string& name, const std::string& type) override {
        const std::string query = path_ + "?type=" + type + "&name.exact=" + name +
                                  "&per_page=" + std::to_string(cloudflare_page_records) + "&page=";
        FoundSet set;
        std::int64_t page = 0;
        std::int64_t total = 0;
        int rereads = 0;
        while (set.records.size() <= set_records_max) {
            const auto object = api_.object_in(api_.send(query + std::to_string(++page)));
            if (!object) return tl::unexpected(object.error());
            if (!value_at(*object, "result").is_array()) return fail("Cloudflare sent no records");
            const Json& info = value_at(*object, "result_info");
            if (page == 1) total = count_at(info, "total_count");
            // A removal moves a record to a page that has been read.
            if (count_at(info, "total_count") != total) {
                if (++rereads > cloudflare_rereads_max)
                    return fail(name + " keeps changing; check whether another program writes it");
                set = {};
                page = 0;
                continue;
            }
            for (const Json& each : list_at(*object, "result")) {
                if (string_at(each, "name") != name || string_at(each, "type") != type) continue;
                set.records.push_back({record_value(type, string_at(each, "content")), each});
                const std::int64_t ttl = count_at(each, "ttl");
                set.ttl = static_cast<std::uint32_t>(ttl == 1 ? cloudflare_automatic_ttl : ttl);
            }
            if (page >= count_at(info, "total_pages")) break;
        }
        return set;
    }

    /// One batch, which is made whole or not at all.
    Result<std::string> write(const SetEdit& edit) override {
        Json batch = Json::object();
        Json model = {{"name", edit.name}, {"type", edit.type}, {"ttl", edit.ttl}};
        for (const auto* records : {&edit.removed, &edit.kept}) {
            for (const Record& record : *records) {
                if (value_at(model, "proxied") == true) break;
                model["ttl"] = count_at(record.native, "ttl");
                if (flag_at(record.native, "proxied")) model["proxied"] = true;
            }
        }
        for (const Record& record : edit.removed) {
            batch["deletes"].push_back({{"id", string_at(record.native, "id")}});
        }
        // A patch that changes nothing fails the batch if its record is gone.
        for (const Record& record : edit.is_conditional ? edit.kept : std::vector<Record>()) {
            batch["patches"].push_back(
                {{"id", string_at(record.native, "id")}, {"ttl", count_at(record.native, "ttl")}});
        }
        for (const std::string& value : edit.added) {
            model["content"] = zone_file_text(edit.type, value);
            batch["posts"].push_back(model);
        }
        const auto answer = api_.send(path_ + "/batch", json_text(batch));
        // A record is gone, or is there already.
        if (answer &&
            (answer->code == "81044" || answer->code == "81057" || answer->code == "81058")) {
            return api_.refusal(*answer);
        }
        return api_.object_in(answer).map([](const Json&) { return std::string(); });
    }

    /// Cloudflare does not promise that two batches at once see each other.
    [[nodiscard]] bool has_condition() const override { return false; }

  private:
    ProviderApi api_;
    std::string path_;
};

}  // namespace

Result<std::unique_ptr<RecordStore>> open_cloudflare(ZoneAccess& access) {
    auto store = std::make_unique<Cloudflare>(access);
    if (const auto found = store->find_zone(access); !found) return tl::unexpected(found.error());
    return store;
}

}  // namespace scrimp::helpers
