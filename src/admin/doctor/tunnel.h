// What `scrimplb doctor` says of the tunnel.
#pragma once

#include <optional>

#include "admin/doctor/doctor.h"
#include "admin/judgement/tunnel.h"
#include "admin/views/answers.h"

namespace scrimp::admin {

/// `status` is that of the running node; nothing if none answers.
[[nodiscard]] Diagnoses judge_tunnel(const std::optional<TunnelStatus>& status, bool has_interface,
                                     const std::vector<StatusAnswer::Entry>& reported);

}  // namespace scrimp::admin
