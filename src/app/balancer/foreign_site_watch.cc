#include "app/balancer/foreign_site_watch.h"

#include <algorithm>

#include "app/certificates/ca_directory.h"
#include "base/sorted.h"

namespace scrimp::app {

constexpr Duration between_site_readings = std::chrono::seconds{15};

ForeignSiteWatch::ForeignSiteWatch(boost::asio::io_context& loop, runtime::FileThread& thread,
                                   ProxyFiles files, std::function<void(bool)> was_read)
    : thread_(thread),
      files_(std::move(files)),
      was_read_(std::move(was_read)),
      timer_(loop, [this](Instant) { read(); }) {}

void ForeignSiteWatch::read(std::function<void()> then) {
    if (!files_.has_main_file()) {
        was_read_(false);
        return then();
    }
    // Only a disk that hangs leads to so many.
    if (waiting_.size() == runtime::FileThread::waiting_max) return then();
    waiting_.push_back(std::move(then));
    if (!is_reading_) begin_reading();
}

void ForeignSiteWatch::begin_reading() {
    is_reading_ = true;
    struct Reading : ForeignSites {
        proxy::CaDirectory ca_directory;
    };
    const auto read_files = [files = files_, scans = verifies_backends_]() -> Result<Reading> {
        auto sites = files.sites();
        if (!sites) return tl::unexpected(sites.error());
        Reading reading{*std::move(sites), {}};
        if (scans && reading.allows_ca_directory)
            reading.ca_directory = scan_ca_directory(proxy::RenderOptions().backend_ca_path);
        return reading;
    };
    const auto take = [this, scans = verifies_backends_,
                       callers = std::exchange(waiting_, {})](const Result<Reading>& found) {
        is_fresh_ = true;
        fault_ = found ? "" : found.error().message;
        // After a failure, a new revocation list would go unnoticed, so the bundle is used.
        const proxy::CaDirectory directory = found ? found->ca_directory : proxy::CaDirectory{};
        const bool needs_rollout =
            (scans && directory != ca_directory()) ||
            (found && (!std::ranges::includes(sites_, found->all) || has_new_port(found->ports) ||
                       request_capacity_ != found->request_capacity));
        ca_directory_ = scans ? std::optional(directory) : std::nullopt;
        if (found) {
            sites_ = found->all;
            ports_ = found->ports;
            request_capacity_ = found->request_capacity;
        }
        was_read_(needs_rollout);
        is_fresh_ = false;
        for (const auto& then : callers) then();
        is_reading_ = false;
        timer_.arm(runtime::now() + between_site_readings);
        if (!waiting_.empty()) begin_reading();
    };
    thread_.run(read_files, take);
}

bool ForeignSiteWatch::has_new_port(const std::optional<std::vector<std::uint16_t>>& found) const {
    return ports_ && found ? !std::ranges::includes(*ports_, *found) : ports_ != found;
}

ForeignSiteWatch::DomainsOnPorts ForeignSiteWatch::domains_of(const service::RoutingTable& table) {
    DomainsOnPorts domains;
    const auto add = [&domains](const service::Application& application) {
        for (const service::Domain& domain : application.domains)
            domains.emplace_back(domain.text(), application.listen_port);
    };
    std::ranges::for_each(table.routes, add, &service::Route::application);
    std::ranges::for_each(table.closed, add);
    sort_and_deduplicate(domains);
    return domains;
}

void ForeignSiteWatch::set_served(const service::RoutingTable& table) {
    ours_ = domains_of(table);
}

bool ForeignSiteWatch::admits(const service::RoutingTable& table) {
    if (!files_.has_main_file()) return true;
    DomainsOnPorts wanted = domains_of(table);
    verifies_backends_ = proxy::verifies_backends(table);
    const bool needs_scan = verifies_backends_ && !ca_directory_;
    if (needs_scan || (!is_fresh_ && (is_reading_ || wanted != ours_))) {
        if (waiting_.empty()) read();
        return false;
    }
    if (!fault_.empty() && !std::ranges::includes(ours_, wanted)) return false;
    ours_ = std::move(wanted);
    return true;
}

std::vector<service::ForeignSite> ForeignSiteWatch::holders() const {
    std::vector<service::ForeignSite> sites = sites_;
    std::erase_if(sites, [this](const service::ForeignSite& site) {
        return std::ranges::binary_search(ours_, std::pair(site.domain, site.port));
    });
    return sites;
}

std::vector<service::Domain> ForeignSiteWatch::domains_on(std::uint16_t port) const {
    std::vector<service::Domain> domains;
    for (const service::ForeignSite& site : sites_) {
        const auto domain = service::Domain::parse(site.domain);
        if (domain && site.port == port) domains.push_back(*domain);
    }
    sort_and_deduplicate(domains);
    return domains;
}

}  // namespace scrimp::app
