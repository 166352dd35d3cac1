#include "app/certificates/watch.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <span>
#include <system_error>

#include "app/certificates/file_stamp.h"
#include "base/time.h"
#include "problems/certificate_kinds.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "text/dates.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// Reading the states of two hundred files takes a fifth of a millisecond.
constexpr Duration look_interval = std::chrono::seconds{30};

/// While only we write certificates, or no file changes. The activation helper can exit in between.
constexpr Duration look_interval_alone = std::chrono::hours{1};

/// While the store does not answer.
constexpr Duration look_interval_unanswered = std::chrono::seconds{2};

/// While there is a fault, an operator may be correcting it where nothing is watched.
constexpr Duration look_interval_at_fault = std::chrono::seconds{10};

/// The store drops a removed certificate only if a look at least ten seconds later still misses it.
constexpr Duration stamp_settles_after = std::chrono::seconds{15};

/// How many lines are logged at the start or after a large change; one more line counts the rest.
constexpr std::size_t logged_certificates_max = 20;

/// How many entries problems() lists, since they must fit on a screen.
constexpr std::size_t faults_max = 5;

/// How many domains a sentence lists.
constexpr std::size_t domains_told_max = 3;

/// Time for writing lost encrypted copies anew, and for the rollout.
constexpr Duration unread_longest = std::chrono::seconds{3};
/// A later failure has another cause: handshakes that fail are repeated sooner.
constexpr Duration unread_remembered = std::chrono::minutes{1};

proxy::Certificates without_encrypted_copies(const proxy::Certificates& known) {
    std::vector<proxy::Certificate> all = known.all();
    for (proxy::Certificate& each : all) each.encrypted_copy.clear();
    return proxy::Certificates(std::move(all), known.fallback());
}

std::string label_of(const proxy::Certificate& certificate) {
    return certificate.name.empty() ? "certificate of tls-chain-location"
                                    : "certificate " + certificate.name;
}

std::vector<const proxy::Certificate*> all_of(const proxy::Certificates& known) {
    std::vector<const proxy::Certificate*> all;
    if (known.fallback() && !known.fallback()->is_placeholder()) all.push_back(&*known.fallback());
    for (const proxy::Certificate& each : known.all()) all.push_back(&each);
    return all;
}

std::string domains_of(const proxy::Certificate& certificate) {
    std::vector<std::string> names;
    for (const service::Domain& domain : certificate.domains) names.push_back(domain.text());
    return shortened_list(names, domains_told_max);
}

void log_some(const std::vector<std::string>& lines, void (*log)(std::string_view)) {
    for (std::size_t i = 0; i < std::min(lines.size(), logged_certificates_max); ++i) log(lines[i]);
    if (lines.size() > logged_certificates_max) {
        log("certificates: " + counted(lines.size() - logged_certificates_max, "similar message") +
            " omitted");
    }
}

/// The driver of the orders warns of certificates from ACME, if their domains are still served.
Problem expiry_problem(const proxy::Certificate& certificate, std::int64_t now) {
    const bool is_due = proxy::is_overdue(certificate.not_before, certificate.not_after, now);
    const std::string words = expiry_words(certificate.not_after - now);
    if (!is_due || certificate.is_obtained() || words.empty()) return {};
    const bool has_names = !certificate.domains.empty();
    return {certificate.not_after <= now ? &problems::certificate_expired
                                         : &problems::certificate_expiring,
            has_names ? certificate.domains.front().text() : certificate.name,
            "The " + label_of(certificate) +
                (has_names ? " (" + domains_of(certificate) + ") " : " ") + words + ".",
            "Renew the certificate. If an ACME client should have renewed it, check that client's "
            "log."};
}

/// `error` is one of CertificateFindings::faults, and names the file.
Problem file_problem(const std::string& error) {
    return {&problems::certificate_unusable, "", "Certificate error: " + as_sentence(error),
            "Correct that file or directory. Certificates are reloaded automatically."};
}

}  // namespace

std::string expiry_words(std::int64_t seconds_left) {
    if (seconds_left <= 0) return "has expired, so clients reject it";
    for (const int days : {1, 2, 7, 21}) {
        if (seconds_left <= days * day_seconds) {
            return "expires within " + counted(static_cast<std::size_t>(days), "day");
        }
    }
    return "";
}

std::string validity_text(std::int64_t not_after, std::int64_t now) {
    const std::string date = rfc3339(not_after).substr(0, sizeof "2026-02-21" - 1);
    const std::int64_t days = std::abs(not_after - now) / day_seconds;
    const std::string many = counted(static_cast<std::size_t>(days), "day");
    return not_after > now ? "until " + date + ", " + many : "expired " + many + " ago";
}

CertificateWatch::CertificateWatch(boost::asio::io_context& loop, CertificatePaths paths,
                                   std::shared_ptr<CertificateStore> store,
                                   std::function<void()> changed)
    : paths_(std::move(paths)),
      store_(std::move(store)),
      changed_(std::move(changed)),
      known_(std::make_shared<proxy::Certificates>()),
      thread_(
          loop,
          "the disk with " + (paths_.directory.empty() ? paths_.fallback_chain : paths_.directory),
          "renewed certificates are not loaded"),
      watch_(loop, thread_, [this] { look(); }),
      timer_(loop, [this](Instant now) { handle_deadline(now); }) {
    take(store_->look(""));
}

void CertificateWatch::handle_deadline(Instant now) {
    std::error_code ignored;
    const bool is_alone = paths_.directory.empty() && !unanswered_ && faults_.empty() &&
                          known_->fallback() && known_->fallback()->is_placeholder() &&
                          !std::filesystem::exists(paths_.fallback_chain, ignored);
    if (is_alone && now < looked_at_ + look_interval_alone) return timer_.arm(now + look_interval);
    if (!is_settled(now)) return look();
    using Stamp = Result<std::optional<std::size_t>>;
    thread_.run([paths = paths_] { return Stamp(certificate_file_stamp(paths)); },
                [this](const Stamp& stamp) {
                    if (!stamp || *stamp != stamp_ || !is_settled(runtime::now())) return look();
                    warn_of_expiry();
                    timer_.arm(runtime::now() + look_interval);
                });
}

bool CertificateWatch::is_settled(Instant now) const {
    // When the operator's certificate expires, one from ACME may take its place.
    const auto has_just_expired = [until = runtime::unix_seconds(now),
                                   since = runtime::unix_seconds(looked_at_ - look_interval)](
                                      const proxy::Certificate* each) {
        return each->not_after >= since && each->not_after <= until;
    };
    return stamp_ && !unanswered_ && faults_.empty() &&
           looked_at_ >= stamp_since_ + stamp_settles_after &&
           now < looked_at_ + look_interval_alone &&
           std::ranges::none_of(all_of(*known_), has_just_expired);
}

void CertificateWatch::watch() {
    watch_.watch(paths_.directory, *watched_, [](const Result<void>& begun) {
        if (begun) return;
        runtime::log_info("certificate-directory: " + begun.error().message +
                          "; checking it every " + rough_text(look_interval));
    });
}

void CertificateWatch::look() {
    if (looks_) {
        looks_again_ = true;
        return;
    }
    looks_ = true;
    // The stamp is taken first, so that a change during the look leads to another look.
    const auto stamp = std::make_shared<std::optional<std::size_t>>();
    thread_.run(
        [store = store_, paths = paths_, stamp, refusal = std::exchange(refusal_, "")] {
            *stamp = certificate_file_stamp(paths);
            return store->look(refusal);
        },
        [this, stamp](Result<CertificateFindings> found) {
            looks_ = false;
            if (found && std::exchange(stamp_, *stamp) != *stamp) stamp_since_ = runtime::now();
            if (take(std::move(found))) changed_();
            if (std::exchange(looks_again_, false)) look();
        });
}

bool CertificateWatch::take(Result<CertificateFindings> found) {
    looked_at_ = runtime::now();
    if (!found) {
        const Problem problem{
            &problems::certificate_unusable, paths_.directory,
            "The certificates cannot be checked: " + as_sentence(found.error().message),
            "Run `scrimplb doctor` to find the cause."};
        if (std::exchange(unanswered_, problem) != problem) runtime::log_warning(problem.cause);
        timer_.arm(looked_at_ + look_interval_unanswered);
        return false;
    }
    unanswered_ = {};
    std::vector<std::string> news;
    for (const std::string& fault : found->faults) {
        if (std::ranges::count(faults_, fault) == 0) news.push_back("certificate " + fault);
    }
    log_some(news, runtime::log_warning);
    faults_ = std::move(found->faults);
    faults_by_domain_ = std::move(found->faults_by_domain);
    timer_.arm(looked_at_ + (faults_.empty() ? look_interval : look_interval_at_fault));
    if (encrypted_fault_) found->certificates = without_encrypted_copies(found->certificates);
    const Known before = known_;
    if (!std::exchange(has_looked_, true) || found->certificates != *known_) {
        known_ = std::make_shared<const proxy::Certificates>(std::move(found->certificates));
        log_changes(*before);
    }
    warn_of_expiry();
    if (!paths_.directory.empty() && found->directories != watched_) {
        watched_ = std::move(found->directories);
        watch();
        look();  // Files may have changed before the watch begins.
    }
    return known_ != before;
}

void CertificateWatch::request(const service::Domain& domain,
                               std::function<void(Result<std::string>)> done) {
    thread_.run([store = store_, domain] { return store->request(domain); }, std::move(done));
}

void CertificateWatch::store(const service::Domain& domain, const std::string& chain,
                             std::function<void(Result<void>)> done) {
    thread_.run([store = store_, domain, chain] { return store->store(domain, chain); },
                std::move(done));
}

bool CertificateWatch::is_complete() const {
    return has_looked_ || (paths_.directory.empty() && paths_.obtained.empty());
}

Problem CertificateWatch::problem_for(const service::Domain& domain) const {
    for (const auto& [pattern, fault] : faults_by_domain_) {
        if (proxy::covers(pattern, domain)) return file_problem(fault);
    }
    return {};
}

void CertificateWatch::handle_refusal(std::string_view said) {
    refusal_ = said;
    if (!paths_.encrypted.empty() && said.find(paths_.encrypted) != std::string_view::npos)
        return handle_unread_copy();
    look();
}

void CertificateWatch::handle_unread_copy() {
    const Instant now = runtime::now();
    if (!unread_since_ || now - *unread_since_ > unread_remembered) unread_since_ = now;
    if (now - *unread_since_ >= unread_longest && !encrypted_fault_) {
        encrypted_fault_ = {
            &problems::certificate_unusable, paths_.encrypted,
            "The proxy cannot read the certificates in " + paths_.encrypted +
                ", from which it loads each certificate on demand. As a fallback, it now loads all "
                "certificates at every reload, which uses more memory.",
            "Correct the cause that the proxy's error log shows, then run `systemctl restart "
            "scrimplb`."};
        runtime::log_warning(encrypted_fault_.text());
    }
    look();
}

void CertificateWatch::log_changes(const proxy::Certificates& before) {
    std::map<std::string, const proxy::Certificate*> gone;
    for (const proxy::Certificate* each : all_of(before)) gone.emplace(each->name, each);
    std::vector<std::string> lines;
    for (const proxy::Certificate* each : all_of(*known_)) {
        const auto old = gone.find(each->name);
        const bool is_new = old == gone.end();
        if (is_new || old->second->fingerprint != each->fingerprint) {
            lines.push_back(label_of(*each) + (is_new ? " for " : " is renewed: for ") +
                            domains_of(*each) + ", " +
                            validity_text(each->not_after, runtime::unix_seconds()));
        }
        if (!is_new) gone.erase(old);
    }
    for (const auto& [name, each] : gone) lines.push_back(label_of(*each) + " is gone");
    log_some(lines, runtime::log_info);
}

void CertificateWatch::warn_of_expiry() {
    const std::int64_t now = runtime::unix_seconds();
    std::map<std::pair<std::string, std::string>, Problem> told;
    std::vector<std::string> lines;
    for (const proxy::Certificate* each : all_of(*known_)) {
        Problem problem = expiry_problem(*each, now);
        if (!problem) continue;
        const std::pair key(each->name, each->fingerprint);
        const auto last = told_.find(key);
        if (last == told_.end() || last->second != problem) lines.push_back(problem.text());
        told.emplace(key, std::move(problem));
    }
    told_ = std::move(told);
    log_some(lines, runtime::log_warning);
}

std::vector<Problem> CertificateWatch::problems() const {
    std::vector<Problem> all{encrypted_fault_, unanswered_, thread_.problem()};
    std::ranges::transform(faults_, std::back_inserter(all), file_problem);
    for (const proxy::Certificate* each : all_of(*known_)) {
        all.push_back(expiry_problem(*each, runtime::unix_seconds()));
    }
    std::erase(all, Problem{});
    if (all.size() <= faults_max) return all;
    const std::span<const Problem> rest = std::span(all).subspan(faults_max);
    const auto severity = [](const Problem& each) { return each.kind->severity; };
    Problem summary{std::ranges::max_element(rest, {}, severity)->kind, "",
                    "The certificates have " + counted(rest.size(), "more problem") + ".",
                    "Read the log with `journalctl -u scrimplb`."};
    all.resize(faults_max);
    all.push_back(std::move(summary));
    return all;
}

}  // namespace scrimp::app
