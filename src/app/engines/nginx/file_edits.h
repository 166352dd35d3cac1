// Collects the edits that `scrimplb setup` makes to nginx's files, so that each file is written
// once.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "app/engines/common/engine.h"
#include "base/result.h"

namespace scrimp::app {

/// Replaces the text from `begin` to `end` with `line`, which ends with a comment. Whatever
/// followed on that line moves to the next one.
[[nodiscard]] std::string with_line_end(std::string text, std::size_t begin, std::size_t end,
                                        std::string line);

class FileEdits {
  public:
    /// Replaces the file's text with `edit(text)`. The text of a missing file is empty.
    void edit(const std::string& file, const std::string& purpose,
              const std::function<std::string(const std::string&)>& edit);
    void append(const std::string& file, const std::string& directive, const std::string& purpose);
    /// Adds a directive as the first line of a block, which the file must contain.
    void insert(const std::string& file, std::string_view block, const std::string& directive,
                const std::string& purpose);
    void remove(const std::string& file, const std::string& description);

    /// Fails if a file to edit exists but could not be read.
    [[nodiscard]] Result<std::vector<ProxyChange>> take();

  private:
    std::vector<ProxyChange> changes_;
    std::optional<Error> read_error_;
};

}  // namespace scrimp::app
