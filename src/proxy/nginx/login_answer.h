// What nginx keeps of a login service's answer: its cookies, and how to pass a refusal on.
//
// auth_request gives nginx the headers of the answer, never its body. A redirect, a request for a
// password and a refusal without a body are made again from these headers. Only for a refusal with
// a page is the service asked a second time, which would spend a one-time code in the URL.
//
// Before 1.23 nginx has only the first header of a name. So a refusal with several cookies is asked
// for again too. Of an admission's further cookies, only oauth2-proxy's are found, by their names.
#pragma once

#include <string>
#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// Writes to the http block. Needed once if there is a login.
void write_login_answer_maps(Text& text, const RenderOptions& options);

/// Writes to the location that asks for auth_request. Its refusals go on in `refusing`, which must
/// return 403.
void write_login_interception(Text& text, const RenderOptions& options, std::string_view refusing);

/// Writes behind an auth_request whose 403 goes on in `location`, with $scrimp_refusal empty. The
/// client gets the cookies.
void write_login_answer(Text& text, const RenderOptions& options, std::string_view location);

/// Returns the location that write_login_answer() sends status 500 to, or nothing if it has none.
[[nodiscard]] std::string login_location_for_500(const RenderOptions& options,
                                                 std::string_view location);

/// Writes the named `location` of write_login_answer(). `asking`: one that asks the service for the
/// client. `page`: the application's error page.
void write_login_refusal(Text& text, const RenderOptions& options, std::string_view location,
                         std::string_view asking, std::string_view page);

/// Writes to a location: the response carries the cookies that write_login_answer() has saved.
void write_cookie_headers(Text& text);

}  // namespace scrimp::proxy
