// Reads the members of one JSON object of settings. All mistakes are collected, with
// the full names of their keys, so that one run of `validate` reports all of them. A key becomes
// known when it is read; there is no separate list of known keys to maintain.
//
// Values may be spelled as people type them (text/canonical.h). The object then holds the canonical
// spelling, which is what `validate --fix` prints and what a reload compares.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/endpoint.h"
#include "base/time.h"
#include "text/canonical.h"
#include "text/json.h"

namespace scrimp {

/// The keys of each section in their order, by the section's prefix: see Mistakes::known_keys().
using KeysBySection = std::map<std::string, std::vector<std::string>>;

/// "; did you mean 'KEY'?", or "" if no known word is similar.
[[nodiscard]] std::string suggestion(std::string_view word,
                                     const std::vector<std::string_view>& known);

/// Mistakes in settings, one line each: "scrimp.json: KEY: what, and the remedy".
class Mistakes {
  public:
    /// Continues the sentence "unknown key". `known`: the keys of the object.
    using Suggest = std::string (*)(std::string_view key,
                                    const std::vector<std::string_view>& known);
    Mistakes() = default;
    explicit Mistakes(Suggest suggest) : suggest_(suggest) {}

    /// An empty `file` or `key` is left out of the line.
    void add(const std::string& file, const std::string& key, const std::string& reason);
    /// For a key that is not among `known`, the keys of the object at `prefix`.
    void add_unknown(const std::string& file, const std::string& prefix, const std::string& key,
                     const std::vector<std::string_view>& known);
    /// The lines must be printable.
    void add_lines(const std::vector<std::string>& lines);
    [[nodiscard]] std::size_t count() const { return lines_.size(); }
    [[nodiscard]] const std::vector<std::string>& lines() const { return lines_; }
    /// All lines, joined by newlines.
    [[nodiscard]] Error error() const;

    /// A value that is valid, but probably not what its author meant.
    void warn(const std::string& key, const std::string& reason);
    [[nodiscard]] const std::vector<std::string>& warnings() const { return warnings_; }

    /// The keys that the section with this prefix has: see Fields::refuse_unknown().
    void learn(const std::string& prefix, const std::vector<std::string_view>& keys);
    [[nodiscard]] const KeysBySection& known_keys() const { return known_keys_; }

    /// Further mistakes are dropped, and the last line says so.
    static constexpr std::size_t lines_max = 100;

  private:
    void add_line(std::string line);

    Suggest suggest_ = suggestion;
    std::vector<std::string> lines_;
    std::vector<std::string> warnings_;
    KeysBySection known_keys_;
};

/// Why a text that is taken as it stands is probably a mistake: it has a variable, a '~' or white
/// space at its ends. "" if it is fine.
[[nodiscard]] std::string doubt_about(std::string_view text);

/// Likewise, for an address such as fd00::7:9999, whose author may mean `port` of a shorter one.
[[nodiscard]] std::string doubt_about_port(std::string_view address, std::uint16_t port);

/// Like read_text(), but control characters are an error.
[[nodiscard]] Result<std::string> read_plain_text(const Json& value);

class Fields {
  public:
    /// `prefix`: the key of the object with a dot after it, empty at the top level. `object` and
    /// `mistakes` must outlive the Fields. Values of `object` get their canonical spelling.
    Fields(Json& object, std::string file, std::string prefix, Mistakes& mistakes);
    /// For an object that stays as it is.
    Fields(const Json& object, std::string file, std::string prefix, Mistakes& mistakes);
    Fields(const Fields&) = delete;
    Fields& operator=(const Fields&) = delete;

    /// Whether the key is present, with any value but null.
    [[nodiscard]] bool is_given(std::string_view key);
    /// The readers return nullopt, or null, if the key is missing or its value is a mistake, which
    /// is then recorded. Texts must not contain control characters.
    ///
    /// A text as it stands: a path, a label. There is a warning if it is doubtful.
    [[nodiscard]] std::optional<std::string> text(std::string_view key);
    /// Without white space at its ends: an address, a URL, a name.
    [[nodiscard]] std::optional<std::string> trimmed_text(std::string_view key);
    /// One of `words` in their spelling; any other text as it is, for the caller to refuse.
    [[nodiscard]] std::optional<std::string> word(std::string_view key,
                                                  std::span<const std::string_view> words);
    [[nodiscard]] std::optional<bool> flag(std::string_view key);
    [[nodiscard]] std::optional<std::uint16_t> port(std::string_view key);
    /// Within [least, most].
    [[nodiscard]] std::optional<int> number(std::string_view key, int least, int most,
                                            canonical::Entry spelling = canonical::number);
    [[nodiscard]] std::optional<Duration> duration(std::string_view key, Duration least,
                                                   Duration most);
    /// Texts without white space.
    [[nodiscard]] std::optional<std::vector<std::string>> texts(std::string_view key,
                                                                canonical::Entry entry = nullptr);
    /// A program and its arguments.
    [[nodiscard]] std::optional<std::vector<std::string>> command(std::string_view key);
    /// At most `most` networks.
    [[nodiscard]] std::optional<std::vector<Network>> networks(std::string_view key,
                                                               std::size_t most);
    [[nodiscard]] Json* list(std::string_view key);
    [[nodiscard]] Json* object(std::string_view key);
    /// Any value, for the caller to check. Without `spelling` it stays as it is.
    [[nodiscard]] Json* value(std::string_view key, canonical::Entry spelling = nullptr);

    /// Records that the value at a key of this object is probably not what its author meant.
    void warn(std::string_view key, const std::string& reason);
    /// Records a mistake at a key of this object.
    void refuse(std::string_view key, const std::string& reason);
    /// Likewise, for a `reason` that begins with the name of a key inside `key`.
    void refuse_below(std::string_view key, const std::string& reason);
    /// Records a mistake for each member that was never read.
    void refuse_unknown();

  private:
    Json* find(std::string_view key);
    /// Gives the value its canonical spelling. Null also if it has none, which is then recorded.
    template <class Spell>
    Json* find_as(std::string_view key, Spell spell);
    template <class T>
    std::optional<T> accept(std::string_view key, const Result<T>& result);

    Json copy_;
    Json& object_;
    std::string file_;
    std::string prefix_;
    Mistakes& mistakes_;
    std::vector<std::string_view> known_;
};

}  // namespace scrimp
