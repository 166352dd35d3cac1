#include "proxy/nginx/cache.h"

#include <algorithm>
#include <bit>
#include <chrono>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/strings.h"
#include "proxy/generator/cache_folders.h"
#include "proxy/nginx/cache_judge.h"
#include "proxy/nginx/cache_origins.h"
#include "proxy/nginx/cache_requests.h"
#include "proxy/nginx/caching.h"
#include "proxy/nginx/concurrency.h"
#include "proxy/nginx/error_pages.h"
#include "proxy/nginx/forwarding.h"
#include "proxy/nginx/hold.h"
#include "proxy/nginx/loopback.h"
#include "proxy/nginx/quoting.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/variables.h"
#include "service/sites/site_caches.h"

namespace scrimp::proxy {
namespace {

constexpr std::uint32_t nginx_with_min_free = 1'019'001;
/// Replaces status 503 for a site's limit, because an application's own 503 must pass.
constexpr int over_limit_status = 591;

std::size_t disk_megabytes(std::size_t sites) {
    return std::max<std::size_t>(32, 512 / sites);
}

/// Each site has its own zone, so that its copies never displace those of another site.
void write_zones(Text& text, const RenderOptions& options, const service::RoutingTable& table) {
    std::set<std::uint32_t> used;
    for (const service::Route& route : table.routes) {
        if (route.cache.epoch != 0) used.insert(route.cache.slot);
    }
    const std::size_t megabytes = disk_megabytes(used.size());
    // A full zone can fail a request, so it holds twice the keys of the files that fit on the disk.
    // nginx has to read all files again if its size changes, so that happens rarely.
    const std::size_t key_megabytes = disk_megabytes(std::bit_floor(used.size())) / 16;
    const std::string min_free =
        nginx_version(options) >= nginx_with_min_free
            ? fmt::format(" min_free={}m", service::cache_free_megabytes_min / 2)
            : "";
    // nginx deletes the files that earlier sites have left in unused slots.
    for (std::uint32_t slot = 0; slot <= (*used.rbegin() | 3U); ++slot) {
        const bool is_used = used.contains(slot);
        const std::string folder = cache_folder(nginx_cache_files(options).directory, slot);
        text.line(fmt::format(
            "proxy_cache_path {} levels=2 keys_zone=scrimp_cache_{}:{}m max_size={}m{} inactive=3d "
            "manager_files=1000 use_temp_path=off;",
            nginx_quoted(folder), slot, is_used ? key_megabytes : 1, is_used ? megabytes : 0,
            min_free));
    }
}

constexpr std::string_view response_maps =
    R"nginx(# A sticky session begins with the first response that other visitors do not receive.
map "$upstream_cache_status $upstream_http_x_cache_reason" $scrimp_cache_cookie {
    "~^(?:MISS|EXPIRED|BYPASS) .|^ " $upstream_http_scrimp_cookie;
}
# The backend for the access log.
map "$upstream_cache_status $upstream_http_scrimp_upstream" $scrimp_upstream {
    default $upstream_addr;
    "~^(?:HIT|STALE|UPDATING)" cache;
    "~ ." $upstream_http_scrimp_upstream;
})nginx";

std::string cache_location(std::string_view name, const NginxPlace& place) {
    return fmt::format("@scrimp_{}_{}", name, place.number);
}

void write_browsers_only(Text& text) {
    write_line_if(text, "$scrimp_is_browser = ''", "return 418;");
}

class CacheWriter {
  public:
    CacheWriter(Text& text, const NginxPlace& place, const std::function<void()>& write_shared)
        : text_(text),
          place_(place),
          options_(*place.application.options),
          write_shared_(write_shared),
          origin_(place.values.refer_to(nginx_origin_name(place.route, place.path))) {}

    void write() {
        write_anonymity_check(text_, place_.route.cache.is_failing
                                         ? cache_location("impatient", place_)
                                         : nginx_direct_location(place_));
        write_jump_after_access(text_, cache_location("cache", place_));
        text_.close();
        cache();
        uncached();
        copy();
    }

  private:
    void cache() {
        text_.open("location " + cache_location("cache", place_));
        // Hits have their own counter. The origin counts misses, and rejects them much earlier.
        write_counted_site(text_, fmt::format("cache/{}", place_.counter));
        text_.line(fmt::format("limit_conn_status {};", over_limit_status));
        write_as_unavailable(text_, over_limit_status, options_.error_page);
        text_.line("set $scrimp_cache_since $request_time;");
        storage(/*locks=*/true);
        text_.line("proxy_cache_convert_head on;");
        text_.line("proxy_pass_request_headers off;");
        std::vector<service::Header> headers = anonymous_headers();
        const auto lifetime = std::chrono::ceil<std::chrono::seconds>(
            options_.cache_lifetime.value_or(Duration::zero()));
        headers.insert(
            headers.end(),
            {{"Host", fmt::format("{}.$host$scrimp_port", nginx_judge_name)},
             {"Scrimp-Origin",
              origin_ + (place_.route.cache.is_failing ? "$scrimp_cache_impatience" : "")},
             {"Scrimp-Cache",
              "$upstream_cache_status $scrimp_cache_since $request_time $scrimp_cache_purpose"},
             {"Scrimp-Lifetime", place_.values.refer_to(std::to_string(lifetime.count()))},
             {"Scrimp-Cache-Control", owners_header("Cache-Control")},
             {"Scrimp-Vary", owners_header("Vary")}});
        forward(std::move(headers));
        text_.line(fmt::format("error_page {} = {};", judge_rejects_status,
                               cache_location("uncached", place_)));
        if (hides_withdrawn_pages(place_.options)) {
            text_.line(fmt::format("error_page {} = {};", judge_withdraws_status,
                                   cache_location("cache", place_)));
            text_.line("proxy_cache_bypass $upstream_status;");
        }
        text_.line(fmt::format("error_page 502 = {};", nginx_direct_location(place_)));
        response(options_, "$upstream_cache_status", {"Cache-Control", "Vary"});
        sticky_cookie();
        text_.close();
    }

    /// Unlike the direct location, this one lets the origin count a request that has entered the
    /// cache. nginx applies its limits only once to each request.
    void uncached() {
        text_.open("location " + cache_location("uncached", place_));
        text_.line("proxy_cache off;");
        forward({{"Host", origin_ + ".$host$scrimp_port"}});
        text_.line(fmt::format("error_page 502 {} = {};", judge_rejects_status,
                               nginx_direct_location(place_)));
        response(options_, "BYPASS", {});
        sticky_cookie();
        text_.close();
    }

    /// This location cannot store anything, because its upstream has no server.
    void copy() {
        text_.open("location " + nginx_copy_location(place_));
        write_browsers_only(text_);
        storage(/*locks=*/false);
        text_.line("proxy_pass http://scrimp-nowhere;");
        text_.line(fmt::format("error_page 418 502 {} = {};", judge_rejects_status,
                               place_.route.cache.is_failing
                                   ? nginx_direct_location(place_)
                                   : nginx_unavailable_location(options_.error_page)));
        // The browser must not keep the guests' page in place of its user's.
        service::Options options = options_;
        std::erase_if(options.response_headers, [](const service::Header& each) {
            return equal_but_for_case(each.name, "Cache-Control");
        });
        options.response_headers.push_back({"Cache-Control", "no-store"});
        response(options, "STALE", {"Vary"});
        text_.close();
    }

    [[nodiscard]] std::string owners_header(std::string_view name) const {
        const service::Header* const header = find_header(options_.response_headers, name);
        return header == nullptr ? "" : place_.values.refer_to_header(header->value);
    }

    void storage(bool locks) {
        const NginxRequest request = nginx_request(place_.options, place_.plain);
        text_.line(fmt::format(
            "proxy_cache {};",
            place_.values.refer_to(fmt::format("scrimp_cache_{}", place_.route.cache.slot))));
        text_.line(fmt::format("proxy_cache_key \"{} {} {} {}\";", origin_, request.scheme,
                               request.host, anonymous_request_key()));
        text_.line(fmt::format("proxy_cache_lock {};", locks ? "on" : "off"));
        text_.line("proxy_buffering on;");
        text_.line("proxy_ignore_headers Set-Cookie Expires;");  // The judge has examined them.
        // The operator's http block may have other values. With the first two, nginx would serve a
        // tombstone.
        text_.line("proxy_cache_revalidate off;");
        text_.line("proxy_cache_use_stale off;");
        text_.line("proxy_cache_background_update off;");
        text_.line("proxy_cache_min_uses 1;");
        text_.line(fmt::format("proxy_cache_valid {} 1s;", judge_rejects_status));
        text_.line("aio off;");
    }

    void forward(std::vector<service::Header> headers) {
        text_.line("proxy_pass http://scrimp-cache;");
        text_.line("proxy_pass_request_body off;");
        headers.insert(headers.end(), {{"X-Original-Host", "$host"}, {"Content-Length", ""}});
        RenderOptions options = place_.options;
        options.removes_look_alikes = false;  // An anonymous request has none.
        write_backend_headers(text_, options, place_.plain, /*upgrades=*/false, "proxy", headers);
        text_.line("proxy_read_timeout 2d;");  // The origin has the site's timeouts.
        text_.line("proxy_next_upstream error;");
        text_.line("proxy_intercept_errors on;");
    }

    /// `restored` are the headers whose values the judge has replaced.
    void response(const service::Options& options, std::string_view status,
                  std::initializer_list<std::string_view> restored) {
        write_shared_();
        write_default_headers(text_, place_.plain, options);
        write_response_headers(text_, "proxy", options, place_.values, /*is_fallback=*/false);
        text_.line("gunzip on;");
        text_.line("proxy_redirect off;");
        text_.line("proxy_pass_header Date;");  // Browsers compute the age of a copy from it.
        for (const char* name : {"Upgrade", "X-Cache-Status", "Scrimp-Cache-Control", "Scrimp-Vary",
                                 "Scrimp-Length", "Scrimp-Upstream", "Scrimp-Cookie"}) {
            text_.line(fmt::format("proxy_hide_header {};", name));
        }
        for (const std::string_view name : restored) {
            if (find_header(options.response_headers, name) != nullptr) continue;
            if (name == "Vary" && reads_one_vary_line(place_.options)) continue;
            text_.line(fmt::format("proxy_hide_header {};", name));
            text_.line(fmt::format("add_header {} {} always;", name,
                                   header_variable("upstream_http_scrimp", name)));
        }
        text_.line(fmt::format("add_header X-Cache-Status {} always;", status));
    }

    void sticky_cookie() {
        if (!place_.set_cookie.empty())
            text_.line("add_header Set-Cookie $scrimp_cache_cookie always;");
    }

    Text& text_;
    const NginxPlace& place_;
    const service::Options& options_;
    const std::function<void()>& write_shared_;
    std::string origin_;
};

}  // namespace

CacheFiles nginx_cache_files(const RenderOptions& options) {
    const std::string& target = options.target_path;
    const bool is_packaged = target.empty() || target.starts_with("/var/lib/scrimplb-nginx/");
    const std::size_t name = target.rfind('/') + 1;
    return {.directory = is_packaged ? "/var/cache/scrimplb-nginx"
                                     : fmt::format("{}.{}.cache", target.substr(0, name),
                                                   target.substr(name)),
            .pause_file = options.hold_socket.empty() ? "" : options.hold_socket + ".disk-full",
            .buffer_directory = is_packaged ? "/var/lib/nginx" : target.substr(0, name)};
}

void write_cache_settings(Text& text, const RenderOptions& options,
                          const service::RoutingTable& table) {
    write_loopback_upstream(text, "scrimp-cache", options, NginxLoopback::Cache);
    text.line(fmt::format("upstream scrimp-nowhere {{ server {} down; }}",
                          nginx_loopback_address(options, NginxLoopback::Cache)));
    write_nginx_variable(text, "scrimp_cache_since", "");
    write_anonymity_maps(text);
    text.line(response_maps);
    write_cache_judge(text, options, nginx_cache_files(options).pause_file);
    write_zones(text, options, table);
}

std::string nginx_direct_location(const NginxPlace& place) {
    return cache_location("direct", place);
}

std::string nginx_copy_location(const NginxPlace& place) {
    return cache_location("copy", place);
}

void write_cache_locations(Text& text, const NginxPlace& place,
                           const std::function<void()>& write_shared) {
    CacheWriter(text, place, write_shared).write();
}

void open_impatient_location(Text& text, const NginxPlace& place) {
    text.open("location " + cache_location("impatient", place));
    write_browsers_only(text);
    text.line(fmt::format("error_page 418 = {};", nginx_direct_location(place)));
    text.line(fmt::format("error_page 502 504 = {};", nginx_copy_location(place)));
}

void write_bypass_headers(Text& text) {
    text.line("proxy_hide_header X-Cache-Status;");
    text.line("add_header X-Cache-Status BYPASS always;");
    text.line("add_header X-Cache-Reason $scrimp_bypass_reason always;");
}

}  // namespace scrimp::proxy
