// scrimplb-tunnel: see app/tunnel_helper/helper.h.
#include "app/tunnel_helper/helper.h"

int main(int argc, char** argv) {
    return scrimp::app::run_tunnel_helper({argv + 1, argv + argc});
}
