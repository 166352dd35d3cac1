#include "app/api/routes.h"

#include <algorithm>
#include <functional>
#include <list>
#include <memory>
#include <utility>
#include <vector>

#include "app/api/router.h"
#include "base/result.h"
#include "runtime/host/command.h"

namespace scrimp::app {
namespace {

/// `scrimplb doctor` waits 20 s for stores, and 5 s for each program that it asks.
constexpr Duration verb_longest = std::chrono::seconds{60};
/// Each subcommand is a process of some megabytes, and the machine may be small.
constexpr std::size_t verbs_at_once = 2;
/// The archive of a cluster of a thousand nodes has some hundred kilobytes.
constexpr std::size_t verb_output_bytes_max = std::size_t{8} << 20;

constexpr std::string_view archive_type = "application/gzip";

using Reply = std::shared_ptr<runtime::HttpReply>;

/// The last error message as one sentence, without the program's name.
std::string complaint_of(const runtime::CommandEnd& end) {
    constexpr std::string_view name = "scrimplb: ";
    const std::size_t last = end.errors.rfind(name);
    std::string text = end.errors.substr(last == std::string::npos ? 0 : last + name.size());
    while (text.ends_with('\n')) text.pop_back();
    std::ranges::replace(text, '\n', ' ');
    return text.empty() ? "scrimplb " + end.fate_text() : text;
}

class VerbRunner {
  public:
    using Told = std::function<void(const runtime::CommandEnd&)>;

    VerbRunner(boost::asio::io_context& loop, std::string config_path)
        : loop_(loop), config_path_(std::move(config_path)) {}

    /// Calls `told` when the subcommand has ended. If it cannot start, `reply` gets an error
    /// instead.
    void run(std::vector<std::string> words, const Reply& reply, Told told) {
        if (running_.size() >= verbs_at_once) {
            return reply->send(
                admin::problem(503, "too many of these requests are running; try again"));
        }
        words.insert(words.begin(), runtime::program_path("scrimplb"));
        running_.emplace_front();
        running_.front() = std::make_unique<runtime::Command>(
            loop_,
            runtime::CommandSpec{.argv = std::move(words),
                                 .timeout = verb_longest,
                                 .errors_apart = true,
                                 .output_bytes_max = verb_output_bytes_max,
                                 .flood_is_fatal = true},
            [this, self = running_.begin(), reply, told = std::move(told)](const auto& end) {
                if (end) {
                    told(*end);
                } else {
                    reply->send(admin::problem(503, end.error().message));
                }
                running_.erase(self);
            });
    }
    /// Appends the option that every subcommand gets.
    [[nodiscard]] std::vector<std::string> with_file(std::vector<std::string> words) const {
        words.insert(words.end(), {"--config-file", config_path_});
        return words;
    }

  private:
    boost::asio::io_context& loop_;
    std::string config_path_;
    std::list<std::unique_ptr<runtime::Command>> running_;
};

/// Answers with the output of a subcommand, as JSON or as text. If the subcommand reports a
/// problem, the response is marked as degraded.
HttpRouter::Action subcommand_view(std::shared_ptr<VerbRunner> verbs,
                                   std::vector<std::string> words) {
    return [verbs = std::move(verbs), words = std::move(words)](const admin::Request& request,
                                                                const Reply& reply) {
        const Result<admin::Format> format = admin::format_of(request);
        if (!format) return reply->send(admin::problem(400, format.error().message));
        const bool is_text = *format == admin::Format::Text;
        std::vector<std::string> all = verbs->with_file(words);
        all.insert(all.end(), {"--format", is_text ? "text" : "json"});
        verbs->run(std::move(all), reply, [reply, is_text](const runtime::CommandEnd& end) {
            if (end.output.empty()) return reply->send(admin::problem(503, complaint_of(end)));
            reply->send({.content_type = std::string(is_text ? admin::text_type : admin::json_type),
                         .body = end.output,
                         .degraded = !end.succeeded()});
        });
    };
}

void send_archive(VerbRunner& verbs, const Reply& reply) {
    std::vector<std::string> words = verbs.with_file({"debug", "--output", "-"});
    verbs.run(std::move(words), reply, [reply](const runtime::CommandEnd& end) {
        if (!end.succeeded()) return reply->send(admin::problem(503, complaint_of(end)));
        reply->send({.content_type = std::string(archive_type),
                     .body = end.output,
                     .headers = {{"Content-Disposition",
                                  "attachment; filename=\"scrimplb-debug.tar.gz\""}}});
    });
}

void push_seed(VerbRunner& verbs, const admin::Request& request, const Reply& reply) {
    std::string address;
    const Result<void> read = read_body(request.body, [&](Fields& fields) {
        address = fields.text("address").value_or("");
        if (address.empty()) fields.refuse("address", "must be the address of a load balancer");
    });
    if (!read) return reply->send(admin::problem(400, read.error().message));
    // After "--" the address cannot be taken for an option.
    std::vector<std::string> words = verbs.with_file({"seed", "push"});
    words.insert(words.end(), {"--", address});
    verbs.run(std::move(words), reply, [reply](const runtime::CommandEnd& end) {
        if (end.fate == runtime::CommandEnd::Fate::Exited && end.number == exit_usage) {
            return reply->send(admin::problem(400, complaint_of(end)));
        }
        std::string published = end.output;
        if (published.ends_with('\n')) published.pop_back();
        AdminProgress(reply).finish(end.succeeded(),
                                    end.succeeded() ? published : complaint_of(end));
    });
}

}  // namespace

void add_verb_pages(HttpRouter& router, const std::string& config_path) {
    const auto verbs = std::make_shared<VerbRunner>(router.loop(), config_path);
    router.get_later("/v1/doctor", subcommand_view(verbs, {"doctor"}));
    router.get_later("/v1/seeds", subcommand_view(verbs, {"seed", "list"}));
    router.get_later("/v1/seeds/living", subcommand_view(verbs, {"seed", "get"}));
    router.get_later("/v1/debug",
                     [verbs](const auto&, const Reply& reply) { send_archive(*verbs, reply); });
    router.post("/v1/seeds/push", [verbs](const auto& request, const Reply& reply) {
        push_seed(*verbs, request, reply);
    });
}

}  // namespace scrimp::app
