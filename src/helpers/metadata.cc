#include "helpers/metadata.h"

#include <algorithm>
#include <chrono>

#include "base/quoting.h"
#include "base/strings.h"
#include "helpers/credentials.h"
#include "helpers/http.h"
#include "helpers/rows.h"
#include "helpers/settings.h"
#include "text/json_fields.h"

namespace scrimp::helpers {
namespace {

using namespace std::chrono_literals;

/// The service is a neighbour: who has not answered by then is not there.
constexpr Duration patience = 2s;
/// An interface's description is the longest answer, some kilobytes.
constexpr std::size_t metadata_answer_bytes_max = std::size_t{64} * 1024;
/// The longest spelling of an address has 45; more is quoted no further.
constexpr std::size_t quoted_chars_max = 60;

}  // namespace

std::string_view name_of(Scope scope) {
    return scope == Scope::Private ? "private" : "public";
}

MetadataSettings metadata_settings(const Settings& settings, std::string_view endpoint) {
    return {.family = family_of(settings),
            .scope = settings.text("scope") == "public" ? Scope::Public : Scope::Private,
            .endpoint = settings.is_given("endpoint")
                            ? without_last_slashes(settings.text("endpoint"))
                            : std::string(endpoint),
            .budget = budget_of(settings)};
}

Metadata::Metadata(std::string_view service, const MetadataSettings& settings)
    : service_(service), endpoint_(settings.endpoint), client_(settings.budget) {}

Result<HttpResponse> Metadata::ask(std::string_view method, std::string_view path,
                                   const HttpHeaders& headers) {
    HttpRequest request{
        .method = std::string(method), .url = endpoint_ + std::string(path), .headers = headers};
    request.response_bytes_max = metadata_answer_bytes_max;
    request.direct = true;
    request.connect_timeout = patience;
    request.timeout = patience;
    auto response = client_.send(request);
    if (response || client_.connected()) return response;
    return fail("no answer at " + site_of(endpoint_) + ": not " + service_ +
                ", or the metadata service is switched off or firewalled; choose the resolver for "
                "this machine's hosting provider, or 'static' (" +
                response.error().message + ")");
}

Result<std::optional<std::string>> Metadata::find(std::string_view path,
                                                  const HttpHeaders& headers) {
    const auto response = ask("GET", path, headers);
    if (!response) return tl::unexpected(response.error());
    return read(path, *response);
}

Result<std::optional<std::string>> Metadata::read(std::string_view path,
                                                  const HttpResponse& response) const {
    if (response.status == status::not_found) return std::optional<std::string>();
    if (response.status == status::ok) return std::optional(response.body);
    return fail(service_ + "'s metadata service at " + site_of(endpoint_) + " answers " +
                std::to_string(response.status) + " about " + std::string(path));
}

Result<std::optional<Endpoint>> parse_metadata_address(std::string_view text, Family family) {
    text = trimmed(text);
    if (text.empty()) return std::optional<Endpoint>();
    const std::string_view line = text.substr(0, text.find_first_of(white_space));
    const auto address = parse_ip(line);
    if (!address || address->is_ipv4() != (family == Family::Ipv4) || address->is_unspecified()) {
        return fail("the metadata service answers " + in_quotes(line, quoted_chars_max) +
                    ", which is not a valid " + std::string(name_of(family)) + " address");
    }
    return std::optional(*address);
}

Result<seed::HelperAnswer> choose_family(std::string_view service, const MetadataSettings& settings,
                                         const AskAddress& ask) {
    for (const Family family : {Family::Ipv4, Family::Ipv6}) {
        if (settings.family && *settings.family != family) continue;
        const auto address = ask(family);
        if (!address) return tl::unexpected(address.error());
        if (*address) return seed::HelperAnswer{.address = *address};
    }
    return fail(
        std::string(service) + " reports no " + std::string(name_of(settings.scope)) + " " +
        (settings.family ? std::string(name_of(*settings.family)) + " address" : "address") +
        " for this machine; assign one, or change 'scope' or 'family'");
}

// The resolvers `gcp`, `digitalocean` and `hetzner`: the metadata services of those clouds, by the
// paths they document.

namespace {

constexpr std::string_view link_local = "http://169.254.169.254";

/// The address in what Metadata::find() returns.
Result<std::optional<Endpoint>> address_in(const Result<std::optional<std::string>>& found,
                                           Family family) {
    if (!found) return tl::unexpected(found.error());
    return parse_metadata_address(found->value_or(""), family);
}

/// The first network interface, whole. Google's servers demand the header of who asks and send it
/// back, so that nobody is led to a different server by its name.
Result<std::string> find_gcp_interface(Metadata& metadata) {
    constexpr std::string_view path =
        "/computeMetadata/v1/instance/network-interfaces/0/?recursive=true";
    const auto response = metadata.ask("GET", path, {{"Metadata-Flavor", "Google"}});
    if (!response) return tl::unexpected(response.error());
    if (response->header("metadata-flavor") != "Google") {
        return fail(site_of(metadata.endpoint()) +
                    " is not Google's metadata server: its answer lacks 'Metadata-Flavor: Google'; "
                    "choose the resolver for this machine's hosting provider");
    }
    const auto text = metadata.read(path, *response);
    if (!text) return tl::unexpected(text.error());
    return text->value_or("{}");
}

Result<std::optional<Endpoint>> ask_hetzner(Metadata& metadata, Family family, Scope scope) {
    if (family == Family::Ipv6) {
        return fail(
            "Hetzner's metadata service reports no IPv6 address; the resolvers 'ipv6' and "
            "'interface' do");
    }
    if (scope == Scope::Public) {
        return address_in(metadata.find("/hetzner/v1/metadata/public-ipv4", {}), family);
    }
    const auto networks = metadata.find("/hetzner/v1/metadata/private-networks", {});
    if (!networks) return tl::unexpected(networks.error());
    return parse_metadata_address(hetzner_private_address(networks->value_or("")), family);
}

/// The first text of a list, or the first object's member `key` if one is given; empty if none.
std::string first_in(const Json& interface, std::string_view list_key, std::string_view key) {
    const auto list = list_at(interface, list_key);
    if (list.empty()) return {};
    return read_text(key.empty() ? list.front() : value_at(list.front(), key)).value_or("");
}

}  // namespace

Result<std::optional<Endpoint>> gcp_address(std::string_view interface, Family family,
                                            Scope scope) {
    // The reader makes the keys lower-case.
    const auto document = parse_json(interface);
    if (!document || !document->is_object()) {
        return fail(
            "Google's metadata server did not describe the network interface as a JSON object");
    }
    if (family == Family::Ipv6) {
        return parse_metadata_address(first_in(*document, "ipv6s", ""), family);
    }
    if (scope == Scope::Public) {
        return parse_metadata_address(first_in(*document, "accessconfigs", "externalip"), family);
    }
    return parse_metadata_address(read_text(value_at(*document, "ip")).value_or(""), family);
}

std::string hetzner_private_address(std::string_view networks) {
    constexpr std::string_view key = "ip:";
    for (std::size_t at = 0; at < networks.size();) {
        const std::size_t end = std::min(networks.find('\n', at), networks.size());
        std::string_view line = networks.substr(at, end - at);
        at = end + 1;
        // Of a list of maps each line is "- KEY: VALUE" or "  KEY: VALUE".
        line.remove_prefix(std::min(line.find_first_not_of(" -"), line.size()));
        if (!line.starts_with(key)) continue;
        line.remove_prefix(key.size());
        const std::string_view value = trimmed(line, " '\"\r");
        if (!value.empty()) return std::string(value);
    }
    return {};
}

Answer resolve_gcp(const seed::HelperRequest& /*request*/, const Settings& settings) {
    const auto wanted = metadata_settings(settings, "http://metadata.google.internal");
    Metadata metadata("a Google Compute Engine instance", wanted);
    const auto interface = find_gcp_interface(metadata);
    if (!interface) return tl::unexpected(interface.error());
    return choose_family("Google Compute Engine", wanted, [&](Family family) {
        return gcp_address(*interface, family, wanted.scope);
    });
}

Answer resolve_digitalocean(const seed::HelperRequest& /*request*/, const Settings& settings) {
    const auto wanted = metadata_settings(settings, link_local);
    Metadata metadata("a DigitalOcean droplet", wanted);
    return choose_family("DigitalOcean", wanted, [&](Family family) {
        // A droplet's IPv6 address is its public one; its private network has IPv4 only.
        const bool is_public = wanted.scope == Scope::Public || family == Family::Ipv6;
        const std::string path = std::string("/metadata/v1/interfaces/") +
                                 (is_public ? "public" : "private") + "/0/" +
                                 (family == Family::Ipv4 ? "ipv4" : "ipv6") + "/address";
        return address_in(metadata.find(path, {}), family);
    });
}

Answer resolve_hetzner(const seed::HelperRequest& /*request*/, const Settings& settings) {
    auto wanted = metadata_settings(settings, link_local);
    // Not asked for in vain where the operator asked for no family.
    if (!wanted.family) wanted.family = Family::Ipv4;
    Metadata metadata("a Hetzner Cloud server", wanted);
    return choose_family("Hetzner", wanted, [&](Family family) {
        return ask_hetzner(metadata, family, wanted.scope);
    });
}

// The resolver `http`: a server on the internet tells the address that a request comes from.

Answer resolve_http(const seed::HelperRequest& /*request*/, const Settings& settings) {
    const Family family = family_of(settings).value_or(Family::Ipv4);
    const std::string url = settings.text("url");
    HttpClient client(budget_of(settings));
    const auto response = client.send({.url = url,
                                       .headers = {{"Accept", "text/plain"}},
                                       .ca_file = settings.text("ca-file"),
                                       .response_bytes_max = metadata_answer_bytes_max,
                                       .redirects_max = 2,
                                       .direct = true,  // It would tell the proxy's address.
                                       .family = family});
    if (!response) return tl::unexpected(response.error());
    const auto address = parse_ip(trimmed(response->body));
    if (response->status == status::ok && address && !address->is_unspecified() &&
        address->is_ipv4() == (family == Family::Ipv4)) {
        return seed::HelperAnswer{.address = *address};
    }
    return fail(site_of(url) + " answers " + std::to_string(response->status) + " with " +
                in_quotes(trimmed(response->body), quoted_chars_max) + "; name a URL that " +
                "answers with the caller's " + std::string(name_of(family)) + " address alone");
}

// The resolver `ec2`: Amazon's instance metadata service, version 2. A session begins with a PUT
// for a token, which every question then carries; version 1 is the same questions without one.
// Instances may be told to serve only the one or the other, and new ones serve version 2 only.
//
// The answer to the PUT is sent with a hop limit of 1 unless the instance says otherwise, so inside
// a container with a network of its own the connection comes about and the answer never arrives.

namespace {

/// Seconds; one resolution takes one.
constexpr std::string_view token_lifetime = "60";
constexpr std::size_t token_chars_max = 1024;

std::string_view metadata_path(Family family, Scope scope) {
    if (family == Family::Ipv6) return "/latest/meta-data/ipv6";
    return scope == Scope::Public ? "/latest/meta-data/public-ipv4"
                                  : "/latest/meta-data/local-ipv4";
}

class Imds {
  public:
    Imds(const MetadataSettings& settings, bool version1_allowed)
        : metadata_("an EC2 instance", settings), version1_allowed_(version1_allowed) {}

    Result<std::optional<Endpoint>> ask(Family family, Scope scope) {
        return address_in(find(metadata_path(family, scope)), family);
    }

  private:
    Result<std::optional<std::string>> find(std::string_view path) {
        if (!begun_) {
            if (const auto begun = begin(); !begun) return tl::unexpected(begun.error());
        }
        auto response = metadata_.ask("GET", path, session_);
        if (response && response->status == status::unauthorized) {  // The token has run out.
            if (const auto begun = begin(); !begun) return tl::unexpected(begun.error());
            response = metadata_.ask("GET", path, session_);
        }
        if (!response) return tl::unexpected(response.error());
        if (response->status == status::unauthorized) return refused_token();
        return metadata_.read(path, *response);
    }

    /// Fetches a token, or goes on without one where that is allowed.
    Result<void> begin() {
        begun_ = true;
        session_.clear();
        const auto response =
            metadata_.ask("PUT", "/latest/api/token",
                          {{"X-aws-ec2-metadata-token-ttl-seconds", std::string(token_lifetime)}});
        if (response && response->status == status::ok && !response->body.empty() &&
            response->body.size() <= token_chars_max) {
            session_ = {{"X-aws-ec2-metadata-token", response->body}};
            return {};
        }
        // Where nobody is there is no version 1 either.
        if (version1_allowed_ && metadata_.connected()) return {};
        if (response) return fail(why_no_token(response->status));
        if (!metadata_.connected()) return tl::unexpected(response.error());
        return fail(site_of(metadata_.endpoint()) +
                    " gave no IMDSv2 token within 2 s: inside a container, set the instance's "
                    "metadata response hop limit to 2");
    }

    std::string why_no_token(int status) const {
        const std::string said = site_of(metadata_.endpoint()) + " answers " +
                                 std::to_string(status) + " instead of an IMDSv2 token: ";
        if (status == status::forbidden)
            return said + "the instance's metadata service is switched off; enable it";
        if (status == status::not_found || status == status::method_not_allowed) {
            return said +
                   "it speaks IMDSv1 only, or is no EC2 instance; 'allow-imdsv1' accepts that";
        }
        return said + "it is tried again";
    }

    tl::unexpected<Error> refused_token() const {
        return fail(site_of(metadata_.endpoint()) +
                    (session_.empty() ? " answers 401 to IMDSv1: the instance requires IMDSv2, "
                                        "whose token did not arrive; inside a container, set its "
                                        "metadata response hop limit to 2"
                                      : " refuses the token it has just given; it is tried again"));
    }

    Metadata metadata_;
    bool version1_allowed_;
    bool begun_ = false;
    HttpHeaders session_{};
};

}  // namespace

Answer resolve_ec2(const seed::HelperRequest& /*request*/, const Settings& settings) {
    const MetadataSettings wanted =
        metadata_settings(settings, instance_service(process_environment));
    Imds imds(wanted, settings.flag("allow-imdsv1"));
    return choose_family("EC2", wanted,
                         [&](Family family) { return imds.ask(family, wanted.scope); });
}

}  // namespace scrimp::helpers
