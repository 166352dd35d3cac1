// Keeps the last generations that the proxy has accepted in the state directory: name, time, reason
// and text, so that an operator can compare them and roll back.
//
// The directory has one file per generation, NAME.conf, and index.json, which is written last.
// Beside a generation, NAME.guards.json has the guards of its applications
// (service/routing/guards.h), which generations of earlier versions lack. After a crash or a
// disk error a file may be incomplete or missing from the index; the next record() removes it.
// load() removes incomplete files too. Number and size are limited. Cost: each change writes its
// text a second time, in the background. Until it is written, memory has it.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

inline constexpr std::size_t generations_kept_max = 10;
/// Ten generations of 5,000 applications. Larger ones are kept in smaller numbers, but always the
/// latest.
inline constexpr std::size_t generations_bytes_max = std::size_t{16} << 20;

struct Generation {
    std::string name;
    std::int64_t at = 0;  ///< Unix seconds.
    std::uint64_t revision = 0;
    std::string why;
    std::size_t bytes = 0;
    friend bool operator==(const Generation&, const Generation&) = default;
};

/// What is kept of one generation.
struct GenerationTexts {
    std::string text;
    std::string guards{};  ///< What record() took; empty if there is nothing.
};

class ConfigHistory {
  public:
    using Kept = std::function<void(const Result<void>&)>;
    using Read = std::function<void(const Result<GenerationTexts>&)>;

    /// `directory` empty: nothing is kept. `files` writes there.
    ConfigHistory(runtime::FileThread& files, std::string directory);

    /// Reads the index. Without one, it lists the generations on disk; see also
    /// lost_pin(). Fails only if the directory cannot be created.
    [[nodiscard]] Result<void> load();
    /// A generation that is kept already becomes the latest. `guards` may be empty. `kept` is
    /// called once, when the files are written or cannot be. A failure is also logged.
    void record(Generation generation, std::string text, std::string guards, Kept kept);
    /// The latest comes first.
    [[nodiscard]] const std::vector<Generation>& generations() const { return generations_; }
    /// Finds a generation by its name or by a unique prefix of it. The error lists the names that
    /// are kept.
    [[nodiscard]] Result<Generation> find(std::string_view name) const;
    /// Calls `done` once, perhaps before this returns, and with an error if the disk does not
    /// answer.
    void read(const Generation& generation, const Read& done);
    /// Waits for the disk, so it is for the start only.
    [[nodiscard]] Result<std::string> text_of(const Generation& generation) const;
    /// Likewise its guard record, which is empty if the generation has none.
    [[nodiscard]] Result<std::string> guards_of(const Generation& generation) const;

    /// The generation that stays active in spite of all changes, also after a restart; empty: none.
    [[nodiscard]] const std::string& pinned() const { return pinned_; }
    /// `kept` as in record(). After a failure the one before is pinned.
    void set_pinned(std::string name, Kept kept);
    /// Why the pinned generation could not be restored by load(), or why it is unknown whether
    /// there was one. Empty: no problem. Like pinned(), it stays until set_pinned().
    [[nodiscard]] const std::string& lost_pin() const { return lost_pin_; }

  private:
    /// What the thread writes of one generation.
    struct Texts {
        std::string text;
        std::string guards;
        bool is_written = false;  ///< The text. Set by the thread before it is done.
    };
    using SharedTexts = std::shared_ptr<Texts>;

    [[nodiscard]] std::string path_of(std::string_view name) const;
    [[nodiscard]] std::string index_text() const;
    void find_pinned();
    void drop_what_is_too_much();
    void handle_recorded(const std::string& name, const SharedTexts& texts);

    runtime::FileThread& files_;
    std::string directory_;
    std::map<std::string, SharedTexts, std::less<>> unwritten_;  ///< By generation.
    std::size_t writing_ = 0;  ///< Calls of record() that are not done.
    std::vector<Generation> generations_;
    std::string pinned_;
    std::string lost_pin_;
    runtime::Lifetime lifetime_;
};

}  // namespace scrimp::app
