#include "app/balancer/proxy_files.h"

#include "app/engines/engines.h"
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

std::string ProxyFiles::sites_answer() const {
    return json_text(struct_json(engine_->find_sites(paths_, web_)));
}

}  // namespace scrimp::app
