// Derives from a judgement what a notification may report. notifier.h decides when to send it.
#pragma once

#include <cstdint>
#include <vector>

#include "admin/judgement/judgement.h"
#include "admin/judgement/notifier.h"

namespace scrimp::admin {

/// Returns an alert for each site and certificate. Sites that are down as planned have none, so
/// they stay as they were last reported.
[[nodiscard]] std::vector<Alert> alerts_of(std::int64_t now, const Judgement& judgement,
                                           const std::vector<CertificateRow>& certificates,
                                           const std::vector<Problem>& certificate_faults);

}  // namespace scrimp::admin
