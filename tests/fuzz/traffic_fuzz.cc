// What a proxy, or any user of this machine, may send as a line on requests. Each line of the
// input comes later than the one before. No request is counted that nobody told of.
#include <chrono>
#include <string_view>

#include "base/assert.h"
#include "fuzz.h"
#include "proxy/caddy/logs.h"
#include "proxy/generator/traffic.h"
#include "proxy/haproxy/logs.h"
#include "proxy/nginx/traffic_reader.h"

namespace {

using namespace scrimp;

service::RoutingTable table_of_web() {
    return {.revision = 1,
            .routes = {
                {.application = {.name = *service::Name::parse("web"),
                                 .listen_port = 443,
                                 .application_port = 80,
                                 .protocol = service::Protocol::Http,
                                 .domains = {*service::Domain::parse("web.test")}},
                 .upstreams = {{.member_name = "b", .endpoint = *parse_endpoint("10.0.0.1:80")}}}}};
}

void read_all(const proxy::TrafficSource& source, std::string_view text) {
    static const service::RoutingTable table = table_of_web();
    Instant now{std::chrono::hours{24}};
    proxy::TrafficCounts traffic(now);
    const proxy::Routes routes = proxy::routes_of(table);
    traffic.set_routes(routes, source.names(routes));
    const auto reader = source.make_reader();
    std::uint64_t lines = 0;
    for (std::string_view rest = text; !rest.empty(); ++lines) {
        const std::string_view line = rest.substr(0, rest.find('\n'));
        rest.remove_prefix(std::min(rest.size(), line.size() + 1));
        reader->read(now, line, traffic);
        now += std::chrono::seconds{7};
    }
    reader->read(now, text, traffic);
    const auto figures = traffic.figures(now, "web", 443);
    SCRIMP_ASSERT(figures);
    SCRIMP_ASSERT(figures->steps.empty() || figures->steps.size() == proxy::traffic_steps);
    SCRIMP_ASSERT(figures->error_share >= 0 && figures->error_share <= 1);
    SCRIMP_ASSERT(!source.question.empty() ||
                  figures->requests <= (lines + 1) * proxy::sample_scale);
    SCRIMP_ASSERT(traffic.figures(now, "web", 443, "10.0.0.1:80"));
}

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const auto* const text = reinterpret_cast<const char*>(data);
    read_all(proxy::nginx_traffic(), {text, size});
    read_all(proxy::haproxy_traffic(), {text, size});
    read_all(proxy::caddy_traffic(), {text, size});
    return 0;
}
