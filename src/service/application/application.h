// An application that a backend serves, in values that are safe to print into any proxy's
// configuration.
//
// Only parse() makes a Name or a Domain, so a generator never gets an unchecked string.
// parse_application() reads the object that both configuration files and node metadata contain, in
// the format of the original Scrimp LB.
#pragma once

#include <algorithm>
#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <nlohmann/json_fwd.hpp>

#include "base/result.h"
#include "base/strings.h"
#include "service/application/options.h"

namespace scrimp::service {

/// An application's name: [A-Za-z0-9._-], 1 to 63 characters, starting with a letter or digit.
class Name {
  public:
    [[nodiscard]] static Result<Name> parse(std::string_view text);
    [[nodiscard]] const std::string& text() const { return text_; }
    /// In lower case: nginx treats names that differ only in case as one.
    [[nodiscard]] std::string folded() const;
    /// Names are compared without case: a proxy or an operator may take "Shop" for "shop".
    friend std::strong_ordering operator<=>(const Name& a, const Name& b) {
        return std::lexicographical_compare_three_way(
            a.text_.begin(), a.text_.end(), b.text_.begin(), b.text_.end(),
            [](char x, char y) { return lower(x) <=> lower(y); });
    }
    friend bool operator==(const Name& a, const Name& b) {
        return equal_but_for_case(a.text_, b.text_);
    }

  private:
    explicit Name(std::string text) : text_(std::move(text)) {}
    std::string text_;
};

/// A host name as a browser sends it: labels of [a-z0-9-] (underscores tolerated), at most 63
/// characters each and 253 in all, lower-cased, no label starting or ending with a hyphen. The
/// first label may be `*` if others follow. No final dot; other scripts in punycode only.
class Domain {
  public:
    [[nodiscard]] static Result<Domain> parse(std::string_view text);
    [[nodiscard]] const std::string& text() const { return text_; }
    friend auto operator<=>(const Domain&, const Domain&) = default;

  private:
    explicit Domain(std::string text) : text_(std::move(text)) {}
    std::string text_;
};

/// The protocol between balancer and backend. gRPC is HTTP/2, in clear text or over TLS. For TCP
/// and UDP the balancer forwards all traffic of the listen port, whatever the domain.
enum class Protocol : std::uint8_t { Http, Https, Grpc, Grpcs, Tcp, Udp };
/// In the order of Protocol.
inline constexpr std::array<std::string_view, 6> protocol_names = {"http",  "https", "grpc",
                                                                   "grpcs", "tcp",   "udp"};
[[nodiscard]] std::string_view name_of(Protocol protocol);
/// TCP and UDP: the bytes are forwarded unread, so their domain is unknown.
[[nodiscard]] constexpr bool is_stream(Protocol protocol) {
    return protocol == Protocol::Tcp || protocol == Protocol::Udp;
}
[[nodiscard]] constexpr bool is_grpc(Protocol protocol) {
    return protocol == Protocol::Grpc || protocol == Protocol::Grpcs;
}
/// Whether the balancer connects to the backend with TLS.
[[nodiscard]] constexpr bool speaks_tls(Protocol protocol) {
    return protocol == Protocol::Https || protocol == Protocol::Grpcs;
}
/// Accepts the names in any case, since nginx did so with configurations of the original.
[[nodiscard]] Result<Protocol> parse_protocol(std::string_view text);

/// Limits of one announcement. They are far above honest use and keep a hostile one small.
inline constexpr std::size_t applications_max = 1000;
inline constexpr std::size_t domains_max = 100;
/// Domains times paths. A proxy may need all options again for each combination.
inline constexpr std::size_t places_max = 200;

/// The default weight, which is also the largest.
inline constexpr std::uint8_t announced_weight_max = 100;

/// Equal if all members are equal. same_pool() decides whether two of them are one application.
struct Application {
    Name name;
    std::uint16_t listen_port = 0;  ///< Where the balancer listens, 1 to 65535.
    /// Where the backend listens, 1 to 65535. A route whose backends have several ports has the
    /// listen port here, since routes are also written in the form of announcements.
    std::uint16_t application_port = 0;
    Protocol protocol = Protocol::Http;
    /// The share of the announcing backend relative to the others, 1 to announced_weight_max.
    std::uint8_t weight = announced_weight_max;
    std::vector<Domain> domains;  ///< Sorted, unique, 1 to domains_max.
    SharedOptions options{};
    Shared<std::string> label{};  ///< Set by the announcing backend, for a canary.
    /// In a backend's configuration: all options of each path that differs from the rest.
    Shared<std::vector<Options>> path_options{};
    /// The same paths with only the options that they set themselves.
    Shared<std::vector<Options>> path_entries{};
    friend auto operator<=>(const Application&, const Application&) = default;
};

/// The applications as they are announced: each entry of path_options is one more, with the same
/// name and port.
[[nodiscard]] std::vector<Application> with_paths_apart(std::vector<Application> applications);

/// The application-port if nothing listens: for a redirect, a folder, a socket, and for a container
/// that does not run.
inline constexpr std::uint16_t discard_port = 9;

/// Whether the proxy passes the application's TLS on, so that it sees no requests.
[[nodiscard]] inline bool passes_tls(const Application& application) {
    return application.options->tls_passthrough.value_or(false);
}
/// Whether the proxy terminates TLS for a TCP application.
[[nodiscard]] inline bool is_tls_stream(const Application& application) {
    return application.protocol == Protocol::Tcp && application.options->tls == true;
}
/// Whether the proxy reads the application's requests.
[[nodiscard]] inline bool has_requests(const Application& application) {
    return !is_stream(application.protocol) && !passes_tls(application);
}

/// Whether the announcing backend receives requests only while no regular backend is healthy.
[[nodiscard]] inline bool is_standby(const Application& application) {
    return application.options->standby.value_or(false);
}

/// Whether its clients use no TLS. `http_port`: the balancer's.
[[nodiscard]] inline bool is_plain(const Application& application, std::uint16_t http_port) {
    return application.listen_port == http_port || application.options->plain_http == true;
}

/// Why no proxy can serve the application with all of its options, as text that begins with a key;
/// nothing if they go together.
[[nodiscard]] std::optional<std::string> option_conflict(const Application& application);

/// The order of pools. It is zero if both have the same name, listen port, protocol, domains and
/// paths, and the same use of the PROXY protocol. Backends may listen on different ports, and other
/// options may differ while a change of options spreads from backend to backend.
[[nodiscard]] std::strong_ordering pool_order(const Application& a, const Application& b);
[[nodiscard]] inline bool same_pool(const Application& a, const Application& b) {
    return pool_order(a, b) == 0;
}

/// Zero if both are one application, so that they may share places: name, listen port and protocol
/// are equal, and so is the use of the PROXY protocol.
[[nodiscard]] std::strong_ordering service_order(const Application& a, const Application& b);
[[nodiscard]] inline bool is_same_service(const Application& a, const Application& b) {
    return service_order(a, b) == 0;
}

/// Names the instances of one backend's applications, in the given order: "shop", or "shop:8080"
/// if the backend has several of that name.
[[nodiscard]] std::vector<std::string> instance_names(const std::vector<Application>& applications);
/// "shop:8080".
[[nodiscard]] std::string instance_name(std::string_view application, std::uint16_t port);
/// With a device: "shop:8080@192.0.2.1".
[[nodiscard]] std::string instance_name(const Application& application);
/// The application's name in an instance's name.
[[nodiscard]] std::string_view application_of_instance(std::string_view instance);

/// The keys that every application must have; options_json.h has the optional ones.
inline constexpr std::string_view application_keys[] = {"name", "listen-port", "application-port",
                                                        "protocol", "domains"};

/// Reads a value that parse_json() returned. Ports may be strings or numbers. Unknown keys are
/// ignored; the caller decides whether they are mistakes. The error names the key at fault and
/// contains printable ASCII only.
[[nodiscard]] Result<Application> parse_application(const nlohmann::json& value);
/// Reads only the required keys, the paths and the guard (access_control.h), for an application
/// with options that are invalid. A guard that is invalid refuses everybody.
[[nodiscard]] Result<Application> parse_place(const nlohmann::json& value);
/// 1 to announced_weight_max. The error is a sentence without its subject.
[[nodiscard]] Result<std::uint8_t> read_weight(const nlohmann::json& value);

/// Ports from `first` to `last`, both included.
struct PortRange {
    std::uint16_t first = 0;
    std::uint16_t last = 0;
    friend auto operator<=>(const PortRange&, const PortRange&) = default;
};

/// "8000-8999", or a single port.
[[nodiscard]] Result<PortRange> parse_port_range(std::string_view text);
[[nodiscard]] std::string port_range_text(const PortRange& range);

}  // namespace scrimp::service
