// Reads the arguments of `serve`, `set`, `unset` and `unserve` into typed requests. Every error
// here is a usage error.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "plan/sites/serve_request.h"
#include "plan/sites/set.h"
#include "service/input/site.h"
#include "text/json.h"
#include "text/key_spec.h"

namespace scrimp::app {

/// The values of the flags, by key.
using OptionFlags = std::map<std::string, std::vector<std::string>>;

[[nodiscard]] Result<service::Site> read_site(const std::string& typed);
/// Returns the name under which a link is stored: "aunt-mary" for "Aunt Mary".
[[nodiscard]] Result<std::string> read_link_name(const std::string& typed);

/// Rejects a word such as "off" if it would become a domain, a user, a file or a command.
[[nodiscard]] Result<void> check_not_switch(const KeySpec& key, const std::string& word);

/// The value of a key, as a file stores it. A word may be JSON, or NAME=VALUE for an object. A
/// secret is read from a file if it is "file:PATH". For a user of basic-auth without a hash, the
/// password is requested, and hashed for `domain`.
[[nodiscard]] Result<Json> read_value(const KeySpec& key, const std::vector<std::string>& words,
                                      const std::string& domain = "");

/// The option of a site with this name, in any case. "port" stands for `application-port`.
[[nodiscard]] Result<KeySpec> find_site_option(const std::string& typed);

/// `target` may be empty if a flag replaces it. The result describes a valid application.
[[nodiscard]] Result<plan::ServeRequest> read_serve_request(const std::string& site,
                                                            const std::string& target,
                                                            const OptionFlags& flags);

/// For `set SITE KEY VALUE…`. `key` may also be KEY=VALUE.
[[nodiscard]] Result<plan::SetRequest> read_set_request(const std::string& site,
                                                        const std::string& key,
                                                        std::vector<std::string> words);

/// The values of --add and --remove.
struct TypedEdit {
    std::vector<std::string> added{};
    std::vector<std::string> removed{};

    [[nodiscard]] bool empty() const { return added.empty() && removed.empty(); }
};

/// For `set SITE KEY --add VALUE… --remove VALUE…`.
[[nodiscard]] Result<plan::SetRequest> read_edit_request(const std::string& site,
                                                         const std::string& key,
                                                         const TypedEdit& typed);

/// For `unset SITE KEY…`.
[[nodiscard]] Result<plan::SetRequest> read_unset_request(const std::string& site,
                                                          const std::vector<std::string>& keys);

/// With --force, `serve` publishes a PHP application as a static site. This sets `publish` for it.
void consent_to_project(const std::string& target, OptionFlags& flags);

}  // namespace scrimp::app
