// Balancers of the original Scrimp LB ignore the keys "count" and "digest" and route the
// applications that they see; ours ask for the whole list.
//
// Applications that must not get traffic are under another key, which balancers of the original do
// not read, each with its state and reason (service/application/conditions.h). If the list is cut,
// they are only in the list. Those that are there without a state are healthy: they have protocols
// or guards that the original does not know, are further instances of an application, or would stop
// the original for another reason (service/application/go_balancers.h). A backend may present a
// permit; a balancer announces whether it answers draining backends:
//
//   {"type":"backend","applications":[…],"withheld":[{…,"state":"draining","reason":"…"}],
//    "permit":"…"}
//   {"type":"load-balancer","scrimplb":10}
//
// A balancer may have applications, too. The original ignores them there.
//
// Metadata of peers is untrusted: it is inflated within a limit and parsed strictly. An invalid
// application does not affect the others.
#include "service/application/metadata.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>

#include "base/ascii.h"
#include "base/assert.h"
#include "base/bytes.h"
#include "base/sha256.h"
#include "base/sorted.h"
#include "base/strings.h"
#include "service/application/access_control.h"
#include "service/application/folder_prefix.h"
#include "service/application/options_json.h"
#include "swim/types.h"
#include "text/json.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::service {
namespace {

/// Unset options are omitted, so lists without options are the same bytes as those of versions
/// without options.
void write_application(JsonWriter& json, const Application& application,
                       const Condition& condition) {
    json.begin_object();
    json.field("name", application.name.text());
    json.field("listen-port", std::to_string(application.listen_port));
    json.field("application-port", std::to_string(application.application_port));
    json.field("protocol", name_of(application.protocol));
    json.begin_list("domains");
    for (const Domain& domain : application.domains) json.value(domain.text());
    json.end_list();
    if (application.weight != announced_weight_max) json.field(weight_key, application.weight);
    if (application.label) json.field(label_key, *application.label);
    const std::string options =
        application.options ? render_announced_options(*application.options) : "";
    if (!options.empty()) json.raw(std::string_view(options).substr(1));  // Without its comma.
    if (const std::string& prefix = application.options->folder_prefix; !prefix.empty()) {
        json.field(folder_prefix_key, prefix);
    }
    if (condition.state != Availability::Healthy) {
        json.field("state", name_of(condition.state));
        if (!condition.reason.empty()) json.raw_field("reason", json_text(condition.reason));
    }
    json.end_object();
}

bool is_sorted_and_unique(const std::vector<Application>& applications) {
    return std::ranges::adjacent_find(applications, std::ranges::greater_equal()) ==
           applications.end();
}

/// The entry that stands for the applications of a file that cannot be read.
constexpr std::string_view partial_entry = R"({"name":"others","unreadable":true})";

}  // namespace

std::string ListDigest::text() const {
    return to_hex(std::as_bytes(std::span(bytes)));
}

Result<ListDigest> parse_digest(std::string_view hex) {
    ListDigest digest;
    const std::optional<Bytes> bytes = parse_hex(hex);
    const bool small = hex.find_first_of("ABCDEF") == std::string_view::npos;
    if (!bytes || bytes->size() != digest.bytes.size() || !small) {
        return fail("must be 32 hexadecimal digits in small letters");
    }
    std::ranges::transform(*bytes, digest.bytes.begin(), std::to_integer<std::uint8_t>);
    return digest;
}

std::vector<Application> sorted_unique(std::vector<Application> applications) {
    if (!is_sorted_and_unique(applications)) sort_and_deduplicate(applications);
    return applications;
}

std::string render_list(const std::vector<Application>& applications, const Conditions& conditions,
                        bool is_partial) {
    if (!is_sorted_and_unique(applications))
        return render_list(sorted_unique(applications), conditions, is_partial);
    JsonWriter json(JsonStyle::Compact);
    json.begin_list();
    if (is_partial) json.raw(partial_entry);
    for (const Application& application : applications) {
        write_application(json, application, condition_of(conditions, application));
    }
    json.end_list();
    return std::move(json).take_without_newline();
}

ListDigest digest_of_application(const Application& application) {
    return digest_of(render_list(with_paths_apart({application})));
}

ListDigest digest_of(std::string_view list_text) {
    ListDigest digest;
    std::memcpy(digest.bytes.data(), sha256(list_text).data(), digest.bytes.size());
    return digest;
}

namespace {

/// zlib's window exponent; adding 16 selects the gzip format.
constexpr int gzip_window_bits = 15 + 16;
/// An announcement nests four deep: object, list, object, list. Twice that is never valid.
constexpr std::size_t announcement_depth_max = 8;
/// For a list alone: list, object, list of redirects, object, and one to spare.
constexpr std::size_t list_depth_max = 5;
/// The values of the largest valid list: six for each application, its domains, some options and a
/// few unknown keys. So a list of nothing but brackets takes no more memory than an honest one.
constexpr std::size_t list_values_max = applications_max * (domains_max + 60);
constexpr std::size_t shown_name_chars_max = 63;
constexpr std::size_t shown_reason_chars_max = 200;

constexpr std::string_view seen_key = "applications";
constexpr std::string_view withheld_key = "withheld";

const Bytef* as_zlib(ByteView bytes) {
    return reinterpret_cast<const Bytef*>(bytes.data());
}

/// Compresses several texts with one zlib stream, whose allocation costs more than a short text.
class Packer {
  public:
    Packer() {
        constexpr int memory_level = 8;  // zlib's default.
        const int status = deflateInit2(&stream_, Z_BEST_COMPRESSION, Z_DEFLATED, gzip_window_bits,
                                        memory_level, Z_DEFAULT_STRATEGY);
        SCRIMP_ASSERT(status == Z_OK);
    }
    ~Packer() { deflateEnd(&stream_); }
    Packer(const Packer&) = delete;
    Packer& operator=(const Packer&) = delete;

    /// Returns nothing if peers would reject the result: compressed or inflated, it is too large.
    std::optional<Bytes> pack(std::string_view text) {
        if (text.size() > metadata_inflated_bytes_max) return std::nullopt;
        Bytes bytes = gzip(text);
        if (bytes.size() > swim::metadata_bytes_max) return std::nullopt;
        return bytes;
    }

  private:
    Bytes gzip(std::string_view text) {
        int status = deflateReset(&stream_);
        SCRIMP_ASSERT(status == Z_OK);
        status = deflateSetHeader(&stream_, &header_);
        SCRIMP_ASSERT(status == Z_OK);
        Bytes out(deflateBound(&stream_, text.size()));
        stream_.next_in = const_cast<Bytef*>(as_zlib(view_of(text)));  // zlib only reads it.
        stream_.avail_in = static_cast<uInt>(text.size());
        stream_.next_out = reinterpret_cast<Bytef*>(out.data());
        stream_.avail_out = static_cast<uInt>(out.size());
        status = deflate(&stream_, Z_FINISH);
        SCRIMP_ASSERT(status == Z_STREAM_END);
        out.resize(stream_.total_out);
        return out;
    }

    z_stream stream_{};
    gz_header header_ = [] {
        gz_header header{};
        // Unknown, as Go writes it: equal input must give equal bytes on every system.
        header.os = 255;
        return header;
    }();
};

/// The buffer grows with the data that is inflated, not with the size that the header claims.
Result<std::string> gunzip(ByteView bytes, std::size_t bytes_max) {
    z_stream stream{};
    SCRIMP_ASSERT(inflateInit2(&stream, gzip_window_bits) == Z_OK);
    const std::unique_ptr<z_stream, int (*)(z_stream*)> guard(&stream, inflateEnd);
    stream.next_in = const_cast<Bytef*>(as_zlib(bytes));
    stream.avail_in = static_cast<uInt>(bytes.size());
    std::string text;
    std::array<char, 4096> chunk{};
    int status = Z_OK;
    while (status != Z_STREAM_END) {
        stream.next_out = reinterpret_cast<Bytef*>(chunk.data());
        stream.avail_out = static_cast<uInt>(chunk.size());
        status = inflate(&stream, Z_NO_FLUSH);
        const std::size_t produced = chunk.size() - stream.avail_out;
        // Z_BUF_ERROR means that the input ended before the stream did.
        if (status != Z_OK && status != Z_STREAM_END) return fail("is not gzip, or cut short");
        if (text.size() + produced > bytes_max) {
            return fail("inflates to more than " + std::to_string(bytes_max) + " bytes");
        }
        text.append(chunk.data(), produced);
    }
    if (stream.avail_in != 0) return fail("has bytes behind the end of its gzip stream");
    return text;
}

/// With any other protocol, balancers of the original would write a configuration that their nginx
/// rejects as a whole. They would serve a guarded application to everybody.
bool is_for_the_original(const Application& application) {
    return !is_grpc(application.protocol) && !is_stream(application.protocol) &&
           (!application.options || refused_at_level(0, *application.options).empty());
}

/// A backend's sorted applications. Only `healthy` ones are routed by balancers of the original;
/// the others get no traffic, have protocols that the original does not know, or are further
/// instances of an application: the original would write the same upstream twice, and its nginx
/// would refuse the whole configuration.
struct Sorted {
    std::vector<Application> healthy;
    std::vector<Application> withheld;
};

Sorted sort_by_condition(const std::vector<Application>& applications, const Conditions& conditions,
                         const std::vector<Name>& hidden = {}) {
    Sorted sorted;
    std::set<Name> shown;
    std::set<Name> unseen(hidden.begin(), hidden.end());
    // The original ignores paths, so it would serve a guarded one with the rest.
    for (const Application& each : applications) {
        if (each.options && has_guard(*each.options)) unseen.insert(each.name);
    }
    for (Application& application : sorted_unique(applications)) {
        const bool is_hidden = unseen.contains(application.name);
        const bool healthy = is_for_the_original(application) && !is_hidden &&
                             condition_of(conditions, application).state == Availability::Healthy &&
                             shown.insert(application.name).second;
        (healthy ? sorted.healthy : sorted.withheld).push_back(std::move(application));
    }
    return sorted;
}

std::string render(Role role, const Sorted& shown, const AnnouncementExtras& remarks,
                   const std::optional<ListSummary>& rest) {
    JsonWriter json(JsonStyle::Compact);
    json.begin_object();
    json.field("type", name_of(role));
    if (role == Role::LoadBalancer && remarks.acknowledges) json.field("scrimplb", balancer_level);
    if (!shown.healthy.empty()) json.raw_field(seen_key, render_list(shown.healthy));
    if (const bool is_partial = remarks.is_partial && !rest;
        is_partial || !shown.withheld.empty()) {
        json.raw_field(withheld_key, render_list(shown.withheld, remarks.conditions, is_partial));
    }
    if (!remarks.permit.empty()) json.field("permit", remarks.permit);
    if (!remarks.changes.empty()) json.field("changes", remarks.changes);
    if (rest) {
        json.field("count", rest->count);
        json.field("digest", rest->digest.text());
    }
    json.end_object();
    return std::move(json).take_without_newline();
}

/// Finds the largest number up to `most` that `fits`, with about a dozen calls. Each call that
/// succeeds has a larger number than the ones that succeeded before it.
void find_most_that_fit(std::size_t most, const std::function<bool(std::size_t)>& fits) {
    // Even long lists rarely have room for more than 60, so the search starts low.
    constexpr std::size_t first_step = 32;
    std::size_t found = 0;
    std::size_t too_many = most + 1;
    while (found + 1 < too_many) {
        const std::size_t next = std::min((found + too_many) / 2, 2 * found + first_step);
        (fits(next) ? found : too_many) = next;
    }
    // Compressed sizes do not grow strictly with their input, so a few more are tried.
    constexpr std::size_t tries_beyond = 4;
    for (std::size_t next = too_many + 1; next <= std::min(most, found + tries_beyond); ++next) {
        if (fits(next)) found = next;
    }
}

AnnouncementExtras in_order(const AnnouncementExtras& remarks) {
    SCRIMP_ASSERT(remarks.permit.empty() || is_permit_text(remarks.permit));
    return {sorted_conditions(remarks.conditions),
            remarks.permit,
            remarks.acknowledges,
            remarks.hidden,
            remarks.is_partial,
            remarks.changes};
}

/// The name of the entry for log lines, or its position if it has no name.
std::string shown_name(const Json& entry, std::size_t index) {
    if (entry.is_object()) {
        if (const Json* name = find_member(entry, "name"); name != nullptr && name->is_string()) {
            return printable(name->get_ref<const std::string&>(), shown_name_chars_max);
        }
    }
    return "#" + std::to_string(index + 1);
}

void shorten(std::vector<Rejection>& rejections) {
    if (rejections.size() <= rejections_max) return;
    const std::size_t more = rejections.size() - rejections_max + 1;
    rejections.resize(rejections_max - 1);
    rejections.push_back({"others", std::to_string(more) + " more applications are invalid"});
}

Result<void> read_application(const Json& entry, Announcement& announcement) {
    Result<Application> application = parse_application(entry);
    if (!application) return tl::unexpected(application.error());
    Result<std::optional<Condition>> condition = parse_condition(entry);
    if (!condition) return tl::unexpected(condition.error());
    if (*condition) {
        announcement.conditions.push_back({application->name, **std::move(condition),
                                           application->application_port,
                                           application->options->application_host});
    }
    announcement.applications.push_back(*std::move(application));
    return {};
}

void read_announced_list(const Json& list, Announcement& announcement) {
    for (std::size_t i = 0; i < list.size(); ++i) {
        if (announcement.applications.size() + announcement.rejections.size() >= applications_max) {
            announcement.rejections.push_back({"others", "only the first " +
                                                             std::to_string(applications_max) +
                                                             " applications of a node are read"});
            break;
        }
        const bool is_unreadable = list[i].is_object() && list[i].contains("unreadable");
        const Result<void> read = is_unreadable ? fail(std::string(partial_reason))
                                                : read_application(list[i], announcement);
        if (!read) {
            announcement.rejections.push_back(
                {shown_name(list[i], i), read.error().message,
                 is_unreadable ? RefusalKind::UnreadableFile : RefusalKind::Other});
            if (auto where = parse_place(list[i])) announcement.misread.push_back(*where);
        }
    }
}

/// The port of a condition only matters if the backend has several instances.
void drop_needless_ports(Announcement& announcement) {
    for (NamedCondition& each : announcement.conditions) {
        const auto named = std::ranges::equal_range(announcement.applications, each.application, {},
                                                    &Application::name);
        if (named.size() == 1) each = {each.application, each.condition};
    }
}

void tidy(Announcement& announcement) {
    announcement.applications = sorted_unique(std::move(announcement.applications));
    drop_needless_ports(announcement);
    announcement.misread = sorted_unique(std::move(announcement.misread));
    announcement.conditions = sorted_conditions(std::move(announcement.conditions));
    // A balancer keeps the announcements of all members.
    announcement.applications.shrink_to_fit();
    announcement.conditions.shrink_to_fit();
    sort_and_deduplicate(announcement.rejections);
    shorten(announcement.rejections);
}

void read_announced_permit(const Json& object, Announcement& announcement) {
    const Json* permit = find_member(object, "permit");
    if (permit == nullptr) return;
    Result<std::string> text = read_text(*permit);
    if (text && !is_permit_text(*text)) {
        text = fail("must be one printable word of at most " + std::to_string(permit_bytes_max) +
                    " characters");
    }
    if (text) {
        announcement.permit = *std::move(text);
    } else {
        const RefusalCause cause(RefusalKind::Permit, text.error().message);
        announcement.rejections.push_back({"", cause.reason, cause.kind});
    }
}

/// Reads count and digest of a list that is cut after `shown` applications. Nothing if there are
/// none.
Result<std::optional<ListSummary>> read_rest(const Json& object, std::size_t shown) {
    const Json* count = find_member(object, "count");
    const Json* digest = find_member(object, "digest");
    if (count == nullptr && digest == nullptr) return std::nullopt;
    constexpr std::string_view consequence =
        ", so only the applications listed in the metadata are known";
    if (count == nullptr || !count->is_number_unsigned() || count->get<std::uint64_t>() <= shown ||
        count->get<std::uint64_t>() > applications_max) {
        return fail("count: must be a number above " + std::to_string(shown) + " and up to " +
                    std::to_string(applications_max) + std::string(consequence));
    }
    const Result<ListDigest> parsed =
        digest == nullptr ? Result<ListDigest>(fail("is missing"))
                          : read_text(*digest).and_then(
                                [](const std::string& text) { return parse_digest(text); });
    if (!parsed) return fail("digest: " + parsed.error().message + std::string(consequence));
    return ListSummary{*parsed, count->get<std::size_t>()};
}

Role parse_role(std::string_view text) {
    for (const Role role : {Role::Backend, Role::LoadBalancer}) {
        if (text == name_of(role)) return role;
    }
    return Role::Unknown;
}

}  // namespace

std::string_view name_of(Role role) {
    switch (role) {
        case Role::Backend:
            return "backend";
        case Role::LoadBalancer:
            return "load-balancer";
        case Role::Unknown:
            break;
    }
    return "unknown";
}

bool is_permit_text(std::string_view text) {
    return !text.empty() && text.size() <= permit_bytes_max && ascii::is_visible(text, "\"\\");
}

std::string render_announcement(Role role, const std::vector<Application>& applications,
                                const AnnouncementExtras& remarks) {
    const AnnouncementExtras ordered = in_order(remarks);
    return render(role, sort_by_condition(applications, ordered.conditions, ordered.hidden),
                  ordered, std::nullopt);
}

Result<EncodedMetadata> encode_metadata(Role role, const std::vector<Application>& applications,
                                        const AnnouncementExtras& remarks) {
    const AnnouncementExtras ordered = in_order(remarks);
    const std::vector<Application> all = sorted_unique(applications);
    const Sorted sorted = sort_by_condition(all, ordered.conditions, ordered.hidden);
    const std::size_t count = sorted.healthy.size() + sorted.withheld.size();
    if (count > applications_max) {
        return fail("has " + std::to_string(count) + " applications, at most " +
                    std::to_string(applications_max) + " are allowed; spread them over more nodes");
    }
    std::string list = render_list(all, ordered.conditions, ordered.is_partial);
    Packer packer;
    if (list.size() <= metadata_inflated_bytes_max) {
        if (auto bytes = packer.pack(render(role, sorted, ordered, std::nullopt)))
            return EncodedMetadata{*std::move(bytes), std::nullopt, sorted.healthy.size()};
    }
    if (list.size() > list_bytes_max) {
        return fail("the list of " + std::to_string(count) + " applications takes " +
                    std::to_string(list.size()) + " bytes, at most " +
                    std::to_string(list_bytes_max) +
                    " are allowed; list fewer domains, or spread the applications over more nodes");
    }
    const ListSummary rest{digest_of(list), count};
    auto none = packer.pack(render(role, {}, ordered, rest));
    SCRIMP_ASSERT(none);  // Some hundred bytes and the permit.
    EncodedMetadata best{*std::move(none), rest, 0};
    // At most all but one: a whole list would have fitted above, unless some are withheld.
    find_most_that_fit(std::min(sorted.healthy.size(), count - 1), [&](std::size_t shown) {
        const auto end = sorted.healthy.begin() + static_cast<std::ptrdiff_t>(shown);
        auto bytes = packer.pack(render(role, {{sorted.healthy.begin(), end}, {}}, ordered, rest));
        if (!bytes) return false;
        best = EncodedMetadata{*std::move(bytes), rest, shown};
        return true;
    });
    best.list_text = std::move(list);
    return best;
}

std::vector<std::string> unseen_names(const std::vector<Application>& applications,
                                      std::size_t shown) {
    const std::vector<Application> sorted = sorted_unique(applications);
    std::vector<std::string> names;
    for (std::size_t i = shown; i < sorted.size(); ++i) names.push_back(sorted[i].name.text());
    return names;
}

Result<Announcement> parse_list(std::string_view list_text) {
    const Result<Json> json = parse_json(
        list_text,
        {.bytes_max = list_bytes_max, .depth_max = list_depth_max, .values_max = list_values_max});
    if (!json) {
        return fail("is not the JSON of a list: " +
                    printable_message(json.error().message, shown_reason_chars_max));
    }
    if (!json->is_array()) return fail("is not a list");
    Announcement announcement;
    announcement.role = Role::Backend;
    read_announced_list(*json, announcement);
    tidy(announcement);
    return announcement;
}

Result<Announcement> parse_announcement(std::string_view text) {
    const Result<Json> json = parse_json(
        text, {.bytes_max = metadata_inflated_bytes_max, .depth_max = announcement_depth_max});
    if (!json) {
        return fail("is not the JSON of an announcement: " +
                    printable_message(json.error().message, shown_reason_chars_max));
    }
    const Json* type = json->is_object() ? find_member(*json, "type") : nullptr;
    if (type == nullptr || !type->is_string()) return fail("has no type");
    Announcement announcement;
    announcement.role = parse_role(type->get_ref<const std::string&>());
    if (announcement.role == Role::LoadBalancer) {
        const Json* ours = find_member(*json, "scrimplb");
        const std::uint64_t level =
            ours != nullptr && ours->is_number_unsigned() ? ours->get<std::uint64_t>() : 0;
        announcement.level = level;
        announcement.acknowledges = level >= 1;
        announcement.answers_calls = level >= balancer_level_min;
    }
    if (announcement.role != Role::Backend && !announcement.acknowledges) return announcement;
    std::size_t shown = 0;
    for (const std::string_view key : {seen_key, withheld_key}) {
        const Json* list = find_member(*json, key);
        if (list == nullptr) continue;
        if (!list->is_array()) return fail("has " + std::string(key) + " that are not a list");
        shown += list->size();
        read_announced_list(*list, announcement);
    }
    Result<std::optional<ListSummary>> rest = read_rest(*json, shown);
    if (rest) {
        announcement.rest = *std::move(rest);
    } else {
        announcement.rejections.push_back({"", rest.error().message});
    }
    read_announced_permit(*json, announcement);
    announcement.changes = plain_text_at(*json, "changes").substr(0, shown_name_chars_max);
    tidy(announcement);
    return announcement;
}

std::vector<Application> applications_for_the_original(const std::vector<Application>& applications,
                                                       const Conditions& conditions) {
    return sort_by_condition(applications, sorted_conditions(conditions)).healthy;
}

std::vector<Application> applications_seen_by_the_original(ByteView metadata) {
    const Result<std::string> text = gunzip(metadata, metadata_inflated_bytes_max);
    if (!text) return {};
    const Result<Json> json = parse_json(
        *text, {.bytes_max = metadata_inflated_bytes_max, .depth_max = announcement_depth_max});
    const Json* const list = json && json->is_object() ? find_member(*json, seen_key) : nullptr;
    if (list == nullptr || !list->is_array()) return {};
    Announcement announcement;
    read_announced_list(*list, announcement);
    return std::move(announcement.applications);
}

Result<Announcement> decode_metadata(ByteView metadata) {
    if (metadata.size() > swim::metadata_bytes_max) {
        return fail("is " + std::to_string(metadata.size()) + " bytes long, at most " +
                    std::to_string(swim::metadata_bytes_max) + " are allowed");
    }
    // About ten listeners decode the metadata of each member event in turn. In a large cluster,
    // that work delayed gossip by many seconds, so the latest result is kept.
    thread_local std::optional<std::pair<Bytes, Announcement>> latest;
    if (latest && std::ranges::equal(latest->first, metadata)) return latest->second;
    const Result<std::string> text = gunzip(metadata, metadata_inflated_bytes_max);
    if (!text) return tl::unexpected(text.error());
    Result<Announcement> announcement = parse_announcement(*text);
    if (announcement) latest.emplace(to_bytes(metadata), *announcement);
    return announcement;
}

}  // namespace scrimp::service
