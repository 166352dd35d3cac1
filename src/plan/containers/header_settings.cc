// Traefik's middleware `headers`.
#include <algorithm>
#include <array>
#include <utility>

#include "base/lines.h"
#include "plan/containers/middlewares.h"
#include "service/application/option_values.h"

namespace scrimp::plan {
namespace {

constexpr auto answer_headers = std::to_array<std::pair<std::string_view, std::string_view>>(
    {{"accesscontrolallowcredentials", "access-control-allow-credentials"},
     {"accesscontrolallowheaders", "access-control-allow-headers"},
     {"accesscontrolallowmethods", "access-control-allow-methods"},
     {"accesscontrolalloworigin", "access-control-allow-origin"},
     {"accesscontrolalloworiginlist", "access-control-allow-origin"},
     {"accesscontrolexposeheaders", "access-control-expose-headers"},
     {"accesscontrolmaxage", "access-control-max-age"},
     {"contentsecuritypolicy", "content-security-policy"},
     {"contentsecuritypolicyreportonly", "content-security-policy-report-only"},
     {"custombrowserxssvalue", "x-xss-protection"},
     {"customframeoptionsvalue", "x-frame-options"},
     {"featurepolicy", "feature-policy"},
     {"permissionspolicy", "permissions-policy"},
     {"referrerpolicy", "referrer-policy"}});

}  // namespace

bool take_header_setting(std::string_view key, const Labels& settings, Middlewares& found) {
    const std::string value = label_at(settings, key);
    const auto answer = [&found](std::string_view name, const std::string& text) {
        return found.site.set_header(HeaderOf::Response, name, text);
    };
    if (skip(key, "customrequestheaders."))
        return found.site.set_header(HeaderOf::Request, key, value);
    if (skip(key, "customresponseheaders.")) return answer(key, value);
    if (key == "framedeny") {
        return !is_label_true(value) || settings.contains("customframeoptionsvalue") ||
               answer("x-frame-options", "DENY");
    }
    if (key == "stsseconds") {
        const auto word = [&settings](const char* flag, const char* text) {
            return is_label_true(label_at(settings, flag)) ? text : "";
        };
        return answer("strict-transport-security",
                      "max-age=" + value + word("stsincludesubdomains", "; includeSubDomains") +
                          word("stspreload", "; preload"));
    }
    if (key == "sslredirect" && is_label_true(value)) found.redirects_to_tls = true;
    if (value.empty() || key.starts_with("ssl") || key.starts_with("sts") ||
        is_any_of(key, {"addvaryheader", "browserxssfilter", "contenttypenosniff", "forcestsheader",
                        "hostsproxyheaders", "isdevelopment"})) {
        return true;
    }
    // Without an origin browsers heed none of these.
    if (key.starts_with("accesscontrol") &&
        labels_below(settings, "accesscontrolalloworigin").empty())
        return true;
    if (key == "accesscontrolalloworiginlist") {
        const std::vector<std::string> origins = label_words(value);
        for (const std::string& origin : origins) {
            // Traefik compares texts, so no browser matches the others.
            if (service::parse_origin(origin)) found.site.options["cors-origins"].push_back(origin);
        }
        // A single one is a header too, which balancers without that option send.
        if (origins.size() > 1) return found.site.options.contains("cors-origins");
    }
    const auto* const known =
        std::ranges::find(answer_headers, key, [](const auto& each) { return each.first; });
    return known != answer_headers.end() && answer(known->second, value);
}

}  // namespace scrimp::plan
