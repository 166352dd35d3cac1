// Renders a routing table, given as JSON on standard input, to nginx's configuration on standard
// output, and the files beside it: how the tests in Python come by the text that the daemon would
// write.
#include <cstdio>
#include <fstream>
#include <iostream>

#include <nlohmann/json.hpp>

#include "proxy/engines.h"
#include "proxy/generator/generator.h"

namespace {

using nlohmann::json;
using namespace scrimp;

template <class T>
T must(Result<T> result) {
    if (result) return *std::move(result);
    std::fprintf(stderr, "render_table: %s\n", result.error().message.c_str());
    std::exit(1);
}

/// Its options as an application announces them.
service::Route route_of(const json& from) {
    json object = from.at("options");
    object["name"] = from.at("name");
    object["listen-port"] = from.at("listen_port");
    object["application-port"] = "8080";
    object["protocol"] = from.at("protocol");
    object["domains"] = from.at("domains");
    service::Route route{.application = must(service::parse_application(object)), .upstreams = {}};
    for (const std::string endpoint : from.at("upstreams")) {
        route.upstreams.push_back({.member_name = {}, .endpoint = must(parse_endpoint(endpoint))});
    }
    return route;
}

}  // namespace

int main() {
    const json input = json::parse(std::cin);
    service::RoutingTable table;
    for (const json& route : input.at("routes")) table.routes.push_back(route_of(route));
    const proxy::RenderOptions options{.tls_chain_path = input.at("chain"),
                                       .tls_key_path = input.at("key"),
                                       .http_port = input.at("http_port"),
                                       .https_port = input.at("https_port"),
                                       .ipv6 = input.at("ipv6"),
                                       .backend_ca_path = input.at("ca"),
                                       .proxy_version = input.at("nginx_version"),
                                       .target_path = input.at("target"),
                                       .stream_target_path = input.value("stream_target", "")};
    const proxy::Generator& nginx = *proxy::find_generator("nginx");
    const std::string text = must(nginx.render(table, options)).text;
    for (const proxy::ExtraFile& file : nginx.extra_files(text)) {
        std::ofstream(proxy::extra_file_path(options.target_path, file)) << file.contents;
    }
    std::cout << text;
}
