// Stores the last message about the loss of all balancers as NODE.outage.json, so that a backend
// neither repeats it after a restart nor omits the message about the recovery:
//
//   {"version":1,"down":true,"at":1795457551}
#pragma once

#include <string>

#include "admin/judgement/outage_reporter.h"
#include "runtime/host/file_thread.h"

namespace scrimp::app {

class OutageFile {
  public:
    /// Nothing is stored if `directory` is empty.
    OutageFile(runtime::FileThread& files, const std::string& directory,
               const std::string& node_name);

    /// A file that cannot be read counts as missing. At worst, a message is repeated.
    [[nodiscard]] admin::OutageStatus load() const;
    /// Writes in the background. `status` must contain a message.
    void save(const admin::OutageStatus& status);

  private:
    runtime::FileThread& files_;
    std::string path_;
};

}  // namespace scrimp::app
