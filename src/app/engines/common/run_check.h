// What the checks of all proxies share: the verb `check-NAME`, and running the proxy's own check.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "app/engines/common/engine.h"
#include "base/result.h"

namespace scrimp::app {

/// Runs the verb `check-NAME`; `arguments` follow it: `[--OPTION PATH]… CANDIDATE TARGET`. Writes
/// text for a person to standard error. Returns the exit status: 0 accepted, 1 refused, 2 misused.
[[nodiscard]] int run_check_verb(const Engine& engine, const std::vector<std::string>& arguments);

/// An option that takes a path, and the variable that receives it.
using PathOption = std::pair<std::string_view, std::string*>;

/// The exit code and output of a proxy's own check.
struct Judgement {
    int status = 1;
    std::string output;
};

/// Runs a proxy's check and blocks until it ends. If `argv[0]` is just `proxy` and not on PATH,
/// /usr/sbin is searched too. Fails if the program cannot be run.
[[nodiscard]] Result<Judgement> run_proxy_check(const std::vector<std::string>& argv,
                                                const std::string& proxy);

/// Gives `check` the path of a file beside the candidate that has `text`, and removes it
/// afterwards.
[[nodiscard]] Result<Judgement> check_copy(
    const CheckRequest& request, const std::string& text,
    const std::function<Result<Judgement>(const std::string& path)>& check);
[[nodiscard]] std::string copy_path_of(const CheckRequest& request);

/// A file of the proxy's configuration. Fails if it cannot be read.
[[nodiscard]] Result<std::string> read_proxy_file(const std::string& path);

/// The lines of `output`, each with its newline, but for those for which `is_noise` holds.
[[nodiscard]] std::string without_lines(std::string_view output,
                                        bool (*is_noise)(std::string_view line));

}  // namespace scrimp::app
