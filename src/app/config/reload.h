// Reloads the configuration while the node runs: all of it on SIGHUP, the files of
// application-config-dir and the keyring file whenever they change.
//
// A reload applies LiveSettings and LiveBalancerSettings (app/config/config.h), the keys of gossip,
// `verify-incoming` and `verify-outgoing`. Other changes are logged as needing a restart.
//
// After a mistake the previous configuration stays in force: all of it for the main file, the
// version of that file for application-config-dir (app/config/application_files.h), the previous
// keys for the keyring file. If the directory cannot be read, its applications stay.
//
// A thread of its own reads the files, so that a disk that hangs does not stop the event loop.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/config/config.h"
#include "problems/problem.h"
#include "runtime/host/directory_watch.h"
#include "runtime/host/file_thread.h"
#include "runtime/loop/timer.h"

namespace scrimp::app {

class LiveConfig {
  public:
    /// `initial`: the result of load_config(). `changed` is called on the loop with the whole
    /// configuration whenever a live setting has changed. The caller applies it; only the log level
    /// is applied here. Must live as long as the loop runs.
    LiveConfig(boost::asio::io_context& loop, Config initial,
               std::function<void(const Config&)> changed);

    /// Reads the main file and the directory again, and logs the result. Then calls `done`.
    void reload(const std::function<void()>& done = [] {});
    /// Stops watching; `changed` is not called any more.
    void stop();
    /// The configuration in force: live settings are the newest, all others are from the start.
    [[nodiscard]] const Config& config() const { return config_; }
    /// Returns why the files were not fully applied when they were last read.
    [[nodiscard]] std::vector<Problem> problems() const;

  private:
    /// What the thread has read.
    struct Directory {
        std::string path;  ///< Empty: there is none.
        Result<std::vector<TextFile>> files{};
    };
    struct Everything {
        Result<Config> main;
        Directory directory{};  ///< That of the main file.
    };

    [[nodiscard]] static Directory read_directory(const std::string& path);
    void watch_directory();
    /// Fails if nothing was applied.
    [[nodiscard]] Result<void> take(Everything&& read);
    void watch_keyring();
    void reread_keyring();
    void take(Result<wire::Keyring>&& keys);
    void rescan();
    void rescan_soon();
    /// Rescans if the address of a container can no longer be verified, or can be again.
    void check_addresses();
    void schedule_address_check();
    /// Fails if `next` must not be applied.
    [[nodiscard]] Result<void> take(const Directory& read, Config& next);
    /// Likewise.
    [[nodiscard]] Result<void> adopt(Config next);

    boost::asio::io_context& loop_;
    Config config_;
    std::function<void(const Config&)> changed_;
    runtime::FileThread files_;
    runtime::DirectoryWatch watch_;
    runtime::DirectoryWatch keyring_watch_;  ///< Watches the directory of the keyring file.
    runtime::DeadlineTimer address_timer_;
    // Current faults, already logged; empty: none.
    Problem main_problem_;
    Problem rescan_problem_;
    std::string restart_keys_;  ///< The changed keys that need a restart, as a list.
    std::string directory_fault_;
    std::string keyring_fault_;
    std::vector<std::string> file_faults_;  ///< Mistakes in application-config-dir.
    bool stopped_ = false;
};

}  // namespace scrimp::app
