// The paths of the Debian packages. With `"layout": "packaged"` they are the defaults of a main
// file.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "text/json.h"

namespace scrimp::app {

namespace packaged {

inline constexpr const char* layout = "packaged";  ///< The value of `layout`.
inline constexpr const char* user = "scrimplb";
inline constexpr const char* folder = "/etc/scrimplb/";
inline constexpr const char* main_file = "/etc/scrimplb/scrimp.json";
inline constexpr const char* keyring_file = "/etc/scrimplb/keyring.json";
inline constexpr const char* applications = "/etc/scrimplb/applications.d";
inline constexpr const char* state = "/var/lib/scrimplb";
inline constexpr const char* permissions_script = "/usr/lib/scrimplb/scrimplb-permissions";
inline constexpr const char* tunnel_key = "/etc/scrimplb/tunnel.key";
inline constexpr const char* tunnel_socket = "/run/scrimplb-tunnel.sock";

/// The package that connects us to a proxy.
[[nodiscard]] inline std::string package_for(std::string_view proxy) {
    return "scrimplb-" + std::string(proxy);
}

/// That package's folder, with a slash at its end.
[[nodiscard]] inline std::string folder_for(std::string_view proxy) {
    return "/var/lib/" + package_for(proxy) + "/";
}

}  // namespace packaged

/// Adds the layout's defaults to the object of a main file, for as long as it lives. Keys that the
/// file has stay as they are, also with a mistake.
class LayoutDefaults {
  public:
    explicit LayoutDefaults(Json& file);
    ~LayoutDefaults();
    LayoutDefaults(const LayoutDefaults&) = delete;
    LayoutDefaults& operator=(const LayoutDefaults&) = delete;

  private:
    void add(Json& object, const std::string& key, Json value);
    void add_for_balancer(Json& section);

    std::vector<std::pair<Json*, std::string>> added_;
};

}  // namespace scrimp::app
