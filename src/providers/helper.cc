#include "providers/helper.h"

#include <utility>

#include <boost/asio/post.hpp>

#include "base/strings.h"
#include "providers/providers.h"
#include "runtime/loop/timer.h"
#include "seed/setting_rows.h"

namespace scrimp::providers {
namespace {

using runtime::CommandEnd;

/// The last line that is not blank: where a script says what it died of, after whatever it told on
/// its way there.
std::string_view last_line(std::string_view text) {
    text = trimmed(text);
    return trimmed(text.substr(text.find_last_of('\n') + 1));  // npos + 1 is 0: the only line
}

class HelperStore final : public SeedStore {
  public:
    HelperStore(HelperSpec spec, boost::asio::io_context& loop)
        : helper_(std::move(spec), loop), loop_(loop) {}

    void fetch(Fetched done) override { list(without_ages(std::move(done))); }
    void list(Listed done) override {
        helper_.ask(seed::HelperAction::Fetch, std::nullopt,
                    [done = std::move(done)](Result<seed::HelperAnswer> answer) {
                        done(std::move(answer).map([](seed::HelperAnswer&& fetched) {
                            return SeedListing{std::move(fetched.seeds), std::move(fetched.ages)};
                        }));
                    });
    }
    void publish(const Endpoint& self, Published done) override {
        if (!helper_.publishes()) {
            boost::asio::post(loop_, lifetime_.guard([done = std::move(done)] { done({}); }));
            return;
        }
        helper_.ask(seed::HelperAction::Publish, self,
                    [done = std::move(done)](const Result<seed::HelperAnswer>& answer) {
                        done(answer.map([](const seed::HelperAnswer&) {}));
                    });
    }
    [[nodiscard]] bool publishes() const override { return helper_.publishes(); }

  private:
    Helper helper_;
    boost::asio::io_context& loop_;
    runtime::Lifetime lifetime_;
};

class HelperSource final : public AddressSource {
  public:
    HelperSource(HelperSpec spec, boost::asio::io_context& loop) : helper_(std::move(spec), loop) {}

    void resolve(Resolved done) override {
        helper_.ask(seed::HelperAction::Resolve, std::nullopt,
                    [done = std::move(done)](const Result<seed::HelperAnswer>& answer) {
                        done(answer.map(
                            [](const seed::HelperAnswer& resolved) { return *resolved.address; }));
                    });
    }

  private:
    Helper helper_;
};

}  // namespace

Helper::Helper(HelperSpec spec, boost::asio::io_context& loop)
    : spec_(std::move(spec)), loop_(loop) {}

void Helper::ask(seed::HelperAction action, const std::optional<Endpoint>& self, Answered done) {
    Run& current = runs_.at(static_cast<std::size_t>(action));
    const seed::HelperRequest request{.action = action,
                                      .name = spec_.name,
                                      .config = spec_.config,
                                      .state = current.state,
                                      .self = self};
    const auto ended = [this, action, &current,
                        done = std::move(done)](const Result<CommandEnd>& end) {
        Result<seed::HelperAnswer> answer = judge(action, end);
        if (answer) current.state = answer->state;
        current.run.reset();
        // Last, since whoever is answered may destroy us.
        done(std::move(answer));
    };
    current.run = std::make_unique<runtime::Command>(
        loop_,
        runtime::CommandSpec{.argv = spec_.argv,
                             .timeout = spec_.timeout,
                             .input = seed::render_request(request),
                             .errors_apart = true,
                             .output_bytes_max = seed::helper_answer_bytes_max,
                             .flood_is_fatal = true},
        ended);
}

Result<seed::HelperAnswer> Helper::judge(seed::HelperAction action,
                                         const Result<CommandEnd>& end) const {
    if (!end) return tl::unexpected(end.error());
    const std::string who = "'" + spec_.argv.front() + "' ";
    const bool exited = end->fate == CommandEnd::Fate::Exited;
    const bool said_something = !last_line(end->output).empty();
    if (exited && (said_something || end->succeeded())) {
        auto answer = seed::parse_answer(action, end->output);
        if (end->succeeded() || !answer) return answer;
    }
    // A flood is no sentence.
    const bool flooded = end->fate == CommandEnd::Fate::Flooded;
    const std::string_view why = flooded ? std::string_view() : last_line(end->errors);
    const std::string ending = who + end->fate_text();
    if (why.empty()) return fail(ending);
    const std::string cause = printable(why, seed::helper_error_chars_max);
    return fail(exited ? cause + " (" + ending + ")" : ending + ": " + cause);
}

std::unique_ptr<SeedStore> make_helper_store(HelperSpec spec, boost::asio::io_context& loop) {
    return std::make_unique<HelperStore>(std::move(spec), loop);
}

std::unique_ptr<AddressSource> make_helper_source(HelperSpec spec, boost::asio::io_context& loop) {
    return std::make_unique<HelperSource>(std::move(spec), loop);
}

// The providers and resolvers whose work a helper program does. Their settings are checked before
// it runs.

namespace {

/// For scrimplb-fetch, or for the operator's program if `name` is "exec".
Result<HelperSpec> spec_of(std::string_view name, const Json& config, seed::SettingRows rows) {
    const auto settings = seed::Settings::read(config, rows);
    if (!settings) return tl::unexpected(settings.error());
    HelperSpec spec{.name = std::string(name),
                    .argv = {std::string(fetch_program)},
                    .config = config,
                    .timeout = settings->duration("timeout"),
                    .publishes = !settings->has_row("publish") || settings->flag("publish")};
    if (name == "exec") {
        spec.argv = settings->value("command").get<std::vector<std::string>>();
        spec.config = settings->value("config");
    }
    return spec;
}

OpenResult store_of(Result<HelperSpec> spec, boost::asio::io_context& loop) {
    if (!spec) return tl::unexpected(spec.error());
    return make_helper_store(*std::move(spec), loop);
}

OpenSourceResult source_of(Result<HelperSpec> spec, boost::asio::io_context& loop) {
    if (!spec) return tl::unexpected(spec.error());
    return make_helper_source(*std::move(spec), loop);
}

}  // namespace

OpenResult open_s3(const Json& config, boost::asio::io_context& loop) {
    return store_of(spec_of("s3", config, seed::s3_rows), loop);
}

OpenResult open_http(const Json& config, boost::asio::io_context& loop) {
    return store_of(spec_of("http", config, seed::http_rows), loop);
}

OpenResult open_etcd(const Json& config, boost::asio::io_context& loop) {
    return store_of(spec_of("etcd", config, seed::etcd_rows), loop);
}

OpenResult open_dns(const Json& config, boost::asio::io_context& loop) {
    auto spec = spec_of("dns", config, seed::dns_rows);
    if (spec) spec->publishes = false;
    return store_of(std::move(spec), loop);
}

OpenResult open_exec(const Json& config, boost::asio::io_context& loop) {
    return store_of(spec_of("exec", config, seed::exec_rows), loop);
}

OpenSourceResult open_ec2_source(const Json& config, boost::asio::io_context& loop) {
    return source_of(spec_of("ec2", config, seed::ec2_rows), loop);
}

OpenSourceResult open_gcp_source(const Json& config, boost::asio::io_context& loop) {
    return source_of(spec_of("gcp", config, seed::cloud_rows), loop);
}

OpenSourceResult open_digitalocean_source(const Json& config, boost::asio::io_context& loop) {
    return source_of(spec_of("digitalocean", config, seed::cloud_rows), loop);
}

OpenSourceResult open_hetzner_source(const Json& config, boost::asio::io_context& loop) {
    return source_of(spec_of("hetzner", config, seed::cloud_rows), loop);
}

OpenSourceResult open_dns_source(const Json& config, boost::asio::io_context& loop) {
    return source_of(spec_of("dns", config, seed::dns_resolver_rows), loop);
}

OpenSourceResult open_http_source(const Json& config, boost::asio::io_context& loop) {
    return source_of(spec_of("http", config, seed::http_resolver_rows), loop);
}

OpenSourceResult open_exec_source(const Json& config, boost::asio::io_context& loop) {
    return source_of(spec_of("exec", config, seed::exec_resolver_rows), loop);
}

}  // namespace scrimp::providers
