// Finds the key that the author of an unknown one probably meant: the same letters with other
// separators, a key of another section, or the word of another product.
#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include "app/config/config.h"
#include "app/config/fields.h"

namespace scrimp::app {
namespace {

/// Words of nginx, HAProxy, Caddy, Traefik, Consul and Serf, without separators, and our keys. A
/// word may stand for different keys in different sections: the first that is known there counts.
constexpr std::array<std::pair<std::string_view, std::string_view>, 62> foreign_words = {{
    {"servername", "domains"},
    {"servernames", "domains"},
    {"host", "domains"},
    {"hosts", "domains"},
    {"hostname", "domains"},
    {"hostname", "node-name"},
    {"hostname", "host"},
    {"hostnames", "domains"},
    {"vhost", "domains"},
    {"name", "node-name"},
    {"node", "node-name"},
    {"bind", "bind-address"},
    {"bindaddr", "bind-address"},
    {"advertise", "advertise-address"},
    {"advertiseaddr", "advertise-address"},
    {"ip", "advertise-address"},
    {"datadir", "state-dir"},
    {"encrypt", "keyring-file"},
    {"encryptkey", "keyring-file"},
    {"join", "provider"},
    {"retryjoin", "provider"},
    {"startjoin", "provider"},
    {"seeds", "provider"},
    {"listen", "listen-port"},
    {"port", "application-port"},
    {"ports", "application-port"},
    {"appport", "application-port"},
    {"localport", "application-port"},
    {"backendport", "application-port"},
    {"containerport", "application-port"},
    {"targetport", "application-port"},
    {"upstreamport", "application-port"},
    {"scheme", "protocol"},
    {"scheme", "type"},
    {"uri", "path"},
    {"statuscode", "status"},
    {"expectedstatus", "status"},
    {"unhealthythreshold", "fall"},
    {"healthythreshold", "rise"},
    {"clientmaxbodysize", "body-limit"},
    {"maxbodysize", "body-limit"},
    {"timeout", "read-timeout"},
    {"proxyconnecttimeout", "connect-timeout"},
    {"proxyreadtimeout", "read-timeout"},
    {"proxysendtimeout", "send-timeout"},
    {"gzip", "compression"},
    {"lbpolicy", "balance"},
    {"loadbalancing", "balance"},
    {"algorithm", "balance"},
    {"check", "health-check"},
    {"location", "paths"},
    {"locations", "paths"},
    {"whitelist", "allow"},
    {"allowlist", "allow"},
    {"blacklist", "deny"},
    {"denylist", "deny"},
    {"sslcertificate", "tls-chain-location"},
    {"certificate", "tls-chain-location"},
    {"cert", "tls-chain-location"},
    {"sslcertificatekey", "tls-key-location"},
    {"proxy", "generator"},
    {"output", "generator-target"},
}};

/// What other proxies list, and here comes from the cluster.
constexpr std::array<std::string_view, 6> announced_words = {"upstream", "upstreams", "backend",
                                                             "backends", "server",    "servers"};

/// Small letters only, since parse_json() makes keys so.
std::string bare(std::string_view key) {
    std::string letters;
    for (const char letter : key) {
        if (letter != '-' && letter != '_' && letter != ' ' && letter != '.') letters += letter;
    }
    return letters;
}

std::string singular(std::string word) {
    if (word.size() > 2 && word.ends_with('s')) word.pop_back();
    return word;
}

template <class Keys>
bool has(const Keys& keys, std::string_view key) {
    return std::ranges::find(keys, key) != keys.end();
}

std::string meant(std::string_view key, const std::string& place = "") {
    return "; did you mean '" + std::string(key) + "'" + (place.empty() ? "" : " " + place) + "?";
}

/// "backend-config.applications[0]." is "in backend-config.applications".
std::string place_of(std::string prefix) {
    if (prefix.empty()) return "at the top level of the file";
    prefix.pop_back();
    for (std::size_t at = prefix.find("[0]"); at != std::string::npos; at = prefix.find("[0]")) {
        prefix.erase(at, 3);
    }
    return "in " + prefix;
}

/// The outermost section with the key.
std::optional<std::string> section_with(const KeysBySection& sections, std::string_view key) {
    std::optional<std::string> outermost;
    for (const auto& [prefix, keys] : sections) {
        if (!has(keys, key)) continue;
        const auto depth = [](const std::string& each) { return std::ranges::count(each, '.'); };
        if (!outermost || depth(prefix) < depth(*outermost)) outermost = prefix;
    }
    return outermost;
}

}  // namespace

std::string key_suggestion(std::string_view key, const std::vector<std::string_view>& known) {
    const std::string letters = bare(key);
    for (const std::string_view each : known) {
        if (singular(bare(each)) == singular(letters)) return meant(each);
    }
    for (const auto& [theirs, ours] : foreign_words) {
        if (letters == theirs && has(known, ours)) return meant(ours);
    }
    if (has(announced_words, letters)) {
        return "; backends announce what they serve, each in its own backend-config";
    }
    static const KeysBySection sections = keys_by_section();
    for (const auto& [prefix, keys] : sections) {
        for (const std::string& each : keys) {
            if (bare(each) != letters) continue;
            const std::string place = place_of(section_with(sections, each).value_or(prefix));
            return each == key ? "; it belongs " + place : meant(each, place);
        }
    }
    for (const auto& [theirs, ours] : foreign_words) {
        if (letters != theirs) continue;
        if (const auto section = section_with(sections, ours)) {
            return meant(ours, place_of(*section));
        }
    }
    return suggestion(key, known);
}

}  // namespace scrimp::app
