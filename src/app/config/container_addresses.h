// Verifies the addresses in a container file, without the engine and without privileges.
//
// An engine gives the address or published port of a container that has ended to the next one. The
// watcher therefore records evidence for each container, and holds a lock while it follows the
// engine. The kernel releases the lock however the watcher ends. Without the lock, an address is
// used only while its evidence holds. With the lock, an address is used unless its evidence has
// ended, which a frozen watcher or a hung engine would not report.
//
// A check reads one to three small files of /proc or /sys for each container.
#pragma once

#include <cstddef>
#include <set>
#include <string>

#include "app/config/container_file.h"
#include "base/time.h"

namespace scrimp::app {

/// A POSIX record lock on `.NAME.lock`, beside the container file NAME. The process that holds it
/// must not check addresses, because closing any descriptor of that file releases the lock.
class WatcherLock {
  public:
    WatcherLock() = default;
    WatcherLock(const WatcherLock&) = delete;
    WatcherLock& operator=(const WatcherLock&) = delete;
    ~WatcherLock() { release(); }

    /// Creates the lock file again if it was deleted. After a failure, readers rely on evidence.
    void hold(const std::string& container_file);
    void release();

  private:
    int descriptor_ = -1;
};

[[nodiscard]] bool evidence_holds(const AddressEvidence& evidence);
/// The applications of a container that is not running point to the discard port.
[[nodiscard]] bool has_address(const ContainerEntry& entry);

/// Takes down the containers of `file`, which was read from `path`, whose addresses may have
/// changed hands. Returns what is needed to repeat the check.
AddressCheck withdraw_unverified(ContainerFile& file, const std::string& path);
/// The current value for AddressCheck::unverified.
[[nodiscard]] std::set<std::string> unverified_containers(const AddressCheck& check);

/// An engine needs longer than this to replace a container. The interval grows with many
/// containers, which limits the CPU time.
[[nodiscard]] Duration address_check_interval(std::size_t containers);

}  // namespace scrimp::app
