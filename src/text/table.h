// Aligned columns for a terminal. Each column is as wide as its widest cell, with two spaces
// between columns and no trailing spaces.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace scrimp {

/// The columns that a text in UTF-8 takes on a terminal. Letters of Chinese, Japanese and Korean
/// take two.
[[nodiscard]] std::size_t columns_of(std::string_view text);

class TextTable {
  public:
    using Row = std::vector<std::string>;

    explicit TextTable(Row headings) { rows_.push_back(std::move(headings)); }
    /// The row must have as many cells as there are headings.
    void add(Row row) { rows_.push_back(std::move(row)); }
    /// Adds indented lines below the last row, which are wrapped to fit a terminal.
    void add_note(std::string_view note);
    [[nodiscard]] bool empty() const { return rows_.size() == 1; }
    /// One line for each row, headings first, indented by that many spaces.
    [[nodiscard]] std::string text(std::size_t indent = 0) const;

  private:
    std::vector<Row> rows_;
    std::map<std::size_t, std::string> notes_;  ///< By the index of their row.
};

}  // namespace scrimp
