// Builds a Json value from a parser's events, within limits. Keys are converted to lower case, and
// a duplicate key is an error.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "base/quoting.h"
#include "base/strings.h"
#include "text/json.h"

namespace scrimp {

/// Each function that returns false has set error(), and the parser must stop.
class JsonBuilder {
  public:
    explicit JsonBuilder(const JsonLimits& limits) : limits_(limits) {}

    bool value(Json value) { return add(std::move(value)) != nullptr; }

    bool open(Json container) {
        if (open_.size() == limits_.depth_max)
            return stop("nested more than " + std::to_string(limits_.depth_max) + " deep");
        Json* const added = add(std::move(container));
        // The pointers stay valid, because only the innermost container grows.
        if (added != nullptr) open_.push_back(added);
        return added != nullptr;
    }

    bool close() {
        open_.pop_back();
        return true;
    }

    bool key(std::string_view name) {
        constexpr std::size_t key_chars_max = 64;
        key_ = lower(name);
        return !open_.back()->contains(key_) ||
               stop("the key " + in_quotes(key_, key_chars_max) + " appears twice");
    }

    bool stop(std::string error) {
        error_ = std::move(error);
        return false;
    }

    [[nodiscard]] bool is_empty() const { return values_ == 0; }
    [[nodiscard]] Json take_root() { return std::move(root_); }
    [[nodiscard]] const std::string& error() const { return error_; }

  private:
    Json* add(Json value) {
        if (++values_ > limits_.values_max) {
            stop("holds more than " + std::to_string(limits_.values_max) + " values");
            return nullptr;
        }
        if (open_.empty()) return &(root_ = std::move(value));
        Json& parent = *open_.back();
        return parent.is_array() ? &parent.emplace_back(std::move(value))
                                 : &(parent[key_] = std::move(value));
    }

    JsonLimits limits_;
    std::size_t values_ = 0;
    Json root_;
    std::vector<Json*> open_;
    std::string key_;
    std::string error_;
};

/// Returns "line 3, column 7" for the byte at `offset`.
[[nodiscard]] std::string text_position(std::string_view text, std::size_t offset);

}  // namespace scrimp
