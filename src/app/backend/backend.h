// Runs a backend: checks its applications (service::Health with its driver), and takes them out of
// service without losing a request (service::Drain).
//
//   checks, operator ─► conditions ─► announce ─► balancers ─► acknowledgements ─► Drained
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <boost/asio/io_context.hpp>

#include "app/backend/device_names.h"
#include "app/config/config.h"
#include "app/state/state_files.h"
#include "runtime/drivers/health_driver.h"
#include "runtime/host/file_thread.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "service/application/application.h"
#include "service/application/conditions.h"
#include "service/application/metadata.h"
#include "service/health/health.h"
#include "service/health/restarts.h"
#include "service/queries/deliveries.h"
#include "service/queries/delivery.h"
#include "service/queries/drain.h"
#include "swim/types.h"

namespace scrimp::app {

// Names the balancers that refuse this backend's applications or ignore their options, because they
// run the previous release or the original Scrimp LB.

class EarlierBalancers {
  public:
    /// Writes a line about the member.
    using Tell = std::function<void(const std::string& member, const std::string& line)>;

    EarlierBalancers(const std::vector<service::Application>& applications, Tell tell);

    /// Each known balancer is named again if it ignores something else than before.
    void set_applications(const std::vector<service::Application>& applications);
    void handle_event(const swim::MemberEvent& event);
    /// Returns a line for each balancer that refuses or ignores something of the applications in
    /// `scope`.
    [[nodiscard]] std::vector<std::string> warnings(std::vector<service::Application> applications,
                                                    const service::DeliveryScope& scope = {}) const;

  private:
    void report_balancer(const std::string& member, std::uint64_t level) const;

    Tell tell_;
    /// What a balancer of each level does not serve or ignores; empty: nothing.
    std::array<std::string, service::balancer_level> shortfalls_;
    std::map<std::string, std::uint64_t> known_;  ///< With their levels.
};

/// How long a node waits for its first checks before it enters the cluster. Without that, a
/// restarted agent would announce healthy applications as unknown. This is the default timeout of a
/// check.
inline constexpr Duration first_checks_longest = service::check_timeout_default;

/// The loop must not run on after the backend is destroyed.
class Backend {
  public:
    struct Callbacks {
        /// Announces announced_conditions(), then calls handle_announced().
        std::function<void()> announce;
        /// Asks a balancer about the latest announcement. A question that cannot be sent is lost.
        std::function<void(const std::string& member, ByteView question)> ask;
    };
    /// `safe`: no balancer sends new requests any more. The sentence gives the reason, or names the
    /// balancers that may still send some.
    using Drained = std::function<void(bool safe, const std::string& sentence)>;
    using Progress = std::function<void(const std::string& sentence)>;
    /// A sentence for the operator.
    using Said = std::function<void(const Result<std::string>& sentence)>;

    /// `files` writes into the state directory.
    Backend(boost::asio::io_context& loop, runtime::FileThread& files, const Config& config,
            Callbacks callbacks);

    /// Sets the address at which others reach us, and the one at which checks look, if that is
    /// another. The first call starts the checks. `known` is called once: when every check has
    /// ended for the first time, or after first_checks_longest.
    void begin(const Endpoint& address, std::function<void()> known,
               const std::optional<Endpoint>& local = std::nullopt);
    /// Applies changed applications, checks and drain times. `known` is called once, as by begin(),
    /// but soon, perhaps before this returns: a new application is announced with its condition.
    void apply(const Config& config, std::function<void()> known = [] {});
    /// Returns true while begin() or apply() has not called `known` yet.
    [[nodiscard]] bool awaits_checks() const { return known_ != nullptr; }
    /// `subject` selects an application, or one entry of service::instance_names().
    [[nodiscard]] service::Conditions conditions(
        const std::optional<std::string>& subject = std::nullopt) const;
    /// The same with the marks of deployments, or of a node that stops.
    [[nodiscard]] service::Conditions announced_conditions() const;
    /// Pending until `application`, or every one, is announced with the result of its fresh check.
    [[nodiscard]] service::Delivery first_check(
        const std::optional<std::string>& application) const;
    /// Takes the metadata that is announced from now on.
    void handle_announced(const Bytes& metadata);

    void handle_event(const swim::MemberEvent& event);
    /// The node leaves the cluster and rejoins under another address.
    void handle_blackout();
    void handle_answer(const service::ServingAnswer& answer);

    /// Announces that `application`, or every one, will stop. It stays out of service until
    /// resume() or a restart. Fails if this backend does not serve it. Like the functions
    /// below, it also takes one entry of service::instance_names().
    [[nodiscard]] Result<void> withdraw(const std::optional<std::string>& application);
    /// Makes a withdraw() outlast a restart of the node, but not a reboot.
    void keep_drain(const std::optional<std::string>& application);
    /// Calls withdraw(), then waits for the balancers. `done` is called once, perhaps before this
    /// returns. `progress` is called before that, whenever something changes.
    void drain(const std::optional<std::string>& application, Drained done, Progress progress);
    /// Call before the drain of a deployment. Balancers then hold each request for up to `hold`
    /// while no backend is healthy, until end_restart().
    void begin_restart(const std::string& application, Duration hold) {
        restarts_.begin(application, hold);
        to_announce_ = true;  // The hold time may be all that has changed.
    }
    /// Like begin_restart() and withdraw(), but leaves the announcement to the next drain().
    void withdraw_for_restart(const std::string& application, Duration hold);
    void end_restart(const std::string& application);
    /// Takes back withdraw(). Each drain() that waits for it ends as not safe. Fails if this
    /// backend does not serve the application, if it drains together with all others, and after
    /// begin_to_stop().
    [[nodiscard]] Result<void> resume(const std::optional<std::string>& application);
    /// Takes `application`, or every one, out of service or back, also across restarts. `reason` is
    /// visible to all members. The change is in force at once; `said` is called once, when it is
    /// saved too. It gets an error if there is no such application, and also if the change could
    /// not be saved; the change is then in force, and the write is retried.
    void set_maintenance(bool on, const std::optional<std::string>& application,
                         const std::string& reason, const Said& said);
    /// Announces `application` with this weight from now on, also across restarts. An empty
    /// `weight` restores the configured one. `said` is as in set_maintenance().
    void set_weight(const std::string& application, std::optional<std::uint8_t> weight,
                    const Said& said);
    [[nodiscard]] const EarlierBalancers& earlier_balancers() const { return earlier_balancers_; }
    /// With the address of its device, or with the loopback address at which its check has found
    /// it. The name of a device that uses TLS is kept in Options::tls_name.
    [[nodiscard]] service::Application located(service::Application application) const;
    /// The names of the applications that other balancers than this one cannot reach.
    [[nodiscard]] std::set<std::string> local_names() const;
    /// The weights of set_weight(), including those of applications that are not served now.
    [[nodiscard]] const Weights& weights() const { return weights_; }
    [[nodiscard]] const std::vector<service::Application>& applications() const {
        return applications_;
    }
    /// Takes what a balancer's visit has shown about the current targets of the application.
    void handle_visit(const std::string& application, bool has_responded);
    /// Returns true if a balancer has reported a response to GET from the application's target.
    [[nodiscard]] bool has_responded(const service::Application& application) const;
    /// Every application, sorted by name.
    [[nodiscard]] std::vector<service::CheckStatus> checkups() const { return health_.checkups(); }
    [[nodiscard]] const service::CheckCounts& check_counts() const { return health_.counts(); }

    /// Fails, with a suggestion, if this backend does not serve the application.
    [[nodiscard]] Result<void> must_serve(const std::optional<std::string>& application) const;
    /// The time limit of drain().
    [[nodiscard]] Duration drain_longest() const { return drain_.timeout; }
    /// Stops the checks. From now on resume() fails. `may_restart`: the node may come back while
    /// its applications keep running, so their drain is announced as reason::node_stopping.
    void begin_to_stop(bool may_restart = false);

  private:
    struct Waiting {
        std::optional<std::string> application;
        Drained done;
        Progress progress;
    };

    void handle_change(const service::ConditionChanged& change);
    void announce_soon();
    void announce();
    void set_subjects();
    [[nodiscard]] std::optional<service::Check> readiness_check(
        const service::Application& application, const service::CheckOutcome& previous) const;
    void handle_devices();
    [[nodiscard]] bool is_any_unknown() const;
    void become_known();
    void run_actions();
    void perform(const service::DrainEnded& end);
    /// Ends each drain() for whose application `ended` returns true.
    void cancel(const std::function<bool(const std::optional<std::string>&)>& ended,
                const std::string& why);
    /// Saves the operator's settings; see OperatorFile::save.
    void keep(const std::string& sentence, const Said& said);
    /// Removes the kept drains for whose application `has_ended` returns true.
    void forget_drains(const std::function<bool(const std::optional<std::string>&)>& has_ended);
    void save_drains();

    boost::asio::io_context& loop_;
    runtime::FileThread& files_;
    Callbacks callbacks_;
    DrainConfig drain_;
    std::vector<service::Application> applications_;
    Checks checks_;
    DeviceNames devices_;
    /// CheckOutcome::loopback of the last successful check, by service::Subject::application.
    std::map<std::string, std::string> loopback_;
    /// See handle_visit(). The keys are those of service::instance_name().
    std::map<std::string, bool> responds_;
    std::vector<std::string> names_;  ///< Of `applications_`, sorted, each once.
    OperatorFile file_;
    Weights weights_;
    Drains drains_;                    ///< Those of keep_drain().
    runtime::RepeatedLines repeated_;  ///< About applications that fail again and again.
    EarlierBalancers earlier_balancers_;
    service::Health health_;
    runtime::HealthDriver driver_;
    service::Restarts restarts_;
    service::Drain draining_;
    runtime::DeadlineTimer drain_timer_;
    std::map<service::DrainId, Waiting> waiting_;
    std::function<void()> known_;
    runtime::DeadlineTimer known_timer_;
    bool begun_ = false;
    bool stopping_ = false;
    /// The conditions before the drain of a node that may be restarting.
    std::optional<service::Conditions> before_restart_;
    bool is_balancer_;
    bool is_forwarded_to_;    ///< By a tunnel, so that balancers reach its loopback address.
    bool expects_balancers_;  ///< On a backend with a seed provider or state-dir, or that met a
                              ///< member.
    bool to_announce_ = false;
    std::size_t changes_ = 0;  ///< Since the last announcement.
};

}  // namespace scrimp::app
