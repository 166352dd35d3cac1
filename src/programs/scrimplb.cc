#include <malloc.h>

#include "app/cli/cli.h"

#ifdef SCRIMP_COMBINED
#include <string_view>

#include "app/activator/activator.h"
#include "app/containers/watcher.h"
#include "app/tunnel_helper/helper.h"
#endif

namespace {

/// Where glibc's own thresholds start. Set, they stay there. Left alone, they grow with each large
/// text that is freed: later ones go to the heap, and what lives on behind them keeps their memory
/// resident, 3 MB of 16 in a balancer with 5,000 applications.
constexpr int large_bytes = 128 * 1024;

}  // namespace

int main(int argc, char** argv) {
#ifdef SCRIMP_COMBINED
    const std::string_view name = argv[0];
    const std::vector<std::string> words(argv + 1, argv + argc);
    if (name.ends_with("-activate")) return scrimp::app::run_activate(words);
    if (name.ends_with("-containers")) return scrimp::app::run_container_watcher(words);
    if (name.ends_with("-tunnel")) return scrimp::app::run_tunnel_helper(words);
#endif
    mallopt(M_MMAP_THRESHOLD, large_bytes);
    mallopt(M_TRIM_THRESHOLD, large_bytes);
    // The other threads mostly wait for files. An arena for each would keep 0.3 MB more.
    mallopt(M_ARENA_MAX, 1);
    // A change frees many small blocks. Without fast bins, glibc merges them while they are cached.
    mallopt(M_MXFAST, 0);
    return scrimp::app::run_command_line(std::vector<std::string>(argv + 1, argv + argc));
}
