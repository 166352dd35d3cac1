#include "runtime/host/transliteration.h"

#include <iconv.h>

#include <clocale>

namespace scrimp::runtime {

std::string transliterated(std::string text) {
    constexpr std::size_t growth_max = 8;
    // iconv takes its tables from the thread's locale.
    const locale_t unicode = ::newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    const locale_t before = ::uselocale(unicode);
    const iconv_t converter = ::iconv_open("ASCII//TRANSLIT", "UTF-8");
    std::string ascii(growth_max * text.size(), '\0');
    char* input = text.data();
    char* output = ascii.data();
    std::size_t unread = text.size();
    std::size_t room = ascii.size();
    ::iconv(converter, &input, &unread, &output, &room);
    ::iconv_close(converter);
    ::uselocale(before);
    if (unicode != nullptr) ::freelocale(unicode);
    return unread == 0 ? ascii.substr(0, ascii.size() - room) : "?";
}

}  // namespace scrimp::runtime
