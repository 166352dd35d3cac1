#include "plan/sites/test_request.h"

#include <chrono>
#include <utility>

#include "base/replace.h"
#include "service/table/places.h"

namespace scrimp::plan {
namespace {

/// The first response of a version that has just started can be slow, and a proxy may first try
/// several backends that do not respond.
constexpr Duration test_request_timeout = std::chrono::seconds{8};
/// This is from RFC 5737, because a service may rightly allow the balancer's own network.
constexpr const char* stranger_address = "203.0.113.1";
/// Bot challenges such as Anubis deliberately allow clients that do not claim to be browsers.
constexpr const char* login_check_agent = "Mozilla/5.0 (compatible; scrimplb-login-check)";

}  // namespace

service::Check test_request(std::uint16_t port, bool tls, std::string host, std::string path) {
    replace_all(host, "*", "any");
    return {.kind = service::CheckKind::Http,
            .tls = tls,
            .port = port,
            .path = std::move(path),
            .host = std::move(host),
            .headers = {{"User-Agent", "scrimplb-serve"}},
            .statuses = {{100, 499}},
            .timeout = test_request_timeout};
}

service::Check anonymous_check(const service::Application& site,
                               const proxy::RenderOptions& options) {
    std::string host = site.domains.front().text() + proxy::port_in_url(options, site.listen_port);
    replace_all(host, "*", "any");
    const std::string scheme = site.listen_port == options.http_port ? "http" : "https";
    const std::string& path = service::paths_of(site).front();
    return {.kind = service::CheckKind::Http,
            .is_remote = true,
            .path = site.options->forward_auth->path,
            .host = host,
            .headers = {{"User-Agent", login_check_agent},
                        {"Accept", "text/html,*/*"},
                        {"X-Forwarded-For", stranger_address},
                        {"X-Real-IP", stranger_address},
                        {"X-Forwarded-Proto", scheme},
                        {"X-Forwarded-Host", host},
                        {"X-Forwarded-Method", "GET"},
                        {"X-Forwarded-Uri", path},
                        {"X-Original-Method", "GET"},
                        {"X-Original-URL", scheme + "://" + host + path}},
            .statuses = {{200, 299}},
            .timeout = anonymous_check_timeout};
}

}  // namespace scrimp::plan
