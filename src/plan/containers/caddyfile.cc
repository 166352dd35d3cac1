#include "plan/containers/caddyfile.h"

#include <algorithm>
#include <cstdint>
#include <map>

#include <fmt/format.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/replace.h"
#include "base/strings.h"
#include "plan/containers/definitions.h"

namespace scrimp::plan {
namespace {

constexpr std::size_t block_depth_max = 8;
/// Of one container. Snippets may import each other.
constexpr int imports_max = 64;
constexpr std::size_t argument_bytes_max = 256;

/// The order and the name in a part of a label, such as "1_handle" or "reverse_proxy_0".
std::pair<std::uint32_t, std::string> order_and_name(std::string_view part) {
    const auto order = ascii::parse_integer<std::uint32_t>(part.substr(0, part.find('_')));
    if (order) part.remove_prefix(part.find('_') + 1);
    if (ascii::parse_integer<std::uint32_t>(part.substr(part.rfind('_') + 1)))
        part = part.substr(0, part.rfind('_'));
    return {order.value_or(UINT32_MAX), std::string(part)};
}

/// Text in quotes is one word, and so is a template.
std::vector<std::string> caddy_words(std::string_view text) {
    std::vector<std::string> words;
    for (text = trimmed(text); !text.empty() && !text.starts_with('#'); text = trimmed(text)) {
        const char first = text.front();
        if (skip(text, "\"") || skip(text, "`")) {
            words.emplace_back(take_until(text, first));
            continue;
        }
        const std::size_t end = std::min(
            text.find_first_of(" \t\n", text.starts_with("{{") ? text.find("}}") : 1), text.size());
        words.emplace_back(text.substr(0, end));
        text.remove_prefix(end);
    }
    return words;
}

class BlockReader {
  public:
    explicit BlockReader(std::span<const Container> all) : all_(all) {}

    /// `labels`: those below `label`.
    std::vector<Directive> read(const Labels& labels, const std::string& label, std::size_t depth) {
        if (depth > block_depth_max) return {{.label = label}};
        std::multimap<std::uint32_t, Directive> sorted;
        for (auto& [part, below] : named_below(labels, "")) {
            auto [order, name] = order_and_name(part);
            Directive each{fmt::format("{}.{}", label, part), std::move(name),
                           caddy_words(label_at(below, ""))};
            below.erase("");
            if (!below.empty()) each.block = read(below, each.label, depth + 1);
            for (Directive& one : expanded(std::move(each), depth))
                sorted.emplace(order, std::move(one));
        }
        std::vector<Directive> block;
        block.reserve(sorted.size());
        for (auto& [order, each] : sorted) block.push_back(std::move(each));
        return block;
    }

  private:
    std::vector<Directive> expanded(Directive import, std::size_t depth) {
        const auto is_long = [](const std::string& word) {
            return word.size() > argument_bytes_max;
        };
        if (import.name != "import" || import.words.empty() || ++imports_ > imports_max ||
            std::ranges::any_of(import.words, is_long))
            return {std::move(import)};
        const std::string name = lower(import.words.front());
        Labels snippet = find_snippet(name, all_);
        if (snippet.empty()) return {std::move(import)};
        for (auto& [key, value] : snippet) {
            for (std::size_t i = 1; i < std::min<std::size_t>(import.words.size(), 10); ++i) {
                if (import.words[i].find("{args") != std::string::npos) continue;
                replace_all(value, fmt::format("{{args[{}]}}", i - 1), import.words[i]);
                replace_all(value, fmt::format("{{args.{}}}", i - 1), import.words[i]);
            }
        }
        return read(snippet, "(" + name + ")", depth + 1);
    }

    std::span<const Container> all_;
    int imports_ = 0;
};

/// `words` is a line at the top level of a Caddyfile. Caddy merges a site block of the file with
/// the labels for the same address. An import or a placeholder may stand for any address.
void add_configured_hosts(const std::vector<std::string>& words, std::set<std::string>& hosts) {
    if (words.front().starts_with('(')) return;
    Directive block;
    for (const std::string& word : words) {
        if (word == "{") continue;
        if (word == "import" || word.find('{') != std::string::npos) hosts.insert("*");
        for (std::string& address : label_words(lower(word)))
            block.words.push_back(std::move(address));
    }
    for (const auto& [port, names] : hosts_by_port(block)) hosts.insert(names.begin(), names.end());
}

bool is_caddy_root(std::string_view key) {
    return key.find('.') == std::string_view::npos && order_and_name(key).second == "caddy";
}

}  // namespace

std::vector<Directive> caddy_blocks(const Labels& labels, std::span<const Container> all) {
    std::vector<Directive> blocks;
    BlockReader reader(all);
    for (const auto& [key, addresses] : labels) {
        // Without an address the directives are Caddy's own.
        if (!is_caddy_root(key) || addresses.empty() || addresses.starts_with('(')) continue;
        blocks.push_back({key, "", label_words(lower(addresses)),
                          reader.read(labels_below(labels, key + "."), key, 0)});
    }
    return blocks;
}

bool is_block(const Directive& directive) {
    return is_any_of(directive.name, {"handle", "handle_path", "route"});
}

bool is_refusal(const Directive& directive) {
    if (is_block(directive))
        return directive.block.size() == 1 && is_refusal(directive.block.front());
    const auto& words = directive.words;
    if (!words.empty() && words.front().find_first_of("/@") == 0) return false;
    return directive.name == "abort" ||
           (is_any_of(directive.name, {"respond", "error"}) && !words.empty() &&
            is_any_of(words.back(), {"401", "403", "404"}));
}

std::map<CaddyPort, std::vector<std::string>> hosts_by_port(const Directive& block) {
    std::map<CaddyPort, std::vector<std::string>> by_port;
    for (const std::string& address : block.words) {
        std::string_view port = trimmed(address, "/");
        const bool is_plain = skip(port, "http://");
        skip(port, "https://");
        const std::string_view host = take_until(port, ':');
        by_port[{port.empty() && is_plain ? "80" : std::string(port), is_plain || port == "80"}]
            .emplace_back(host);
    }
    return by_port;
}

Snippets snippets_in_labels(const Labels& labels) {
    Snippets snippets;
    for (const auto& [key, name] : labels) {
        if (!is_caddy_root(key) || !name.starts_with('(')) continue;
        for (const auto& [rest, value] : labels_below(labels, key + "."))
            snippets[lower(trimmed(name, "()"))][rest] = value;
    }
    return snippets;
}

BaseCaddyfile read_base_caddyfile(std::string_view text) {
    BaseCaddyfile file;
    Labels labels;
    std::vector<std::string> open;  // The labels of the blocks around a line.
    for (int number = 1; !text.empty(); ++number) {
        std::vector<std::string> words = caddy_words(take_line(text));
        if (words.empty()) continue;
        if (words.front() == "}" && !open.empty()) {
            open.pop_back();
            continue;
        }
        const std::string label = open.empty()
                                      ? fmt::format("caddy_{}", number)
                                      : fmt::format("{}.{}_{}", open.back(), number, words.front());
        const bool opens = words.back() == "{";
        std::string& value = labels[label];
        if (open.empty()) {
            value = words.front();
            add_configured_hosts(words, file.configured_hosts);
        } else if (words.front() == "default_bind") {
            file.configured_hosts.insert("*");
        }
        for (std::size_t i = 1; !open.empty() && i + (opens ? 1 : 0) < words.size(); ++i)
            value += fmt::format("`{}` ", words[i]);
        if (opens) open.push_back(label);
        if (open.size() > block_depth_max) return {.configured_hosts = {"*"}};
    }
    file.snippets = snippets_in_labels(labels);
    return file;
}

}  // namespace scrimp::plan
