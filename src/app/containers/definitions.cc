#include "app/containers/definitions.h"

#include <algorithm>

#include "app/containers/proxy_files.h"
#include "plan/containers/definitions.h"
#include "plan/containers/stored_definitions.h"
#include "runtime/host/files.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr std::size_t definitions_bytes_max = std::size_t{16} << 20;

}  // namespace

std::vector<plan::Container> with_definitions(std::vector<plan::Container> containers,
                                              const std::string& given, KeptDefinitions& kept) {
    // Of two definers the later one is kept, or the one that runs.
    std::ranges::stable_sort(containers, {}, [](const auto& each) {
        return std::pair(each.status == "running", each.created);
    });
    KeptDefinitions removed = std::exchange(kept, {});
    for (plan::Container& each : containers) {
        auto earlier = removed.extract(plan::stored_key_of(each));
        // The files of a proxy that has stopped may be deleted before it is.
        if (earlier && each.status != "running" && plan::is_stored_proxy(earlier.mapped(), each))
            plan::restore_definitions(earlier.mapped(), each);
    }
    for (const auto& [definer, labels] : removed) {
        const std::size_t slash = definer.find('/');
        const bool has_service = slash != std::string::npos;
        containers.push_back({.id = definer,
                              .name = definer,
                              .project = has_service ? definer.substr(0, slash) : "",
                              .service = has_service ? definer.substr(slash + 1) : "",
                              .status = std::string(plan::removed_status)});
        plan::restore_definitions(labels, containers.back());
    }
    for (plan::Container& each : containers) read_proxy_files(each, containers);
    containers.push_back(read_given_files(given, containers));
    for (const plan::Container& each : containers) {
        if (plan::has_lasting_definitions(each, containers))
            kept[plan::stored_key_of(each)] = plan::store_definitions(each);
    }
    return containers;
}

Result<KeptDefinitions> read_definitions(const std::string& path) try {
    const auto text = runtime::read_file(path, definitions_bytes_max);
    if (!text) return tl::unexpected(text.error());
    if (!*text) return KeptDefinitions();
    // Keys keep their capitals: some are paths.
    return Json::parse(text->value_or("")).at("definitions").get<KeptDefinitions>();
} catch (const Json::exception&) {
    return fail(
        path +
        " is damaged, and may contain access rules from the old proxy; restore or delete it");
}

Result<void> write_definitions(const std::string& path, const KeptDefinitions& kept) {
    return runtime::replace_file(path, json_text({{"version", 1}, {"definitions", kept}}) + "\n",
                                 {.mode = 0600});
}

}  // namespace scrimp::app
