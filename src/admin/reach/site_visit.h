// One visit to a site: it requests the front page and follows redirects, as a browser does.
//
// The requests go directly to one backend, so they pass no guard, and the proxy neither counts nor
// limits them. The redirects that the proxy would add are applied here. The visit ends at a
// redirect to a URL that this route does not serve.
//
// A site that is limited to a path gets one request for "/" at its target, and none for that path.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "proxy/generator/generator.h"
#include "service/health/check.h"
#include "service/upstreams/upstream_history.h"

namespace scrimp::admin {

inline constexpr const char* visit_user_agent = "scrimplb-visit";

struct VisitResult {
    enum class Kind : std::uint8_t {
        Unknown,   ///< No request could be made. Health checks and probes report that.
        Declined,  ///< The site must not be visited.
        Response,
        RedirectLoop,
        NoResponse,  ///< The connection was closed, or the response is not HTTP.
        Timeout,
    };
    Kind kind = Kind::Unknown;
    int status = 0;
    std::string url{};            ///< Of the site.
    bool is_front_page = true;    ///< Otherwise visitors cannot reach the page that was requested.
    bool is_unconnected = false;  ///< See service::CheckOutcome.
};

class SiteVisit {
  public:
    /// Returns nothing if the instance has no route, or must not receive an unasked GET.
    [[nodiscard]] static std::optional<SiteVisit> begin(const service::RoutingTable& table,
                                                        const service::InstanceKey& instance,
                                                        const proxy::RenderOptions& web);

    /// `own_address` is sent as the client's address, unless it is empty.
    [[nodiscard]] service::Check request(const std::string& own_address = "") const;
    [[nodiscard]] VisitResult result(VisitResult::Kind kind, int status) const;
    /// Takes the outcome of request(). Returns nothing if another request follows.
    [[nodiscard]] std::optional<VisitResult> handle_outcome(const service::CheckOutcome& outcome);

  private:
    explicit SiteVisit(service::Application application) : application_(std::move(application)) {}

    [[nodiscard]] std::optional<VisitResult> follow(const service::CheckOutcome& outcome);
    void note_other_routes(const service::RoutingTable& table, std::uint16_t http_port);
    [[nodiscard]] bool move_to(std::string_view location);
    [[nodiscard]] bool move_to_host(std::string_view scheme, std::string_view authority);
    [[nodiscard]] std::optional<std::string> proxy_redirect() const;
    [[nodiscard]] bool has_host(const std::string& host) const;
    [[nodiscard]] std::string url() const;
    [[nodiscard]] std::string cookie_header() const;

    service::Application application_;
    bool has_tls_ = true;
    bool upgrades_http_ = false;  ///< The proxy redirects the domain's HTTP requests to this route.
    std::uint16_t public_port_ = 0;
    std::vector<std::string> other_paths_;  ///< Longer paths that belong to other routes.
    std::string ca_file_;
    std::string host_;
    std::string path_;  ///< With its query.
    std::string first_url_;
    std::map<std::string, std::string> cookies_;
    std::multiset<std::string> seen_;  ///< Each URL so far, with the cookies that were sent.
};

}  // namespace scrimp::admin
