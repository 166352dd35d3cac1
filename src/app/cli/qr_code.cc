#include "app/cli/qr_code.h"

#include <array>
#include <cstdint>

#include <qrcodegen/qrcodegen.h>

namespace scrimp::app {

std::string terminal_qr_code(const std::string& text) {
    std::array<std::uint8_t, qrcodegen_BUFFER_LEN_MAX> scratch{};
    std::array<std::uint8_t, qrcodegen_BUFFER_LEN_MAX> code{};
    if (!qrcodegen_encodeText(text.c_str(), scratch.data(), code.data(), qrcodegen_Ecc_LOW,
                              qrcodegen_VERSION_MIN, qrcodegen_VERSION_MAX, qrcodegen_Mask_AUTO,
                              /*boostEcl=*/true))
        return "";
    constexpr int margin = 4;
    const int end = qrcodegen_getSize(code.data()) + margin;
    std::string lines;
    // Each character shows two modules, one above the other.
    for (int y = -margin; y < end; y += 2) {
        lines += "\x1b[38;5;16;48;5;231m";
        for (int x = -margin; x < end; ++x) {
            const bool is_lower_dark = qrcodegen_getModule(code.data(), x, y + 1);
            if (qrcodegen_getModule(code.data(), x, y)) {
                lines += is_lower_dark ? "█" : "▀";
            } else {
                lines += is_lower_dark ? "▄" : " ";
            }
        }
        lines += "\x1b[0m\n";
    }
    return lines;
}

}  // namespace scrimp::app
