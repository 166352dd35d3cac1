// The 512 bytes of memberlist metadata in which a node announces itself: gzip of
//
//   {"type":"backend","applications":[{"name":"shop","listen-port":"443",
//    "application-port":"8080","protocol":"http","domains":["shop.example"]}]}
//   {"type":"load-balancer"}
//
// The format is that of the original Scrimp LB (keys in this order, ports as strings), so both
// programs understand each other. A list that is too long is cut after the last application that
// fits, and two keys describe the whole list (src/wire/PROTOCOL.md):
//
//   {"type":"backend","applications":[…],"count":1000,"digest":"9f86d081884c7d659a2feaa0c55ad015"}
//
// Source: the original's BackendMetadata. gzip is RFC 1952, with the header that Go's compress/gzip
// writes (no time stamp, no name, unknown system).
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"
#include "service/application/application.h"
#include "service/application/conditions.h"
#include "service/application/refusal_kind.h"
#include "swim/types.h"

namespace scrimp::service {

// A backend's applications as one text, for lists that exceed the 512 bytes of metadata. The text
// is the JSON array of the key "applications" in an announcement, in the same canonical form.
// Metadata then has its digest and count, and the exchange transfers the text
// (service/queries/exchange.h). The digest proves the text, so any member may pass it on. It is
// passed on byte for byte, so unknown keys survive.

/// The first 16 bytes of the text's SHA-256, which are enough to rule out a forged second text.
struct ListDigest {
    std::array<std::uint8_t, 16> bytes{};
    /// 32 lower-case hexadecimal digits.
    [[nodiscard]] std::string text() const;
    friend auto operator<=>(const ListDigest&, const ListDigest&) = default;
};
/// Accepts only what text() returns, so that each digest has one spelling.
[[nodiscard]] Result<ListDigest> parse_digest(std::string_view hex);

/// What metadata has of a list that does not fit.
struct ListSummary {
    ListDigest digest;
    std::size_t count = 0;  ///< Applications in the list, 1 to applications_max.
    friend auto operator<=>(const ListSummary&, const ListSummary&) = default;
};

/// A thousand applications with ten domains each take some 500 kB. A longer list is refused when a
/// backend loads its configuration, and when a member receives it.
inline constexpr std::size_t list_bytes_max = std::size_t{2} << 20;

/// Deterministic: equal applications in any order give equal bytes.
[[nodiscard]] std::string render_list(const std::vector<Application>& applications,
                                      const Conditions& conditions = {}, bool is_partial = false);
[[nodiscard]] ListDigest digest_of(std::string_view list_text);
/// Of all that a backend announces for it.
[[nodiscard]] ListDigest digest_of_application(const Application& application);

/// The order of applications in lists and in metadata.
[[nodiscard]] std::vector<Application> sorted_unique(std::vector<Application> applications);

enum class Role : std::uint8_t { Backend, LoadBalancer, Unknown };
/// "backend", "load-balancer", "unknown".
[[nodiscard]] std::string_view name_of(Role role);

/// An announced application that this node does not route, and the reason.
struct Rejection {
    /// The name as announced, escaped and cut for the log. Empty: the fault is in the whole list.
    std::string application;
    std::string reason;  ///< Printable ASCII.
    RefusalKind kind = RefusalKind::Other;
    friend auto operator<=>(const Rejection&, const Rejection&) = default;
};

/// The reason of the Rejection by which a member says AnnouncementExtras::is_partial.
inline constexpr std::string_view partial_reason = "a file of applications cannot be read";

struct Announcement {
    Role role = Role::Unknown;
    std::vector<Application> applications;  ///< Sorted, unique.
    std::vector<Rejection> rejections;      ///< Sorted, unique, at most rejections_max.
    /// The rejected applications of which parse_place() could read the place; sorted, unique.
    std::vector<Application> misread{};
    /// Set if `applications` is only the start of a longer list.
    std::optional<ListSummary> rest{};
    Conditions conditions{};  ///< The health of applications that are not healthy.
    std::string permit{};     ///< As received, at most permit_bytes_max; not verified.
    /// A balancer that answers draining backends (service/queries/drain.h).
    bool acknowledges = false;
    bool answers_calls = false;  ///< A balancer of at least balancer_level_min.
    std::uint64_t level = 0;     ///< Of a balancer; 0: it runs the original.
    std::string changes{};       ///< The digest of the member's option changes, if it has any.
    friend bool operator==(const Announcement&, const Announcement&) = default;
};

/// Sources of an announcement other than a member. They contain spaces, which member names never do
/// when they are shown.
inline constexpr std::string_view source_metadata = "its metadata";
inline constexpr std::string_view source_memory = "our memory";

/// Limit on inflated metadata: 512 bytes of gzip can inflate to half a megabyte.
inline constexpr std::size_t metadata_inflated_bytes_max = std::size_t{64} << 10;

/// Rejections kept for one announcement, so that a peer cannot cause a thousand log lines at a
/// time. The last one gives the number of those left out.
inline constexpr std::size_t rejections_max = 16;

/// Leaves space for some applications beside a permit.
inline constexpr std::size_t permit_bytes_max = 400;

/// The value of "scrimplb" in a balancer's announcement. Each option's row has the first level that
/// supports it. The Go program has level 0.
inline constexpr std::uint64_t balancer_level = 10;
/// The level of version 0.6.0. Balancers between this level and 0 must be upgraded.
inline constexpr std::uint64_t balancer_level_min = 10;

/// What a node announces beside its role and its applications.
struct AnnouncementExtras {
    Conditions conditions{};    ///< In any order; names of unknown applications are ignored.
    std::string permit{};       ///< is_permit_text(), or empty.
    bool acknowledges = false;  ///< For balancers only.
    /// Applications that balancers of the original must not see.
    std::vector<Name> hidden{};
    /// A file of applications cannot be read, so an application that is missing is not withdrawn.
    bool is_partial = false;
    std::string changes{};  ///< See Announcement::changes.
    friend bool operator==(const AnnouncementExtras&, const AnnouncementExtras&) = default;
};
/// Printable ASCII without spaces, quotes and backslashes, 1 to permit_bytes_max.
[[nodiscard]] bool is_permit_text(std::string_view text);

struct EncodedMetadata {
    Bytes bytes;
    std::optional<ListSummary> rest;  ///< Set if the metadata does not hold the whole list.
    std::size_t shown = 0;            ///< Number of healthy applications in it, in sorted order.
    std::string list_text{};          ///< The list that `rest` describes; else empty.
};

/// Deterministic: equal applications in any order give equal bytes, with as many applications as
/// fit in 512 bytes. Fails beyond applications_max or list_bytes_max, with a remedy.
[[nodiscard]] Result<EncodedMetadata> encode_metadata(Role role,
                                                      const std::vector<Application>& applications,
                                                      const AnnouncementExtras& remarks = {});

/// The sorted names that balancers of the original cannot see if only the first `shown`
/// applications fit.
[[nodiscard]] std::vector<std::string> unseen_names(const std::vector<Application>& applications,
                                                    std::size_t shown);

/// Those of a backend's applications that balancers of the original can route, one of each name, if
/// there is room for them.
[[nodiscard]] std::vector<Application> applications_for_the_original(
    const std::vector<Application>& applications, const Conditions& conditions);
/// Those that such balancers see in a backend's metadata.
[[nodiscard]] std::vector<Application> applications_seen_by_the_original(ByteView metadata);

/// Fails only if the whole is unusable (not gzip, not JSON, no type). An invalid application is
/// left out and listed in `rejections`. The error contains printable ASCII only.
[[nodiscard]] Result<Announcement> decode_metadata(ByteView metadata);

/// Parses a whole list from the exchange into a backend's announcement without `rest`. Fails if the
/// text is not a list, or larger than list_bytes_max.
[[nodiscard]] Result<Announcement> parse_list(std::string_view list_text);

/// The uncompressed JSON of a list that fits into metadata.
[[nodiscard]] std::string render_announcement(Role role,
                                              const std::vector<Application>& applications,
                                              const AnnouncementExtras& remarks = {});
[[nodiscard]] Result<Announcement> parse_announcement(std::string_view text);

}  // namespace scrimp::service
