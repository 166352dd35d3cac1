// Any text as an .htaccess file: its rules are valid patterns that the root helper accepts, and
// they deny nothing outside the file's folder.
#include <string>

#include "fuzz.h"
#include "service/folders/htaccess.h"
#include "service/folders/pcre.h"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace scrimp;
    const std::string text(text_of(fuzz::view(data, size)));
    service::FolderSite site{.host = "shop.example"};
    if (size % 2 == 0) site.publish = {"/data/.htaccess"};
    const service::HtaccessRules compiled =
        service::compile_htaccess({{"/data/", text}, {"/data/in/", "RewriteOptions Inherit"}}, site,
                                  "/srv", [](const std::string&) { return true; });
    for (const service::AccessRule& rule : compiled.rules)
        SCRIMP_ASSERT(service::pcre_matches(rule.pattern, "").has_value());
    const service::FolderAccess access{.rules = compiled.rules};
    SCRIMP_ASSERT(service::read_folder_access_line(service::folder_access_line(access)) == access);
    SCRIMP_ASSERT(!compiled.denies(
        service::request_text("/a.txt", "/srv/a.txt", service::path_kind::file, "GET /a.txt")));
    return 0;
}
