// Writes and reads a struct as a JSON object by one list of its fields, so that the two cannot
// disagree. It is for what our own programs write: calls, stored files, and answers of a node.
//
//   void visit_fields(StructFields& json, Turn& turn) {
//       json.required("granted", turn.is_granted);
//       json.unless_empty("holder", turn.holder);
//   }
//
// The function stands in the namespace of its struct. An object is malformed if a required key is
// missing, or if any value has another type. Null and a value out of range count as missing. A list
// skips its malformed entries. Unknown keys are ignored, since later versions add some.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "text/json.h"

namespace scrimp {

/// What a reader accepts. The limits of a list hold for its texts too.
struct FieldLimits {
    enum class Text : std::uint8_t {
        Plain,    ///< Any other than printable ASCII is out of range.
        Escaped,  ///< Made printable.
        Any,
    };
    Text text = Text::Plain;
    std::size_t chars = std::string::npos;    ///< A longer text is cut.
    std::size_t entries = std::string::npos;  ///< So is a longer list.
};
inline constexpr FieldLimits any_text{FieldLimits::Text::Any};

class StructFields {
  public:
    /// Adds the fields to `object`.
    template <class Struct>
    static void write(Json& object, Struct& value) {
        StructFields json(&object, nullptr, nullptr);
        visit_fields(json, value);
    }
    /// Takes all fields that can be read, and returns false if the object is malformed. Adds the
    /// number of skipped objects in its lists to `skipped`, unless that is null.
    template <class Struct>
    static bool read(const Json& object, Struct& value, std::size_t* skipped = nullptr) {
        if (!object.is_object()) return false;
        StructFields json(nullptr, &object, skipped);
        visit_fields(json, value);
        return !json.is_malformed_;
    }

    void required(const char* key, auto& field, const FieldLimits& limits = {}) {
        check(visit(key, field, limits));
    }
    /// Always written. Earlier versions may lack it, and then the field keeps its value.
    void optional(const char* key, auto& field, const FieldLimits& limits = {}) {
        (void)visit(key, field, limits);
    }
    /// Not written if it is empty, false, 0 or nothing.
    void unless_empty(const char* key, auto& field, const FieldLimits& limits = {}) {
        if (in_ != nullptr || !is_empty(field)) (void)visit(key, field, limits);
    }
    /// An enum from 0 to `last`, by its name_of(). Returns false if the key has no such name.
    template <class Enum>
    bool named(const char* key, Enum& field, Enum last) {
        if (in_ == nullptr) return put(key, name_of(field));
        for (int i = 0; i <= static_cast<int>(last); ++i) {
            if (!has_word(key, name_of(static_cast<Enum>(i)))) continue;
            field = static_cast<Enum>(i);
            return true;
        }
        return false;
    }
    /// An object that is being read is malformed unless the condition holds.
    void check(bool condition) { is_malformed_ = is_malformed_ || !condition; }

  private:
    enum class Found : std::uint8_t { Value, Nothing, OtherType };

    StructFields(Json* out, const Json* in, std::size_t* skipped)
        : out_(out), in_(in), skipped_(skipped) {}

    /// Returns whether the key has a value.
    bool visit(const char* key, auto& field, const FieldLimits& limits) {
        if (in_ == nullptr) return put(key, written(field));
        const Json* const value = find_member(*in_, key);
        const Found found = value == nullptr ? Found::Nothing : take(*value, field, limits);
        check(found != Found::OtherType);
        return found == Found::Value;
    }
    bool put(const char* key, Json value);
    [[nodiscard]] bool has_word(const char* key, std::string_view word) const;

    static bool is_empty(const auto& field) {
        if constexpr (requires { field.empty(); }) {
            return field.empty();
        } else {
            return !field;
        }
    }

    template <class Value>
    static Json written(Value& field) {
        if constexpr (std::integral<Value> || std::same_as<Value, std::string> ||
                      std::same_as<Value, Json>) {
            return Json(std::move(field));
        } else if constexpr (std::is_enum_v<Value>) {
            return static_cast<std::uint64_t>(field);
        } else if constexpr (requires { field.has_value(); }) {
            return field ? written(*field) : Json();
        } else if constexpr (requires { typename Value::mapped_type; }) {
            Json object = Json::object();
            for (auto& [key, entry] : field) object[key] = written(entry);
            return object;
        } else if constexpr (std::ranges::range<Value>) {
            Json list = Json::array();
            for (typename Value::value_type entry : field) list.push_back(written(entry));
            return list;
        } else {
            Json object = Json::object();
            write(object, field);
            return object;
        }
    }

    static Found take(const Json& value, bool& field, const FieldLimits& limits);
    static Found take(const Json& value, std::string& field, const FieldLimits& limits);
    static Found take(const Json& value, Json& field, const FieldLimits& limits);
    /// From 0 to `most`, and to the largest integer that every JSON reader represents exactly.
    static Found take_count(const Json& value, std::uint64_t& count, std::uint64_t most);

    template <class Value>
    Found take(const Json& value, Value& field, const FieldLimits& limits) {
        if constexpr (std::integral<Value>) {
            std::uint64_t count = 0;
            const Found found = take_count(value, count, std::numeric_limits<Value>::max());
            if (found == Found::Value) field = static_cast<Value>(count);
            return found;
        } else if constexpr (std::is_enum_v<Value>) {
            auto number = static_cast<std::underlying_type_t<Value>>(field);
            const Found found = take(value, number, limits);
            field = static_cast<Value>(number);
            return found;
        } else if constexpr (requires { typename Value::mapped_type; }) {
            if (!value.is_object()) return Found::OtherType;
            for (const auto& [key, entry] : value.get_ref<const Json::object_t&>()) {
                if (take(entry, field[key], limits) != Found::Value) return Found::OtherType;
            }
            return Found::Value;
        } else if constexpr (requires { field.has_value(); }) {
            const Found found = take(value, field.emplace(), limits);
            if (found != Found::Value) field.reset();
            return found;
        } else if constexpr (std::ranges::range<Value>) {
            return take_list(value, field, limits);
        } else {
            return read(value, field, skipped_) ? Found::Value : Found::OtherType;
        }
    }

    template <class List>
    Found take_list(const Json& value, List& list, const FieldLimits& limits) {
        using Entry = typename List::value_type;
        if (!value.is_array()) return Found::OtherType;
        for (const Json& each : value.get_ref<const Json::array_t&>()) {
            if (list.size() == limits.entries) break;
            Entry entry{};
            if (take(each, entry, limits) == Found::Value) {
                list.insert(list.end(), std::move(entry));
            } else if (skipped_ != nullptr && !std::same_as<Entry, std::string>) {
                ++*skipped_;
            }
        }
        return Found::Value;
    }

    Json* out_;
    const Json* in_;
    std::size_t* skipped_;
    bool is_malformed_ = false;
};

/// `object` with the fields of `value`.
template <class Struct>
[[nodiscard]] Json struct_json(Struct value, Json object = Json::object()) {
    StructFields::write(object, value);
    return object;
}

/// Nothing if the object is malformed.
template <class Struct>
[[nodiscard]] std::optional<Struct> read_struct(const Json& object,
                                                std::size_t* skipped = nullptr) {
    Struct value{};
    if (!StructFields::read(object, value, skipped)) return std::nullopt;
    return value;
}

/// The same for the answer to a call, which is null if none has come.
template <class Struct>
[[nodiscard]] std::optional<Struct> read_answer(const Json* body) {
    return body == nullptr ? std::nullopt : read_struct<Struct>(*body);
}

/// The same for a text, whose size the caller has limited.
template <class Struct>
[[nodiscard]] Result<Struct> parse_struct(std::string_view text) {
    const Result<Json> json = parse_json(text, {.bytes_max = text.size()});
    if (!json) return tl::unexpected(json.error());
    if (auto value = read_struct<Struct>(*json)) return *std::move(value);
    return fail("a key is missing in its JSON, or has a value of another type");
}

}  // namespace scrimp
