// The kinds of problems that concern TLS certificates.
#pragma once

#include <array>

#include "problems/problem.h"

namespace scrimp::problems {

inline constexpr ProblemKind certificate_expired{
    "certificate-expired", ProblemSeverity::Error, "A certificate has expired",
    "Browsers reject the site. For an automatic certificate, `scrimplb status` shows why the "
    "renewal fails. Otherwise, renew the certificate and check the log of your ACME client."};

inline constexpr ProblemKind certificate_expiring{
    "certificate-expiring", ProblemSeverity::Warning, "A certificate expires soon",
    "The certificate should have been renewed by now. For an automatic certificate, the message "
    "says why the renewal fails. Otherwise, renew the certificate and check the log of your ACME "
    "client."};

inline constexpr ProblemKind certificate_unusable{
    "certificate-unusable", ProblemSeverity::Warning, "A certificate file cannot be used",
    "The file is unreadable or damaged, does not match its key, or is rejected by the proxy. The "
    "previous certificate stays in use if there is one. Correct the file. Scrimp LB reloads it "
    "automatically."};

inline constexpr ProblemKind certificate_untrusted{
    "certificate-untrusted", ProblemSeverity::Note, "Browsers do not trust the site's certificate",
    "The site uses a self-signed placeholder certificate, a certificate for other domains, or a "
    "certificate without its intermediate CA certificate. Turn on `automatic-https` for a public "
    "domain, or put the full chain and its key into `certificate-directory`."};

inline constexpr ProblemKind certificate_pending{
    "certificate-pending", ProblemSeverity::Note, "A certificate is being ordered or loaded",
    "This usually takes a few seconds, or a few minutes with DNS validation. If this continues, "
    "run `scrimplb status` on the balancer. If your reverse proxy orders certificates itself, read "
    "its log instead."};

inline constexpr ProblemKind certificate_order_failed{
    "certificate-order-failed", ProblemSeverity::Note, "A certificate order has failed",
    "The certificate authority or the DNS provider rejected the order, or a rate limit applies. "
    "Correct the cause that the message quotes. The order is retried automatically, and `scrimplb "
    "status` on the balancer shows when."};

inline constexpr ProblemKind certificate_too_wide{
    "certificate-too-wide", ProblemSeverity::Note,
    "The certificate of a TLS passthrough site covers other sites",
    "Browsers reuse an HTTP/2 connection for every name in its certificate, so requests for "
    "another site can reach this application by mistake. Give the application a certificate for "
    "its own names only, or turn off HTTP/2 in the application."};

inline constexpr ProblemKind dns_record_wrong{
    "dns-record-wrong", ProblemSeverity::Note, "The domain's DNS record is missing or wrong",
    "Visitors and the certificate authority find the balancer through the domain's A or AAAA "
    "record. Create or correct the record that the message names. Scrimp LB notices the change and "
    "orders the certificate automatically."};

inline constexpr std::array certificate_kinds{
    &certificate_expired, &certificate_expiring,     &certificate_unusable, &certificate_untrusted,
    &certificate_pending, &certificate_order_failed, &certificate_too_wide, &dns_record_wrong};

}  // namespace scrimp::problems
