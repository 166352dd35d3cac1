// The stored form of a container's definitions (format version 1). It is a flat map:
//
//   traefik.http.middlewares.…, caddy…   labels, unchanged
//   snippet.NAME.…                       Caddy snippets
//   static.…, file.…                     the proxy's configuration; `fault` holds an error
//   proxy.…                              facts about the proxy's container
#pragma once

#include "plan/containers/container.h"

namespace scrimp::plan {

[[nodiscard]] Labels store_definitions(const Container& container);

/// Adds the stored definitions that the container does not have itself.
void restore_definitions(const Labels& stored, Container& container);

/// Whether `stored` comes from this very container of an old proxy.
[[nodiscard]] bool is_stored_proxy(const Labels& stored, const Container& container);

/// The key under which a container's definitions are stored. A new container of the same service,
/// or a new proxy of the same kind, has the same key.
[[nodiscard]] std::string stored_key_of(const Container& container);

}  // namespace scrimp::plan
