// Basic auth that hashes a password once a day for each client, and limits guesses.
//
// `auth_basic` would hash the password for every request, which blocks the worker. So a subrequest
// asks an internal server on a loopback address, which has `auth_basic` and reports success as
// status 418. nginx remembers an intercepted error status in a cache's shared memory, under the MD5
// of the key, and writes no file for it. That behavior is undocumented. Without it, passwords would
// only be hashed more often.
//
// The key begins with the fingerprint of the password file, so a changed file has no entries. No
// visitor knows the fingerprint, and so none can construct two keys with the same MD5. The key ends
// with the client's address, or a guesser could test passwords against the entries without limit.
//
// The internal server spaces the hashes by twice their duration. A client that has needed several
// hashes recently first waits in a slow lane, which uses at most a quarter of that rate. Guessers
// therefore delay each other, but not a new visitor. Many new clients of one site first wait in
// that site's lane, which uses at most half of the rate, so they do not delay the other sites.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

/// The path of the subrequest.
inline constexpr std::string_view nginx_password_subrequest = "/.well-known/scrimplb/password";

/// Returns the contents of a password file.
[[nodiscard]] std::string nginx_passwords(const std::vector<service::Credential>& credentials);

/// Returns the value that identifies a password file to the internal server.
[[nodiscard]] std::string nginx_password_file_id(
    const std::vector<service::Credential>& credentials);

/// Writes the internal server and its zones to the http block, if a route has passwords. The block
/// must have write_limit_zones() too.
void write_password_server(Text& text, const RenderOptions& options,
                           const service::RoutingTable& table);

/// Writes to the location at which a site's requests arrive. Each argument may be a variable.
/// Clients for whom `exemption` is 1 need no password; it is empty if there are none.
void write_password_choice(Text& text, std::string_view file_id, std::string_view site_name,
                           std::string_view exemption);

/// A location has only one auth_request, so another check must continue in the same subrequest.
struct NextCheck {
    std::string uri{};     ///< Empty if a right password is enough.
    std::string on_500{};  ///< The location for that check's status 500; empty for the usual one.
};

/// Writes the check to a location that write_password_choice() precedes.
void write_password_check(Text& text, const NextCheck& next);

/// Writes to a server block the locations that its checks need.
void write_password_locations(Text& text, bool has_exemptions);

}  // namespace scrimp::proxy
