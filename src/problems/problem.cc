#include "problems/problem.h"

#include <array>

#include "base/strings.h"
#include "problems/catalogue.h"
#include "text/struct_fields.h"

namespace scrimp {
namespace {

/// A cause may quote several lines of a proxy's output, which need not be ASCII.
constexpr FieldLimits received_text{FieldLimits::Text::Escaped, 1500};

}  // namespace

std::string_view name_of(ProblemSeverity severity) {
    constexpr std::array<std::string_view, 3> names{"note", "warning", "error"};
    return names[static_cast<std::size_t>(severity)];
}

std::string Problem::text() const {
    return join_sentences(cause, fix);
}

std::string as_sentence(std::string_view text) {
    const bool is_complete = text.empty() || text.ends_with('.') || text.ends_with('?');
    return std::string(text).append(is_complete ? "" : ".");
}

std::string join_sentences(std::string_view first, std::string_view second) {
    return std::string(first).append(first.empty() || second.empty() ? "" : " ").append(second);
}

void visit_fields(StructFields& json, Problem& problem) {
    std::string code(problem.code());
    // Writing moves the text out of `code`, so only a reader may look at it afterwards.
    const bool is_written = problem.kind != nullptr;
    json.required("code", code);
    if (!is_written && !code.empty()) problem.kind = &problems::kind_with_code(code);
    json.optional("subject", problem.subject, received_text);
    json.required("cause", problem.cause, received_text);
    json.optional("fix", problem.fix, received_text);
}

}  // namespace scrimp
