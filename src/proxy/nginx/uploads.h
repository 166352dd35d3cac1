// Fast HTTP/2 uploads with bounded memory.
//
// nginx passes a large upload on without saving it, and uses the size of its body buffer as the
// HTTP/2 flow control window. The default of 64 kB limits an upload to 1.6 MB/s at a round trip of
// 40 ms. A large buffer removes that limit, but one client could open thousands of uploads. So a
// fixed number of uploads get a large buffer, and the others continue in a second location with the
// default buffer. HTTP/1.1 has no such window, and always uses the second location.
#pragma once

#include <string_view>

#include "proxy/generator/generator.h"

namespace scrimp::proxy {

/// The location for uploads that get no large buffer.
inline constexpr std::string_view nginx_other_uploads = "@scrimp_other_uploads";

/// False if the operator's http block has `limit_conn`. Our own would replace that limit.
[[nodiscard]] bool uses_large_upload_buffers(const RenderOptions& options);

/// Writes to the http block the zone that counts the large buffers in use.
void write_upload_zone(Text& text, const RenderOptions& options);

/// Writes to the open location for uploads. `fallback` names its nginx_other_uploads.
void write_large_upload_buffer(Text& text, std::string_view fallback);

}  // namespace scrimp::proxy
