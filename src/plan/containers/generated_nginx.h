// Tells the configuration that nginx-proxy generates from one that was customised.
//
// The guards of the official template come from variables and files, which are read elsewhere. Any
// other directive that may restrict access is reported, so an unknown one counts as a guard.
#pragma once

#include <string>
#include <string_view>

namespace scrimp::plan {

/// The custom directives in conf.d/default.conf, in the form of NginxProxyConfig::files. The result
/// is empty for the output of the official template, and for nginx's welcome page.
[[nodiscard]] std::string custom_directives_in_default_conf(std::string_view text);

/// The same for a template of docker-gen. The result is empty for the official template.
[[nodiscard]] std::string custom_directives_in_template(std::string_view text);

}  // namespace scrimp::plan
