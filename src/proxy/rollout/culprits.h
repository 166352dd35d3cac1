// Finds the applications that keep a configuration from being accepted, and leaves them out until
// the next retry.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "proxy/generator/table_diff.h"
#include "proxy/rollout/view.h"
#include "service/table/routing_table.h"

namespace scrimp::proxy {

// Finds the items that make a whole invalid. Used when the check refuses a table: only the
// applications at fault are left out of service.
//
// The method is delta debugging by halves (Zeller, 1999, simplified). Accepted items are kept. Each
// trial checks one part together with them: an accepted part is kept too, a refused part is halved,
// and a single refused item is guilty. The first trial has no items: if even that is refused, the
// fault lies elsewhere.
//
// Cost: k guilty items of n take about 2k log2 n trials.

class Bisect {
  public:
    /// The items are numbered 0 to items - 1.
    explicit Bisect(std::size_t items);

    [[nodiscard]] bool is_done() const { return segments_.empty(); }
    /// Items from this one on are neither kept nor guilty yet. Must not be called when done.
    [[nodiscard]] std::size_t decided() const { return segments_.back().first; }
    /// The items to try next, sorted. Must not be called when done (asserted).
    [[nodiscard]] std::vector<std::size_t> trial() const;
    /// Takes the verdict on trial(). Returns the item that it proves guilty, if any. If the empty
    /// trial is refused, the bisection is done and no item is guilty.
    std::optional<std::size_t> handle_verdict(bool accepted);

  private:
    using Segment = std::pair<std::size_t, std::size_t>;  ///< First item, and end.

    std::vector<std::size_t> kept_;
    /// Segments to be tried, the next one last. The initial one is empty.
    std::vector<Segment> segments_;
};

/// An application at fault, and the reason.
struct Blame {
    const service::Route* route;
    std::string reason;
    FailureCause cause{};
};

/// The route as a log line names it: "application 'a' (listen-port 443) of b1".
[[nodiscard]] std::string named(const service::Route& route);

/// Routes are numbered by their place in the table that is rolled out.
class Culprits {
  public:
    /// The reason for which each application is left out, as text and classified.
    using Reasons = std::map<service::Application, std::pair<std::string, FailureCause>>;

    void begin_search(std::size_t routes);
    /// Call when the rollout has ended: the next one may use all trials again.
    void end_search();
    /// Whether to give up the search because a newer table waits, which may be without the fault.
    /// True only a few times a rollout: if tables come faster than the check answers, no search
    /// would ever end.
    [[nodiscard]] bool give_up_search();
    [[nodiscard]] bool is_search_over() const { return bisect_->is_done(); }
    /// The routes to check together. Must not be called when the search is over.
    [[nodiscard]] std::vector<std::size_t> next_trial();
    /// Takes the check's verdict on next_trial(). Returns the route that it proves at fault, if
    /// any.
    std::optional<std::size_t> handle_verdict(bool accepted) {
        return bisect_->handle_verdict(accepted);
    }
    /// Routes from this one on are still undecided. Must not be called when the search is over.
    [[nodiscard]] std::size_t decided() const { return bisect_->decided(); }
    [[nodiscard]] bool has_spent_trials() const;

    void blame(const service::Route& route, std::string reason, FailureCause cause = {});
    void set_suspects(std::vector<Blame> suspects) { guilty_ = std::move(suspects); }
    /// Call when the trials are spent: blames the newcomers, which are still undecided. Returns
    /// false, and blames none, if that would leave nothing of `routes` to roll out; then the trials
    /// go on.
    [[nodiscard]] bool blame_untried(const Routes& newcomers, const std::string& complaint,
                                     std::size_t routes);
    /// Whether some of `routes` are at fault and some are not. If all are, the cause is probably
    /// another one, and a configuration without applications is no better than the running one.
    [[nodiscard]] bool spare_some_of(std::size_t routes) const {
        return !guilty_.empty() && guilty_.size() != routes;
    }

    /// Leaves out the applications at fault. Returns the lines to log.
    [[nodiscard]] std::vector<std::string> leave_out();
    [[nodiscard]] const Reasons& left_out() const { return left_out_; }
    /// The applications of `table` that are left out, sorted.
    [[nodiscard]] std::vector<LeftOut> left_out_of(const service::RoutingTable& table,
                                                   const std::string& balancer) const;
    /// Lets applications that were left out be tried again. Those never tried come first, without
    /// the ones that spent the trials. `urgent`: only those never tried.
    void handle_retry(bool urgent);

  private:
    std::optional<Bisect> bisect_;
    std::size_t trials_ = 0;  ///< Since the last rollout ended.
    std::size_t given_up_ = 0;
    std::vector<Blame> guilty_;
    Reasons left_out_;
    /// The part of left_out_ for which no trials remained.
    std::vector<service::Application> not_tried_;
};

}  // namespace scrimp::proxy
