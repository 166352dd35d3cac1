#include "admin/views/typed_application.h"

#include <algorithm>
#include <map>
#include <set>

#include "admin/judgement/typed_domain.h"
#include "admin/views/explain.h"
#include "base/quoting.h"
#include "service/routing/places.h"
#include "service/routing/site_key.h"
#include "text/text_format.h"

namespace scrimp::admin {

Result<std::string> application_meant(std::span<const service::Application> applications,
                                      const std::string& typed) {
    const Subject subject = subject_of(trimmed(typed));
    const auto is_typed = [name = lower(subject.name)](const service::Domain& domain) {
        return domain.text() == name || typed_domain(domain.text()) == name;
    };
    // By the length of the matching path, plus 1. A domain alone also means one at another path.
    std::map<std::size_t, std::set<std::string>> names;
    for (const service::Application& each : applications) {
        if (equal_but_for_case(each.name.text(), typed)) return each.name.text();
        if (std::ranges::none_of(each.domains, is_typed)) continue;
        if (subject.port.value_or(each.listen_port) != each.listen_port) continue;
        for (const std::string& path : service::paths_of(each)) {
            const std::string prefix = std::string(service::without_slash(path)) + "/";
            const bool matches = (subject.path + "/").starts_with(prefix);
            if (matches || subject.path.empty())
                names[matches ? prefix.size() : 0].insert(each.name.text());
        }
    }
    if (names.empty()) return typed;
    const std::set<std::string>& best = names.rbegin()->second;
    if (best.size() == 1) return *best.begin();
    return fail(in_quotes(typed) + " has several applications: name one of " +
                shortened_list(best));
}

}  // namespace scrimp::admin
