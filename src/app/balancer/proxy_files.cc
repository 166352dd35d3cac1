#include "app/balancer/proxy_files.h"

#include <algorithm>
#include <filesystem>

#include "app/engines/engines.h"
#include "problems/node_kinds.h"
#include "text/json_writer.h"
#include "text/struct_fields.h"

namespace scrimp::service {

static void visit_fields(StructFields& json, ForeignSite& site) {
    json.required("domain", site.domain);
    json.required("port", site.port);
    json.required("file", site.file);
}

}  // namespace scrimp::service

namespace scrimp::app {
namespace {

/// The helper's response to ActivationVerb::Limit. Older versions use the same two members, and
/// join them with a semicolon.
struct ReachedLimit {
    std::string reason;  ///< The cause without its full stop.
    std::string remedy;
};

void visit_fields(StructFields& json, ReachedLimit& limit) {
    json.required("reason", limit.reason);
    json.required("remedy", limit.remedy);
}

}  // namespace

static void visit_fields(StructFields& json, ForeignSites& sites) {
    json.required("sites", sites.all);
}

ProxyFiles::ProxyFiles(const Config& config)
    : engine_(config.load_balancer_config.generator_target.empty() ? nullptr : engine_of(config)),
      paths_(engine_ == nullptr ? CheckRequest{} : engine_->paths(config)),
      web_(config.load_balancer_config.render),
      helper_(config.load_balancer_config.rollout.activation_socket) {}

Result<std::string> ProxyFiles::ask(ActivationVerb verb, const std::string& text) const {
    // The helper may be busy with a check and a reload.
    auto answer = ask_helper(helper_, std::chrono::seconds{30}, verb, text);
    if (!answer) return tl::unexpected(answer.error());
    if (answer->fate != ActivationFate::Done) return fail(std::move(answer->text));
    return std::move(answer->text);
}

Result<std::vector<service::ForeignSite>> ProxyFiles::sites() const {
    ForeignSites found = engine_->find_sites(paths_, web_);
    if (found.is_complete || helper_.empty()) return std::move(found.all);
    return ask(ActivationVerb::Sites, "")
        .and_then(parse_struct<ForeignSites>)
        .map([](const ForeignSites& sites) { return sites.all; });
}

Result<admin::RequestList> ProxyFiles::read_requests(const admin::RequestQuery& query) const {
    admin::RequestList list;
    const admin::RequestFilter filter(query);
    const auto take = [&](std::string_view line) {
        if (list.requests.size() == query.lines) return false;
        if (auto request = filter(line)) list.requests.push_back(*std::move(request));
        return true;
    };
    const auto position = engine_->read_access_log(web_.access_log_path, query.after, take);
    if (!position) return tl::unexpected(position.error());
    list.position = *position;
    std::ranges::reverse(list.requests);
    std::vector<admin::LoggedRequest*> failed;
    for (admin::LoggedRequest& each : list.requests)
        each.has_failed() ? failed.push_back(&each) : each.cause.clear();
    if (!failed.empty()) engine_->find_causes(paths_, web_.access_log_path, failed);
    for (admin::LoggedRequest* const each : failed) {
        if (!each->cause.empty()) continue;
        each->cause = each->backend.empty() && each->status == 503
                          ? "no backend was in service"
                          : "no error of the proxy found; see the application's log";
    }
    return list;
}

admin::RequestList ProxyFiles::requests(const admin::RequestQuery& query) const {
    if (engine_ == nullptr)
        return {.fault = "this balancer configures no proxy whose log it knows"};
    if (web_.access_log_path.empty()) {
        return {.fault = "requests are not logged; turn that on: scrimplb set access-log " +
                         std::string(engine_->traits().request_log)};
    }
    const auto list = helper_.empty() ? read_requests(query)
                                      : ask(ActivationVerb::Logs, json_text(struct_json(query)))
                                            .and_then(parse_struct<admin::RequestList>);
    return list ? *list : admin::RequestList{.fault = list.error().message};
}

bool ProxyFiles::rotates_log() const {
    return engine_ != nullptr && engine_->traits().needs_log_rotation &&
           web_.access_log_path == engine_->traits().request_log;
}

Result<void> ProxyFiles::rotate_log() const {
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(web_.access_log_path, error);
    if (error ? error != std::errc::permission_denied : size <= request_log_bytes_max) return {};
    const auto verb = ActivationVerb::Rotate;
    return (helper_.empty() ? answer(verb, "") : ask(verb, "")).map([](const auto&) {});
}

std::optional<Problem> ProxyFiles::low_limit() const {
    return engine_->find_low_limit(paths_);
}

std::optional<Problem> ProxyFiles::reached_limit() const {
    // The helper is started for each request, so it is asked only if the log has a recent line.
    std::error_code error;
    const auto written = std::filesystem::last_write_time(engine_->error_log(paths_), error);
    if (error ? error != std::errc::permission_denied
              : std::filesystem::file_time_type::clock::now() - written > reached_limit_window)
        return std::nullopt;
    if (helper_.empty()) return engine_->find_reached_limit(paths_);
    const auto limit = ask(ActivationVerb::Limit, "").and_then(parse_struct<ReachedLimit>);
    if (!limit) return std::nullopt;
    return Problem{&problems::connection_limit_reached, "", as_sentence(limit->reason),
                   as_sentence(limit->remedy)};
}

Result<std::string> ProxyFiles::answer(ActivationVerb verb, const std::string& text) const {
    if (verb == ActivationVerb::Limit) {
        auto limit = engine_->find_reached_limit(paths_);
        if (!limit) return "";
        if (limit->cause.ends_with('.')) limit->cause.pop_back();
        return json_text(struct_json(ReachedLimit{limit->cause, limit->fix}));
    }
    if (verb == ActivationVerb::Sites)
        return json_text(struct_json(engine_->find_sites(paths_, web_)));
    if (verb == ActivationVerb::Logs && !web_.access_log_path.empty()) {
        return parse_struct<admin::RequestQuery>(text)
            .and_then([this](const auto& query) { return read_requests(query); })
            .map(admin::requests_json);
    }
    if (!rotates_log()) return fail("access-log was changed; restart scrimplb");
    return runtime::rotate_log(web_.access_log_path, request_log_bytes_max).map([] {
        return std::string();
    });
}

}  // namespace scrimp::app
