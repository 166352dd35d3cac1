// The kinds of problems that concern TLS certificates.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind certificate_expired{
    "certificate-expired", ProblemSeverity::Error, "A certificate has expired",
    "For an automatic certificate, `scrimplb status` shows why the renewal fails. Otherwise, check "
    "the log of your ACME client."};

inline constexpr ProblemKind certificate_expiring{
    "certificate-expiring", ProblemSeverity::Warning, "A certificate expires soon",
    "Its renewal is overdue. The message or the log of your ACME client says why."};

inline constexpr ProblemKind certificate_unusable{
    "certificate-unusable", ProblemSeverity::Warning, "A certificate file cannot be used",
    "The previous certificate stays in use until you correct the file."};

inline constexpr ProblemKind certificate_untrusted{
    "certificate-untrusted", ProblemSeverity::Note, "Browsers do not trust the site's certificate",
    "Turn on `automatic-https`, or put the full chain and its key into `certificate-directory`."};

inline constexpr ProblemKind certificate_pending{
    "certificate-pending", ProblemSeverity::Note, "A certificate is being ordered or loaded",
    "This takes seconds, or minutes with DNS validation. If it continues, run `scrimplb status` on "
    "the balancer."};

inline constexpr ProblemKind certificate_order_failed{
    "certificate-order-failed", ProblemSeverity::Note, "A certificate order has failed",
    "Correct the cause that the message quotes. The order is retried automatically."};

inline constexpr ProblemKind certificate_too_wide{
    "certificate-too-wide", ProblemSeverity::Note,
    "The certificate of a TLS passthrough site covers other sites",
    "Browsers may send it requests for those sites. Give the application a certificate for its own "
    "names only, or turn off its HTTP/2."};

inline constexpr ProblemKind dns_record_wrong{
    "dns-record-wrong", ProblemSeverity::Note, "The domain's DNS record is missing or wrong",
    "Correct the record that the message names. The certificate is then ordered automatically."};

inline constexpr std::array certificate_kinds{
    &certificate_expired, &certificate_expiring,     &certificate_unusable, &certificate_untrusted,
    &certificate_pending, &certificate_order_failed, &certificate_too_wide, &dns_record_wrong};

}  // namespace scrimp::problems
