// The labels of caddy-docker-proxy as the Caddyfile that they stand for: `caddy` or `caddy_N` has a
// site's addresses, and the labels below it are directives.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "plan/containers/container.h"

namespace scrimp::plan {

struct Directive {
    std::string label{};  ///< For the operator.
    std::string name{};
    std::vector<std::string> words{};
    std::vector<Directive> block{};
};

/// The site blocks, with their addresses as words. Each `import` of a known snippet is expanded.
[[nodiscard]] std::vector<Directive> caddy_blocks(const Labels& labels,
                                                  std::span<const Container> all);

/// Whether it groups other directives.
[[nodiscard]] bool is_block(const Directive& directive);
/// Whether it refuses all that reaches it. Its matcher must have been removed.
[[nodiscard]] bool is_refusal(const Directive& directive);
struct CaddyPort {
    std::string number;  ///< Empty: the usual one with TLS.
    bool is_plain = false;
    friend auto operator<=>(const CaddyPort&, const CaddyPort&) = default;
};
/// Of a site block.
[[nodiscard]] std::map<CaddyPort, std::vector<std::string>> hosts_by_port(const Directive& block);

[[nodiscard]] Snippets snippets_in_labels(const Labels& labels);

/// What the base Caddyfile of caddy-docker-proxy adds to the labels.
struct BaseCaddyfile {
    Snippets snippets{};
    std::set<std::string> configured_hosts{};  ///< As in CaddyConfig.
};
[[nodiscard]] BaseCaddyfile read_base_caddyfile(std::string_view text);

}  // namespace scrimp::plan
