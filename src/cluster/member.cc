#include "cluster/member.h"

#include <unistd.h>

#include <array>
#include <csignal>
#include <cstdio>
#include <optional>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>

#include "base/machine.h"
#include "base/strings.h"
#include "cluster/joiner.h"
#include "cluster/settings.h"
#include "runtime/gossip/gossip_driver.h"
#include "runtime/loop/kernel_random.h"
#include "runtime/loop/timer.h"

namespace scrimp::cluster {
namespace {

namespace asio = boost::asio;

std::string unreadable_text(const swim::PeerUnreadable& unreadable) {
    const std::string from =
        unreadable.from.port == 0 ? unreadable.from.ip_text() : unreadable.from.text();
    switch (unreadable.reason) {
        case wire::Reason::NotEncrypted:
            return "gossip from " + from +
                   " is not encrypted and is ignored: the sender has no gossip key";
        case wire::Reason::LabelMismatch:
            return "gossip from " + from + " has another label, and is ignored";
        default:
            return "gossip from " + from +
                   " cannot be read: the sender uses a different gossip key, label or protocol";
    }
}

/// What hinders the member, as a sentence; nothing if `action` is no such thing.
std::optional<std::string> warning_of(const swim::Action& action) {
    using Warning = std::optional<std::string>;
    return std::visit(
        Overloaded{[](const swim::NameConflict& conflict) -> Warning {
                       const swim::Profile& holder = *conflict.existing.profile;
                       return "two members are called " + printable(holder.name) + ", at " +
                              holder.endpoint.text() + " and " + conflict.claimed_by.text() +
                              ": give one of them another name";
                   },
                   [](const swim::AnnouncementRefused& refused) -> Warning {
                       return printable(refused.name) + " is refused as a member: it " +
                              printable(refused.reason);
                   },
                   [](const swim::PacketsBlocked& blocked) -> Warning {
                       const swim::Profile& profile = *blocked.member.profile;
                       return printable(profile.name) +
                              " answers by TCP and never by UDP: open UDP to " +
                              profile.endpoint.text() + " and back";
                   },
                   [](const swim::PeerUnreadable& unreadable) -> Warning {
                       return unreadable_text(unreadable);
                   },
                   [](const auto&) -> Warning { return std::nullopt; }},
        action);
}

Result<std::string> name_for(const Options& options) {
    std::string name = options.name;
    if (name.empty()) {
        std::array<char, 256> host{};
        if (gethostname(host.data(), host.size() - 1) == 0) name = host.data();
        if (name.empty()) return fail("this machine has no host name: give the member a name");
    }
    if (name.size() > swim::name_bytes_max) {
        return fail("the name has " + std::to_string(name.size()) + " bytes, at most " +
                    std::to_string(swim::name_bytes_max) + " are allowed");
    }
    return name;
}

Result<Endpoint> bind_address(const Options& options) {
    Result<Endpoint> address = parse_ip(options.bind, options.port);
    if (!address) return fail("bind: " + address.error().message);
    return address;
}

/// `bound`: where the member listens, with the real port.
Result<Endpoint> advertised_address(asio::io_context& loop, const Options& options,
                                    const Endpoint& bound, std::span<const Seed> seeds) {
    Result<Endpoint> address = bound;
    if (!options.advertise.empty()) {
        address = parse_ip(options.advertise);
        if (!address) return fail("advertise: " + address.error().message);
        if (address->is_unspecified())
            return fail("advertise: other members cannot connect to " + options.advertise);
    } else if (bound.is_unspecified()) {
        address = find_own_address(loop, seeds);
    }
    if (address) address->port = options.advertise_port != 0 ? options.advertise_port : bound.port;
    return address;
}

MemberInfo info_of(const swim::Member& member) {
    const swim::Profile& profile = *member.profile;
    return {.name = profile.name,
            .address = profile.endpoint.text(),
            .metadata = std::string(text_of(profile.metadata)),
            .suspected = member.state == swim::State::Suspect};
}

std::optional<Event::Kind> event_kind(swim::Change change) {
    switch (change) {
        case swim::Change::Joined:
            return Event::Kind::Joined;
        case swim::Change::Updated:
            return Event::Kind::Updated;
        case swim::Change::Left:
            return Event::Kind::Left;
        case swim::Change::Failed:
            return Event::Kind::Failed;
        case swim::Change::Suspected:
        case swim::Change::Recovered:
            break;
    }
    return std::nullopt;
}

std::string_view word_for(Event::Kind kind) {
    switch (kind) {
        case Event::Kind::Joined:
            return "joined";
        case Event::Kind::Updated:
            return "updated";
        case Event::Kind::Left:
            return "left";
        case Event::Kind::Failed:
            break;
    }
    return "failed";
}

void print_warning(const std::string& sentence) {
    std::fprintf(stderr, "cluster: %s\n", sentence.c_str());
}

}  // namespace

std::string Event::text() const {
    return std::string(word_for(kind)) + " " + printable(member.name) + " " + member.address;
}

class Member::Impl {
  public:
    /// `own`: the loop if it is the member's, else nothing.
    Impl(std::unique_ptr<asio::io_context> own, asio::io_context& loop)
        : own_(std::move(own)), loop_(loop) {}

    [[nodiscard]] Result<void> open(const Options& options);
    void run();
    [[nodiscard]] Result<void> join(const std::vector<std::string>& texts);
    void leave(std::function<void()> done);

    [[nodiscard]] asio::io_context& loop() { return loop_; }
    [[nodiscard]] swim::Node& node() { return *node_; }
    [[nodiscard]] runtime::GossipDriver& gossip() { return *gossip_; }

    std::function<void(const Event&)> on_event = [](const Event&) {};
    std::function<void(std::string_view)> on_message = [](std::string_view) {};
    std::function<void(const std::string&)> on_warning = print_warning;
    /// Of what other threads ask for.
    runtime::Lifetime lifetime;

  private:
    void wait_for_signal();
    void hear(Instant now, const swim::Action& action);
    void hear_event(Instant now, const swim::MemberEvent& event);
    void finish_leaving();
    void take_found(std::vector<Endpoint> found, const std::string& error);
    /// Carries out what the joiner asks until it asks nothing more, then arms the timer.
    void run_joiner_actions();
    void perform(const JoinerAction& action);

    std::unique_ptr<asio::io_context> own_;
    asio::io_context& loop_;
    std::unique_ptr<swim::Node> node_;
    std::unique_ptr<runtime::GossipDriver> gossip_;
    std::uint16_t seed_port_ = default_port;
    std::vector<Seed> seeds_;
    SeedLookup lookup_{loop_, [this](std::vector<Endpoint> found, const std::string& error) {
                           take_found(std::move(found), error);
                       }};
    Joiner joiner_;
    runtime::DeadlineTimer joiner_timer_{loop_, [this](Instant now) {
                                             joiner_.handle_deadline(now);
                                             run_joiner_actions();
                                         }};
    std::vector<std::function<void()>> when_left_;
    std::optional<asio::signal_set> signals_;  ///< While run() runs.
    bool hurried_ = false;                     ///< A signal came while the member was leaving.
    bool leaving_ = false;
    bool left_ = false;
};

Result<void> Member::Impl::open(const Options& options) {
    if (options.port != 0) seed_port_ = options.port;
    const auto refuse = [](Error& error) { return tl::unexpected(std::move(error)); };
    Result<std::vector<Seed>> seeds = parse_seeds(options.seeds, seed_port_);
    if (!seeds) return refuse(seeds.error());
    Result<swim::Config> config = parse_config(options);
    if (!config) return refuse(config.error());
    Result<std::string> name = name_for(options);
    if (!name) return refuse(name.error());
    if (options.metadata.size() > swim::metadata_bytes_max) {
        return fail("metadata of " + std::to_string(options.metadata.size()) + " bytes exceeds " +
                    std::to_string(swim::metadata_bytes_max));
    }
    Result<Endpoint> bind = bind_address(options);
    if (!bind) return refuse(bind.error());
    auto gossip = runtime::GossipDriver::open(loop_, *bind);
    if (!gossip) return refuse(gossip.error());
    gossip_ = std::move(*gossip);
    Result<Endpoint> advertised = advertised_address(loop_, options, gossip_->bound(), *seeds);
    if (!advertised) return refuse(advertised.error());

    node_ = std::make_unique<swim::Node>(runtime::now(), std::move(*config),
                                         swim::Identity{.name = std::move(*name),
                                                        .advertised = *advertised,
                                                        .metadata = to_bytes(options.metadata)},
                                         runtime::kernel_nonces(), runtime::kernel_seed());
    gossip_->start(*node_, [this](Instant now, const swim::Action& action) { hear(now, action); });
    seeds_ = std::move(*seeds);
    // From the loop: what is told of it needs the callbacks, which are not set yet.
    asio::post(loop_, lifetime.guard([this] {
        if (seeds_.empty() || leaving_) return;
        joiner_.handle_seeds(runtime::now());
        run_joiner_actions();
    }));
    return {};
}

void Member::Impl::run() {
    hurried_ = false;
    signals_.emplace(loop_, SIGINT, SIGTERM);
    wait_for_signal();
    if (loop_.stopped()) loop_.restart();
    while (!left_ && !hurried_ && loop_.run_one() > 0) {
    }
    signals_.reset();
}

void Member::Impl::wait_for_signal() {
    signals_->async_wait(lifetime.guard([this](const boost::system::error_code& error, int) {
        if (error || !signals_) return;
        hurried_ = leaving_;
        leave({});
        wait_for_signal();
    }));
}

Result<void> Member::Impl::join(const std::vector<std::string>& texts) {
    if (leaving_) return fail("this member is leaving");
    Result<std::vector<Seed>> more = parse_seeds(texts, seed_port_);
    if (!more) return tl::unexpected(std::move(more.error()));
    if (more->empty()) return {};
    seeds_.insert(seeds_.end(), more->begin(), more->end());
    joiner_.handle_seeds(runtime::now());
    run_joiner_actions();
    return {};
}

void Member::Impl::leave(std::function<void()> done) {
    if (done) when_left_.push_back(std::move(done));
    if (left_) {
        asio::post(loop_, lifetime.guard([this] { finish_leaving(); }));
    } else if (!std::exchange(leaving_, true)) {
        joiner_timer_.arm(never);
        gossip_->leave();
    }
}

void Member::Impl::finish_leaving() {
    left_ = true;
    for (const auto& done : std::exchange(when_left_, {})) done();
}

void Member::Impl::hear(Instant now, const swim::Action& action) {
    if (const auto* const event = std::get_if<swim::MemberEvent>(&action)) {
        hear_event(now, *event);
    } else if (const auto* const message = std::get_if<swim::UserMessage>(&action)) {
        on_message(text_of(message->payload));
    } else if (const auto* const join = std::get_if<swim::JoinFinished>(&action)) {
        joiner_.handle_joined(now, join->reached > 0, join->last_error);
        run_joiner_actions();
    } else if (std::holds_alternative<swim::LeaveFinished>(action)) {
        finish_leaving();
    } else if (const auto sentence = warning_of(action)) {
        on_warning(*sentence);
    }
}

void Member::Impl::hear_event(Instant now, const swim::MemberEvent& event) {
    if (event.member.profile->name == node_->self().profile->name) return;
    joiner_.handle_company(now, node_->alive_count() <= 1);
    run_joiner_actions();
    if (const auto kind = event_kind(event.change)) on_event({*kind, info_of(event.member)});
}

void Member::Impl::take_found(std::vector<Endpoint> found, const std::string& error) {
    std::erase(found, node_->self().profile->endpoint);
    joiner_.handle_found(runtime::now(), std::move(found), error);
    run_joiner_actions();
}

void Member::Impl::run_joiner_actions() {
    if (leaving_) return;
    while (const auto action = joiner_.poll_action()) perform(*action);
    if (!leaving_) joiner_timer_.arm(joiner_.next_deadline());
}

void Member::Impl::perform(const JoinerAction& action) {
    std::visit(Overloaded{[this](const FindSeeds&) { lookup_.start(seeds_); },
                          [this](const JoinSeeds& join) {
                              if (const auto begun = gossip_->join(join.seeds); !begun) {
                                  joiner_.handle_joined(runtime::now(), false,
                                                        begun.error().message);
                              }
                          },
                          [this](const MeetSeeds& meet) { gossip_->reconnect(meet.seeds); },
                          [this](const JoinWarning& warning) { on_warning(warning.sentence); }},
               action);
}

Member::Member(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
Member::Member(Member&& other) noexcept = default;
Member& Member::operator=(Member&& other) noexcept = default;
Member::~Member() = default;

Result<Member> Member::open(const Options& options) {
    auto own = std::make_unique<asio::io_context>();
    asio::io_context& loop = *own;
    auto impl = std::make_unique<Impl>(std::move(own), loop);
    return impl->open(options).map([&] { return Member(std::move(impl)); });
}

Result<Member> Member::open(asio::io_context& loop, const Options& options) {
    auto impl = std::make_unique<Impl>(nullptr, loop);
    return impl->open(options).map([&] { return Member(std::move(impl)); });
}

void Member::on_event(std::function<void(const Event&)> heard) {
    impl_->on_event = std::move(heard);
}

void Member::on_message(std::function<void(std::string_view)> heard) {
    impl_->on_message = std::move(heard);
}

void Member::on_warning(std::function<void(const std::string&)> heard) {
    impl_->on_warning = std::move(heard);
}

void Member::run() {
    impl_->run();
}

void Member::stop() {
    post([impl = impl_.get()] { impl->leave({}); });
}

void Member::post(std::function<void()> work) {
    asio::post(impl_->loop(), impl_->lifetime.guard(std::move(work)));
}

asio::io_context& Member::loop() {
    return impl_->loop();
}

Result<void> Member::join(const std::vector<std::string>& seeds) {
    return impl_->join(seeds);
}

void Member::leave(std::function<void()> done) {
    impl_->leave(std::move(done));
}

std::vector<MemberInfo> Member::members() const {
    std::vector<MemberInfo> living;
    for (const swim::Member& member : impl_->node().members()) {
        if (!swim::is_gone(member.state)) living.push_back(info_of(member));
    }
    return living;
}

MemberInfo Member::self() const {
    return info_of(impl_->node().self());
}

Result<void> Member::set_metadata(std::string_view metadata) {
    return impl_->gossip().set_metadata(view_of(metadata));
}

Result<void> Member::set_keys(const std::vector<std::string>& keys) {
    Result<wire::Keyring> parsed = parse_keys(keys);
    if (!parsed) return tl::unexpected(std::move(parsed.error()));
    wire::Envelope envelope = impl_->node().envelope();
    envelope.keys = std::move(*parsed);
    impl_->gossip().set_envelope(std::move(envelope));
    return {};
}

Result<void> Member::send(std::string_view name, std::string_view payload) {
    return impl_->gossip().send_reliable(name, view_of(payload));
}

Result<void> Member::send_best_effort(std::string_view name, std::string_view payload) {
    return impl_->gossip().send_best_effort(name, view_of(payload));
}

Result<void> Member::broadcast(std::string_view payload) {
    return impl_->gossip().broadcast(view_of(payload));
}

}  // namespace scrimp::cluster
