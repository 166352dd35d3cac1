// The changes of one option of a site, as a multi-value register.
//
// Merging is commutative and idempotent, so nodes that have received the same changes agree.
// README.md describes the design.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "service/application/application.h"
#include "service/application/single_option.h"
#include "service/sites/option_history.h"
#include "service/table/site_key.h"

namespace scrimp::service {

/// A change whose writer was dropped from a version vector counts as concurrent, which fails
/// closed.
inline constexpr std::size_t change_writers_max = 64;
inline constexpr std::size_t concurrent_changes_max = 16;

struct SiteOption {
    SiteKey site{};
    std::string key{};
    friend auto operator<=>(const SiteOption&, const SiteOption&) = default;
};

struct OptionChange {
    Application application;  ///< Has one site, and this option alone unless it was unset.
    std::string key;
    bool is_inner = false;    ///< The site is a path within an application, as in `path-options`.
    bool is_cleared = false;  ///< The backends' files decide again.
    bool is_all_new = false;  ///< The list has nothing in common with the one that it replaced.
    /// For an inner path, this is the path of the site around it. Others do not get the change.
    std::string within{};
    std::string machine{};
    std::int64_t at = 0;   ///< Unix seconds on that machine's clock.
    std::string writer{};  ///< Identifies one run of a node, because names and disks are reused.
    std::int64_t version = 0;
    std::map<std::string, std::int64_t>
        replaces{};  ///< The highest replaced version of each writer.
    /// If this change undoes a failed command, these are the changes that it puts back in force.
    std::map<std::string, std::int64_t> restores{};
    /// On a backend, these are the balancers that sent the change. It is empty for its own changes.
    std::set<std::string> relays{};
    ChangeSource source = ChangeSource::Set;
    OptionHistory history{};

    [[nodiscard]] SiteKey site() const { return SiteKey::first_of(application); }
    [[nodiscard]] SiteOption option() const { return {site(), key}; }
    /// Returns the site that the change belongs to. For an inner path, that is the site around it.
    [[nodiscard]] SiteKey owner() const;
    [[nodiscard]] const Options& value() const { return *application.options; }
    /// Returns value() without its path.
    [[nodiscard]] Options alone() const { return only_option(key, value()); }
    /// Returns the option as it applies to a backend that announces these options.
    [[nodiscard]] Options applied_to(const Options& announced) const;
    [[nodiscard]] bool is_unset() const { return has_same_option(key, value(), {}); }
    [[nodiscard]] bool has_effect_of(const OptionChange& other) const;
    /// Returns "on b1 at 2026-11-23T18:12:31Z".
    [[nodiscard]] std::string origin() const;
};

/// The result of an option's latest changes.
struct OptionInForce {
    OptionChange change;
    std::set<std::string> conflicting{};  ///< The machines whose concurrent changes differ.
    bool rejects_everybody = false;       ///< The conflict leaves no client that is safe to allow.
};

class ChangeRegister {
  public:
    void add(const OptionChange& change);
    /// Returns true if this change, or one that replaces it, was added.
    [[nodiscard]] bool includes(const OptionChange& change) const;
    /// Returns the OptionChange::replaces of a change that follows all known ones.
    [[nodiscard]] std::map<std::string, std::int64_t> versions() const;
    /// Returns a change that clears the option in force. All nodes create the same one.
    [[nodiscard]] OptionChange clearing() const;

    /// Returns the concurrent changes that nothing has replaced, the latest first.
    [[nodiscard]] const std::vector<OptionChange>& latest() const { return latest_; }
    [[nodiscard]] const OptionInForce* in_force() const { return result_ ? &*result_ : nullptr; }
    /// Estimates the size of the changes as JSON.
    [[nodiscard]] std::size_t bytes() const;
    [[nodiscard]] std::uint64_t hash() const;

  private:
    std::vector<OptionChange> latest_;
    std::optional<OptionInForce> result_;
};

}  // namespace scrimp::service
