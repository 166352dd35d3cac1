#include "seed/document.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/quoting.h"
#include "base/strings.h"
#include "text/edited_text.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::seed {
namespace {

/// Beyond it a double no longer holds every integer, which is what some JSON readers make of
/// numbers; 285 million years are enough.
constexpr std::uint64_t published_max = std::uint64_t{1} << 53;

std::optional<std::int64_t> published_of(const Json& entry) {
    const Json* const published = find_member(entry, "published");
    if (published == nullptr || !published->is_number_unsigned()) return std::nullopt;
    const auto seconds = published->get<std::uint64_t>();
    if (seconds > published_max) return std::nullopt;
    return static_cast<std::int64_t>(seconds);
}

std::optional<Seed> seed_of(const Json& entry) {
    if (!entry.is_object()) return std::nullopt;
    const Json* const address = find_member(entry, "address");
    const Json* const port = find_member(entry, "port");
    if (address == nullptr || !address->is_string() || port == nullptr) return std::nullopt;
    const auto number = read_port(*port);
    if (!number) return std::nullopt;
    const auto endpoint = parse_ip(address->get_ref<const std::string&>(), *number);
    // Nobody is reached at 0.0.0.0: a balancer that could not tell its own address wrote that.
    if (!endpoint || endpoint->is_unspecified()) return std::nullopt;
    return Seed{*endpoint, published_of(entry)};
}

void add(std::vector<Seed>& seeds, const Seed& seed) {
    const auto same = std::ranges::find(seeds, seed.endpoint, &Seed::endpoint);
    if (same != seeds.end()) {
        same->published = std::max(same->published, seed.published);
        return;
    }
    seeds.push_back(seed);
    if (seeds.size() > seeds_max) seeds.erase(seeds.begin());
}

tl::unexpected<Error> no_document(const std::string& why) {
    return fail("not a seeds document: " + why);
}

std::int64_t seconds_of(Duration duration) {
    return std::chrono::duration_cast<std::chrono::seconds>(duration).count();
}

bool expired(const Seed& seed, std::int64_t now, Duration expiry) {
    return seed.published && *seed.published < now - seconds_of(expiry);
}

/// A clock that is ahead published it, or nobody knows: its age begins when we see it.
bool has_no_age(const Seed& seed, std::int64_t now) {
    return !seed.published || *seed.published > now;
}

}  // namespace

Result<std::vector<Seed>> parse_seeds(std::string_view text) {
    const Result<Json> document = parse_json(text, {.bytes_max = document_bytes_max});
    if (!document) return no_document(document.error().message);
    if (!document->is_object()) return no_document("it is not a JSON object");
    const auto list = document->find("seeds");
    if (list == document->end()) return no_document("the key 'seeds' is missing");
    std::vector<Seed> seeds;
    // Go writes a list that was never filled as null.
    if (list->is_null()) return seeds;
    if (!list->is_array()) return no_document("'seeds' is not a list");
    for (const Json& entry : *list) {
        if (const auto seed = seed_of(entry)) add(seeds, *seed);
    }
    return seeds;
}

std::string render_seeds(const std::vector<Seed>& seeds) {
    Json list = Json::array();
    for (const auto& [endpoint, published] : seeds) {
        list.push_back(
            {{"address", endpoint.host_text()}, {"port", std::to_string(endpoint.port)}});
        if (published) list.back()["published"] = *published;
    }
    return json_text({{"seeds", std::move(list)}});
}

bool put_seed(std::vector<Seed>& seeds, const Endpoint& self, std::int64_t now, Duration expiry) {
    const auto ours = std::ranges::find(seeds, self, &Seed::endpoint);
    const bool young = ours != seeds.end() && !has_no_age(*ours, now) &&
                       *ours->published >= now - seconds_of(expiry) / 3;
    const bool others_gone = std::ranges::any_of(seeds, [&](const Seed& seed) {
        return seed.endpoint != self && expired(seed, now, expiry);
    });
    if (young && !others_gone) return false;
    std::erase_if(seeds, [&](const Seed& seed) {
        return seed.endpoint == self || expired(seed, now, expiry);
    });
    for (Seed& seed : seeds) {
        if (has_no_age(seed, now)) seed.published = now;
    }
    add(seeds, {self, now});
    return true;
}

std::vector<Endpoint> fresh_endpoints(const std::vector<Seed>& seeds, std::int64_t now,
                                      Duration expiry) {
    const bool all_expired =
        std::ranges::all_of(seeds, [&](const Seed& seed) { return expired(seed, now, expiry); });
    std::vector<Endpoint> fresh;
    for (const Seed& seed : seeds) {
        if (all_expired || !expired(seed, now, expiry)) fresh.push_back(seed.endpoint);
    }
    return fresh;
}

Ages ages_of(const std::vector<Seed>& seeds, std::int64_t now) {
    Ages ages;
    for (const Seed& seed : seeds) {
        if (!has_no_age(seed, now))
            ages[seed.endpoint] = std::chrono::seconds{now - *seed.published};
    }
    return ages;
}

namespace {

constexpr std::size_t address_chars_max = 100;

/// "fd00::7:9999" is an address, and was probably meant to be one with a port.
bool may_end_in_port(std::string_view address) {
    const std::size_t colon = address.rfind(':');
    if (address.starts_with('[') || colon == address.find(':')) return false;
    const std::string_view last = address.substr(colon + 1);
    return last.size() >= 4 && last.find_first_not_of("0123456789") == std::string_view::npos;
}

Result<Endpoint> endpoint_of(std::string_view address, const Json* port) {
    const std::string shown = in_quotes(address, address_chars_max);
    auto with_port = parse_endpoint(address);
    if (port == nullptr) {
        if (with_port) return with_port;
        if (may_end_in_port(address)) {
            return fail(shown +
                        " is ambiguous: the last part could be a port; write it as \"address\" and "
                        "\"port\"");
        }
    }
    const auto number = port == nullptr ? Result<std::uint16_t>(port_default) : read_port(*port);
    if (!number) return fail("port: " + number.error().message);
    if (with_port && with_port->port != *number) {
        return fail(shown + " contains a port that differs from \"port\"; keep one of them");
    }
    if (with_port) return with_port;
    auto endpoint = parse_ip(address, *number);
    if (endpoint) return endpoint;
    return fail(
        shown +
        " is not an IP address; write the address, or use the provider dns for a host name");
}

/// The entry as a balancer writes it.
Result<Json> plain_entry(const Json& entry) {
    if (!entry.is_object() && !entry.is_string()) {
        return fail("must be an object with \"address\" and \"port\", not " +
                    std::string(kind_of(entry)));
    }
    const Json* const address = entry.is_string() ? &entry : find_member(entry, "address");
    if (address == nullptr || !address->is_string()) return fail("has no \"address\"");
    const auto endpoint = endpoint_of(without_outer_space(address->get_ref<const std::string&>()),
                                      entry.is_string() ? nullptr : find_member(entry, "port"));
    if (!endpoint) return tl::unexpected(endpoint.error());
    if (endpoint->is_unspecified()) {
        return fail("'" + endpoint->host_text() +
                    "' is a wildcard address; use a specific IP address");
    }
    Json plain = entry.is_string() ? Json::object() : entry;
    plain["address"] = endpoint->host_text();
    plain["port"] = std::to_string(endpoint->port);
    return plain;
}

/// An address on each line, with comments. nullopt if anything else is there.
std::optional<Json> addresses_on_lines(std::string_view bytes) {
    const auto text = decode_text(bytes);
    if (!text) return std::nullopt;
    Json list = Json::array();
    for (std::string_view rest = *text; !rest.empty();) {
        std::string_view line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(std::min(line.size() + 1, rest.size()));
        line = without_outer_space(line.substr(0, line.find('#')));
        if (line.starts_with("- ")) line = without_outer_space(line.substr(2));
        if (line.empty()) continue;
        if (!endpoint_of(line, nullptr)) return std::nullopt;
        list.push_back(std::string(line));
    }
    if (list.empty()) return std::nullopt;
    return list;
}

}  // namespace

Result<EditedSeeds> parse_edited_seeds(std::string_view text) {
    Result<Json> document = parse_edited_json(text, {.bytes_max = document_bytes_max});
    if (!document) {
        auto list = addresses_on_lines(text);
        if (!list) return fail("not a seeds document: " + document.error().message);
        document = *std::move(list);
    }
    // A list alone can only be that of the seeds.
    if (document->is_array()) document = Json{{"seeds", *std::move(document)}};
    EditedSeeds read;
    if (const Json* const list = document->is_object() ? find_member(*document, "seeds") : nullptr;
        list != nullptr && (list->is_array() || list->is_string())) {
        Json plain = Json::array();
        std::size_t i = 0;
        const Json entries = list->is_string() ? Json::array({*list}) : *list;
        for (const Json& entry : entries) {
            auto made = plain_entry(entry);
            if (made) {
                plain.push_back(*std::move(made));
            } else {
                read.skipped.push_back("seeds[" + std::to_string(i) + "]: " + made.error().message);
            }
            ++i;
        }
        (*document)["seeds"] = std::move(plain);
    }
    auto seeds = parse_seeds(json_text(*document));
    if (!seeds) return tl::unexpected(seeds.error());
    read.seeds = *std::move(seeds);
    return read;
}

}  // namespace scrimp::seed
