#include "app/setup/setup.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "admin/doctor/checks.h"
#include "admin/views/answers.h"
#include "app/config/layout.h"
#include "app/config/sections.h"
#include "app/engines/common/listening_ports.h"
#include "app/engines/engines.h"
#include "app/setup/address.h"
#include "app/setup/invitation.h"
#include "app/setup/public_dns.h"
#include "app/setup/seed_url.h"
#include "app/setup/tunnel_plan.h"
#include "runtime/host/command.h"
#include "runtime/host/scoped_user.h"
#include "runtime/loop/kernel_random.h"
#include "text/canonical.h"
#include "text/json_fields.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::app {
namespace {

/// packaging/scrimp.json, with which a node runs alone until it is set up.
constexpr std::string_view original_main_file = R"({
  "lb": true,
  "bind-address": "127.0.0.1",
  "provider": "dummy",
  "gossip-config": { "keyring-file": "/etc/scrimplb/keyring.json" }
}
)";

constexpr std::size_t new_key_bytes = 32;
/// In a full tunnel one key of 64 has the address of another.
constexpr int tunnel_keys_tried_max = 5;
constexpr const char* rejoin_steps =
    "then each other machine needs a new invitation: scrimplb invite | ssh MACHINE scrimplb setup "
    "backend";

bool dpkg_has(const std::string& package) {
    return runtime::ask_program({"dpkg-query", "--show", "--showformat=${db:Status-Status}",
                                 package}) == "installed";
}

bool is_installed(const Engine& engine) {
    const std::string package = packaged::package_for(engine.traits().name);
    // A query makes rpm write to its database, so it is not asked where dpkg has installed us.
    return dpkg_has(package) ||
           (!dpkg_has("scrimplb") && runtime::ask_program({"rpm", "--query", package}));
}

/// The packages of the proxies exclude each other.
Result<const Engine*> installed_engine(const std::string& wish) {
    for (const Engine* const engine : engines()) {
        if ((wish.empty() || engine->traits().name == wish) && is_installed(*engine)) return engine;
    }
    const std::string package = packaged::package_for(wish.empty() ? proxy::usual_proxy : wish);
    return fail("a balancer needs a proxy, and the package " + package +
                " is not installed: run `" +
                (runtime::find_program("dnf").empty() ? "apt" : "dnf") + " install " + package +
                "`, then this command again");
}

void set_providers(Json& file, const Json& providers) {
    for (const char* const key : {"provider", "provider-config", "providers"}) file.erase(key);
    file.update(providers.size() == 1 ? providers[0] : Json{{"providers", providers}});
}

/// Builds the plan step by step. `wanted_` is the main file as it is to be.
class SetupPlanner {
  public:
    SetupPlanner(const SetupWishes& wishes, ManagedFile file)
        : wishes_(wishes), command_(wishes.command), plan_{.file = std::move(file)} {}

    Result<SetupPlan> plan() && {
        using Step = Result<void> (SetupPlanner::*)();
        for (const Step step :
             {&SetupPlanner::start_from_file, &SetupPlanner::choose_proxy,
              &SetupPlanner::choose_https, &SetupPlanner::choose_public_dns,
              &SetupPlanner::choose_cluster, &SetupPlanner::choose_seeds,
              &SetupPlanner::choose_tunnel, &SetupPlanner::choose_address, &SetupPlanner::make_text,
              &SetupPlanner::check_move, &SetupPlanner::check_nat, &SetupPlanner::check_guards,
              &SetupPlanner::check_ports, &SetupPlanner::plan_proxy,
              &SetupPlanner::offer_containers, &SetupPlanner::join_tunnel}) {
            if (const Result<void> done = (this->*step)(); !done)
                return tl::unexpected(done.error());
        }
        return std::move(plan_);
    }

  private:
    /// A second run changes only what its flags say.
    Result<void> start_from_file() {
        const Json& content = plan_.file.content();
        const bool was_balancer = canonical::flag(value_at(content, "lb")).value_or(false) == true;
        if (content.is_object() && was_balancer != wishes_.is_balancer && !command_.force) {
            return fail(std::string("this machine is set up as a ") +
                        (was_balancer ? "balancer, which can serve applications too" : "backend") +
                        ": run this on another machine, or change its role with --force");
        }
        is_repeated_ = content.contains("layout") && was_balancer == wishes_.is_balancer;
        wanted_ = is_repeated_ ? content : Json{{"layout", packaged::layout}};
        if (wishes_.is_balancer && !is_repeated_) wanted_["lb"] = true;
        return {};
    }

    Result<void> choose_proxy() {
        if (!wishes_.is_balancer) return {};
        return installed_engine(wishes_.proxy).map([this](const Engine* engine) {
            const std::string name(engine->traits().name);
            const std::string had =
                string_at(value_at(wanted_, "load-balancer-config"), "generator");
            if (name != (had.empty() ? proxy::usual_proxy : lower(had))) {
                wanted_.merge_patch({{"load-balancer-config", {{"generator", name}}}});
            }
            // It stays off where a person has removed it, and follows a change of the proxy.
            const std::string log =
                string_at(value_at(wanted_, "load-balancer-config"), "access-log");
            const auto has_it = [&log](const Engine* each) {
                return each->traits().request_log == log;
            };
            if (!is_repeated_ || std::ranges::any_of(engines(), has_it)) {
                wanted_.merge_patch(
                    {{"load-balancer-config", {{"access-log", engine->traits().request_log}}}});
            }
            command_.report("proxy", name);
        });
    }

    /// It stays off where a person has removed it.
    Result<void> choose_https() {
        if (!wishes_.is_balancer || (is_repeated_ && wishes_.email.empty())) return {};
        const Json settings =
            wishes_.email.empty() ? Json::object() : Json{{"email", wishes_.email}};
        wanted_.merge_patch({{"load-balancer-config", {{"automatic-https", settings}}}});
        return {};
    }

    /// --dns-token-file alone replaces the secret.
    Result<void> choose_public_dns() {
        plan_.proves_dns = !wishes_.public_dns.empty() || !wishes_.dns_token_file.empty();
        if (!plan_.proves_dns) return {};
        const Json had = value_at(value_at(wanted_, "load-balancer-config"), "public-dns");
        auto dns = wishes_.public_dns.empty() ? had : public_dns_of_url(wishes_.public_dns);
        if (!dns) return tl::unexpected(dns.error());
        if (!dns->is_object()) return fail("--dns-token-file needs --public-dns");
        // One provider's secret is never sent to another.
        const bool has_token = dns_provider_name(had) == dns_provider_name(*dns) &&
                               runtime::may_access(dns_token_path, F_OK);
        return take_dns_token(*dns, wishes_.dns_token_file, has_token || command_.print_only)
            .map([&](const std::string& token) {
                plan_.dns_token = token;
                wanted_.merge_patch({{"load-balancer-config", {{"public-dns", nullptr}}}});
                wanted_["load-balancer-config"]["public-dns"] = *dns;
            });
    }

    /// Decides the keys, by an invitation if there is one.
    Result<void> choose_cluster() {
        const bool needs_one = wishes_.joins || (!wishes_.is_balancer && wishes_.seeds.empty());
        const auto invitation = read_invitation(
            wishes_.invitation, !needs_one                        ? WithoutInvitation::GoesOn
                                : is_repeated_ && has_providers() ? WithoutInvitation::ReadsPipe
                                                                  : WithoutInvitation::Asks);
        if (!invitation) return tl::unexpected(invitation.error());
        plan_.joins = !wishes_.is_balancer || needs_one || invitation->has_value();
        const Result<wire::Keyring> own = read_keyring(packaged::keyring_file);
        if (!*invitation) return own ? Result<void>() : make_key(own.error());
        const service::Invitation& given = **invitation;
        const bool has_key =
            own && service::invitation_secret(*own, given.id, given.expires) == given.secret;
        if (has_key && is_repeated_ && !command_.force) {
            return follow_balancers(given);
        }
        return redeem_invitation(given).and_then([&](Grant grant) { return take(grant, own); });
    }

    /// An invitation of this machine's own cluster replaces the fixed addresses of its balancers.
    Result<void> follow_balancers(const service::Invitation& invitation) {
        const std::span<const Json> listed = list_at(wanted_, "providers");
        std::vector<Json> seeds(listed.begin(), listed.end());
        if (wanted_.contains("provider")) {
            seeds.push_back({{"provider", wanted_["provider"]},
                             {"provider-config", value_at(wanted_, "provider-config")}});
        }
        const auto is_seed = [&](const Endpoint& each) {
            return std::ranges::count(seeds, manual_provider(each)) > 0;
        };
        // A script may bring its old invitation at each run.
        if (std::ranges::all_of(invitation.balancers, is_seed) ||
            invitation.expires <= runtime::unix_seconds()) {
            command_.report("invitation", "not needed: this machine has its cluster's key");
            return {};
        }
        return redeem_invitation(invitation).map([&](const Grant& grant) {
            std::erase_if(seeds, [](const Json& each) {
                return lower(string_at(each, "provider")) == "manual";
            });
            for (const Json& each : list_at(grant.settings, "providers")) {
                if (string_at(each, "provider") == "manual") seeds.push_back(each);
            }
            set_providers(wanted_, seeds);
            tunnel_.note_grant(grant);
            command_.report("invitation", "accepted by " + grant.balancer +
                                              ", whose address this machine uses from now on");
        });
    }

    Result<void> make_key(const Error& unreadable) {
        if (command_.print_only) return {};
        if (runtime::may_access(packaged::keyring_file, F_OK)) return tl::unexpected(unreadable);
        if (!wishes_.is_balancer) {
            return fail(std::string("there is no ") + packaged::keyring_file +
                        ": put the cluster's keyring there, or give an invitation");
        }
        Bytes key(new_key_bytes);
        runtime::fill_from_kernel(key);
        return plan_.keys.emplace().add(key);
    }

    Result<void> take(Grant& grant, const Result<wire::Keyring>& own) {
        const bool changes_keys = !grant.keys.empty() && own != grant.keys;
        if (changes_keys && plan_.file.exists() && !command_.force) {
            return fail("this machine is set up already, with another gossip key than " +
                        grant.balancer + ": --force moves it into that cluster");
        }
        if (changes_keys) plan_.keys = grant.keys;
        if (grant.keys.empty()) grant.settings["gossip-config"]["keyring-file"] = "";
        set_providers(wanted_, grant.settings["providers"]);
        grant.settings.erase("providers");
        for (const char* const key : shared_gossip_keys) wanted_.erase(key);
        wanted_.update(grant.settings);
        command_.report("invitation",
                        "accepted by " + grant.balancer +
                            (grant.keys.empty() ? ", which does not encrypt gossip" : ""));
        if (changes_keys) tunnel_.leave();
        tunnel_.note_grant(grant);
        grant_ = grant;
        return {};
    }

    Result<void> choose_tunnel() { return tunnel_.choose(is_repeated_); }

    /// The only step that tells another machine of this one, so it is the last.
    Result<void> join_tunnel() {
        if (!plan_.config.tunnel || command_.print_only) return {};
        for (int attempt = 0; attempt < tunnel_keys_tried_max; ++attempt) {
            const Result<bool> joined = tunnel_.join();
            if (!joined) return tl::unexpected(joined.error());
            if (*joined) return {};
            if (Result<void> made = make_text(); !made) return made;
        }
        return fail("the tunnel has " + std::to_string(service::tunnel_peers_max) +
                    " machines, which is the most: remove one by `scrimplb revoke` on a balancer");
    }

    Result<void> choose_seeds() {
        if (wishes_.seeds.empty()) return {};
        Json providers = Json::array();
        for (const std::string& url : wishes_.seeds) {
            const Result<Json> entry = provider_of_url(url, wishes_.is_balancer);
            if (!entry) return tl::unexpected(entry.error());
            providers.push_back(*entry);
            is_published_ = is_published_ || (*entry)["provider"] != "manual";
        }
        set_providers(wanted_, providers);
        return {};
    }

    /// A backend finds its address by the route to its balancer.
    Result<void> choose_address() {
        if (tunnel_.announces_address() && wishes_.address.empty()) {
            if (wishes_.is_balancer) address_ = tunnel_.address();
            return {};
        }
        const bool has_one =
            std::ranges::any_of(address_keys, [&](auto key) { return wanted_.contains(key); });
        const bool is_alone = string_at(wanted_, "bind-address") == "127.0.0.1";
        const bool needs_one = wishes_.is_balancer &&
                               (!has_one || (is_alone && (has_providers() || tunnel_.address())));
        const std::string lost = wishes_.address.empty() ? lost_address() : "";
        if (!lost.empty() && !wishes_.is_balancer) {
            return fail(lost +
                        " is no address of this machine: start its interface, or name another with "
                        "--address");
        }
        if (wishes_.address.empty() && !needs_one && lost.empty()) return {};
        const auto choice = providers::enumerate_network().and_then([this](const auto& all) {
            return choose_gossip_address(wishes_.address, all, tunnel_.address());
        });
        if (!choice) return tl::unexpected(choice.error());
        if (choice->address.is_loopback() && wishes_.address.empty() &&
            (has_providers() || !lost.empty())) {
            return fail("the other machines cannot reach " + choice->remark);
        }
        for (const char* const key : address_keys) wanted_.erase(key);
        if (choice->interface.empty()) {
            wanted_["advertise-address"] = choice->address.ip_text();
        } else if (is_published_ && !parse_ip(wishes_.address) &&
                   choice->address != tunnel_.address()) {  // The address may change.
            wanted_["resolver"] = "interface";
            wanted_["resolver-config"] = {{"interface", choice->interface}};
        } else {
            wanted_["bind-address"] = choice->address.ip_text();
        }
        command_.report("address", choice->remark);
        if (!lost.empty()) {
            command_.report("moved",
                            "from " + lost + ", which this machine does not have; " + rejoin_steps);
        }
        address_ = choice->address;
        return {};
    }

    /// The file's bind-address if this machine does not have it, as after a restore; else empty.
    [[nodiscard]] std::string lost_address() const {
        const auto bound = parse_ip(trimmed(string_at(wanted_, "bind-address")));
        const bool is_lost =
            bound && !bound->is_unspecified() && !bound->is_loopback() && !is_own_address(*bound);
        return is_lost ? bound->ip_text() : "";
    }

    /// An address in the file may be one that a router forwards.
    Result<void> check_nat() {
        if (!plan_.config.tunnel && !grant_.balancer.empty() && !is_private(grant_.answered_at)) {
            command_.report("note",
                            "requests between public addresses are not encrypted: run `scrimplb "
                            "setup balancer --tunnel` on " +
                                grant_.balancer + ", then this command with --tunnel");
        }
        const auto seen = parse_ip(grant_.seen_at);
        const bool has_address = !wishes_.address.empty() || plan_.config.tunnel ||
                                 plan_.config.advertise || !plan_.config.resolver.empty();
        if (!seen || seen->is_loopback() || has_address || is_own_address(*seen)) return {};
        return fail(
            "this machine is behind NAT, since " + grant_.balancer + " sees it at " +
            grant_.seen_at +
            ", so no request would reach it: run `scrimplb setup balancer --tunnel` there, and "
            "this with a new invitation. If the balancer does reach an address of "
            "it, name that with --address");
    }

    /// Nothing here can tell whether the other machines reach the new address.
    Result<void> check_move() {
        if (!address_ || !wishes_.is_balancer || command_.print_only) return {};
        const auto known = NodeClient(admin_socket_of(plan_.config))
                               .view<admin::MembersAnswer>("/v1/members")
                               .value_or(admin::MembersAnswer{});
        Endpoint before = *address_;
        std::vector<std::string> others;
        for (const admin::MemberRow& member : known.members) {
            if (member.self) before = parse_endpoint(member.address).value_or(before);
            if (!member.self && member.state != swim::State::Left) others.push_back(member.name);
        }
        if (others.empty() || before.ip == address_->ip) return {};
        if (command_.force) {
            command_.report("moved", "from " + before.ip_text() + "; " + rejoin_steps);
            return {};
        }
        return fail("this balancer is known at " + before.ip_text() + " to " +
                    shortened_list(others) + ", whose sites would be down after a move to " +
                    address_->ip_text() + ": nothing was changed. To move it, add --force; " +
                    rejoin_steps);
    }

    Result<void> make_text() {
        // The keyring and the folder of applications may not be there yet.
        Environment environment = environment_of_this_host();
        environment.read_directory = [](const std::string&) { return std::vector<TextFile>(); };
        environment.read_keyring = [](const std::string&) { return wire::Keyring(); };
        const std::string& path = plan_.file.path();
        auto config = parse_config(json_text(wanted_), path, environment);
        if (!config) return tl::unexpected(config.error());
        plan_.config = *std::move(config);
        plan_.text = canonical_config(json_text(wanted_), path, environment).value_or("");
        plan_.changes_file =
            canonical_config(json_text(plan_.file.content()), path, environment) != plan_.text;
        return plan_.changes_file ? plan_.file.may_replace(plan_.text, command_) : Result<void>();
    }

    /// A second balancer without the first one's rules would serve what that keeps closed.
    Result<void> check_guards() {
        std::vector<std::string> missing = grant_.guards;
        for (const std::string& key : guards_of(plan_.config)) std::erase(missing, key);
        if (!wishes_.is_balancer || missing.empty() || command_.print_only) return {};
        return fail(
            grant_.balancer + " restricts access by " + shortened_list(missing) +
            " in its load-balancer-config, which an invitation does not carry: write what " +
            "--print shows into " + plan_.file.path() +
            ", copy these keys into it, and run this command with --force");
    }

    Result<void> check_ports() {
        const Config& config = plan_.config;
        const std::vector<admin::Listener> listeners = find_listeners();
        const std::uint16_t gossip = config.bind.port;
        const proxy::RenderOptions& web = config.load_balancer_config.render;
        for (const admin::Listener& each : listeners) {
            const std::uint16_t port = each.address.port;
            const bool is_web = config.load_balancer && !each.udp &&
                                (port == web.http_port || port == web.https_port);
            const std::string owner = is_web ? config.load_balancer_config.generator : "scrimplb";
            if (!is_web && !admin::collide(each.address, config.bind)) continue;
            if (each.process == 0 || each.program == owner) continue;
            return fail("port " + std::to_string(is_web ? port : gossip) + " is used by " +
                        each.program + " (process " + std::to_string(each.process) + "), and " +
                        owner + " needs it: stop that program or give it another port");
        }
        return {};
    }

    Result<void> plan_proxy() {
        if (!wishes_.is_balancer) return {};
        const Engine& engine = *engine_of(plan_.config);
        plan_.stream_packages = engine.missing_stream_packages(plan_.config);
        return engine.plan_setup(plan_.config).map([this](auto changes) {
            plan_.proxy_changes = std::move(changes);
        });
    }

    Result<void> offer_containers() {
        const auto has = [](const char* path) { return runtime::may_access(path, F_OK); };
        const bool has_docker = has("/run/docker.sock");
        const bool has_podman = !has_docker && has("/usr/bin/podman");
        std::optional<bool> serves = wishes_.serves_containers;
        if (!serves && (has_docker || has_podman) && !is_repeated_ && !command_.print_only &&
            !wishes_.runs) {
            const std::string engine = has_docker ? "Docker" : "Podman";
            const auto answer =
                ask_person("Serve the containers of " + engine + " by their labels? [y/N] ");
            if (answer) serves = lower(trimmed(*answer)).starts_with('y');
            if (serves != true) {
                command_.report("containers",
                                "of " + engine + " are not served; --containers turns that on");
            }
        }
        if (serves != true) return {};
        if (has_podman) plan_.container_units.emplace_back("podman.socket");
        plan_.container_units.emplace_back("scrimplb-containers");
        return {};
    }

    [[nodiscard]] bool has_providers() const {
        return wanted_.contains("provider") || wanted_.contains("providers");
    }

    const SetupWishes& wishes_;
    const CommandOptions& command_;
    SetupPlan plan_;
    Json wanted_;
    Grant grant_;
    std::optional<Endpoint> address_;  ///< If this run has chosen one.
    TunnelPlanner tunnel_{wishes_, wanted_, plan_};
    bool is_repeated_ = false;
    bool is_published_ = false;  ///< Whether --seeds names more than fixed addresses.
};

}  // namespace

Result<SetupPlan> plan_setup(const SetupWishes& wishes) {
    if (geteuid() != 0 && !wishes.command.print_only && !wishes.runs) {
        return fail("setup changes this machine's services: run it as root, or with sudo");
    }
    if (!runtime::user_named(packaged::user)) {
        return fail(
            "setup needs the package scrimplb, which is not installed: install it, or write the "
            "configuration as install.md describes under \"Without packages\"");
    }
    return ManagedFile::read(packaged::main_file, original_main_file).and_then([&](auto file) {
        return SetupPlanner(wishes, std::move(file)).plan();
    });
}

}  // namespace scrimp::app
