// The verbs that work without a running node. Each group has a file: keyring.cc, stored_seeds.cc
// and wire_decode.cc.
#pragma once

#include <functional>
#include <iosfwd>
#include <istream>
#include <ostream>
#include <string>
#include <vector>

#include "admin/views/lists.h"
#include "app/config/config.h"
#include "base/endpoint.h"
#include "base/result.h"

namespace scrimp::app {

// `scrimplb keygen` and `scrimplb keyring`: create gossip keys and manage the keyring file. A
// running node follows changes of the file, so these commands rotate keys (docs/security.md).
// Keys are read from standard input and named by their fingerprints. They are never given on the
// command line, where every user of the machine could read them.

struct KeygenOptions {
    int bits = 256;      ///< 128, 192 or 256.
    std::string output;  ///< The keyring file to create; empty: the key is printed.
};
/// Returns the exit status: 0, 1 after a failure, 2 for wrong usage. The reason is written to
/// `errors`.
[[nodiscard]] int keygen(const KeygenOptions& options, std::ostream& out, std::ostream& errors);

struct KeyringOptions {
    std::string verb;  ///< "list", "install", "use" or "remove".
    std::string file;
    std::string key;  ///< A fingerprint; empty for "list" and "install".
};
/// `in` contains the key for "install". Exit statuses as above.
[[nodiscard]] int keyring(const KeyringOptions& options, std::istream& in, std::ostream& out,
                          std::ostream& errors);

// Reads and writes the seeds of the configured providers without a running node, for `scrimplb
// seed`. Each call blocks until the providers have answered or reached their timeouts.

/// All seeds of each provider, expired ones included.
[[nodiscard]] admin::SeedsView list_seeds(const Config& config);

/// The first seed at which a member of the cluster answers, in the order in which a starting node
/// tries them. `told` receives a sentence for each seed that does not answer. Fails if none does.
[[nodiscard]] Result<Endpoint> find_living_seed(
    const Config& config, const std::function<void(const std::string&)>& told);

/// Publishes `seed` with each provider that supports it. The value is a sentence that names them.
/// Fails if one of them fails, or if none supports it.
[[nodiscard]] Result<std::string> publish_seed(const Config& config, const Endpoint& seed);

// `scrimplb wire decode`: prints the contents of captured payloads.

struct WireDecodeOptions {
    std::vector<std::string> keys;  ///< Hexadecimal, 16, 24 or 32 bytes each; all are tried.
    std::string label;              ///< At most 255 bytes; empty: none.
    std::string keyring{};          ///< A keyring file, whose keys are tried first; empty: none.
};

/// Reads one payload a line: `udp HEX` or `tcp HEX`, the latter with everything that one side of a
/// connection sent. Prints one JSON object for each: `type`, the fields by their wire names, and
/// `messages` for nested ones. If a node with these keys and this label would refuse the payload,
/// `error` says why, beside what could be decoded. Byte fields are hexadecimal, nil is null.
///
/// Empty lines and lines that start with # are skipped. Any other line yields an object of type
/// "badLine" with its number. src/wire/PROTOCOL.md lists the types. Returns the exit status: 0, or
/// 2 if an option is wrong, with the reason on `errors`.
int wire_decode(std::istream& in, std::ostream& out, std::ostream& errors,
                const WireDecodeOptions& options);

}  // namespace scrimp::app
