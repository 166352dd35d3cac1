#include "proxy/generator/secrets.h"

namespace scrimp::proxy {

void hide_after(std::string& line, std::string_view word) {
    const std::size_t at = line.find(word);
    if (at == std::string::npos) return;
    const std::size_t value = line.find_first_not_of(' ', at + word.size());
    if (value != std::string::npos) line.replace(value, std::string::npos, hidden_value);
}

void hide_header_value(std::string& line, std::string_view word, std::string_view computed) {
    const std::size_t at = line.find(word);
    if (at == std::string::npos) return;
    const std::size_t value = line.find_first_not_of(' ', line.find(' ', at + word.size()));
    if (value == std::string::npos || line.compare(value, computed.size(), computed) == 0) return;
    line.replace(value, std::string::npos, hidden_value);
}

}  // namespace scrimp::proxy
