#include "proxy/nginx/http_block.h"

#include "base/ascii.h"
#include "base/lines.h"

namespace scrimp::proxy {
namespace {

// These words are a stored format: generations and the root helper of other versions have them.
constexpr std::string_view comment_mark = "# ";
constexpr std::string_view beginning = "The http block of nginx sets:";
constexpr std::string_view body_size = " client_max_body_size";
constexpr std::string_view bucket_size = " server_names_hash_bucket_size";
constexpr std::string_view header_size = " large_client_header_buffers";
constexpr std::string_view http2_field_size = " http2_max_field_size";
constexpr std::string_view variables_size = " variables_hash_max_size";
constexpr std::string_view connection_limit = " limit_conn";
constexpr std::string_view lifetime_ms = " keepalive_time in ms ";
constexpr std::string_view stream_block = " (and there is no stream block)";
constexpr std::string_view stream_limit = " (and the stream block limits connections)";
constexpr std::string_view linked_logs = " (and the logs have links)";
constexpr std::string_view error_log_level = " error_log ";
constexpr std::string_view loopback_port_words = " loopback port ";

std::string read_error_level(std::string_view line) {
    for (const std::string_view level : nginx_error_levels) {
        if (line.find(std::string(error_log_level).append(level)) != std::string_view::npos)
            return std::string(level);
    }
    return "";
}

/// A longer time is ignored, so that a forged sentence cannot extend our own limit.
std::optional<std::chrono::milliseconds> read_lifetime(std::string_view line) {
    const std::size_t at = line.find(lifetime_ms);
    if (at == std::string_view::npos) return std::nullopt;
    line.remove_prefix(at + lifetime_ms.size());
    const auto count = ascii::parse_integer<std::uint32_t>(take_until(line, ' '));
    if (!count || std::chrono::milliseconds{*count} >= nginx_connection_lifetime)
        return std::nullopt;
    return std::chrono::milliseconds{*count};
}

std::uint16_t read_loopback_port(std::string_view line) {
    const std::size_t at = line.find(loopback_port_words);
    if (at == std::string_view::npos) return 0;
    line.remove_prefix(at + loopback_port_words.size());
    return ascii::parse_integer<std::uint16_t>(take_until(line, ' ')).value_or(0);
}

/// Reads the first line that begins with `mark` and the sentence. Lines of nginx and quoted values
/// begin otherwise.
std::optional<NginxHttp> read_sentence(std::string_view text, std::string_view mark) {
    while (!text.empty()) {
        std::string_view line = take_line(text);
        if (!skip(line, mark) || !line.starts_with(beginning)) continue;
        const auto has = [line](std::string_view words) {
            return line.find(words) != std::string_view::npos;
        };
        return NginxHttp{.limits_bodies = has(body_size),
                         .sizes_buckets = has(bucket_size),
                         .sizes_headers = has(header_size),
                         .sizes_http2_fields = has(http2_field_size),
                         .limits_connections = has(connection_limit),
                         .needs_stream_block = has(stream_block),
                         .limits_streams = has(stream_limit),
                         .sizes_variables = has(variables_size),
                         .short_lifetime = read_lifetime(line),
                         .links_logs = has(linked_logs),
                         .error_level = read_error_level(line),
                         .loopback_port = read_loopback_port(line)};
    }
    return std::nullopt;
}

}  // namespace

NginxHttp nginx_http(const RenderOptions& options) {
    return read_sentence(options.learned, "").value_or(NginxHttp{});
}

std::string nginx_http_sentence(const NginxHttp& http) {
    std::string sentence(beginning);
    if (http.limits_bodies) sentence += body_size;
    if (http.sizes_buckets) sentence += bucket_size;
    if (http.sizes_headers) sentence += header_size;
    if (http.sizes_http2_fields) sentence += http2_field_size;
    if (http.limits_connections) sentence += connection_limit;
    if (http.needs_stream_block) sentence += stream_block;
    if (http.limits_streams) sentence += stream_limit;
    if (http.sizes_variables) sentence += variables_size;
    if (http.short_lifetime)
        sentence.append(lifetime_ms).append(std::to_string(http.short_lifetime->count()));
    if (!http.error_level.empty()) sentence.append(error_log_level).append(http.error_level);
    if (http.loopback_port != 0)
        sentence.append(loopback_port_words).append(std::to_string(http.loopback_port));
    if (http.links_logs) sentence += linked_logs;
    return sentence + (http == NginxHttp{} ? " nothing for us" : "");
}

void write_nginx_http(Text& text, const NginxHttp& http) {
    if (http != NginxHttp{}) text.line(std::string(comment_mark) + nginx_http_sentence(http));
}

NginxHttp nginx_http_in(std::string_view text) {
    return read_sentence(text, comment_mark).value_or(NginxHttp{});
}

bool learn_nginx_http(std::string_view said, RenderOptions& options) {
    const auto found = read_sentence(said, "");
    if (!found || *found == nginx_http(options)) return false;
    options.learned = nginx_http_sentence(*found);
    return true;
}

}  // namespace scrimp::proxy
