#include "proxy/generator/asserted_headers.h"

#include "proxy/generator/login.h"

namespace scrimp::proxy {

std::array<AssertedHeaders, 2> asserted_headers(const RenderOptions& options) {
    // Grafana and Gitea read X-WebAuth-User. Cloudflare Access and Tailscale Serve set their own.
    static const std::vector<std::string> identity =
        identity_headers({.application = "",
                          .headers = {"x-remote-user", "x-webauth-user", "x-webauth-email",
                                      "cf-access-authenticated-user-email", "tailscale-user-login",
                                      "tailscale-user-name"}});
    return {{{"identity", identity, options.identity_proxies},
             {"address", {"cf-connecting-ip", "fastly-client-ip"}, options.trusted_proxies}}};
}

}  // namespace scrimp::proxy
