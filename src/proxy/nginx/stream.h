// TCP, UDP and TLS that is passed on, which nginx serves in its stream block. Our main file is
// included in the http block, so they need a second file, `stream-target`, for the operator's
// stream block.
//
// The package includes a third file in nginx's main block, so that the operator needs no stream
// block. That file contains the same servers in a stream block of its own. It is empty unless an
// application needs it and the check has found no other stream block, because nginx does not start
// with a stream block if the stream module is missing or the operator has such a block too.
//
// A generation is still one text, which can be kept, compared and restored as a whole: it contains
// the second file as comments. That file is written right before the text is swapped in. A crash
// between the two leaves two files that nginx accepts, and the next rollout makes them match.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/nginx/tls.h"

namespace scrimp::proxy {

/// Begins each line of the second file in the text.
inline constexpr std::string_view nginx_stream_mark = "#| ";

/// Writes the comments for the file at `options.stream_target_path`. `names` has the upstream's
/// name for each route. HTTP routes are skipped.
void write_streams(Text& text, const service::RoutingTable& table,
                   const std::vector<service::ClosedPlace>& closed,
                   const std::vector<std::string>& names, const RenderOptions& options,
                   const NginxTls& tls);

/// The second file that a text contains; nothing if there is none.
[[nodiscard]] std::optional<ExtraFile> nginx_stream_in(std::string_view text);

/// The path of the third file: "/etc/a/.lb.conf.main" for the target "/etc/a/lb.conf".
[[nodiscard]] std::string nginx_main_block_path(std::string_view target);

/// The third file that a text contains; nothing if there is none.
[[nodiscard]] std::optional<ExtraFile> nginx_main_block_in(std::string_view text);

// Files that a text refers to
//
// nginx reads the passwords of basic-auth and the certificates of client-ca only from files. The
// contents of these files are made from the notes in the text (proxy/nginx/quoting.h), so a
// generation is still one text. Each file is named by its contents and written before the text. So
// no crash leaves a text without its files, and workers of an earlier text keep theirs.

/// All files that the text refers to, including the one for the stream block. The result is
/// unspecified if the text is not from render_nginx().
[[nodiscard]] std::vector<ExtraFile> nginx_extra_files(std::string_view text);

}  // namespace scrimp::proxy
