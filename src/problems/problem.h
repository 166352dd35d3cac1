// A problem is something that needs the operator's attention. It has a kind with a stable code, a
// subject, a cause and a fix, so no reader has to take a sentence apart.
//
// The kinds are declared by area in the *_kinds.h headers of this folder, and catalogue.h lists
// them. admin/judgement/problem_registry.h collects the problems of a node.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace scrimp {

enum class ProblemSeverity : std::uint8_t {
    Note,     ///< Probably a mistake, but the node is not degraded.
    Warning,  ///< The node is degraded. Visitors are still served.
    Error,    ///< The node is degraded, and visitors are affected.
};
/// Returns "note", "warning" or "error".
[[nodiscard]] std::string_view name_of(ProblemSeverity severity);

/// One section of the troubleshooting page. Kinds are constants, and are compared by address.
struct ProblemKind {
    std::string_view code;  ///< Scripts and alert rules depend on it, so it never changes.
    /// The usual severity. A problem that affects sites takes its severity from their state.
    ProblemSeverity severity;
    std::string_view title;
    /// Explains what the problem means and how to fix it, in sentences with `code` spans.
    std::string_view help;
};

/// The cause and the fix are complete sentences, with commands in backticks. They contain no ages,
/// so equal facts give equal problems.
struct Problem {
    const ProblemKind* kind = nullptr;  ///< Null if nothing is wrong.
    std::string subject{};              ///< The site, machine, file or domain that is affected.
    std::string cause{};
    std::string fix{};  ///< Empty if there is nothing to do.

    explicit operator bool() const { return kind != nullptr; }
    [[nodiscard]] bool is(const ProblemKind& other) const { return kind == &other; }
    [[nodiscard]] std::string_view code() const { return kind == nullptr ? "" : kind->code; }
    /// Returns the cause followed by the fix.
    [[nodiscard]] std::string text() const;
    friend bool operator==(const Problem&, const Problem&) = default;
};

/// Ends `text` with a full stop unless it is empty or already ends a sentence. Use it to quote an
/// Error or the output of another program.
[[nodiscard]] std::string as_sentence(std::string_view text);

/// Joins two texts with a space. Either may be empty.
[[nodiscard]] std::string join_sentences(std::string_view first, std::string_view second);

class StructFields;
/// Writes or reads a problem in a message between our own programs. A code from a newer version is
/// read as problems::unclassified.
void visit_fields(StructFields& json, Problem& problem);

}  // namespace scrimp
