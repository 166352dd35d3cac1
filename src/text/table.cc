#include "text/table.h"

#include <algorithm>

#include "base/assert.h"
#include "base/unescape.h"

namespace scrimp {

std::size_t columns_of(std::string_view text) {
    // The first byte of a letter tells its range: those from U+1100 on have three or more bytes.
    std::size_t columns = 0;
    for (std::size_t i = 0; i < text.size(); ++i) {
        const auto byte = static_cast<unsigned char>(text[i]);
        const bool goes_on = (byte & 0xc0) == 0x80;
        const bool is_wide = byte > 0xe2 && byte < 0xef;
        columns += goes_on ? 0U : is_wide ? 2U : 1U;
    }
    return columns;
}

std::string TextTable::text(std::size_t indent) const {
    std::vector<std::size_t> widths(rows_.front().size());
    for (const Row& row : rows_) {
        SCRIMP_ASSERT(row.size() == widths.size());
        for (std::size_t i = 0; i < row.size(); ++i) {
            widths[i] = std::max(widths[i], columns_of(unescaped(row[i])));
        }
    }
    std::string text;
    for (const Row& row : rows_) {
        text.append(indent, ' ');
        for (std::size_t i = 0; i < row.size(); ++i) {
            const std::string cell = unescaped(row[i]);
            text += cell;
            if (i + 1 < row.size()) text.append(widths[i] - columns_of(cell) + 2, ' ');
        }
        text.erase(text.find_last_not_of(' ') + 1);
        text += '\n';
    }
    return text;
}

}  // namespace scrimp
