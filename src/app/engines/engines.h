// The table of engines: the proxies that this program can check and examine.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "app/config/config.h"
#include "app/engines/common/engine.h"
#include "app/engines/common/proxy_readers.h"

namespace scrimp::app {

[[nodiscard]] std::span<const Engine* const> engines();

/// Null for a generator that may be used with any program, or with none.
[[nodiscard]] const Engine* engine_of(const Config& config);

/// The engine whose verb `check-NAME` this is; null if there is none.
[[nodiscard]] const Engine* engine_of_verb(std::string_view verb);

/// The program that the check command names, else the engine's; empty without an engine.
[[nodiscard]] std::string proxy_program(const Config& config);

/// What that program prints about its build. Blocks for some milliseconds. `config` must have an
/// engine.
[[nodiscard]] Result<std::string> describe_proxy(const Config& config);

/// Sets version and features in `options`. They stay as they are if the program does not answer.
void ask_proxy_build(const Config& config, proxy::RenderOptions& options);

/// Those who must be able to read the files for the proxy.
[[nodiscard]] FindReaders proxy_readers(const Config& config);

}  // namespace scrimp::app
