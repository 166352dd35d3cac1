#include "problems/troubleshooting.h"

#include <fmt/format.h>

#include "problems/catalogue.h"

namespace scrimp::problems {

std::string troubleshooting_markdown() {
    std::string page;
    for (const Area& area : catalogue()) {
        page += fmt::format("\n## {}\n", area.title);
        for (const ProblemKind* const kind : area.kinds) {
            page += fmt::format("\n### {}\n\n**{}.** {}\n", kind->code, kind->title, kind->help);
        }
    }
    return page;
}

}  // namespace scrimp::problems
