// Caddy's handlers for the access rules of an application. All write to an open list of handlers.
#pragma once

#include "proxy/generator/generator.h"
#include "service/table/routing_table.h"
#include "text/json_writer.h"

namespace scrimp::proxy {

/// Writes the handlers for `client-ca`.
void write_caddy_client_check(JsonWriter& json, const service::Options& options);

/// Writes the handlers for `allow` and `deny`.
void write_caddy_admission(JsonWriter& json, const RenderOptions& caddy,
                           const service::Options& options);

/// `basic-auth` and `forward-auth`. `service` is null if there is no login service. With
/// Route::is_login_held, requests wait for the service first.
void write_caddy_logins(JsonWriter& json, const RenderOptions& caddy, const service::Route& route,
                        const service::Route* service);

/// Removes foreign_identity_headers().
void write_caddy_foreign_identity(JsonWriter& json, const service::Route& route);

}  // namespace scrimp::proxy
