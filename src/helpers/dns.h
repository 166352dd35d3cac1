// Looks up names for the provider and the resolver `dns`, and for certificates.
//
// getaddrinfo() finds addresses if no name server is configured, so /etc/hosts and nsswitch.conf
// count. libresolv finds SRV records, and asks a configured server. Both block for as long as
// /etc/resolv.conf says, so they run on a thread of their own, which ends with the process.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "helpers/settings.h"

namespace scrimp::helpers {

// The answer of a name server (RFC 1035 section 4, SRV: RFC 2782). glibc's ns_ functions parse it
// and check every length. Records of the additional section are ignored, since they may be about
// any name.

/// A host that offers the service, and where. Smaller priorities are to be preferred, and within
/// one the larger weights.
struct Service {
    std::uint16_t priority = 0;
    std::uint16_t weight = 0;
    std::uint16_t port = 0;
    std::string target{};
    friend bool operator==(const Service&, const Service&) = default;
};

struct DnsAnswer {
    /// Of A and AAAA records; port 0. 0.0.0.0 and ::, as blocking name servers give, left out.
    std::vector<Endpoint> addresses{};
    /// Of SRV records; left out are "." as target, "not here", and port 0.
    std::vector<Service> services{};
    /// The targets of CNAME and NS records, in lower case.
    std::vector<std::string> names{};
    /// The first string of each TXT record.
    std::vector<std::string> texts{};
    /// The primary name server in the SOA record with which a server denies a name or a record.
    std::string zone_primary{};
    /// Set by look_up_records(): the server has the zone, and is no resolver.
    bool is_authoritative = false;
};

/// Fails on a packet that is cut or malformed. At most `records_max` records are read.
[[nodiscard]] Result<DnsAnswer> parse_dns_answer(ByteView packet);

/// Best last, as seeds are: by falling priority number, then by rising weight.
void sort_best_last(std::vector<Service>& services);

/// Of a name in a sentence: the DNS's own limit of 255, with room for escapes.
inline constexpr std::size_t dns_name_chars_max = 300;

/// Who is asked, and until when all questions together are waited for.
struct NameSource {
    std::optional<Endpoint> server{};  ///< The system's own way if there is none.
    std::chrono::steady_clock::time_point end{};
};

/// Of both families if none is given; port 0. A name without such an address yields none; a name
/// that does not exist is an error.
[[nodiscard]] Result<std::vector<Endpoint>> look_up_addresses(const NameSource& source,
                                                              const std::string& name,
                                                              std::optional<Family> family);
/// The SRV records of a name, best last. A name without one yields none.
[[nodiscard]] Result<std::vector<Service>> look_up_services(const NameSource& source,
                                                            const std::string& name);

enum class RecordType : std::uint8_t { A = 1, Ns = 2, Cname = 5, Txt = 16, Aaaa = 28 };

/// `name` is whole, without the last dot. One that does not exist yields an empty answer.
[[nodiscard]] Result<DnsAnswer> look_up_records(const NameSource& source, const std::string& name,
                                                RecordType type);

/// Returns the primary name server of the zone that contains `name`, which must not be the zone's
/// own name and need not exist. The result is empty if the server does not name it.
[[nodiscard]] std::string look_up_zone_primary(const NameSource& source, const std::string& name);

}  // namespace scrimp::helpers
