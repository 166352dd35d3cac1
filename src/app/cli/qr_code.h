// Draws a QR code for a terminal, by the library qrcodegen.
#pragma once

#include <string>

namespace scrimp::app {

/// The code is black on white in any color scheme. The result is empty if the text is too long.
[[nodiscard]] std::string terminal_qr_code(const std::string& text);

}  // namespace scrimp::app
