// Logins in nginx: by another service, and the clients that need none (`satisfy`).
//
// nginx's auth_request passes only the statuses 401 and 403 on, without the body. So the check
// turns each refusal into a 403, and a named location answers the client (login_answer.h).
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"
#include "service/application/application.h"

namespace scrimp::proxy {

/// The identity headers that visitors must not send to the route, in each spelling: with
/// `underscores_in_headers on` nginx would pass Remote_User on.
[[nodiscard]] std::vector<std::string> nginx_removed_identity(const service::Route& route);

/// Returns the identity headers for an application with `forward-auth`. Their values are empty
/// unless the request `is_checked` by NginxLogin::write_check().
[[nodiscard]] std::vector<service::Header> nginx_identity_headers(const service::Options& options,
                                                                  bool is_checked);

/// Writes to the location of a subrequest: returns 204 for requests that `forward-auth` does not
/// check. See NginxAddressLists::exemption().
void write_login_exemptions(Text& text, const service::Options& options,
                            std::string_view exemption);

/// The login of an application with `forward-auth`, at one of its places.
struct NginxLogin {
    const RenderOptions& options;
    const service::Application& application;
    std::string_view exemption;  ///< See NginxAddressLists::exemption().
    std::string_view service;    ///< The upstream of the login service; empty: it is not served.
    const std::optional<service::LoginTls>& tls;
    bool plain;          ///< The server's port has no TLS.
    std::size_t number;  ///< Of the place in its server.
    bool receives_share_keys;

    /// Writes to a location that passes requests on. With `basic-auth`, the password is checked
    /// first.
    void write_check(Text& text) const;
    /// Writes to a location that responds after the check: passes the service's cookies on.
    void write_cookies(Text& text) const;
    /// Writes the locations that the check needs beside it.
    void write_locations(Text& text) const;

  private:
    [[nodiscard]] std::string named(std::string_view purpose) const;
    void write_question(Text& text) const;
    /// Ends the check's location if there is no service to ask.
    void write_closing(Text& text) const;
};

}  // namespace scrimp::proxy
