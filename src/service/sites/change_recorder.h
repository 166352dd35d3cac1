// Turns the edits of this machine's files and labels into changes of a site's options.
//
// The recorder compares each load with the previous one. A command names the values that it is
// about to write, so that they are recorded as that command's. OptionHistory decides what is stale.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "service/sites/site_memory.h"

namespace scrimp::service {

/// The place of a value in this machine's files.
struct FileOption {
    SiteOption option{};
    bool is_inner = false;  ///< See OptionChange::is_inner.
    friend auto operator<=>(const FileOption&, const FileOption&) = default;
};

struct FileValue {
    FileOption place{};
    ValueDigests digests{};
    std::string within{};    ///< See OptionChange::within. Only ChangeRecorder::values() sets it.
    bool is_absent = false;  ///< Marks the identity of a site that is no longer served.
    friend auto operator<=>(const FileValue&, const FileValue&) = default;
};

/// Returns false for the application of a container that is not running.
[[nodiscard]] bool has_target(const Application& application);
/// Returns the value that an application from a file has at this place.
[[nodiscard]] FileValue file_value(const Application& application, const FileOption& place);
/// Returns a change to that value, without a machine, a version or a history.
[[nodiscard]] OptionChange change_from_file(const Application& application,
                                            const FileOption& place);
/// Adds those of the values that belong to the change's option to its history.
void add_replaced_values(OptionChange& change, std::span<const FileValue> values,
                         ChangeSource source = ChangeSource::Set);

/// What a command is about to do. A site may have many domains, and a request is limited to 64 kB.
struct OptionCommand {
    std::vector<FileValue> set{};     ///< The values that `set` or `unset` writes.
    std::vector<FileValue> served{};  ///< The values that `serve` writes, for the first domain.
    /// Changes by `set` that no file will contain, because a container defines their site.
    std::vector<OptionChange> imposed{};
    /// The values that `set` replaces on any machine. Their places have no domain.
    std::vector<FileValue> replaced{};
    bool drops_guards = false;  ///< `serve` may remove a guard that `set` has added.
    /// `set` has the values of `serve --all-backends`, so a later `serve` can undo them.
    bool is_serve = false;
};

class ChangeRecorder {
  public:
    /// `writer` must differ in every run. `known` is what values() returned in the previous run.
    ChangeRecorder(std::string machine, std::string writer, std::span<const FileValue> known = {});

    /// Call before a command writes its files.
    void begin_command(OptionCommand command);
    /// Call before that command restores its files, whose values may be superseded.
    void undo_command();
    /// Makes this machine a new backend of the sites that the command has removed.
    void forget_removed();

    /// Call after each of those functions, and whenever the files differ. `files` must include
    /// every application of the machine. The caller must merge the result into `memory`.
    /// `containers` has the names of the containers' applications, whose addresses are reused.
    [[nodiscard]] std::vector<OptionChange> record(std::int64_t unix_now,
                                                   std::span<const Application> files,
                                                   SiteMemory memory,
                                                   const std::set<std::string>& containers = {});
    /// Returns the change that applies one of copies_for_site(), or nothing if the new site keeps
    /// its own value. `takes_over` says that this value was meant for another application.
    [[nodiscard]] std::optional<OptionChange> inherit(std::int64_t unix_now, OptionChange copy,
                                                      const SiteMemory& memory,
                                                      bool takes_over = false);

    /// Returns the values that the files last had. Each site also has an entry without a key, whose
    /// digests identify its application.
    [[nodiscard]] std::vector<FileValue> values() const;

  private:
    struct KnownSite {
        std::map<FileOption, ValueDigests> values{};
        /// The digests of its application's name and target. They are empty if it is not served.
        ValueDigests identity{};
        /// The identity of a site that is not served, until another site inherits its guards.
        ValueDigests last_identity{};
        bool is_complete = false;  ///< Version 0.4 stored only the options that had a change.
    };
    /// The state of an option before the latest command.
    struct Previous {
        std::optional<ValueDigests> digests;  ///< It is empty for an imposed change.
        ChangeRegister changes;
        bool is_restoring = false;
    };
    struct Load;

    [[nodiscard]] bool was_served(const SiteKey& site) const;
    [[nodiscard]] std::map<SiteKey, SiteKey> find_moves(
        const Load& load, const std::set<std::string>& containers) const;
    void follow_move(Load& load, const SiteKey& former, const SiteKey& site);
    void forget_absent_sites(const SiteMemory& memory);
    void compare_site(Load& load, const SiteKey& site);
    void offer(Load& load, OptionChange change, const ValueDigests* before);
    void revert(Load& load, const FileOption& place);
    void commit(Load& load, OptionChange change);
    void make_latest(std::int64_t unix_now, OptionChange& change, const SiteMemory& memory);

    std::string machine_;
    std::string writer_;
    std::int64_t version_ = 0;
    std::map<SiteKey, KnownSite> sites_;
    OptionCommand command_;
    std::map<FileOption, Previous> previous_;
    std::set<SiteKey> served_before_;
};

}  // namespace scrimp::service
