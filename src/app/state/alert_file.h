// Stores what a node must know about its alerts after a restart, as NODE.alerts.json:
//
//   {"open":[{"key":"site shop.example:443"}],"failure":"…","version":1}
#pragma once

#include <string>

#include "admin/judgement/notifier.h"
#include "runtime/host/file_thread.h"

namespace scrimp::app {

struct AlertState {
    admin::OpenAlerts open{};
    std::string failure{};  ///< Why the last message was not delivered. Empty after a success.
    friend bool operator==(const AlertState&, const AlertState&) = default;
};

class AlertFile {
  public:
    /// Reads the file. If it cannot be read, an alert may be repeated, or its end not reported.
    /// Nothing is stored if `directory` is empty.
    AlertFile(runtime::FileThread& files, const std::string& directory,
              const std::string& node_name);

    [[nodiscard]] const AlertState& state() const { return state_; }
    /// Writes in the background if the state has changed.
    void save(AlertState state);

  private:
    runtime::FileThread& files_;
    std::string path_;
    AlertState state_;
};

}  // namespace scrimp::app
