#include "text/text_format.h"

#include "base/strings.h"

namespace scrimp {

std::string counted(std::size_t count, std::string_view noun) {
    return std::to_string(count) + " " + std::string(noun) + (count == 1 ? "" : "s");
}

std::string rough_text(Duration duration) {
    using namespace std::chrono;
    if (duration < seconds{2}) return milliseconds_text(duration);
    if (duration < minutes{2})
        return std::to_string(duration_cast<seconds>(duration).count()) + " s";
    if (duration < hours{2})
        return std::to_string(duration_cast<minutes>(duration).count()) + " min";
    return std::to_string(duration_cast<hours>(duration).count()) + " h";
}

std::string milliseconds_text(Duration duration) {
    return std::to_string(std::chrono::duration_cast<std::chrono::milliseconds>(duration).count()) +
           " ms";
}

std::string one_line(std::string_view text, std::size_t bytes_max) {
    std::string line;
    for (const char c : trimmed(text)) {
        if (line.size() == bytes_max) break;
        const bool space = white_space.find(c) != std::string_view::npos;
        if (!space) {
            line += c;
        } else if (!line.ends_with(' ')) {
            line += ' ';
        }
    }
    return line;
}

}  // namespace scrimp
