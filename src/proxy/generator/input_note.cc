#include "proxy/generator/input_note.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/ascii.h"
#include "base/bytes.h"
#include "base/lines.h"
#include "base/strings.h"
#include "proxy/generator/shared_certificates.h"
#include "service/application/metadata.h"
#include "service/application/option_values.h"
#include "service/sites/site_caches.h"
#include "text/json.h"

namespace scrimp::proxy {
namespace {

/// No generator writes this line: values in a text have no line break.
constexpr std::string_view note_heading = "\n#:: input\n";
constexpr std::string_view input_mark = "#: ";

constexpr std::string_view no_login_word = "none";
constexpr std::string_view share_keys_word = "keys,";
constexpr std::string_view verified_word = "verified=";

constexpr std::size_t shown_key_bytes_max = 20;

constexpr std::array<std::pair<std::string_view, bool RenderOptions::*>, 4> noted_flags{
    {{"ipv6", &RenderOptions::ipv6},
     {"http3", &RenderOptions::http3},
     {"hybrid-keys", &RenderOptions::knows_hybrid_keys},
     {"limited-quic", &RenderOptions::has_limited_quic}}};

template <class Number>
bool read_number(std::string_view digits, Number& number) {
    const auto read = ascii::parse_integer<Number>(digits);
    number = read.value_or(number);
    return read.has_value();
}

/// " a.example b.example".
std::string domain_words(const std::vector<service::Domain>& domains) {
    std::string words;
    for (const service::Domain& domain : domains) words.append(" ").append(domain.text());
    return words;
}

bool read_domains(std::string_view words, std::vector<service::Domain>& domains) {
    while (!words.empty()) {
        auto domain = service::Domain::parse(take_word(words));
        if (!domain) return false;
        domains.push_back(*std::move(domain));
    }
    return true;
}

bool read_ports(std::string_view words, std::vector<std::uint16_t>& ports) {
    while (!words.empty()) {
        if (!read_number(take_word(words), ports.emplace_back())) return false;
    }
    return true;
}

std::optional<service::Application> read_application(std::string_view list) {
    const auto json = parse_json(list);
    if (!json || !json->is_array() || json->size() != 1) return std::nullopt;
    auto application = service::parse_application(json->front());
    return application ? std::optional(*std::move(application)) : std::nullopt;
}

std::string upstreams_word(const std::vector<service::Upstream>& upstreams) {
    std::string word;
    for (const service::Upstream& each : upstreams)
        word += fmt::format("{}{}={}", word.empty() ? "" : ",", each.endpoint.text(), each.weight);
    return word;
}

bool read_upstreams(std::string_view list, std::vector<service::Upstream>& upstreams) {
    while (!list.empty()) {
        std::string_view entry = take_until(list, ',');
        const auto endpoint = parse_endpoint(take_until(entry, '='));
        std::uint16_t weight = 0;
        if (!endpoint || !read_number(entry, weight)) return false;
        if (weight == 0 || weight > service::weight_max) return false;
        upstreams.push_back({.member_name = "", .endpoint = *endpoint, .weight = weight});
    }
    return true;
}

bool read_route(std::string_view line, service::RoutingTable& table) {
    std::vector<service::Upstream> upstreams;
    if (!read_upstreams(take_word(line), upstreams)) return false;
    auto application = read_application(line);
    if (!application || upstreams.empty()) return false;
    table.routes.push_back({*std::move(application), std::move(upstreams)});
    return true;
}

std::string cache_word(const service::RouteCache& cache) {
    return fmt::format("{}/{}", cache.epoch, cache.slot);
}

/// Reads "EPOCH/SLOT". Notes of 0.5.0 have only the epoch.
bool read_cache_word(std::string_view word, service::RouteCache& cache) {
    return read_number(take_until(word, '/'), cache.epoch) &&
           (word.empty() || read_number(word, cache.slot)) && cache.slot <= service::cache_slot_max;
}

/// Numbers the caches in their order, unless each already has a slot of its own.
void separate_slots(service::RoutingTable& table) {
    std::vector<service::RouteCache*> caches;
    std::set<std::uint32_t> slots;
    for (auto* const routes : {&table.routes, &table.offline}) {
        for (service::Route& route : *routes) {
            if (route.cache.epoch == 0) continue;
            caches.push_back(&route.cache);
            slots.insert(route.cache.slot);
        }
    }
    if (slots.size() == caches.size()) return;
    for (std::uint32_t slot = 0; slot < caches.size(); ++slot) caches[slot]->slot = slot;
}

/// Reads "EPOCH/SLOT" or "EPOCH/SLOT failing".
bool read_cache(std::string_view line, service::RouteCache& cache) {
    cache.is_failing = line.ends_with(" failing");
    return read_cache_word(take_word(line), cache);
}

/// Reads "EPOCH/SLOT [APPLICATION]".
bool read_offline(std::string_view line, service::RoutingTable& table) {
    service::RouteCache cache{.is_offline = true};
    if (!read_cache_word(take_word(line), cache)) return false;
    auto application = read_application(line);
    if (!application) return false;
    table.offline.push_back(
        {.application = *std::move(application), .upstreams = {}, .cache = cache});
    return true;
}

/// The certificates of a note, line by line.
struct NotedCertificates {
    std::vector<Certificate> all{};
    std::optional<Certificate> fallback{};
    std::string list_path{};
    bool are_known = false;

    /// Reads "FINGERPRINT DOMAIN…", or nothing if the fallback's files could not be read.
    bool read_fallback(std::string_view line, const RenderOptions& options) {
        are_known = true;
        if (line.empty()) return true;
        fallback = Certificate{.name = "",
                               .chain_path = options.tls_chain_path,
                               .key_path = options.tls_key_path,
                               .fingerprint = std::string(take_word(line))};
        return is_fingerprint(fallback->fingerprint) && read_domains(line, fallback->domains);
    }

    /// Reads "NAME FINGERPRINT NOT-AFTER DOMAIN…".
    bool read_certificate(std::string_view line, const RenderOptions& options) {
        Certificate& read = all.emplace_back();
        read.name = take_word(line);
        read.fingerprint = take_word(line);
        return read_number(take_word(line), read.not_after) && read_domains(line, read.domains) &&
               place_in(options.certificate_copies, read);
    }

    bool read_list(std::string_view digits, const RenderOptions& options) {
        list_path = options.certificate_copies + "/" + std::string(digits) + ".list";
        return !options.certificate_copies.empty() && is_fingerprint(digits);
    }
};

bool read_networks(std::string_view words, std::vector<Network>& networks) {
    while (!words.empty()) {
        const auto network = parse_network(take_word(words));
        if (!network) return false;
        networks.push_back(*network);
    }
    return true;
}

std::string network_words(const std::vector<Network>& networks) {
    std::string words;
    for (const Network& each : networks) words.append(" ").append(each.text());
    return words;
}

bool read_bans(std::string_view words, service::RoutingTable& table) {
    std::vector<Network> bans;
    const bool is_valid = read_networks(words, bans);
    table.bans = service::Shared(std::move(bans));
    return is_valid;
}

bool read_page(std::string_view coded, RenderOptions& options) {
    auto page = base64_decode(coded).and_then(service::parse_error_page);
    if (!page) return false;
    options.error_page = *std::move(page);
    return true;
}

bool read_busy(std::string_view name, std::set<std::string>& names) {
    names.emplace(name);
    return is_certificate_name(name) && names.size() <= busy_certificates_max;
}

bool read_folder(std::string_view line, service::FolderAccessMap& folders) {
    const std::string key(take_word(line));
    const auto access = service::read_folder_access_line(line);
    return access && folders.emplace(key, *access).second;
}

bool read_input(std::string_view key, std::string_view value, service::RoutingTable& table,
                RenderOptions& options, NotedCertificates& certificates) {
    if (key == "route") return read_route(value, table);
    if (key == "login") return !table.routes.empty() && read_login_note(value, table.routes.back());
    if (key == "held" || key == "login-held") {
        if (table.routes.empty()) return false;
        (key == "held" ? table.routes.back().is_held : table.routes.back().is_login_held) = true;
        return true;
    }
    if (key == "cache")
        return !table.routes.empty() && read_cache(value, table.routes.back().cache);
    if (key == "offline") return read_offline(value, table);
    if (key == "closed") {
        auto application = read_application(value);
        if (!application) return false;
        table.closed.push_back(*std::move(application));
        return true;
    }
    if (key == "closed-guards") return table.has_closed_guards = true;
    if (key == "bans") return read_bans(value, table);
    if (key == "lan") return read_networks(value, table.local_networks);
    if (key == "away") return read_domains(value, options.away);
    if (key == "foreign") return read_domains(value, options.foreign);
    if (key == "foreign-ports") return read_ports(value, options.foreign_ports.emplace());
    if (key == "fallback") return certificates.read_fallback(value, options);
    if (key == "fallback-until") {
        return certificates.fallback && read_number(value, certificates.fallback->not_after);
    }
    if (key == "fallback-copy") {
        return certificates.fallback &&
               place_in(options.certificate_copies, *certificates.fallback);
    }
    if (key == "certificate") return certificates.read_certificate(value, options);
    if (key == "encrypted") {
        if (!certificates.all.empty()) certificates.all.back().encrypted_copy = value;
        return !certificates.all.empty() && is_fingerprint(value);
    }
    if (key == "busy") return read_busy(value, options.busy_certificates);
    if (key == "folder") return read_folder(value, options.folders);
    if (key == "list") return certificates.read_list(value, options);
    if (key == "page") return read_page(value, options);
    if (key == "version") return read_number(value, options.proxy_version);
    if (key == "capacity") return read_number(value, options.request_capacity);
    if (key == "container" || key == "relayed") {
        const auto endpoint = parse_endpoint(value);
        auto& list = key == "relayed" ? options.relayed : options.container_endpoints;
        if (endpoint) list.push_back(*endpoint);
        return endpoint.has_value();
    }
    if (key == "handover") return options.has_handover = true;
    if (key == "traffic-group") return read_number(value, options.traffic_group);
    if (key == "learned") {
        options.learned = value;
        return true;
    }
    if (key == "identity") {
        options.identity = value;
        return is_identity(value);
    }
    if (key == "ca-directory") {
        options.uses_ca_directory = true;
        return true;
    }
    if (key == "no-challenges") {
        options.challenge_socket.clear();
        return true;
    }
    for (const auto& [name, flag] : noted_flags) {
        if (key != name) continue;
        options.*flag = value == "yes";
        return true;
    }
    return false;
}

}  // namespace

std::string input_note(const service::RoutingTable& table, const RenderOptions& options) {
    std::string note(note_heading);
    const auto add = [&note](std::string_view key, std::string_view value) {
        note.append(input_mark).append(key).append(value).append("\n");
    };
    for (const service::Route& route : table.routes) {
        add("route ",
            upstreams_word(route.upstreams) + " " + service::render_list({route.application}));
        if (const std::string login = login_note(route); !login.empty()) add("login ", login);
        if (route.is_held) add("held", "");
        if (route.is_login_held) add("login-held", "");
        if (const service::RouteCache& cache = route.cache; cache.epoch != 0)
            add("cache ", cache_word(cache) + (cache.is_failing ? " failing" : ""));
    }
    for (const service::Route& route : table.offline)
        add("offline ", cache_word(route.cache) + " " + service::render_list({route.application}));
    for (const service::Application& each : table.closed)
        add("closed ", service::render_list({each}));
    if (table.has_closed_guards) add("closed-guards", "");
    if (table.bans) add("bans", network_words(*table.bans));
    if (!table.local_networks.empty()) add("lan", network_words(table.local_networks));
    add("away", domain_words(options.away));
    if (!options.foreign.empty()) add("foreign", domain_words(options.foreign));
    if (options.foreign_ports) {
        std::string ports;
        for (const std::uint16_t port : *options.foreign_ports) ports += fmt::format(" {}", port);
        add("foreign-ports", ports);
    }
    if (options.certificates) {
        const auto& fallback = options.certificates->fallback();
        add("fallback ", fallback ? fallback->fingerprint + domain_words(fallback->domains) : "");
        if (fallback) add("fallback-until ", std::to_string(fallback->not_after));
        if (fallback && fallback->chain_path.ends_with("/-" + fallback->fingerprint + ".pem")) {
            add("fallback-copy", "");
        }
        for (const Certificate& each : options.certificates->all()) {
            add("certificate ", fmt::format("{} {} {}{}", each.name, each.fingerprint,
                                            each.not_after, domain_words(each.domains)));
            if (!each.encrypted_copy.empty()) add("encrypted ", each.encrypted_copy);
        }
        if (const std::string& path = options.certificates->list_path(); !path.empty()) {
            const std::string file = path.substr(path.rfind('/') + 1);
            add("list ", file.substr(0, file.find('.')));
        }
    }
    for (const std::string& name : options.busy_certificates) add("busy ", name);
    if (!options.error_page.empty()) add("page ", base64_encode(options.error_page));
    add("version ", std::to_string(options.proxy_version));
    add("traffic-group ", std::to_string(options.traffic_group));
    add("learned ", options.learned);
    if (options.request_capacity != 0) add("capacity ", std::to_string(options.request_capacity));
    for (const Endpoint& each : options.container_endpoints) add("container ", each.text());
    for (const Endpoint& each : options.relayed) add("relayed ", each.text());
    for (const auto& [key, access] : options.folders)
        add("folder ", key + " " + service::folder_access_line(access));
    if (!options.identity.empty()) add("identity ", options.identity);
    if (options.challenge_socket.empty()) add("no-challenges", "");
    if (options.uses_ca_directory) add("ca-directory", "");
    if (options.has_handover) add("handover", "");
    for (const auto& [name, flag] : noted_flags) add(name, options.*flag ? " yes" : " no");
    return note;
}

std::string login_note(const service::Route& route) {
    std::string note;
    if (route.receives_share_keys) note = share_keys_word;
    if (route.login_headers)
        note += fmt::format("headers:{}", fmt::join(*route.login_headers, ","));
    if (route.lacks_login) return note.append(";").append(no_login_word);
    if (!route.login_upstreams.empty()) note += ";" + upstreams_word(route.login_upstreams);
    if (const auto& tls = route.login_tls) {
        note += fmt::format(";{}{}", tls->verifies ? verified_word : "", tls->host);
        if (!tls->tls_name.empty()) note += ";" + tls->tls_name;
    }
    return note;
}

bool read_login_note(std::string_view note, service::Route& route) {
    route.receives_share_keys = skip(note, share_keys_word);
    std::string_view names = take_until(note, ';');
    if (skip(names, "headers:")) route.login_headers.emplace();
    while (!names.empty()) {
        auto name = service::parse_header_name(take_until(names, ','));
        if (!name || !route.login_headers) return false;
        route.login_headers->push_back(*std::move(name));
    }
    route.lacks_login = note == no_login_word;
    if (route.lacks_login) return true;
    if (!read_upstreams(take_until(note, ';'), route.login_upstreams)) return false;
    if (note.empty()) return true;
    const bool verifies = skip(note, verified_word);
    const auto host = service::codec::host_and_port.read(take_until(note, ';'));
    const auto name = note.empty() ? std::string() : service::codec::host_and_port.read(note);
    if (host && name) route.login_tls = {*host, verifies, *name};
    return host && name;
}

std::string_view without_input_note(std::string_view text) {
    return text.substr(0, text.find(note_heading));
}

std::string text_fingerprint(std::string_view text) {
    return fingerprint(without_input_note(text));
}

Result<service::RoutingTable> read_input_note(std::string_view text, RenderOptions& options) {
    text.remove_prefix(without_input_note(text).size());
    if (!skip(text, note_heading)) return fail("the text lacks the note of its routing table");
    service::RoutingTable table;
    NotedCertificates noted;
    options.identity.clear();
    options.busy_certificates.clear();
    options.request_capacity = 0;
    options.foreign_ports.reset();
    options.uses_ca_directory = false;
    options.has_handover = false;
    options.container_endpoints.clear();
    options.relayed.clear();
    options.folders.clear();
    while (!text.empty()) {
        std::string_view line = take_line(text);
        const bool is_marked = skip(line, input_mark);
        const std::string_view key = take_word(line);
        if (!is_marked || !read_input(key, line, table, options, noted)) {
            return fail("the note of the routing table has an invalid line '" +
                        printable(key, shown_key_bytes_max) + "'");
        }
    }
    separate_slots(table);
    if (noted.are_known) {
        Certificates known(std::move(noted.all), std::move(noted.fallback));
        known.set_list_path(std::move(noted.list_path));
        use_certificates(options, std::make_shared<const Certificates>(std::move(known)));
    }
    return table;
}

}  // namespace scrimp::proxy
