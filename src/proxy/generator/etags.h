// Keeps conditional requests working for the responses that a proxy compresses.
//
// nginx and HAProxy always weaken the ETag of such a response, and If-Match never matches a weak
// tag. Removing W/ from every request would break the applications whose own tags are weak. So the
// proxy marks the tags that it weakens, and restores only those: the application's "7" reaches the
// client as W/"7-scrimp", and returns to the application as "7".
#pragma once

#include <string_view>

namespace scrimp::proxy {

/// Precedes the closing quote. It is not `-gzip`, because some applications add that themselves.
inline constexpr std::string_view etag_mark = "-scrimp";

}  // namespace scrimp::proxy
