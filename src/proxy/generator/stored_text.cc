#include "proxy/generator/stored_text.h"

#include <algorithm>
#include <utility>

#include "base/replace.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/verify.h"
#include "service/sites/openings.h"

namespace scrimp::proxy {
namespace {

Result<void> check_recorded_guards(const service::RoutingTable& table, std::string_view record) {
    if (record.empty()) return {};
    const auto recorded = service::parse_guard_record(record);
    if (!recorded) {
        return fail("the record of its access rules is damaged (" + recorded.error().message +
                    "). Roll back to another generation");
    }
    // A record omits most options, so the table is reduced to the same form.
    const auto noted =
        service::parse_guard_record(service::render_guard_record(table, recorded->closed));
    if (!noted) return tl::unexpected(noted.error());
    const service::WeakerGuards weaker = service::weaker_guards(*recorded, *noted);
    if (!weaker.is_complete) return fail("it has too many sites to verify its access rules");
    if (weaker.found.empty()) return {};
    return fail("its file was modified, and no longer has all access rules of " +
                weaker.found.front().site.text());
}

}  // namespace

Result<std::optional<Rendered>> render_if_outdated(const Generator& generator,
                                                   std::string_view stored,
                                                   const RenderOptions& present,
                                                   std::string_view guard_record) {
    if (without_input_note(stored).size() == stored.size()) return std::nullopt;
    // The helper knows only the configuration file, and takes the rest from the note.
    RenderOptions noted = present;
    noted.away.clear();
    noted.foreign.clear();
    noted.certificates.reset();
    const bool is_current = check_rendering(generator, stored, noted).has_value();
    const auto table = read_input_note(stored, noted);
    // A pinned text cannot fall back to the bundle when the CA directory changes, so it always uses
    // the bundle. It must also respect the servers that the operator has added since.
    const bool misses_port = noted.foreign_ports && present.foreign_ports &&
                             !std::ranges::includes(*noted.foreign_ports, *present.foreign_ports);
    const bool misses_module = noted.has_handover && !present.has_handover;
    if (is_current && !noted.uses_ca_directory && !misses_port && !misses_module)
        return std::nullopt;

    if (!table) return tl::unexpected(table.error());
    if (const auto guarded = check_recorded_guards(*table, guard_record); !guarded)
        return tl::unexpected(guarded.error());
    RenderOptions options = present;
    options.uses_ca_directory = false;
    options.away = std::move(noted.away);
    options.busy_certificates = std::move(noted.busy_certificates);
    options.folders.merge(noted.folders);
    options.container_endpoints = std::move(noted.container_endpoints);
    Result<Rendered> rendered = generator.render(*table, options);
    if (!rendered) return tl::unexpected(rendered.error());
    rendered->text += input_note(*table, options);
    return *std::move(rendered);
}

Rendered with_cache_epochs(const Generator& generator, std::string stored,
                           const std::map<std::uint64_t, std::uint64_t>& epochs) {
    // An epoch has 16 random digits, so no other part of the text contains it.
    for (const auto& [before, after] : epochs)
        replace_all(stored, std::to_string(before), std::to_string(after));
    const std::string old_name = generator.generation_in(stored);
    if (old_name.empty()) return {.text = stored, .generation = generation_of(stored)};
    std::string unnamed(without_input_note(stored));
    replace_all(unnamed, old_name, zero_generation);
    std::string name = generation_of(unnamed);
    replace_all(stored, old_name, name);
    return {.text = std::move(stored), .generation = std::move(name)};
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
