// scrimplb-containers: see app/containers/watcher.h.
#include "app/containers/watcher.h"

int main(int argc, char** argv) {
    return scrimp::app::run_container_watcher({argv + 1, argv + argc});
}
