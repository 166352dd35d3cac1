// A machine whose files are JSON texts, for the table tests of the site planners.
#pragma once

#include <initializer_list>
#include <string>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "plan/input/target.h"
#include "plan/sites/facts.h"
#include "plan/sites/site_plan.h"
#include "service/application/options_json.h"
#include "service/input/site.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::plan::tests {

/// Tests write JSON with single quotes, which need no escapes.
inline Json json_of(std::string text) {
    std::ranges::replace(text, '\'', '"');
    return parse_json(text).value();
}

inline OptionValues values_of(const std::string& text) {
    OptionValues values;
    const Json object = json_of(text);
    for (const auto& [key, value] : object.items()) values[key] = value;
    return values;
}

inline service::Site site_of(const std::string& typed) {
    return service::parse_site(typed, [](const std::string& domain) { return domain; }).value();
}

inline Target target_of(const std::string& typed) {
    return parse_target(typed, {"/", [](const std::string&) { return FileKind::Other; }}).value();
}

/// Applies the defaults of a file. A path's options replace those of its site.
inline service::Application application_of(Json object) {
    object.emplace("name", object["domains"][0]);
    if (object["name"].get<std::string>().starts_with('*')) object["name"] = "wildcard";
    object.emplace("listen-port", service::standard_https_port);
    object.emplace("application-port", service::discard_port);
    object.emplace("protocol", "http");
    service::Application application = service::parse_application(object).value();
    std::vector<service::Options> paths;
    for (const Json& entry : list_at(object, "path-options")) {
        paths.push_back(
            service::apply({service::parse_options(entry).value()}, *application.options));
        paths.back().paths = {string_at(entry, "path")};
    }
    application.path_options = service::Shared(std::move(paths));
    return application;
}

inline std::vector<service::Application> applications_of(const std::vector<std::string>& texts) {
    std::vector<service::Application> applications;
    applications.reserve(texts.size());
    for (const std::string& text : texts) applications.push_back(application_of(json_of(text)));
    return applications;
}

using NamedTexts = std::vector<std::pair<std::string, std::string>>;

/// A balancer named "here" with the files /d/NAME.json. Some names have a meaning: "main" is the
/// main file, "container" and "gone" are an existing and a removed container, "edited" was edited
/// by hand, and "broken" has an error in another application.
inline MachineFacts machine_with(const NamedTexts& files) {
    using Source = LocalApplication::Source;
    MachineFacts facts{.node_name = "here", .directory = "/d", .network = {.is_balancer = true}};
    for (const auto& [name, text] : files) {
        const std::string path = "/d/" + name + ".json";
        const ApplicationFile file = ApplicationFile::from_json(json_of(text));
        Source source =
            file.entries.size() == 1 && name != "broken" ? Source::OwnFile : Source::SharedFile;
        if (name == "main") source = Source::MainFile;
        if (name == "container" || name == "gone") source = Source::Container;
        for (std::size_t index = 0; index < file.entries.size(); ++index) {
            facts.applications.push_back(
                {application_of(ApplicationFile{{file.entries[index]}}.to_json()), path, source,
                 index, name == "container" ? name : ""});
        }
        if (source == Source::MainFile || source == Source::Container) continue;
        facts.files.emplace(
            path, LocalFile{name == "broken" ? fail("it is broken") : Result<ApplicationFile>(file),
                            name == "edited"});
    }
    return facts;
}

/// Expects that the plan has exactly these edits: a file's name and its new contents, "keep" or
/// "remove". The name "error" stands for a failure, and "note" for a note, with part of its text.
template <class Plan>
void expect_plan(const Result<Plan>& plan, const NamedTexts& expected) {
    NamedTexts edits;
    for (const auto& [name, text] : expected) {
        if (name == "error") {
            ASSERT_FALSE(plan) << text;
            EXPECT_NE(plan.error().message.find(text), std::string::npos) << plan.error().message;
            return;
        }
        ASSERT_TRUE(plan) << plan.error().message;
        if (name == "note") {
            const auto has_it = [&text](const std::string& note) {
                return note.find(text) != std::string::npos;
            };
            EXPECT_TRUE(std::ranges::any_of(plan->notes, has_it)) << text;
            continue;
        }
        const bool is_json = text != "keep" && text != "remove";
        edits.emplace_back("/d/" + name + ".json", is_json ? json_text(json_of(text)) : text);
    }
    ASSERT_TRUE(plan) << plan.error().message;
    NamedTexts planned;
    for (const FileEdit& edit : plan->edits) {
        planned.emplace_back(edit.path, edit.action == FileEdit::Action::Keep ? "keep"
                                        : edit.action == FileEdit::Action::Remove
                                            ? "remove"
                                            : json_text(edit.contents.to_json()));
    }
    EXPECT_EQ(planned, edits);
}

}  // namespace scrimp::plan::tests
