#include "app/certificates/watch.h"

#include <algorithm>
#include <cstdlib>

#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "text/dates.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

constexpr std::int64_t day_seconds = 24 * 3600;

/// Reading the states of two hundred files takes a fifth of a millisecond.
constexpr Duration look_interval = std::chrono::minutes{1};

/// While there is a fault, an operator may be correcting it where nothing is watched.
constexpr Duration look_interval_at_fault = std::chrono::seconds{10};

/// How many lines are logged at the start or after a large change; one more line counts the rest.
constexpr std::size_t told_max = 20;

/// How many sentences faults() returns, since they must fit on a screen.
constexpr std::size_t faults_max = 5;

/// How many domains a sentence lists.
constexpr std::size_t domains_told_max = 3;

std::string label_of(const proxy::Certificate& certificate) {
    return certificate.name.empty() ? "certificate of tls-chain-location"
                                    : "certificate " + certificate.name;
}

std::vector<const proxy::Certificate*> all_of(const proxy::Certificates& known) {
    std::vector<const proxy::Certificate*> all;
    if (known.fallback()) all.push_back(&*known.fallback());
    for (const proxy::Certificate& each : known.all()) all.push_back(&each);
    return all;
}

std::string domains_of(const proxy::Certificate& certificate) {
    std::vector<std::string> names;
    for (const service::Domain& domain : certificate.domains) names.push_back(domain.text());
    return shortened_list(names, domains_told_max);
}

void log_some(const std::vector<std::string>& lines, void (*log)(std::string_view)) {
    for (std::size_t i = 0; i < std::min(lines.size(), told_max); ++i) log(lines[i]);
    if (lines.size() > told_max) {
        log("certificates: " + counted(lines.size() - told_max, "further line") + " of the kind");
    }
}

/// Examines the files again, knowing what `before` found and what the proxy's check said since.
std::shared_ptr<const CertificateFiles> refreshed(const CertificateFiles& before,
                                                  std::string_view refusal) {
    const auto files = std::make_shared<CertificateFiles>(before);
    const std::int64_t now = runtime::unix_seconds();
    if (!refusal.empty()) (void)files->handle_refusal(refusal, now);
    files->refresh(now);
    return files;
}

}  // namespace

std::string expiry_words(std::int64_t seconds_left) {
    if (seconds_left <= 0) return "has expired: clients refuse it";
    for (const int days : {1, 7, 21}) {
        if (seconds_left <= days * day_seconds) {
            return "expires within " + counted(static_cast<std::size_t>(days), "day") +
                   "; has its renewal failed?";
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
                                   std::function<void()> changed)
    : directory_(paths.directory),
      changed_(std::move(changed)),
      known_(std::make_shared<proxy::Certificates>()),
      thread_(loop, "the disk with " + (directory_.empty() ? paths.fallback_chain : directory_),
              "renewed certificates are not loaded"),
      watch_(loop, thread_, [this] { scan(); }),
      timer_(loop, [this](Instant) { scan(); }) {
    take(refreshed(CertificateFiles(std::move(paths)), ""));
    timer_.arm(runtime::now() + interval());
}

Duration CertificateWatch::interval() const {
    return files_->faults().empty() ? look_interval : look_interval_at_fault;
}

void CertificateWatch::watch() {
    watch_.watch(directory_, *watched_, [](const Result<void>& begun) {
        if (begun) return;
        runtime::log_warning("certificate-directory: " + begun.error().message +
                             "; checking it every minute");
    });
}

void CertificateWatch::scan() {
    if (looks_) {
        looks_again_ = true;
        return;
    }
    looks_ = true;
    thread_.run(
        [before = files_, refusal = std::exchange(refusal_, "")] {
            return Result<Files>(refreshed(*before, refusal));
        },
        [this](const Result<Files>& found) {
            looks_ = false;
            const bool has_changed = found && take(*found);
            timer_.arm(runtime::now() + interval());
            if (has_changed) changed_();
            if (std::exchange(looks_again_, false)) scan();
        });
}

bool CertificateWatch::take(Files files) {
    files_ = std::move(files);
    std::vector<std::string> news = files_->news();
    for (std::string& line : news) line = "certificate " + line;
    log_some(news, runtime::log_warning);
    const Known before = known_;
    if (files_->certificates() != *known_) {
        known_ = std::make_shared<const proxy::Certificates>(files_->certificates());
        log_changes(*before);
    }
    warn_of_expiry();
    if (!directory_.empty() && files_->directories() != watched_) {
        watched_ = files_->directories();
        watch();
        scan();  // Files may have changed before the watch begins.
    }
    return known_ != before;
}

void CertificateWatch::handle_refusal(std::string_view said) {
    refusal_ = said;
    scan();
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
    std::map<std::pair<std::string, std::string>, std::string> told;
    std::vector<std::string> lines;
    for (const proxy::Certificate* each : all_of(*known_)) {
        std::string words = expiry_words(each->not_after - now);
        if (words.empty()) continue;
        const std::pair key(each->name, each->fingerprint);
        const auto last = told_.find(key);
        if (last == told_.end() || last->second != words) {
            lines.push_back(label_of(*each) + " (" + domains_of(*each) + ") " + words);
        }
        told.emplace(key, std::move(words));
    }
    told_ = std::move(told);
    log_some(lines, runtime::log_warning);
}

std::vector<std::string> CertificateWatch::faults() const {
    std::vector<std::string> faults = files_->faults();
    for (std::string& fault : faults) fault = "certificate " + fault;
    if (std::string fault = thread_.fault(); !fault.empty()) faults.push_back(std::move(fault));
    for (const proxy::Certificate* each : all_of(*known_)) {
        const std::string words = expiry_words(each->not_after - runtime::unix_seconds());
        if (!words.empty()) faults.push_back(label_of(*each) + " " + words);
    }
    if (faults.size() > faults_max) {
        const std::size_t more = faults.size() - faults_max;
        faults.resize(faults_max);
        faults.push_back("certificates: " + counted(more, "further fault") + ", see the log");
    }
    return faults;
}

}  // namespace scrimp::app
