#include "app/engines/engines.h"

#include <array>

#include "app/engines/caddy/caddy.h"
#include "app/engines/haproxy/haproxy.h"
#include "app/engines/nginx/nginx.h"
#include "runtime/host/command.h"

namespace scrimp::app {

std::span<const Engine* const> engines() {
    static const std::array rows{&nginx_engine(), &haproxy_engine(), &caddy_engine()};
    return rows;
}

const Engine* engine_of(const Config& config) {
    for (const Engine* const engine : engines()) {
        if (engine->traits().name == config.load_balancer_config.generator) return engine;
    }
    return nullptr;
}

const Engine* engine_of_verb(std::string_view verb) {
    for (const Engine* const engine : engines()) {
        if (engine->check_verb() == verb) return engine;
    }
    return nullptr;
}

std::string proxy_program(const Config& config) {
    const Engine* const engine = engine_of(config);
    return engine == nullptr ? "" : engine->paths(config).program;
}

Result<std::string> describe_proxy(const Config& config) {
    return runtime::ask_program(
        {proxy_program(config), std::string(engine_of(config)->traits().build_word)});
}

void ask_proxy_build(const Config& config, proxy::RenderOptions& options) {
    const Engine* const engine = engine_of(config);
    if (engine == nullptr) return;
    options.has_handover = engine->current_worker({}).has_handover;
    const auto said = describe_proxy(config);
    if (!said) return;
    const ProxyBuild build = engine->parse_build(*said);
    options.proxy_version = build.version;
    options.knows_hybrid_keys = build.knows_hybrid_keys;
    options.http3 = config.load_balancer_config.http3 && build.speaks_http3;
    options.has_limited_quic = build.has_limited_quic;
}

FindReaders proxy_readers(const Config& config) {
    const Engine* const engine = engine_of(config);
    if (engine == nullptr) {
        return [target = config.load_balancer_config.generator_target] {
            return readers_of_unknown_proxy(target);
        };
    }
    return find_proxy_readers(
        proxy_program(config), engine->traits().starts_without_workers,
        [engine, paths = engine->paths(config)] { return engine->configured_owner(paths); });
}

}  // namespace scrimp::app
