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

void TextTable::add_note(std::string_view note) {
    constexpr std::size_t terminal_columns = 80;
    const std::string text = unescaped(note);
    std::string& lines = notes_[rows_.size() - 1];
    std::string line = " ";
    for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
        // A command within backticks stays on one line, so that it can be copied.
        const std::size_t quoted = text[begin] == '`' ? text.find('`', begin + 1) : begin;
        end = std::min(text.find(' ', quoted == std::string::npos ? begin : quoted), text.size());
        const std::string_view word = std::string_view(text).substr(begin, end - begin);
        if (line.size() > 1 && columns_of(line) + columns_of(word) >= terminal_columns)
            lines.append(std::exchange(line, " ")).append("\n");
        line.append(" ").append(word);
    }
    if (line.size() > 1) lines.append(line).append("\n");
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
        const auto notes = notes_.find(static_cast<std::size_t>(&row - rows_.data()));
        if (notes != notes_.end()) text += notes->second;
    }
    return text;
}

}  // namespace scrimp
