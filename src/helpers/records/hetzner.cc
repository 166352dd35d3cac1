// The DNS provider `hetzner`, by the Hetzner Cloud API. A write starts an action, which is awaited.
#include "helpers/records/records.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::helpers {
namespace {

void read_hetzner_refusal(ApiAnswer& answer) {
    const Json object = parse_json(answer.body).value_or(Json());
    answer.code = string_at(value_at(object, "error"), "code");
    answer.words = string_at(value_at(object, "error"), "message");
    if (answer.code == "locked" || answer.code == "conflict") answer.is_busy = true;
}

class Hetzner final : public RecordStore {
  public:
    explicit Hetzner(ZoneAccess& access)
        : access_(access),
          api_(access, "Hetzner", "https://api.hetzner.cloud", "/v1", read_hetzner_refusal) {}

    /// Later, 404 can thus only mean that a set is empty.
    Result<void> find_zone() {
        if (const auto token = api_.use_token(); !token) return token;
        const auto answer = api_.send("/zones/" + access_.zone);
        if (answer && answer->status == status::not_found) {
            return fail("the Hetzner project of this token has no zone " + access_.zone +
                        "; check 'zone', or take a token of the zone's project");
        }
        const auto object = api_.object_in(answer);
        if (!object) return tl::unexpected(object.error());
        const Json& zone = value_at(*object, "zone");
        if (string_at(zone, "mode") == "secondary") {
            return fail("Hetzner is only a secondary name server for the zone " + access_.zone +
                        "; name the provider of its primary server");
        }
        zone_ttl_ = count_at(zone, "ttl");
        return {};
    }

    Result<FoundSet> read(const std::string& name, const std::string& type) override {
        has_zone_ttl_ = false;
        const auto answer = api_.send(path_of(name, type));
        if (answer && answer->code == "not_found") return FoundSet{};
        const auto object = api_.object_in(answer);
        if (!object) return tl::unexpected(object.error());
        const Json& rrset = value_at(*object, "rrset");
        if (!rrset.is_object()) return fail("Hetzner sent no records");
        has_zone_ttl_ = value_at(rrset, "ttl").is_null();
        FoundSet set{
            .ttl = static_cast<std::uint32_t>(has_zone_ttl_ ? zone_ttl_ : count_at(rrset, "ttl"))};
        for (const Json& each : list_at(rrset, "records")) {
            set.records.push_back({record_value(type, string_at(each, "value")), each});
        }
        return set;
    }

    Result<std::string> write(const SetEdit& edit) override {
        Json added = Json::array();
        for (const std::string& value : edit.added) {
            added.push_back({{"value", zone_file_text(edit.type, value)}});
        }
        // There is no condition, but of two whole sets one stays. Texts are never written whole:
        // that would lose a value which another balancer adds meanwhile.
        if (edit.is_conditional && edit.type != "TXT" && !edit.removed.empty() &&
            !(edit.kept.empty() && added.empty())) {
            for (const Record& record : edit.kept) added.push_back(record.native);
            return act(edit, "set_records", {{"records", added}});
        }
        if (!added.empty()) {
            Json body = {{"records", added}};
            if (!has_zone_ttl_) body["ttl"] = edit.ttl;
            auto done = act(edit, "add_records", body);
            if (done != "" || edit.removed.empty()) return done;
        }
        Json removed = Json::array();
        for (const Record& record : edit.removed) removed.push_back(record.native);
        return act(edit, "remove_records", {{"records", removed}});
    }

    [[nodiscard]] bool has_condition() const override { return true; }

  private:
    [[nodiscard]] std::string path_of(const std::string& name, const std::string& type) const {
        const std::string& zone = access_.zone;
        return "/zones/" + zone + "/rrsets/" +
               (name == zone ? "@" : name.substr(0, name.size() - zone.size() - 1)) + "/" + type;
    }

    Result<std::string> act(const SetEdit& edit, const std::string& action, const Json& body) {
        const auto answer =
            api_.send(path_of(edit.name, edit.type) + "/actions/" + action, json_text(body));
        // The set is gone, or has come with another TTL or with the value.
        if (answer && (answer->code == "not_found" || answer->code == "invalid_input" ||
                       answer->code == "uniqueness_error")) {
            return api_.refusal(*answer);
        }
        auto object = api_.object_in(answer);
        for (int polls = 0; object; ++polls) {  // Until the client's time is up.
            const Json& state = value_at(*object, "action");
            if (string_at(state, "status") == "success") return "";
            if (string_at(state, "status") != "running") {
                return api_.refusal({.status = answer->status,
                                     .code = string_at(value_at(state, "error"), "code"),
                                     .words = string_at(value_at(state, "error"), "message")});
            }
            access_.pause(polls);
            object = api_.object_in(api_.send("/actions/" + std::to_string(count_at(state, "id"))));
        }
        return tl::unexpected(object.error());
    }

    ZoneAccess& access_;
    ProviderApi api_;
    std::int64_t zone_ttl_ = 0;
    bool has_zone_ttl_ = false;  ///< The set that was read last has no TTL of its own.
};

}  // namespace

Result<std::unique_ptr<RecordStore>> open_hetzner(ZoneAccess& access) {
    auto store = std::make_unique<Hetzner>(access);
    if (const auto found = store->find_zone(); !found) return tl::unexpected(found.error());
    return store;
}

}  // namespace scrimp::helpers
