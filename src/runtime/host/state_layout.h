// The files of the state directory: their names, size limits and format versions, and what a node
// does if one is damaged. A row without a text has a reader that reports the damage itself.
#pragma once

#include <array>
#include <cstddef>

#include "runtime/host/stored_file.h"

namespace scrimp::runtime::state {

using enum StoredFile::Owner;
using enum StoredFile::OnDamage;

inline constexpr std::size_t megabyte = std::size_t{1} << 20;

inline constexpr StoredFile members{"members.json", Node, 24 * megabyte, KeepCopy,
                                    "the members are learned again from the cluster"};
inline constexpr StoredFile maintenance{"maintenance.json", Node, 4 * megabyte, KeepCopy,
                                        "maintenance and weights were lost: set them again with "
                                        "'scrimplb maintenance on' and 'scrimplb weight'"};
inline constexpr StoredFile offline{"offline.json", Node, 32 * megabyte, KeepCopy,
                                    "offline machines are not known"};
inline constexpr StoredFile decisions{"decisions.json", Node, 8 * megabyte, KeepCopy,
                                      "decisions about machines are fetched from other members"};
inline constexpr StoredFile bans{"bans.json", Node, 8 * megabyte, KeepCopy,
                                 "bans were lost, unless another balancer has them"};
inline constexpr StoredFile outage{"outage.json", Node, 1024, Warn, "an alert may be repeated"};
inline constexpr StoredFile checks{"checks.json", Node, 16 * megabyte, Warn,
                                   "the results of earlier checks are not used"};
inline constexpr StoredFile alerts{"alerts.json", Node, 16 * megabyte, Warn,
                                   "the end of an outage may not be reported"};
inline constexpr StoredFile inventory{"files.json", Node, megabyte, Warn,
                                      "deleted files cannot be detected"};
inline constexpr StoredFile lockouts{"lockouts.json", Node, 16 * megabyte, KeepCopy,
                                     "connections from before a lockout may stay open"};
inline constexpr StoredFile public_members{"public-members", Node, 9, Warn,
                                           "unencrypted gossip from public networks is rejected"};
inline constexpr StoredFile acme_ledger{"acme.json", Machine, 16 * megabyte, KeepCopy,
                                        "earlier orders are unknown"};
inline constexpr StoredFile acme_account{"acme-account.key", Machine, megabyte};
inline constexpr StoredFile tunnel{"tunnel.json", Machine, 4 * megabyte, KeepCopy,
                                   "machines that were lost from it must be invited again"};
inline constexpr StoredFile node_name{"node-name", Machine, 600};
inline constexpr StoredFile history_index{"history/index.json", Machine, megabyte / 16};

/// The files above, which a node replaces as a whole.
inline constexpr std::array rewritten_files{members,  maintenance,    offline,       decisions,
                                            outage,   checks,         alerts,        inventory,
                                            lockouts, public_members, acme_ledger,   acme_account,
                                            tunnel,   node_name,      history_index, bans};

// Each of these is a folder, and the limit applies to each file in it.
inline constexpr StoredFile generations{"history", Machine, 32 * megabyte};
inline constexpr StoredFile certificates{"obtained", Machine, megabyte};
inline constexpr StoredFile uptime{"uptime", Node, 4 * megabyte};

}  // namespace scrimp::runtime::state
