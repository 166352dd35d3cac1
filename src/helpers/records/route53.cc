// The DNS provider `route53`. A write deletes the set as it was read and creates the new one, in
// one batch, which Route 53 refuses if the set has changed.
#include <cstdlib>

#include <fmt/format.h>

#include "base/strings.h"
#include "helpers/records/records.h"
#include "helpers/s3_answer.h"
#include "text/url.h"

namespace scrimp::helpers {
namespace {

void read_route53_refusal(ApiAnswer& answer) {
    for (const XmlLeaf& leaf : parse_xml(answer.body).value_or(std::vector<XmlLeaf>())) {
        if (leaf.path.starts_with("InvalidChangeBatch/")) answer.code = "InvalidChangeBatch";
        if (leaf.path.ends_with("/Code")) answer.code = leaf.text;
        // The lines after the first repeat the signed request.
        if (leaf.path.ends_with("/Message"))
            answer.words = leaf.text.substr(0, leaf.text.find('\n'));
    }
    if (answer.code == "Throttling" || answer.code == "PriorRequestNotComplete") {
        answer.is_busy = true;
    }
}

/// One `Change`; empty for a set without values.
std::string route53_change(std::string_view action, const SetEdit& edit,
                           const std::vector<std::string>& texts) {
    if (texts.empty()) return "";
    std::string records;
    for (const std::string& text : texts) {
        records += "<ResourceRecord><Value>";
        for (const char c : text) {
            records += c == '&'   ? "&amp;"
                       : c == '<' ? "&lt;"
                       : c == '>' ? "&gt;"
                                  : std::string(1, c);
        }
        records += "</Value></ResourceRecord>";
    }
    return fmt::format(
        "<Change><Action>{}</Action><ResourceRecordSet><Name>{}.</Name><Type>{}</Type><TTL>{}</TTL>"
        "<ResourceRecords>{}</ResourceRecords></ResourceRecordSet></Change>",
        action, edit.name, edit.type, edit.ttl, records);
}

class Route53 final : public RecordStore {
  public:
    explicit Route53(ZoneAccess& access)
        : access_(access),
          api_(access, "Route 53", "https://route53.amazonaws.com", "/2013-04-01",
               read_route53_refusal) {
        // Only this name has IPv6 addresses. It is tried second, because existing firewall rules
        // and VPC endpoints may cover only the other name.
        api_.set_fallback_endpoint("https://route53.global.api.aws");
    }

    Result<void> find_zone() {
        if (const auto signs = api_.use_aws_credentials("route53"); !signs) return signs;
        std::string id = access_.settings.text("zone-id");
        if (id.empty()) {
            const auto found = public_zone_id(access_.zone);
            if (!found) return tl::unexpected(found.error());
            id = *found;
        }
        // It may begin with "/hostedzone/".
        path_ = "/hostedzone/" + percent_encoded(id.substr(id.rfind('/') + 1)) + "/rrset";
        return {};
    }

    Result<FoundSet> read(const std::string& name, const std::string& type) override {
        const auto leaves = list(path_ + "?name=" + name + ".&type=" + type + "&maxitems=1",
                                 "ListResourceRecordSetsResponse/");
        if (!leaves) return tl::unexpected(leaves.error());
        // The query only says where the list starts.
        const std::string in_set = "ResourceRecordSets/ResourceRecordSet/";
        FoundSet set;
        listed_.clear();
        if (lower(find_text(*leaves, in_set + "Name")) != name + "." ||
            find_text(*leaves, in_set + "Type") != type) {
            return set;
        }
        if (find_text(*leaves, in_set + "TTL").empty() ||
            !find_text(*leaves, in_set + "SetIdentifier").empty()) {
            return fail(name + " is an alias or has a routing policy at Route 53; remove that " +
                        type + " record, or choose another name");
        }
        const std::string ttl(find_text(*leaves, in_set + "TTL"));
        set.ttl = static_cast<std::uint32_t>(std::strtoul(ttl.c_str(), nullptr, 10));
        for (const XmlLeaf& leaf : *leaves) {
            if (!leaf.path.ends_with("/ResourceRecord/Value")) continue;
            set.records.push_back({record_value(type, leaf.text), leaf.text});
            listed_.push_back(leaf.text);
        }
        return set;
    }

    Result<std::string> write(const SetEdit& edit) override {
        std::vector<std::string> after;
        after.reserve(edit.kept.size() + edit.added.size());
        for (const Record& record : edit.kept) after.push_back(record.native.get<std::string>());
        for (const std::string& value : edit.added)
            after.push_back(zone_file_text(edit.type, value));
        const auto answer = api_.send(
            path_,
            R"(<ChangeResourceRecordSetsRequest xmlns="https://route53.amazonaws.com/doc/2013-04-01/">)"
            "<ChangeBatch><Changes>" +
                route53_change("DELETE", edit, listed_) + route53_change("CREATE", edit, after) +
                "</Changes></ChangeBatch></ChangeResourceRecordSetsRequest>");
        if (!answer) return tl::unexpected(answer.error());
        if (status::is_success(answer->status)) {
            const auto leaves = parse_xml(answer->body).value_or(std::vector<XmlLeaf>());
            const std::string id(
                find_text(leaves, "ChangeResourceRecordSetsResponse/ChangeInfo/Id"));
            access_.change = id.substr(id.rfind('/') + 1);  // It begins with "/change/".
            return "";
        }
        if (answer->code == "InvalidChangeBatch") return api_.refusal(*answer);
        return fail(api_.refusal(*answer));
    }

    [[nodiscard]] bool has_condition() const override { return true; }

    /// A role may lack the right for this.
    std::optional<bool> is_served(const std::string& change) override {
        const auto leaves = list("/change/" + percent_encoded(change), "GetChangeResponse/");
        if (!leaves) return std::nullopt;
        return find_text(*leaves, "ChangeInfo/Status") == "INSYNC";
    }

  private:
    /// The leaves of the answer, with their paths below `root`.
    Result<std::vector<XmlLeaf>> list(const std::string& path, std::string_view root) {
        const auto answer = api_.send(path);
        if (!answer) return tl::unexpected(answer.error());
        if (!status::is_success(answer->status)) return fail(api_.refusal(*answer));
        auto leaves = parse_xml(answer->body);
        if (!leaves || leaves->empty() || !leaves->front().path.starts_with(root)) {
            return fail("Route 53 sent a list that cannot be read; check 'endpoint'");
        }
        for (XmlLeaf& leaf : *leaves) leaf.path.erase(0, root.size());
        return leaves;
    }

    /// The list starts at the name, so zones of that name are on its first page.
    Result<std::string> public_zone_id(const std::string& zone) {
        const auto leaves =
            list("/hostedzonesbyname?dnsname=" + zone + ".", "ListHostedZonesByNameResponse/");
        if (!leaves) return tl::unexpected(leaves.error());
        std::vector<std::string> ids;
        std::string id;
        for (const auto& [path, text] : *leaves) {
            if (path == "HostedZones/HostedZone/Id") id = text;
            if (path == "HostedZones/HostedZone/Name" && text == zone + ".") ids.push_back(id);
            if (path.ends_with("/PrivateZone") && text == "true") std::erase(ids, id);
        }
        if (ids.size() == 1) return ids.front();
        return fail("this AWS account has " + std::to_string(ids.size()) + " public zones named " +
                    zone + "; check 'zone', or set 'zone-id'");
    }

    ZoneAccess& access_;
    ProviderApi api_;
    std::string path_;
    std::vector<std::string> listed_;  ///< Of the last read. A DELETE must keep their order.
};

}  // namespace

Result<std::unique_ptr<RecordStore>> open_route53(ZoneAccess& access) {
    auto store = std::make_unique<Route53>(access);
    if (const auto found = store->find_zone(); !found) return tl::unexpected(found.error());
    return store;
}

}  // namespace scrimp::helpers
