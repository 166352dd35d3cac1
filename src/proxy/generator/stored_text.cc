#include "proxy/generator/stored_text.h"

#include <utility>

#include "base/replace.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/verify.h"

namespace scrimp::proxy {

Result<std::optional<Rendered>> render_if_outdated(const Generator& generator,
                                                   std::string_view stored,
                                                   const RenderOptions& present) {
    if (without_input_note(stored).size() == stored.size()) return std::nullopt;
    // The helper knows only the configuration file, and takes the rest from the note.
    RenderOptions noted = present;
    noted.away.clear();
    noted.foreign.clear();
    noted.certificates.reset();
    if (check_rendering(generator, stored, noted)) return std::nullopt;

    const auto table = read_input_note(stored, noted);
    if (!table) return tl::unexpected(table.error());
    RenderOptions options = present;
    options.away = std::move(noted.away);
    options.container_endpoints = std::move(noted.container_endpoints);
    Result<Rendered> rendered = generator.render(*table, options);
    if (!rendered) return tl::unexpected(rendered.error());
    rendered->text += input_note(*table, options);
    return *std::move(rendered);
}

bool is_intact(std::string_view stored, std::string_view generation) {
    std::string configuration(without_input_note(stored));
    const std::string_view note = stored.substr(configuration.size());
    // The proxy's version follows the routing table and the certificates.
    if (!note.empty() && note.find("\n#: version ") == std::string_view::npos) return false;
    replace_all(configuration, generation, zero_generation);
    return generation_of(configuration) == generation;
}

}  // namespace scrimp::proxy
