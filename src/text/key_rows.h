// Reads an object of settings with a table that has one row for each key: its name, type, default,
// secrecy, whether a reload applies it, its help and its reader.
//
// Rows are read in their order, so a reader may use the values of earlier rows. `validate --fix`
// and the manual list keys in that order. A missing key leaves its member as it is: a test checks
// that the row names the member's default. Run `./dev reference` after a change.
#pragma once

#include <concepts>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "text/fields.h"
#include "text/key_spec.h"

namespace scrimp {

/// Names the JSON schema for editors. Readers ignore it.
inline constexpr std::string_view schema_key = "$schema";

/// One key while it is read, with the object in which it stands.
struct Setting {
    const KeySpec& spec;
    Fields& fields;
    const std::string& file;
    const std::string& prefix;  ///< The name of the object, as for Fields.
    Mistakes& mistakes;

    [[nodiscard]] bool is_given() const { return fields.is_given(spec.name); }
    void refuse(const std::string& reason) const { fields.refuse(spec.name, reason); }

    /// Reads the value as the row's type says. `member` stays as it is if the key is missing, if
    /// the value is an empty text, and after a mistake, which is recorded.
    void into(bool& member) const;
    void into(Duration& member) const;
    void into(std::string& member) const;
    void into(std::vector<Network>& member) const;
    /// A command; an empty list is a value too.
    void into(std::optional<std::vector<std::string>>& member) const;
    template <std::integral Number>
    void into(Number& member) const {
        if (const auto value = number()) member = static_cast<Number>(*value);
    }
    /// The row's words must be in the order of the enumeration.
    template <class Enum>
        requires std::is_enum_v<Enum>
    void into(Enum& member, std::string_view fault = "is not known") const {
        if (const auto index = choice(spec.type.words, fault)) member = static_cast<Enum>(*index);
    }

    /// The index of the value in `words`. Another word is refused with `fault`.
    [[nodiscard]] std::optional<std::size_t> choice(std::span<const std::string_view> words,
                                                    std::string_view fault = "is not known") const;
    /// A number, a percentage or a port.
    [[nodiscard]] std::optional<int> number() const;
};

/// The third column of a row. A plain text is JSON.
struct Default {
    // NOLINTNEXTLINE(google-explicit-constructor): rows have the JSON alone.
    constexpr Default(const char* as_json, std::string_view as_words = {}, bool required = false)
        : json(as_json), words(as_words), is_required(required) {}
    std::string_view json;
    std::string_view words;
    bool is_required;
};
inline constexpr Default no_default{""};
inline constexpr Default required_key{"", "", true};
constexpr Default in_words(std::string_view words) {
    return {"", words};
}

/// What applies a change. The member of a Reload key belongs into LiveSettings or
/// LiveBalancerSettings (app/config/config.h).
enum class Needs : std::uint8_t { Restart, Reload };

template <class Target>
struct KeyRow {
    using Reader = void (*)(const Setting& key, Target& to);

    /// Without `reader`, the reader of a related key reads this one too.
    constexpr KeyRow(std::string_view name, ValueType type, Default usual, Shown shown, Needs needs,
                     std::string_view help, Reader reader = nullptr)
        : spec{.name = name,
               .type = type,
               .default_json = usual.json,
               .default_help = usual.words,
               .is_required = usual.is_required,
               .shown = shown,
               .is_live = needs == Needs::Reload,
               .help = help},
          read(reader) {}

    KeySpec spec;
    Reader read;
};

template <class Rows>
[[nodiscard]] std::vector<KeySpec> specs_of(const Rows& rows) {
    std::vector<KeySpec> specs;
    specs.reserve(rows.size());
    for (const auto& row : rows) specs.push_back(row.spec);
    return specs;
}

/// Reads all rows from `fields`, whose other arguments `file`, `prefix` and `mistakes` repeat.
template <class Rows, class Target>
void read_rows(const Rows& rows, Fields& fields, const std::string& file, const std::string& prefix,
               Mistakes& mistakes, Target& to) {
    for (const auto& row : rows) (void)fields.is_given(row.spec.name);  // Makes the order known.
    for (const auto& row : rows) {
        if (row.read != nullptr) row.read({row.spec, fields, file, prefix, mistakes}, to);
    }
}

/// Reads a whole object, and refuses the keys that no row has.
template <class Rows, class Target>
void read_object(const Rows& rows, Json& object, const std::string& file, const std::string& prefix,
                 Mistakes& mistakes, Target& to) {
    Fields fields(object, file, prefix, mistakes);
    read_rows(rows, fields, file, prefix, mistakes, to);
    fields.refuse_unknown();
}

/// Likewise, for an object that is the value of `key`. `index`: "[0]" for an entry of a list.
template <class Rows, class Target>
void read_object(const Rows& rows, Json& object, const Setting& key, Target& to,
                 const std::string& index = "") {
    const std::string prefix = key.prefix + std::string(key.spec.name) + index + ".";
    read_object(rows, object, key.file, prefix, key.mistakes, to);
}

}  // namespace scrimp
