// TLS with clients: the servers that a port needs for its certificates, and their directives.
//
// nginx chooses the server, and so the certificate, by the requested name (SNI). So a port has one
// server for each certificate of its domains, which takes about 200 kB. Beyond a budget, the
// certificates with an encrypted copy share one server: a map gives the file for the name, and a
// worker reads it at each full handshake. The path never has the name that the client has sent. The
// sites of RenderOptions::busy_certificates do not use that map.
//
// The default server rejects the handshake for a name that has neither a certificate nor an
// application: browsers could only show a warning. Names with a certificate but no application get
// the 503 page on the https port, and so do those whose backends are away. A client that asks for
// an address names nothing, so if an application has an address the default server has its
// certificate.
//
// Comments at the top describe the certificates. So the text changes when they do, and
// proxy/nginx/verify.h can render it again without other sources.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// RenderOptions::proxy_version, or that of Debian 12's nginx.
[[nodiscard]] inline std::uint32_t nginx_version(const RenderOptions& options) {
    return options.proxy_version == 0 ? 1'022'001 : options.proxy_version;
}

/// nginx 1.18.0, the oldest that is supported.
inline constexpr std::uint32_t nginx_oldest = 1'018'000;

/// nginx 1.25.1, the first with `http2 on` beside `listen`.
inline constexpr std::uint32_t nginx_with_http2_directive = 1'025'001;

/// nginx 1.27.4, the first whose exiting workers can keep recently used connections open. A client
/// may be sending a request at that moment, and could not know whether a POST was received.
inline constexpr std::uint32_t nginx_keeping_idle = 1'027'004;
/// The first version with keepalive_time.
inline constexpr std::uint32_t nginx_limiting_lifetime = 1'019'010;

/// nginx 1.29.0, the first that knows 103 Early Hints. It drops them unless told otherwise.
inline constexpr std::uint32_t nginx_with_early_hints = 1'029'000;

/// nginx 1.29.7, the first that keeps connections to backends unless told otherwise.
inline constexpr std::uint32_t nginx_keeping_by_default = 1'029'007;

/// Verification depth for the certificate of a backend or a client, and the intermediate ones.
inline constexpr int nginx_certificates_between_max = 3;

/// Begins the map from names to their encrypted copies.
inline constexpr std::string_view nginx_certificate_map =
    "map $ssl_server_name $scrimp_certificate";

class NginxTls {
  public:
    /// Index into options.certificates; nothing: the fallback, tls_chain_path.
    using Choice = std::optional<std::size_t>;
    /// The choice of the encrypted copy for the requested name.
    static constexpr std::size_t by_name = SIZE_MAX;
    /// A server of a port: its certificate and its names.
    struct Group {
        Choice certificate;
        bool is_default = false;
        std::vector<const service::Domain*> names{};
        /// Those of `names` that belong to no site. The operator's own servers may take them.
        std::set<const service::Domain*> unclaimed{};
    };

    /// Fails if nginx's syntax cannot express a path. `options` must outlive the result.
    [[nodiscard]] static Result<NginxTls> of(const RenderOptions& options,
                                             const service::RoutingTable& table);

    /// Writes the comments that describe the certificates, at the top of the text.
    void write_facts(Text& text) const;
    /// Writes to the http block what servers need that choose by_name.
    void write_map(Text& text) const;
    /// Never by_name.
    [[nodiscard]] Choice choose(const service::Domain& domain) const;
    /// by_name if that is possible.
    [[nodiscard]] Choice choose_mapped(const service::Domain& domain) const;
    /// The choice for a site: like choose_mapped(), but never by_name for a busy certificate.
    [[nodiscard]] Choice choose_shared(const service::Domain& domain) const;
    using Domains = std::vector<const service::Domain*>;
    /// Returns the choice for a server with these names. It replaces by_name if they all have the
    /// same certificate, because reading that at each handshake would save no server.
    [[nodiscard]] Choice settle(Choice choice, const Domains& names) const;
    /// Writes above a server the certificates with which to test it, if it has settled on by_name.
    void write_samples(Text& text, Choice choice, const Domains& sites) const;
    /// The domains of a TLS port.
    struct Names {
        std::uint16_t port;
        Domains shared;    ///< Those of its shared servers.
        Domains own;       ///< Those with servers of their own.
        Domains away;      ///< Those that only get the 503 page.
        Domains closed{};  ///< Those of `away` that are reserved for a site without a backend.
        std::size_t own_servers = 0;  ///< The number of servers for sites with options.
    };
    /// The port's servers but for the own ones. If one of them is the default server, it comes
    /// first.
    [[nodiscard]] std::vector<Group> groups(const Names& names) const;
    /// Writes the port's default server if unknown names are rejected; else nothing.
    void write_rejecting_server(Text& text, const Names& names) const;
    /// Writes `listen` for a server on a TLS port, and enables HTTP/2.
    void write_listen(Text& text, std::uint16_t port, bool is_default) const;
    /// Writes the other TLS directives of the open server block.
    void write(Text& text, Choice certificate) const;
    /// Writes the TLS directives of a TCP application's server in the stream block.
    void write_for_stream(Text& text, const service::Application& application) const;

  private:
    struct Files {
        std::string chain;
        std::string key;
    };
    explicit NginxTls(const RenderOptions& options) : options_(options) {}
    /// An IP address among the applications' domains; null if there is none.
    [[nodiscard]] static const service::Domain* address_in(const Names& names);
    /// Whether the port's default server rejects handshakes.
    [[nodiscard]] bool rejects(const Names& names) const;

    const RenderOptions& options_;
    Files fallback_;
    std::string encrypted_path_;  ///< Quoted, but for the last quote; empty if it is not used.
    std::vector<Files> files_;    ///< One for each certificate.
    std::set<std::uint16_t> behind_stream_;  ///< Ports that the stream block has.
    std::string session_cache_;
};

/// Writes to a server: asks clients for a certificate of these authorities, if there are any.
/// `mode` is the value of ssl_verify_client.
void write_client_verification(Text& text, const RenderOptions& options,
                               std::string_view authorities, std::string_view mode);

/// Lets nginx speak TLS 1.3 with backends too, which it does by default only since 1.23.4.
/// `module`: proxy or grpc.
void write_backend_protocols(Text& text, const RenderOptions& options, std::string_view module);

/// Writes to a location that passes requests on by TLS: the name in the handshake, and whether the
/// certificate is verified.
void write_backend_tls(Text& text, const RenderOptions& options, std::string_view module,
                       const service::Options& asked);

/// Writes comments with the names, so that the text can be rendered again, and reads them back.
void write_away(Text& text, const std::vector<service::Domain>& names);
[[nodiscard]] std::vector<service::Domain> read_away(std::string_view text);

/// Whether write_facts() or write_samples() writes this line.
[[nodiscard]] bool is_certificate_comment(std::string_view line);

/// The certificates as write_facts() describes them in a text, without paths. If the text names a
/// copy of the fallback, `chain_path` has the end of that path.
[[nodiscard]] Certificates read_certificates(std::string_view text);

}  // namespace scrimp::proxy
