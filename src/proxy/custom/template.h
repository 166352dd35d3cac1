// The custom generator: an operator's template turns a routing table into text, for a proxy without
// a generator here.
//
// The template is Mustache (https://mustache.github.io/mustache.5.html): {{name}}, sections for
// lists and flags, inverted sections, comments, other delimiters. There are two differences. Values
// are not escaped, since the text is no HTML. They come from parse() and parse_options(), so they
// are as safe as in the other generators. And an unknown name is an error, not an empty text, so
// that a typing mistake is found at once.
//
// A text may name its generation, so it is rendered twice: with zeros to compute the generation,
// then with the result.
//
// The template, the number of values and the text are bounded. Partials are not supported, since
// they would be further files.
#pragma once

#include <kainjow/mustache.hpp>
#include <span>
#include <string_view>
#include <vector>

#include "proxy/generator/generator.h"

namespace scrimp {
struct KeySpec;
}

namespace scrimp::proxy {

inline constexpr std::size_t template_bytes_max = std::size_t{64} << 10;

/// Fails if the template is missing or invalid, or if the text is too long. The message begins with
/// the key `template`.
[[nodiscard]] Result<Rendered> render_custom(const service::RoutingTable& table,
                                             const RenderOptions& options);

/// Fails unless the template renders an empty table, and an application with no option and with
/// all. Returns the keys of options that protect an application and that the template never uses:
/// it must not serve applications with these options.
[[nodiscard]] Result<std::vector<std::string_view>> check_template(const RenderOptions& options);

/// Returns the reason why no template can serve the application.
[[nodiscard]] std::optional<std::string> lacks_custom(const service::Application& application);

// The values of a routing table that an operator's template may use (examples/template).

/// `generation`: the value of that name in the template.
[[nodiscard]] kainjow::mustache::data custom_model(const service::RoutingTable& table,
                                                   const RenderOptions& options,
                                                   std::string_view generation);

/// A table with one application that has every option.
[[nodiscard]] service::RoutingTable example_table();
/// The name of an application's option in a template; empty if a template does not see it.
[[nodiscard]] std::string custom_name_of(const KeySpec& option);

/// All names that a model can have.
[[nodiscard]] std::span<const std::string_view> custom_names();
/// Whether a template may use the name. "." is valid too: it stands for the current value.
[[nodiscard]] bool is_custom_name(std::string_view name);

}  // namespace scrimp::proxy
