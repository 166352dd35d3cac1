// JsonText, for programs that were written against it. New code uses JsonWriter with
// JsonStyle::Indented.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "text/json_writer.h"

namespace scrimp {

/// Begins inside an object. Within a list the key is empty. Values must be JSON already.
class JsonText {
  public:
    JsonText() { object(); }

    void object(std::string_view key = {}) {
        json_.begin_object(key);
        open_ += '{';
    }
    void list(std::string_view key = {}) {
        json_.begin_list(key);
        open_ += '[';
    }
    void value(std::string_view key, std::string_view json) {
        if (!key.empty()) json_.key(key);
        json_.raw(json);
    }
    void item(std::string_view json) { json_.raw(json); }
    /// Closes the innermost object or list.
    void end() {
        open_.back() == '{' ? json_.end_object() : json_.end_list();
        open_.pop_back();
    }
    [[nodiscard]] std::size_t size() const { return json_.size(); }
    void reserve(std::size_t bytes) { json_.reserve(bytes); }
    /// Closes everything that is open and returns the text.
    [[nodiscard]] std::string take() {
        while (!open_.empty()) end();
        return std::move(json_).take();
    }

  private:
    JsonWriter json_{JsonStyle::Indented};
    std::string open_;  ///< The opening brackets.
};

}  // namespace scrimp
