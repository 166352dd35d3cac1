// Remembers the earlier values of one option, and decides whether a value in a file is stale.
//
// Only digests are kept, so the history does not contain revoked password hashes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "service/application/options.h"

namespace scrimp::service {

/// The limit for the values of one option, and for its revoked entries.
inline constexpr std::size_t history_digests_max = 128;

/// The origin of a change, weakest first. A source cannot undo a stronger source's revocation.
enum class ChangeSource : std::uint8_t { File, Serve, Set };
[[nodiscard]] std::string_view name_of(ChangeSource source);

struct ValueDigests {
    std::string value{};
    std::set<std::string> entries{};  ///< The users, links or networks of a list.
    friend auto operator<=>(const ValueDigests&, const ValueDigests&) = default;
};

/// In this file, each Options has only the option in question, as only_option() returns it.
[[nodiscard]] ValueDigests digests_of(const Options& value);
/// Returns true if `value` may allow a client that `other` rejects.
[[nodiscard]] bool allows_more(const Options& value, const Options& other);
/// Returns true if both set `allow` or `basic-auth`, and no client passes both.
[[nodiscard]] bool are_disjoint(const Options& a, const Options& b);
/// Returns the users or networks that lose access if `after` replaces `before`.
[[nodiscard]] std::set<std::string> locked_out(std::string_view key, const ValueDigests& before,
                                               const ValueDigests& after);

struct PastDigest {
    std::string digest;
    ChangeSource source = ChangeSource::Set;
    friend bool operator==(const PastDigest&, const PastDigest&) = default;
};

struct OptionHistory {
    using Digests = std::vector<PastDigest>;  ///< The oldest is first.

    Digests replaced{};  ///< The earlier values, and what replaced them.
    Digests revoked{};   ///< The users and networks that were locked out, and what did that.
    /// False for a change by version 0.4, and after an overflow. Other values are then stale.
    bool is_complete = false;
    ChangeSource dropped = ChangeSource::File;  ///< See forgotten().

    /// Records that `source` has replaced `earlier` with `value`.
    void add(std::string_view key, const ValueDigests& earlier, const ValueDigests& value,
             ChangeSource source);
    /// Adds the history of a concurrent change.
    void add(const OptionHistory& other);
    [[nodiscard]] std::optional<ChangeSource> replacer_of(const Options& value) const;
    [[nodiscard]] bool has_replaced(const ValueDigests& value) const;
    [[nodiscard]] bool revokes(const ShareLink& link) const;
    [[nodiscard]] bool revokes_any(const ValueDigests& value) const;
    /// Returns the strongest source whose revocations an overflow may have dropped. A weaker source
    /// cannot relax the guard, because it might allow one of those clients again.
    [[nodiscard]] ChangeSource forgotten() const;

    /// Returns the value that applies to a backend whose file has `announced`, if `latest` is the
    /// value of the latest change.
    [[nodiscard]] Options in_force(std::string_view key, const Options& latest,
                                   const Options& announced) const;
    /// Returns `offered` without what `source` may not undo, or nothing if it is stale. `before` is
    /// the previous value on that machine, and is null if the machine is new to the site.
    [[nodiscard]] std::optional<Options> accepted(std::string_view key, const Options& latest,
                                                  Options offered, const ValueDigests* before,
                                                  ChangeSource source) const;
};

}  // namespace scrimp::service
