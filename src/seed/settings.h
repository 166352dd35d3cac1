// Reads provider-config or resolver-config by a table of rows (seed/setting_rows.h), with the
// reader of text/fields.h. The daemon and scrimplb-fetch use the same rows.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/endpoint.h"
#include "base/result.h"
#include "base/time.h"
#include "text/fields.h"
#include "text/json.h"
#include "text/key_spec.h"

namespace scrimp::seed {

/// Reads a value that `key.type` describes fully. A text must not be empty.
void read_by_type(Fields& fields, const KeySpec& key);

/// One key of a provider or resolver.
struct Setting {
    KeySpec spec;
    /// Called if the key is given. Gives the value its canonical spelling, or refuses it.
    void (*read)(Fields& fields, const KeySpec& key) = read_by_type;
    /// Rewrites a short form before any key is read. It may change other keys.
    void (*expand)(Json& config) = nullptr;
};
using SettingRows = std::span<const Setting>;

/// Gives the values in the object `config` their canonical spelling. Mistakes stay as they are.
void spell_settings(Json& config, SettingRows rows);

/// Valid settings, with the defaults of their rows.
class Settings {
  public:
    /// The error is the first mistake, as "KEY: what is wrong". It never quotes a URL or the value
    /// of a header.
    [[nodiscard]] static Result<Settings> read(Json config, SettingRows rows);

    [[nodiscard]] bool has_row(std::string_view key) const { return defaults_.contains(key); }
    /// A null counts as not given.
    [[nodiscard]] bool is_given(std::string_view key) const;
    /// `key` must have a row. Null if it has neither a value nor a default.
    [[nodiscard]] const Json& value(std::string_view key) const;
    /// Empty if value() is null.
    [[nodiscard]] std::string text(std::string_view key) const;
    /// These three require that value() has their type.
    [[nodiscard]] bool flag(std::string_view key) const;
    [[nodiscard]] std::uint16_t port(std::string_view key) const;
    [[nodiscard]] Duration duration(std::string_view key) const;

  private:
    Settings(Json given, SettingRows rows);

    Json given_;
    Json defaults_;  ///< Has the key of every row.
};

/// "192.0.2.53", "192.0.2.53:5353" or "[fd00::53]:5353". The default port is 53.
[[nodiscard]] std::optional<Endpoint> parse_name_server(std::string_view text);

}  // namespace scrimp::seed
