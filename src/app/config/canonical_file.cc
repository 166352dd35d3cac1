// Writes a configuration file as its readers would: values in their canonical spelling, keys in
// small letters and in the order in which they are read.
#include <algorithm>
#include <utility>

#include "app/config/fields.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr std::size_t width_max = 100;

/// Known keys in their order, then the others, such as names that an operator has given.
std::vector<std::string> ordered_keys(const Json& object, const std::vector<std::string>& known) {
    std::vector<std::string> keys;
    const auto add = [&](const std::string& key) {
        if (object.contains(key) && std::ranges::count(keys, key) == 0) keys.push_back(key);
    };
    std::ranges::for_each(known, add);
    for (const auto& [key, value] : object.items()) add(key);
    return keys;
}

class Printer {
  public:
    explicit Printer(const KeysBySection& keys) : keys_(keys) {}

    /// `prefix`: of the keys in `value`, if it is an object.
    void print(const Json& value, const std::string& prefix, std::size_t depth) {
        const std::string flat = flat_text(value);
        if (!flat.empty() && depth * indent + flat.size() <= width_max) {
            text_ += flat;
        } else if (value.is_object()) {
            print_members(value, prefix, depth);
        } else if (value.is_array()) {
            print_entries(value, prefix, depth);
        } else {
            text_ += json_text(value);
        }
    }

    std::string take() { return std::move(text_); }

  private:
    static constexpr std::size_t indent = 2;

    /// A value without another object or list in it, on one line; "" for others.
    static std::string flat_text(const Json& value) {
        if (!value.is_array()) return value.is_object() && !value.empty() ? "" : json_text(value);
        std::string text = "[";
        for (const Json& entry : value) {
            if (entry.is_structured()) return "";
            text.append(text.size() > 1 ? ", " : "").append(json_text(entry));
        }
        return text + "]";
    }

    void begin_line(std::size_t depth, bool first) {
        text_ += first ? "\n" : ",\n";
        text_.append(depth * indent, ' ');
    }

    void print_members(const Json& object, const std::string& prefix, std::size_t depth) {
        const auto known = keys_.find(prefix);
        const std::vector<std::string> none;
        text_ += '{';
        bool first = true;
        const auto keys = ordered_keys(object, known == keys_.end() ? none : known->second);
        for (const std::string& key : keys) {
            begin_line(depth + 1, first);
            first = false;
            text_.append(json_text(Json(key))).append(": ");
            const Json& value = object[key];
            print(value, value.is_array() ? prefix + key : prefix + key + ".", depth + 1);
        }
        text_.append("\n").append(depth * indent, ' ').append("}");
    }

    void print_entries(const Json& list, const std::string& name, std::size_t depth) {
        text_ += '[';
        for (std::size_t i = 0; i < list.size(); ++i) {
            begin_line(depth + 1, i == 0);
            print(list[i], name + "[" + std::to_string(i) + "].", depth + 1);
        }
        text_.append("\n").append(depth * indent, ' ').append("]");
    }

    const KeysBySection& keys_;
    std::string text_;
};

}  // namespace

std::string canonical_text(const Json& file, const KeysBySection& keys) {
    Printer printer(keys);
    printer.print(file, "", 0);
    return printer.take() + "\n";
}

}  // namespace scrimp::app
