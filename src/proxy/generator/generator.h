// Describes one kind of proxy as a row of data. A new proxy needs one file with a pure function,
// and one row in proxy/engines.cc. Below the row stand the conventions of all rendered texts:
// placeholders in commands, and the generation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/challenge_path.h"
#include "base/endpoint.h"
#include "base/result.h"
#include "base/time.h"
#include "proxy/generator/certificates.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/table_diff.h"
#include "proxy/generator/text.h"
#include "proxy/generator/traffic.h"
#include "service/folders/folder_access.h"
#include "service/members/policy.h"

namespace scrimp::proxy {

/// Mozilla's guideline for TLS on servers: versions 1.2 and 1.3, or 1.3 alone.
enum class TlsProfile : std::uint8_t { Intermediate, Modern };

/// Settings for ACME. Certificates are obtained only for domains that are served and have none.
struct AutomaticHttps {
    std::string directory;       ///< URL of the ACME server's directory.
    std::string email;           ///< Contact for the ACME server's notices; may be empty.
    std::string authority_path;  ///< CA file to verify the ACME server; empty: the system's.
    // With any of these the balancer orders, never the proxy.
    std::string profile = {};
    std::string eab_key_id = {};  ///< External account binding (RFC 8555, section 7.3.4).
    std::string eab_key_path = {};
    friend bool operator==(const AutomaticHttps&, const AutomaticHttps&) = default;
};

struct RenderOptions {
    std::string tls_chain_path;
    std::string tls_key_path;
    std::uint16_t http_port = 80;    ///< Redirects to HTTPS and serves generation_path.
    std::uint16_t https_port = 443;  ///< Answers 503 if no application matches.
    /// The port at which clients reach https_port, for redirects; 0: the same.
    std::uint16_t public_https_port = 0;
    bool ipv6 = true;  ///< Whether this host can listen on IPv6.
    /// Balancers in front of this one. Their connections begin with a PROXY protocol header that
    /// names the client. Used only if the generator reads_proxy_protocol.
    std::vector<Network> proxy_protocol_from = {};
    /// Proxies in front of this one that are believed: what they say of the client's address, the
    /// scheme and the host, in X-Forwarded-For, -Proto and -Host.
    std::vector<Network> trusted_proxies = {};
    /// Proxies in front of this one that authenticate visitors. Their identity headers are kept.
    std::vector<Network> identity_proxies = {};
    /// The daemon's socket for answers to ACME challenges (app/config/sections.h); empty: none.
    std::string challenge_socket = {};
    /// The daemon's socket at which the requests of a held route wait; empty: none.
    std::string hold_socket = {};
    /// The daemon's socket for a line on each request: a path, or an address with a UDP port. If
    /// the generator's TrafficSource has a question: a socket of the proxy's that answers nothing
    /// else, for a daemon that may not use runtime_socket. Empty: none.
    std::string traffic_socket = {};
    std::uint32_t traffic_group =
        0;  ///< The group that may connect to such a socket of the proxy's.
    /// A file, or with HAProxy the socket of a log daemon, that gets a line for each request;
    /// empty: none.
    std::string access_log_path = {};
    /// CA file to verify the certificates of backends, if an application asks for it.
    std::string backend_ca_path = "/etc/ssl/certs/ca-certificates.crt";
    TlsProfile tls_profile = TlsProfile::Intermediate;
    /// Null: certificates were not read, and every name gets the fallback.
    std::shared_ptr<const Certificates> certificates = nullptr;
    /// The names of the certificates that have the most traffic. nginx gives them servers of their
    /// own (proxy/generator/shared_certificates.h).
    std::set<std::string> busy_certificates = {};
    /// For a generator that obtains_certificates; nothing if the proxy is not to do so.
    std::optional<AutomaticHttps> automatic_https = {};
    /// 1025001 stands for 1.25.1. 0: the proxy was not asked, and Debian 12's is assumed.
    std::uint32_t proxy_version = 0;
    /// What the proxy's check has reported of the operator's own configuration: one line, which
    /// only the generator reads (Generator::learn). Empty: the proxy's defaults.
    std::string learned = {};
    /// Whether the proxy supports the key exchange X25519MLKEM768. Older libraries refuse any list
    /// that names it.
    bool knows_hybrid_keys = false;
    /// Whether https_port is served by HTTP/3 too. Only for a proxy that can.
    bool http3 = false;
    /// Whether the proxy's QUIC lacks the support of its TLS library.
    bool has_limited_quic = false;
    /// Whether the running nginx has our module, with which an old worker hands its clients over.
    bool has_handover = false;
    /// Domains on https_port whose last backend has left lately, sorted.
    std::vector<service::Domain> away = {};
    /// The operator's page in place of unavailable_page, as parse_error_page() returns it; empty:
    /// none.
    std::string error_page = {};
    std::string target_path = {};  ///< Path of the rendered text, for texts that mention it.
    /// Path of a second file, for tcp and udp; empty: there is none.
    std::string stream_target_path = {};
    /// Socket where the running proxy takes changes, for texts that mention it; empty: the default.
    std::string runtime_socket = {};
    std::string template_text = {};  ///< The operator's template, for the generator custom.
    /// For verifying a text: where the copies of certificates are; empty: it may name none.
    std::string certificate_copies = {};
    /// Served to everybody at identity_path: identity_digits hexadecimal digits, or empty.
    std::string identity = {};
    /// Domains of the operator's own sites on https_port, sorted. A certificate or an entry of
    /// `away` does not take them.
    std::vector<service::Domain> foreign = {};
    /// The ports on which the operator's own servers listen, sorted. Unset if they are not known.
    std::optional<std::vector<std::uint16_t>> foreign_ports = {};
    /// How many requests one process of the proxy can forward at the same time, according to the
    /// proxy's main configuration file. Zero means that the number is unknown or unlimited.
    std::uint32_t request_capacity = 0;
    /// The upstreams that are containers on this machine, sorted. Generators ignore this list; see
    /// proxy/generator/boot_text.h.
    std::vector<Endpoint> container_endpoints = {};
    /// The upstreams that the proxy reaches through the node (proxy/generator/early_hints.h).
    std::vector<Endpoint> relayed = {};
    /// What the .htaccess files of the served folders deny.
    service::FolderAccessMap folders = {};
    /// True if nginx verifies backends against the directory of backend_ca_path, instead of the
    /// file itself. See proxy/generator/backend_trust.h.
    bool uses_ca_directory = false;
    /// nginx's generator sets this itself (proxy/nginx/underscores.h).
    bool removes_look_alikes = false;
    /// nginx's generator sets this itself for the servers behind the cache (proxy/nginx/cache.h).
    bool is_cache_origin = false;
    friend bool operator==(const RenderOptions&, const RenderOptions&) = default;
};

/// Sets the certificates, and takes the paths of the fallback from them.
void use_certificates(RenderOptions& options, std::shared_ptr<const Certificates> certificates);

/// Returns true if the operator has listed any proxy whose request headers are believed.
[[nodiscard]] inline bool trusts_headers(const RenderOptions& options) {
    return !options.trusted_proxies.empty() || !options.identity_proxies.empty();
}

/// The port at which clients reach https_port.
[[nodiscard]] std::uint16_t public_port(const RenderOptions& options);
/// What follows the host in a URL for this port of the proxy: ":8443", or nothing for the scheme's
/// own port.
[[nodiscard]] std::string port_in_url(const RenderOptions& options, std::uint16_t port);
/// The value of Alt-Svc that offers HTTP/3 for a day.
[[nodiscard]] std::string offer_of_http3(const RenderOptions& options);

struct Rendered {
    std::string text;
    /// Identifies the text's contents: equal texts have equal generations. The proxy serves it at
    /// generation_path, so that a reload can be confirmed.
    std::string generation;
    friend bool operator==(const Rendered&, const Rendered&) = default;
};

using scrimp::challenge_path;

/// Where balancers ask each other's public address whether a proxy of theirs is there.
inline constexpr std::string_view identity_path = "/.well-known/scrimplb/balancer";
inline constexpr std::size_t identity_digits = 16;
[[nodiscard]] inline bool is_identity(std::string_view text) {
    return text.size() == identity_digits &&
           text.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

inline constexpr std::string_view generation_path = "/.well-known/scrimplb/generation";
/// Loopback address where the proxy is asked for its generation. It is not 127.0.0.1: nginx would
/// pass such requests to an operator's own `listen 127.0.0.1:80`, which is common for monitoring
/// pages.
inline constexpr std::string_view generation_address = "127.83.67.82";

/// An argument list in which {candidate} and {target} stand for paths; empty: the step is skipped.
using Command = std::vector<std::string>;

/// Applies a change of servers to the running proxy without a reload, by requests over its socket.
class Patch {
  public:
    virtual ~Patch() = default;
    /// The next request, a line without its newline; nothing after the last one.
    [[nodiscard]] virtual std::optional<std::string> next() = 0;
    /// Takes the answer to the last request. An error means that the proxy must be reloaded.
    virtual Result<void> handle_answer(std::string_view answer) = 0;
};

/// The input of a Patch: both tables, and the path and generation of the later one's text.
struct PatchPlan {
    const Routes& before;
    const Routes& after;
    const std::string& target_path;
    const std::string& generation;
};

/// A further file that a rendered text refers to.
struct ExtraFile {
    std::string contents;
    std::string path{};  ///< Empty: extra_file_path() names it.
    /// The proxy reads it when it checks the text. Such a file has no secrets.
    bool is_checked = false;
    friend bool operator==(const ExtraFile&, const ExtraFile&) = default;
};

struct CacheFiles {
    std::string directory{};  ///< Contains the copies.
    /// The proxy stores no copies while this file exists. It is empty if the node has no directory
    /// that the proxy can read.
    std::string pause_file{};
    std::string buffer_directory{};  ///< It is on the disk on which responses are buffered.
};

/// For so long after a proxy has confirmed a generation, its old workers may accept connections.
/// nginx tells them to stop 100 ms after it has started the new ones.
inline constexpr Duration old_workers_accept = std::chrono::milliseconds{200};
/// With our module, or with keepalive_min_timeout, a kept connection can bring a request to an old
/// worker of nginx for this long.
inline constexpr Duration handover_time = std::chrono::seconds{5};

struct Generator {
    std::string_view name;
    /// Deterministic: equal tables and options give equal bytes.
    Result<Rendered> (*render)(const service::RoutingTable&, const RenderOptions&);
    Command default_check_command;
    Command default_reload_command;
    /// The activation helper's default in its place, if there is a cheaper one for root.
    Command helper_reload_command = {};
    /// Whether the running proxy serves generation_path.
    bool serves_generation;
    /// The generation that a rendered text names; empty if there is none. Set if the proxy
    /// serves_generation.
    std::string (*generation_in)(std::string_view text) = nullptr;
    /// Whether a reload leaves old workers behind, which finish their open connections.
    bool counts_old_workers = false;
    service::UnsupportedOption lacks = nullptr;  ///< Null: the proxy supports every option.
    /// The same if RenderOptions::stream_target_path is set; null if the proxy has no use for it.
    service::UnsupportedOption lacks_with_streams = nullptr;
    /// An option with which the application is served, although the proxy does not do all that it
    /// asks. Null if there is none.
    service::UnsupportedOption weakens = nullptr;
    /// Why the proxy cannot pass TLS on with these settings, or "". Null: they do not matter.
    std::string_view (*passthrough_fault)(const RenderOptions&) = nullptr;
    /// Null if every change needs a reload. Returns null if this change needs one.
    std::unique_ptr<Patch> (*patch)(const PatchPlan&) = nullptr;
    /// Whether the proxy may miss a reload that comes within a tenth of a second after another.
    bool loses_reloads = false;
    /// For this time after a reload, connections from before it may begin requests by the previous
    /// configuration, without retries. A drain waits as long.
    Duration reload_overlap = {};
    /// The proxy's usual socket for a Patch.
    std::string_view default_runtime_socket = {};
    /// The default beside the activation helper, if any user may connect to the usual one.
    std::string_view private_runtime_socket = {};
    /// The further files that a rendered text refers to; null if there are never any.
    std::vector<ExtraFile> (*extra_files)(std::string_view text) = nullptr;
    /// Contents of the file that the text names instead of certificates (Certificates::list_path),
    /// including the fallback's path. Null if the text names all certificates itself.
    std::string (*certificate_list)(const Certificates&, std::string_view fallback_path) = nullptr;
    /// Takes from the output of a check what the text must be rendered for, and returns whether
    /// `options` changed; null if a check never says that.
    bool (*learn)(std::string_view said, RenderOptions& options) = nullptr;
    /// Whether the proxy can obtain certificates itself.
    bool obtains_certificates = false;
    bool reads_proxy_protocol = false;
    /// Whether the text implements Route::is_held and Route::is_login_held.
    bool holds_requests = false;
    bool applies_bans = false;  ///< Whether the text implements RoutingTable::bans.
    bool runs_pcre = false;     ///< Whether the text implements FolderAccess::rules.
    /// Whether the proxy accepts gRPC without TLS.
    bool hears_grpc_in_clear = true;
    /// Nothing: the proxy does not tell of its requests.
    std::optional<TrafficSource> traffic = {};
    /// Hides passwords and values of headers in a line of a rendered text. Null if the text has
    /// none, or has them at places that only the operator knows.
    void (*hide_secrets)(std::string& line) = nullptr;
    /// What is wrong with a `runtime-socket`, or "". An empty socket means "off". Null if the proxy
    /// has no such socket.
    std::string_view (*socket_fault)(std::string_view socket) = nullptr;
    /// Whether the text is made from the operator's template.
    bool takes_template = false;
    /// Whether the proxy finds a certificate's key by the path of its chain.
    bool finds_key = false;
    /// Whether the proxy has a use for Certificate::encrypted_copy.
    bool reads_encrypted_copies = false;
    /// Whether the proxy expects the PROXY protocol from this machine too, if it does from any.
    bool expects_local_proxy_protocol = false;
    /// The target's name in the folder of the proxy's package; empty: there is no package.
    std::string_view packaged_target = {};
    /// The name of `stream-target` in that folder; empty if the proxy needs no such file.
    std::string_view packaged_stream_target = {};
    /// Whether the proxy would take `X_Forwarded_Host` for a trusted proxy's header.
    bool confuses_underscores = false;
    /// The proxy enables TCP keepalive only towards the backends of WebSockets and event streams.
    bool marks_long_lived = false;
    /// Whether the proxy needs RenderOptions::relayed. Null means no.
    bool (*misreads_early_hints)(const RenderOptions&) = nullptr;
    /// Null unless the text implements Route::cache.
    CacheFiles (*cache_files)(const RenderOptions&) = nullptr;
};

// Replaces {candidate} and {target} in a proxy's commands, and names the files beside the target.

/// A dot-file beside the target: "/etc/a/.lb.conf.candidate" for "/etc/a/lb.conf".
[[nodiscard]] std::string candidate_path(std::string_view target);

/// A dot-file too: "/etc/a/.lb.conf.last-good".
[[nodiscard]] std::string last_good_path(std::string_view target);

/// A dot-file that the check of the proxy keeps: "/etc/a/.lb.conf.accepted".
[[nodiscard]] std::string accepted_path(std::string_view target);

/// A dot-file in which the activation helper keeps the target's input note:
/// "/etc/a/.lb.conf.input".
[[nodiscard]] std::string input_path(std::string_view target);

/// A dot-file for a further file of a text: "/etc/a/.lb.conf.with-0123456789abcdef". The digits
/// depend on the contents. So the file never changes, and a proxy that runs an earlier text still
/// finds the right one.
[[nodiscard]] std::string extra_file_path(std::string_view target, std::string_view contents);
/// The path that `extra_file` asks for, else the one above.
[[nodiscard]] std::string extra_file_path(std::string_view target, const ExtraFile& extra_file);
/// The common beginning of these paths.
[[nodiscard]] std::string extra_file_prefix(std::string_view target);
/// Returns the path of the hidden file ".NAME" plus `suffix` in the target's folder.
[[nodiscard]] std::string dot_file_beside(std::string_view target, std::string_view suffix);

/// Replaces every placeholder, also inside a word.
[[nodiscard]] Command fill_placeholders(Command command, std::string_view candidate,
                                        std::string_view target);

// The generation of a rendered text. It is the beginning of the text's fingerprint, computed with
// zeros in place of the generation.

/// Enough digits to tell generations apart, and few enough for a log line.
inline constexpr std::size_t generation_digits = 16;

/// Placeholder for the generation until the text is complete.
inline constexpr std::string_view zero_generation = "0000000000000000";
static_assert(zero_generation.size() == generation_digits);

/// Introduces the generation in a comment, where readers of the file find it too.
inline constexpr std::string_view generation_words = "# Generation ";

/// `text` must have zeros wherever it names its generation.
[[nodiscard]] std::string generation_of(std::string_view text);

/// Replaces the zeros at `places` in a complete text by its generation.
[[nodiscard]] Rendered name_generation(std::string text, std::span<const std::size_t> places);

/// Writes a line with zeros between `before` and `after`. Returns the position of the zeros.
[[nodiscard]] std::size_t write_zero_generation(Text& text, std::string_view before,
                                                std::string_view after);

/// The generation at this position; empty if there is none.
[[nodiscard]] std::string generation_at(std::string_view text, std::size_t place);

/// The generation that a text names in a comment; empty if there is none.
[[nodiscard]] std::string generation_in_comment(std::string_view text);

// Fingerprints let texts be compared without keeping them.

/// The first 16 bytes of SHA-256 as 32 hexadecimal digits. Peers influence the text by what they
/// announce, so it must be hard to find a second text with the same fingerprint.
[[nodiscard]] std::string fingerprint(std::string_view text);

}  // namespace scrimp::proxy
