#include "proxy/engines.h"

#include <algorithm>
#include <array>

#include "base/strings.h"
#include "proxy/caddy/caddy.h"
#include "proxy/caddy/logs.h"
#include "proxy/caddy/route.h"
#include "proxy/custom/template.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/generator.h"
#include "proxy/generator/input_note.h"
#include "proxy/haproxy/backend.h"
#include "proxy/haproxy/extra_files.h"
#include "proxy/haproxy/haproxy.h"
#include "proxy/haproxy/logs.h"
#include "proxy/haproxy/runtime_api.h"
#include "proxy/haproxy/tls.h"
#include "proxy/nginx/cache.h"
#include "proxy/nginx/logs.h"
#include "proxy/nginx/nginx.h"
#include "proxy/nginx/stored_epochs.h"
#include "proxy/nginx/stream.h"
#include "proxy/nginx/tls.h"
#include "proxy/nginx/traffic_reader.h"
#include "proxy/nginx/verify.h"
#include "service/table/lan.h"

namespace scrimp::proxy {
namespace {

template <auto render>
Result<Rendered> resolving_lan(const service::RoutingTable& table, const RenderOptions& options) {
    return service::uses_lan(table) ? render(service::with_lan_resolved(table), options)
                                    : render(table, options);
}

}  // namespace

const std::string_view usual_proxy = "nginx";

std::span<const Generator> generators() {
    static const std::array<Generator, 5> rows = {
        Generator{.name = "caddy",
                  .render = resolving_lan<render_caddy>,
                  .default_check_command = {"scrimplb", "check-caddy", "{candidate}", "{target}"},
                  .default_reload_command = {"caddy", "reload", "--force", "--config", "{target}"},
                  .serves_generation = true,
                  .generation_in = generation_in_caddy,
                  .lacks = lacks_caddy,
                  .weakens = weakens_caddy,
                  .reload_overlap = std::chrono::seconds{2},
                  .private_runtime_socket = "/run/caddy/admin.sock",
                  .obtains_certificates = true,
                  .holds_requests = true,
                  .hears_grpc_in_clear = false,
                  .traffic = caddy_traffic(),
                  .hide_secrets = hide_caddy_secrets,
                  .socket_fault = caddy_socket_fault,
                  .packaged_target = "scrimplb.json"},
        Generator{.name = "custom",
                  .render = resolving_lan<render_custom>,
                  .default_check_command = {},
                  .default_reload_command = {},
                  .serves_generation = false,
                  .lacks = lacks_custom,
                  .takes_template = true},
        Generator{.name = default_generator,
                  .render = render_dummy,
                  .default_check_command = {},
                  .default_reload_command = {},
                  .serves_generation = false},
        Generator{.name = "haproxy",
                  .render = resolving_lan<render_haproxy>,
                  .default_check_command = {"scrimplb", "check-haproxy", "{candidate}", "{target}"},
                  .default_reload_command = {"systemctl", "reload", "haproxy"},
                  // The unit's reload checks the configuration once more.
                  .helper_reload_command = {"systemctl", "kill", "--kill-who=main", "--signal=USR2",
                                            "haproxy"},
                  .serves_generation = true,
                  .generation_in = generation_in_comment,
                  .lacks = lacks_haproxy,
                  .patch = patch_haproxy,
                  .loses_reloads = true,
                  .reload_overlap = old_workers_accept,
                  .default_runtime_socket = "/run/haproxy/admin.sock",
                  .extra_files = haproxy_extra_files,
                  .certificate_list = haproxy_certificate_list,
                  .learn = learn_haproxy_buffer,
                  .reads_proxy_protocol = true,
                  .holds_requests = true,
                  .traffic = haproxy_traffic(),
                  .hide_secrets = hide_haproxy_secrets,
                  .socket_fault = haproxy_socket_fault,
                  .finds_key = true,
                  .packaged_target = "scrimplb.cfg"},
        Generator{.name = "nginx",
                  .render = resolving_lan<render_nginx>,
                  .default_check_command = {"scrimplb", "check-nginx", "{candidate}", "{target}"},
                  .default_reload_command = {"systemctl", "reload", "nginx"},
                  // The unit's reload runs `nginx -s reload`, which reads everything once more.
                  .helper_reload_command = {"systemctl", "kill", "--kill-who=main", "--signal=HUP",
                                            "nginx"},
                  .serves_generation = true,
                  .generation_in = generation_in_comment,
                  .counts_old_workers = true,
                  .lacks = lacks_nginx,
                  .lacks_with_streams = lacks_nginx_with_streams,
                  .passthrough_fault = nginx_passthrough_fault,
                  .reload_overlap = old_workers_accept,
                  .extra_files = nginx_extra_files,
                  .learn = learn_nginx_http,
                  .reads_proxy_protocol = true,
                  .holds_requests = true,
                  .applies_bans = true,
                  .runs_pcre = true,
                  .hears_grpc_in_clear = false,
                  .traffic = nginx_traffic(),
                  .hide_secrets = hide_nginx_secrets,
                  .reads_encrypted_copies = true,
                  .expects_local_proxy_protocol = true,
                  .packaged_target = "scrimplb.conf",
                  .packaged_stream_target = "scrimplb.stream",
                  .confuses_underscores = true,
                  .marks_long_lived = true,
                  .misreads_early_hints =
                      [](const RenderOptions& options) {
                          return nginx_version(options) < nginx_with_early_hints;
                      },
                  .cache_files = nginx_cache_files},
    };
    return rows;
}

const Generator* find_generator(std::string_view name) {
    const auto all = generators();
    const auto found = std::find_if(all.begin(), all.end(), [name](const Generator& row) {
        return equal_but_for_case(row.name, name);
    });
    return found == all.end() ? nullptr : &*found;
}

std::string generator_names(bool (*has)(const Generator&)) {
    std::string names;
    std::string_view separator;
    for (const Generator& row : generators()) {
        if (!has(row)) continue;
        // From the end, so that the usual proxy comes first.
        names.insert(0, separator).insert(0, row.name);
        separator = separator.empty() ? " and " : ", ";
    }
    return names;
}

bool shows_guards(std::string_view generator, std::string_view text) {
    constexpr auto signs = std::to_array<std::pair<std::string_view, std::string_view>>({
        {"nginx", "  deny "},
        {"nginx", "return 403;"},
        {"nginx", "location @scrimp_stranger "},
        {"nginx", "auth_basic_user_file "},
        {"nginx", "auth_request /.well-known/scrimplb/login/"},
        {"haproxy", "acl scrimp_denied "},
        {"haproxy", "acl scrimp_allowed "},
        {"haproxy", "http_auth("},
        {"haproxy", "ssl_c_verify"},
        {"haproxy", "txn.scrimp_admitted"},
        {"caddy", R"("status_code": 403)"},
        {"caddy", R"("http_basic")"},
        {"caddy", "{http.vars.scrimp_user_0}"},
    });
    if (text.find(closed_guards_mark) != std::string_view::npos) return true;
    return std::ranges::any_of(signs, [&](const auto& sign) {
        return sign.first == generator && text.find(sign.second) != std::string_view::npos;
    });
}

std::string without_secrets(std::string_view text) {
    std::string shown;
    shown.reserve(text.size());
    while (!text.empty()) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        std::string line(text.substr(0, end));
        for (const Generator& row : generators()) {
            if (row.hide_secrets != nullptr) row.hide_secrets(line);
        }
        shown.append(line).append(text.substr(end, 1));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return shown;
}

std::string missing_input_note(std::string_view text) {
    return without_input_note(text).size() == text.size() ? nginx_input_note(text) : "";
}

std::set<std::uint64_t> cache_epochs_in(std::string_view text) {
    return nginx_cache_epochs(text);
}

Result<Rendered> render_dummy(const service::RoutingTable&, const RenderOptions&) {
    return Rendered{.text = "# The generator 'dummy' generates nothing.\n", .generation = "dummy"};
}

}  // namespace scrimp::proxy
