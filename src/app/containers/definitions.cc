#include "app/containers/definitions.h"

#include <algorithm>

#include "app/containers/proxy_files.h"
#include "runtime/host/files.h"
#include "service/containers/old_proxy.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr std::size_t definitions_bytes_max = std::size_t{16} << 20;

/// A proxy replaces the removed one of its kind, whatever its name.
std::string definer_of(const service::Container& container) {
    if (const std::string kind = service::proxy_kind_of(container); !kind.empty())
        return kind + ":";
    return container.service.empty() ? container.name : container.project + "/" + container.service;
}

}  // namespace

std::vector<service::Container> with_definitions(std::vector<service::Container> containers,
                                                 const std::string& given, KeptDefinitions& kept) {
    // Of two definers the later one is kept, or the one that runs.
    std::ranges::stable_sort(containers, {}, [](const auto& each) {
        return std::pair(each.status == "running", each.created);
    });
    KeptDefinitions removed = std::exchange(kept, {});
    for (service::Container& each : containers) {
        auto earlier = removed.extract(definer_of(each));
        // The files of a proxy that has stopped may be deleted before it is.
        if (earlier && each.status != "running" && earlier.mapped()["proxy.id"] == each.id)
            each.labels.merge(earlier.mapped());
    }
    for (auto& [definer, labels] : removed) {
        const std::size_t slash = definer.find('/');
        const bool has_service = slash != std::string::npos;
        containers.push_back({.id = definer,
                              .name = definer,
                              .project = has_service ? definer.substr(0, slash) : "",
                              .service = has_service ? definer.substr(slash + 1) : "",
                              .status = std::string(service::removed_status),
                              .labels = std::move(labels)});
    }
    for (service::Container& each : containers) read_proxy_files(each, containers);
    containers.push_back(read_given_files(given, containers));
    for (const service::Container& each : containers) {
        if (auto lasting = service::lasting_labels(each, containers); !lasting.empty())
            kept[definer_of(each)] = std::move(lasting);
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
