// What `scrimplb setup` changes in the distribution's nginx.
//
// Settings go into a file of our own wherever nginx allows that, because the package manager asks
// about an edited nginx.conf when the distribution changes that file too. A value that the operator
// has chosen is never replaced. Each changed line ends with a comment, by which
// packaging/debian/scrimplb-nginx.postrm restores the files below /etc/nginx.
#pragma once

#include <string>
#include <vector>

#include "app/engines/common/engine.h"

namespace scrimp::app {

/// See Engine::plan_setup(). `main` is nginx's main file.
[[nodiscard]] Result<std::vector<ProxyChange>> plan_nginx_setup(const LoadBalancerConfig& given,
                                                                const std::string& main);

/// See Engine::missing_stream_packages(). `program` is nginx's executable.
[[nodiscard]] std::vector<std::string> missing_nginx_stream_packages(const std::string& program);

}  // namespace scrimp::app
