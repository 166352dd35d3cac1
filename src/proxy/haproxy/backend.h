// An application as a backend of HAProxy, with its servers and spare ones.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "base/time.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// Names of our `defaults` sections, which the other sections refer to.
inline constexpr std::string_view haproxy_defaults = "scrimp_defaults";
inline constexpr std::string_view haproxy_compressed = "scrimp_compressed";
inline constexpr std::string_view haproxy_stream = "scrimp_stream";

struct HaproxyBackend {
    std::string_view name;
    std::string_view cookie_key;  ///< A change ends all sticky sessions.
    const service::Route& route;
    std::size_t spare_places = 0;
    bool tls = true;                    ///< Whether clients use TLS.
    std::string_view port_in_url = {};  ///< Of its listen port.
    std::string_view ca_path = {};      ///< CA file to verify the certificates of backends.
    bool is_logged = false;             ///< Whether there is an access log.
    bool is_login_service = false;
    std::string_view login_socket = {};  ///< Of its own login service, if that is served.
    std::string_view hold_socket = {};   ///< As in RenderOptions.
    std::uint32_t request_capacity = 0;  ///< As in RenderOptions.
    bool has_several_neighbours = false;
    std::uint32_t server_limit = 0;  ///< See haproxy_server_limit().
};
/// Writes the backend, and before it the userlist for basic-auth.
void write_haproxy_backend(Text& text, const HaproxyBackend& backend);
/// Whether the line is one of servers or spare ones, exactly as that function writes them.
[[nodiscard]] bool is_haproxy_server(std::string_view line);

/// For example "1500ms".
[[nodiscard]] std::string haproxy_duration(Duration duration);

/// The first option that HAProxy does not support, as text that begins with its key; nothing if
/// HAProxy supports all options.
[[nodiscard]] std::optional<std::string> lacks_haproxy(const service::Application& application);

// The 503 page of HAProxy: of an application, of the operator, or ours. Frontends and backends
// inherit the page of their `defaults`.

/// The arguments of an answer with the page, after its status. `page`: an application's or the
/// operator's; empty: ours.
[[nodiscard]] std::string haproxy_page(std::string_view page);
/// The same for the page that the section has for its errors.
inline constexpr std::string_view haproxy_own_page = "default-errorfiles";

/// Writes the page for the errors of an open section.
void write_haproxy_errors(Text& text, std::string_view page);

// Room for the headers that applications add to requests and answers.
//
// HAProxy reads a head and the beginning of its body into one buffer, and keeps 1 kB of it free for
// headers that rules add. If they do not fit, the client gets a 500, but only if the body is large.
// So longer headers need more room, which is a setting of the whole process. The buffers grow by as
// much: what applications themselves send must go on fitting in.
//
// `scrimplb check-haproxy` reads the size of the operator's buffers, which the generator cannot. If
// the checked text was rendered for another size, the check says so in a sentence, and the rollout
// renders again.

/// Writes a `global` section, if an application needs more room than HAProxy keeps by itself.
void write_haproxy_header_room(Text& text, const RenderOptions& options,
                               const service::RoutingTable& table);

/// Why the application's headers never fit, as text that begins with the option's key; nothing if
/// they do.
[[nodiscard]] std::optional<std::string> lacks_haproxy_room(const service::Options& options);

/// The size of the operator's buffers, if `text` was rendered for another one; else empty. `main`
/// is the operator's configuration.
[[nodiscard]] std::string haproxy_buffer_sentence(std::string_view text, std::string_view main);

/// Takes the size from what a check said. Returns whether `options` changed.
[[nodiscard]] bool learn_haproxy_buffer(std::string_view said, RenderOptions& options);

}  // namespace scrimp::proxy
