#include "admin/views/redaction.h"

#include <zlib.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>
#include <utility>

#include "base/assert.h"

namespace scrimp::admin {
namespace {

/// Shorter words occur everywhere and are not treated as secret.
constexpr std::size_t secret_chars_min = 8;

/// Keys with names, numbers, fixed words, addresses and file names.
constexpr std::string_view shown_keys =
    " $schema activation-socket address admin-listen admin-socket admin-token-file "
    "admission advertise-address "
    "agent-grace allow allow-imdsv1 allowed-cidrs application-config-dir "
    "application-port applications automatic-https awareness-max-multiplier "
    "backend-ca-location backend-config balance bind-address body-limit bucket ca-file "
    "ca-location canary certificate-directory challenge-socket challenges "
    "check-timeout cidrs compression confirmations connect-timeout credentials-file "
    "damping dead-node-reclaim-time delegate-versions deny domains drain-timeout "
    "drain-wait expiry fall family from generator generator-stdout generator-target "
    "gossip-config gossip-interval gossip-nodes gossip-profile gossip-to-the-dead-time "
    "health-check host hsts http-port https-port indirect-checks interface interval ip "
    "jitter keyring-file label lb leave-timeout listen-port load-balancer-config "
    "log-level mode name node-name nodes old-workers-max old-workers-wait "
    "on-all-unhealthy outlier-detection password-file path-style paths permit-file "
    "permit-public-keys "
    "port ports probe-interval probe-timeout protocol provider provider-config "
    "providers proxy-protocol publish push-jitter push-period push-pull-interval "
    "read-timeout reconnect-interval redirects region reload-burst reload-interval "
    "reload-timeout require-permit resolver resolver-config retransmit-mult rise "
    "runtime-socket scope security-headers send-timeout server service share "
    "slow-start state-dir status sticky-cookie stream-target supported-listen-ports "
    "supported-protocols suspicion-max-timeout-mult suspicion-mult tcp-timeout "
    "template timeout tls-chain-location tls-key-location tls-profile to token-file "
    "type unavailable-share-max verify-backend verify-incoming verify-outgoing weight "
    "www ";

/// Only the start of these values is shown.
constexpr std::string_view urls = " directory endpoint endpoints publish-url url ";
constexpr std::string_view commands = " check-command command reload-command ";
constexpr std::string_view path_key = "path";

bool stands_in(std::string_view key, std::string_view keys) {
    const std::string word = " " + std::string(key) + " ";
    return key.find(' ') == std::string_view::npos && keys.find(word) != std::string_view::npos;
}

/// "https://host:443/…": the rest may contain a signature or be the secret itself.
std::string host_of(std::string_view url) {
    const std::size_t scheme = url.find("://");
    if (scheme == std::string_view::npos) return std::string(redacted);
    const std::size_t end = std::min(url.find_first_of("/?#", scheme + 3), url.size());
    const std::string host(url.substr(0, end));
    // It contains a password.
    if (host.find('@') != std::string::npos) return std::string(redacted);
    return end == url.size() ? host : host + "/" + std::string(redacted);
}

constexpr std::size_t block_bytes = 512;

/// Offset and length of a field in a tar header.
struct HeaderField {
    std::size_t at;
    std::size_t bytes;
};
constexpr HeaderField name_field{0, 100};
constexpr HeaderField mode_field{100, 8};
constexpr HeaderField owner_field{108, 8};
constexpr HeaderField group_field{116, 8};
constexpr HeaderField size_field{124, 12};
constexpr HeaderField time_field{136, 12};
constexpr HeaderField sum_field{148, 8};
constexpr std::size_t type_at = 156;
constexpr std::size_t magic_at = 257;

void put(std::string& header, std::size_t at, std::string_view text) {
    header.replace(at, text.size(), text);
}

/// Octal digits and a final zero byte.
void put_number(std::string& header, const HeaderField& field, std::uint64_t number) {
    for (std::size_t i = field.bytes - 1; i-- > 0; number /= 8) {
        header[field.at + i] = static_cast<char>('0' + number % 8);
    }
}

std::string header_of(const ArchivedFile& file, std::int64_t at) {
    SCRIMP_ASSERT(file.name.size() <= name_field.bytes);
    std::string header(block_bytes, '\0');
    put(header, name_field.at, file.name);
    put_number(header, mode_field, 0600);
    put_number(header, owner_field, 0);
    put_number(header, group_field, 0);
    put_number(header, size_field, file.text.size());
    put_number(header, time_field, static_cast<std::uint64_t>(std::max<std::int64_t>(at, 0)));
    header[type_at] = '0';
    put(header, magic_at, std::string_view("ustar\00000", 8));
    // The checksum is computed with spaces in its own field.
    put(header, sum_field.at, "        ");
    std::uint64_t sum = 0;
    for (const char each : header) sum += static_cast<unsigned char>(each);
    put_number(header, {sum_field.at, sum_field.bytes - 1}, sum);
    header[sum_field.at + sum_field.bytes - 2] = '\0';
    return header;
}

}  // namespace

bool may_be_shown(std::string_view key) {
    return stands_in(key, shown_keys) || stands_in(key, urls) || stands_in(key, commands) ||
           key == path_key;
}

void Redaction::hide(std::string_view secret) {
    const auto keep = [this](std::string_view text) {
        if (text.size() >= secret_chars_min) secrets_.emplace(text);
    };
    keep(secret);
    // Secrets occur as "Bearer XYZ", "joe:HASH", "--token=XYZ", or as lines of one file.
    constexpr std::string_view borders = " \t\r\n:=\"',";
    while (!secret.empty()) {
        const std::size_t end = std::min(secret.find_first_of(borders), secret.size());
        keep(secret.substr(0, end));
        secret.remove_prefix(std::min(end + 1, secret.size()));
    }
}

Json Redaction::withheld(const Json& value) {
    if (value.is_string()) hide(value.get_ref<const std::string&>());
    if (value.is_structured()) {
        for (const auto& [key, member] : value.items()) (void)withheld(member);
    }
    return redacted;
}

Json Redaction::shown_member(std::string_view key, const Json& value) {
    if (value.is_object()) {
        // Under this key the objects are indexed by application name.
        if (key != "applications") return shown(value);
        Json named = Json::object();
        for (const auto& [name, options] : value.items()) named[name] = shown(options);
        return named;
    }
    if (value.is_array()) {
        Json list = Json::array();
        const bool is_command = stands_in(key, commands);
        // Arguments of our own commands are paths, not secrets.
        const bool is_ours = is_command && !value.empty() && value.front() == "scrimplb";
        for (const Json& entry : value) {
            const bool is_argument = is_command && !is_ours && !list.empty();
            list.push_back(is_argument         ? withheld(entry)
                           : entry.is_object() ? shown(entry)
                                               : shown_member(key, entry));
        }
        return list;
    }
    if (!value.is_string()) return value;
    const auto& text = value.get_ref<const std::string&>();
    std::string part = text;
    if (stands_in(key, urls)) part = host_of(text);
    if (key == path_key) part = text.substr(0, text.find('?'));
    if (part != text) {
        hide(text);
    } else {
        shown_texts_.insert(text);
    }
    return part;
}

Json Redaction::shown(const Json& configuration) {
    if (configuration.is_array()) return shown_member("applications", configuration);
    if (!configuration.is_object()) return withheld(configuration);
    Json kept = Json::object();
    for (const auto& [key, value] : configuration.items()) {
        kept[key] = may_be_shown(key) ? shown_member(key, value) : withheld(value);
    }
    return kept;
}

Json Redaction::with_options_shown(const Json& answer) {
    if (!answer.is_structured()) return answer;
    Json kept = answer;
    if (kept.is_array()) {
        for (Json& entry : kept) entry = with_options_shown(entry);
        return kept;
    }
    for (const auto& [key, value] : answer.items()) {
        kept[key] = key == "options" ? shown(value) : with_options_shown(value);
    }
    return kept;
}

std::string Redaction::cleaned(std::string text) const {
    for (const std::string& secret : secrets_) {
        if (shown_texts_.contains(secret)) continue;
        for (std::size_t at = 0; (at = text.find(secret, at)) != std::string::npos;) {
            text.replace(at, secret.size(), redacted);
            at += redacted.size();
        }
    }
    return text;
}

std::string tar_archive(std::span<const ArchivedFile> files, std::int64_t at) {
    std::string archive;
    for (const ArchivedFile& file : files) {
        archive += header_of(file, at) + file.text;
        archive.append((block_bytes - file.text.size() % block_bytes) % block_bytes, '\0');
    }
    return archive.append(2 * block_bytes, '\0');
}

std::string gzipped(const std::string& bytes) {
    constexpr int gzip_window = 15 + 16;
    constexpr int memory_level = 8;
    z_stream stream{};
    // Fails only if there is no memory.
    SCRIMP_ASSERT(deflateInit2(&stream, Z_DEFAULT_COMPRESSION, Z_DEFLATED, gzip_window,
                               memory_level, Z_DEFAULT_STRATEGY) == Z_OK);
    std::string packed(deflateBound(&stream, static_cast<uLong>(bytes.size())), '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream.avail_in = static_cast<uInt>(bytes.size());
    stream.next_out = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_out = static_cast<uInt>(packed.size());
    SCRIMP_ASSERT(deflate(&stream, Z_FINISH) == Z_STREAM_END);
    packed.resize(stream.total_out);
    deflateEnd(&stream);
    return packed;
}

}  // namespace scrimp::admin
