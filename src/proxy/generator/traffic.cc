#include "proxy/generator/traffic.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <map>
#include <numeric>

#include "base/sorted.h"

namespace scrimp::proxy {
namespace {

using Seconds = std::chrono::duration<double>;

/// A whole day, so that the time of day has little effect on TrafficCounts::recent_requests().
constexpr Duration recent_half_life = std::chrono::hours{24};
/// Recent requests are kept for so many more applications than the table has.
constexpr std::size_t former_max = 1000;

/// Latencies are counted in classes: each millisecond up to 8, then four classes up to the double.
/// So a percentile is off by an eighth at most. The last class has all from two minutes on.
constexpr std::size_t exact_classes = 8;
constexpr std::size_t classes_in_double = 4;
constexpr std::size_t latency_classes = 64;

std::size_t class_of(double seconds) {
    const auto ms = static_cast<std::uint32_t>(std::clamp(seconds * 1000, 0.0, 1e6));
    if (ms < exact_classes) return ms;
    const auto doubles = static_cast<std::size_t>(std::bit_width(ms)) - 4;
    const std::size_t part = (ms >> (doubles + 1)) & (classes_in_double - 1);
    return std::min(exact_classes + doubles * classes_in_double + part, latency_classes - 1);
}

/// The middle of the class, in seconds.
double latency_of(std::size_t place) {
    if (place < exact_classes) return static_cast<double>(place) / 1000;
    const std::size_t doubles = (place - exact_classes) / classes_in_double;
    const std::size_t part = (place - exact_classes) % classes_in_double;
    return (static_cast<double>(classes_in_double + part) + 0.5) * std::exp2(doubles + 1) / 1000;
}

/// The latencies of half a minute.
struct Latencies {
    std::array<std::uint32_t, latency_classes> classes{};
    std::uint64_t known = 0;
    double sum = 0;
    bool has_means = false;

    void add(const Latencies& other) {
        for (std::size_t i = 0; i < classes.size(); ++i) classes[i] += other.classes[i];
        known += other.known;
        sum += other.sum;
        has_means = has_means || other.has_means;
    }
    [[nodiscard]] double percentile(std::uint64_t percent) const {
        const std::uint64_t wanted = (known * percent + 99) / 100;
        std::uint64_t passed = 0;
        for (std::size_t i = 0; i < classes.size(); ++i) {
            passed += classes[i];
            if (passed >= wanted) return latency_of(i);
        }
        return latency_of(classes.size() - 1);
    }
};

/// The words of X-Cache-Reason, in the order of CacheOutcome.
constexpr std::array<std::string_view, 14> cache_reason_words{
    "",       "",     "set-cookie", "private", "no-store",  "no-cache", "no-lifetime",
    "status", "size", "vary",       "age",     "disk-full", "cookie",   "header"};
static_assert(cache_reason_words.size() == static_cast<std::size_t>(CacheOutcome::Header) + 1);

/// Counts the cache's outcomes for a site's recent requests.
class CacheTally {
  public:
    void add(CacheOutcome outcome) {
        if (outcome == CacheOutcome::Unknown) return;
        ++counts_[static_cast<std::size_t>(outcome)];
        if (total() < remembered_max) return;
        for (std::uint16_t& each : counts_) each /= 2;
    }
    [[nodiscard]] CacheOutcome uncached_reason() const {
        const int cached = counts_[static_cast<std::size_t>(CacheOutcome::Cached)];
        if (total() < requests_min || cached * requests_min >= total())
            return CacheOutcome::Unknown;
        return static_cast<CacheOutcome>(std::ranges::max_element(counts_) - counts_.begin());
    }

  private:
    /// A cache works if one in so many requests uses it. The few test requests of `serve` and
    /// `explain` therefore neither cause nor hide a reason.
    static constexpr int requests_min = 20;
    /// A logged-in author's session does not outweigh this many requests of guests.
    static constexpr int remembered_max = 1000;

    [[nodiscard]] int total() const { return std::accumulate(counts_.begin(), counts_.end(), 0); }

    std::array<std::uint16_t, cache_reason_words.size()> counts_{};
};

constexpr std::int64_t steps_in_minute = std::chrono::seconds{60} / traffic_step;
constexpr std::int64_t steps_in_half = steps_in_minute / 2;

/// No proxy gives a route such a name.
std::string unrouted_name(std::string_view host) {
    return std::string(" ").append(host);
}

std::int64_t step_at(Instant now) {
    return now.time_since_epoch() / traffic_step;
}

}  // namespace

CacheOutcome cache_reason_named(std::string_view word) {
    const auto* const found = std::ranges::find(cache_reason_words, word);
    return found == cache_reason_words.end()
               ? CacheOutcome::Unknown
               : static_cast<CacheOutcome>(found - cache_reason_words.begin());
}

service::RequestOutcomes outcome_of_status(unsigned status) {
    if (status == 0 || status == 499 || status == 504) return {.unanswered = 1};
    if (status >= 500) return {.failed = 1};
    if (status == 103) return {.answered = 1, .has_early_hints = true};
    return {.answered = 1,
            .pages = status < 300 || status == 304 ? 1U : 0U,
            .upgrades = status == 101 ? 1U : 0U};
}

struct TrafficMeter::Counts {
    std::uint64_t requests = 0;
    std::uint64_t errors = 0;
    double latencies = 0;
    std::uint64_t client_errors = 0;
    std::uint64_t bytes = 0;
    std::uint64_t timed = 0;
    std::uint64_t cached = 0;
    std::uint64_t blocked = 0;
    CacheTally cache{};
    std::optional<Instant> latest_copy{};
    std::uint64_t successes_since_error = 0;
    std::int64_t step = 0;                           ///< The latest one with a request.
    std::array<TrafficStep, traffic_steps> steps{};  ///< Each at its number modulo their count.
    std::int64_t half = 0;                           ///< The number of the half minute of `now`.
    Latencies now{};
    Latencies before{};  ///< Of the half minute before.

    [[nodiscard]] static std::size_t place_of(std::int64_t number) {
        return static_cast<std::size_t>(number) % traffic_steps;
    }
    [[nodiscard]] TrafficStep step_of(std::int64_t number) const {
        const auto kept = static_cast<std::int64_t>(traffic_steps);
        return number > step || number <= step - kept ? TrafficStep{} : steps[place_of(number)];
    }

    void advance(std::int64_t to) {
        const auto kept = static_cast<std::int64_t>(traffic_steps);
        for (std::int64_t each = std::max(step, to - kept) + 1; each <= to; ++each) {
            steps[place_of(each)] = {};
        }
        step = std::max(step, to);
        const std::int64_t at = to / steps_in_half;
        if (at == half) return;
        before = at == half + 1 ? now : Latencies{};
        now = {};
        half = at;
    }
};

void TrafficMeter::add(Instant now, const ServedRequests& served) {
    if (served.requests == 0 && served.bytes == 0 && served.blocked == 0) return;
    if (!counts_) counts_ = std::make_shared<Counts>();
    Counts& counts = *counts_;
    counts.client_errors += served.client_errors;
    counts.bytes += served.bytes;
    counts.cached += served.cached;
    counts.blocked += served.blocked;
    counts.cache.add(served.cache_outcome);
    if (served.cached > 0) counts.latest_copy = now;
    if (served.requests == 0) return;
    counts.advance(step_at(now));
    counts.requests += served.requests;
    counts.errors += served.errors;
    counts.successes_since_error =
        served.errors == 0 ? counts.successes_since_error + served.requests : 0;
    TrafficStep& step = counts.steps[Counts::place_of(counts.step)];
    step.requests += static_cast<std::uint32_t>(served.requests);
    step.errors += static_cast<std::uint32_t>(served.errors);
    if (!served.latency) return;
    const double sum = *served.latency * static_cast<double>(served.requests);
    counts.latencies += sum;
    counts.timed += served.requests;
    counts.now.known += served.requests;
    counts.now.sum += sum;
    counts.now.has_means = counts.now.has_means || served.is_mean;
    counts.now.classes[class_of(*served.latency)] += static_cast<std::uint32_t>(served.requests);
}

void TrafficMeter::add_unrouted(std::uint64_t requests) {
    if (!counts_) counts_ = std::make_shared<Counts>();
    counts_->requests += requests;
    counts_->errors += requests;
}

void TrafficMeter::forget_recent() {
    if (counts_) counts_->steps = {};
}

void TrafficMeter::handle_emptied_cache() {
    if (!counts_) return;
    counts_->cache = {};
    counts_->latest_copy.reset();
}

TrafficFigures TrafficMeter::figures(Instant now, Instant began, bool with_steps) const {
    TrafficFigures figures;
    if (!counts_) return figures;
    if (with_steps) figures.steps.resize(traffic_steps);
    const Counts& counts = *counts_;
    figures.requests = counts.requests;
    figures.errors = counts.errors;
    figures.successes_since_error = counts.successes_since_error;
    figures.ended_well = counts.successes_since_error > 0;
    figures.latencies = counts.latencies;
    figures.client_errors = counts.client_errors;
    figures.bytes = counts.bytes;
    figures.timed = counts.timed;
    figures.cached = counts.cached;
    figures.blocked = counts.blocked;
    figures.uncached_reason = counts.cache.uncached_reason();
    if (counts.latest_copy)
        figures.since_copy = std::chrono::floor<std::chrono::seconds>(now - *counts.latest_copy);
    const std::int64_t step = step_at(now);
    for (std::size_t i = 0; i < figures.steps.size(); ++i) {
        figures.steps[i] = counts.step_of(step - static_cast<std::int64_t>(traffic_steps - 1 - i));
    }
    double requests = 0;
    double errors = 0;
    for (std::int64_t each = step - steps_in_minute + 1; each <= step; ++each) {
        requests += counts.step_of(each).requests;
        errors += counts.step_of(each).errors;
    }
    if (requests == 0) return figures;
    const Instant first{traffic_step * (step - steps_in_minute + 1)};
    const double span = Seconds(now - std::max(first, began)).count();
    figures.per_second = requests / std::max(span, 1.0);
    figures.error_share = std::min(errors / requests, 1.0);
    const std::int64_t half = step / steps_in_half;
    Latencies latencies;
    if (counts.half == half) latencies.add(counts.before);
    if (counts.half >= half - 1) latencies.add(counts.now);
    if (latencies.known == 0) return figures;
    figures.mean = latencies.sum / static_cast<double>(latencies.known);
    if (latencies.has_means) return figures;
    figures.median = latencies.percentile(50);
    figures.p95 = latencies.percentile(95);
    return figures;
}

void TrafficCounts::set_routes(const Routes& routes, const std::vector<std::string>& names,
                               std::span<const service::Application> closed) {
    const std::vector<Site> sites_before = std::exchange(sites_, {});
    const std::vector<Backend> backends_before = std::exchange(backends_, {});
    // Each path of an application has its own route, but they share a site.
    std::map<NameOnPort, std::vector<std::size_t>> routes_by_site;
    for (std::size_t i = 0; i < routes.size(); ++i) {
        const service::Application& application = routes[i]->application;
        routes_by_site[{application.name.text(), application.listen_port}].push_back(i);
    }
    std::multimap<NameOnPort, const service::Application*> closed_by_site;
    for (const service::Application& each : closed) {
        closed_by_site.emplace(NameOnPort(each.name.text(), each.listen_port), &each);
        routes_by_site[{each.name.text(), each.listen_port}];
    }
    sites_.reserve(routes_by_site.size());
    names_.clear();
    names_.reserve(routes.size());
    for (const auto& [key, own_routes] : routes_by_site) {
        const auto site = static_cast<std::uint32_t>(sites_.size());
        const Site* const known = find_sorted(sites_before, key, &Site::key);
        sites_.push_back({service::Name::parse(key.first).value(), key.second,
                          known == nullptr ? TrafficMeter() : known->all});
        if (own_routes.empty()) sites_.back().all.forget_recent();
        for (auto [each, end] = closed_by_site.equal_range(key); each != end; ++each) {
            for (const service::Domain& domain : each->second->domains)
                names_.push_back({unrouted_name(domain.text()), site});
        }
        std::vector<Endpoint> endpoints;
        for (const std::size_t i : own_routes) {
            names_.push_back({names[i], site});
            sites_.back().epochs += routes[i]->cache.epoch;
            for (const service::Upstream& each : routes[i]->upstreams)
                endpoints.push_back(each.endpoint);
        }
        if (known != nullptr && known->epochs != sites_.back().epochs)
            sites_.back().all.handle_emptied_cache();
        sort_and_deduplicate(endpoints);
        for (const Endpoint& endpoint : endpoints) {
            backends_.push_back({{site, endpoint}});
            if (known == nullptr) continue;
            const SiteBackend earlier(known - sites_before.data(), endpoint);
            if (const Backend* const had = find_sorted(backends_before, earlier, &Backend::key))
                backends_.back().meter = had->meter;
        }
    }
    std::ranges::sort(names_, {}, &ProxyName::name);
}

void TrafficCounts::add(Instant now, std::string_view name, const ServedRequests& served) {
    const ProxyName* const found = find_sorted(names_, name, &ProxyName::text);
    if (found == nullptr) return;
    sites_[found->site].all.add(now, served);
    add_recent(now, sites_[found->site].application, served.requests);
}

void TrafficCounts::add_unrouted(std::string_view host, std::uint64_t requests) {
    const std::string name = unrouted_name(host);
    if (const ProxyName* const found =
            find_sorted(names_, std::string_view(name), &ProxyName::text))
        sites_[found->site].all.add_unrouted(requests);
}

void TrafficCounts::add_recent(Instant now, const service::Name& application,
                               std::uint64_t requests) {
    if (requests == 0) return;
    // Halving also forgets the quietest applications, which limits the memory of former ones.
    while (now - halved_at_ >= recent_half_life || recent_.size() > sites_.size() + former_max) {
        for (auto& [name, count] : recent_) count /= 2;
        std::erase_if(recent_, [](const auto& each) { return each.second == 0; });
        halved_at_ = std::min(now, halved_at_ + recent_half_life);
    }
    recent_[application] += requests;
}

std::uint64_t TrafficCounts::recent_requests(const service::Name& application) const {
    const auto found = recent_.find(application);
    return found == recent_.end() ? 0 : found->second;
}

void TrafficCounts::add(Instant now, std::string_view name, std::string_view endpoint,
                        const ServedRequests& served) {
    const ProxyName* const found = find_sorted(names_, name, &ProxyName::text);
    const Result<Endpoint> address = parse_endpoint(endpoint);
    if (found == nullptr || !address) return;
    if (Backend* const backend =
            find_sorted(backends_, SiteBackend(found->site, *address), &Backend::key))
        backend->meter.add(now, served);
}

void TrafficCounts::observe(Instant now, std::string_view name, std::string_view endpoint,
                            service::RequestOutcomes outcomes) const {
    const ProxyName* const found = find_sorted(names_, name, &ProxyName::text);
    if (!observer_ || found == nullptr) return;
    const Result<Endpoint> backend = parse_endpoint(endpoint);
    outcomes.is_sample = is_sample(now);
    if (backend) observer_({sites_[found->site].application.folded(), *backend}, outcomes);
}

bool TrafficCounts::has_kept_writes(Instant now) const {
    constexpr std::chrono::seconds pause_max{3};
    return kept_write_ && now < *kept_write_ + pause_max * (is_sample(now) ? sample_scale : 1);
}

bool TrafficCounts::is_sample(Instant now) const {
    return sampled_ && now < *sampled_ + std::chrono::minutes{1};
}

TrafficFigures TrafficCounts::figures_of(Instant now, const TrafficMeter& meter,
                                         bool with_steps) const {
    TrafficFigures figures = meter.figures(now, began_, with_steps);
    figures.is_sample = is_sample(now);
    return figures;
}

std::optional<TrafficFigures> TrafficCounts::figures(Instant now, const std::string& application,
                                                     std::uint16_t listen_port) const {
    const Site* const site = find_sorted(sites_, NameOnPort(application, listen_port), &Site::key);
    if (site == nullptr) return std::nullopt;
    return figures_of(now, site->all, true);
}

std::optional<TrafficFigures> TrafficCounts::figures(Instant now, const std::string& application,
                                                     std::uint16_t listen_port,
                                                     std::string_view endpoint) const {
    const Site* const site = find_sorted(sites_, NameOnPort(application, listen_port), &Site::key);
    const Result<Endpoint> address = parse_endpoint(endpoint);
    if (site == nullptr || !address) return std::nullopt;
    const Backend* const backend =
        find_sorted(backends_, SiteBackend(site - sites_.data(), *address), &Backend::key);
    if (backend == nullptr) return std::nullopt;
    return figures_of(now, backend->meter, false);
}

}  // namespace scrimp::proxy
