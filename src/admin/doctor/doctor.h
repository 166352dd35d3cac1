// The results of `scrimplb doctor`: for each check a verdict, a sentence about the finding and one
// with the remedy.
//
// Checks and facts are separate. The functions in this folder judge given facts
// (admin/doctor/checks.h); app/doctor gathers the facts and judges nothing.
// So tests cover hosts with a firewall or without IPv6 on any machine.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace scrimp::admin {

/// In order of severity. Unknown: the check could not run, which is not a fault of the node.
enum class Verdict : std::uint8_t { Ok, Unknown, Warning, Problem };
/// "ok", "unknown", "warning", "problem".
[[nodiscard]] std::string_view name_of(Verdict verdict);

struct Diagnosis {
    std::string_view check{};  ///< The name of the check, a literal: "gossip-port".
    Verdict verdict = Verdict::Ok;
    std::string found{};  ///< A sentence without a full stop.
    /// Also without a full stop, in the imperative; empty if there is nothing to do.
    std::string remedy{};
    std::string_view code{};  ///< Set if it is one of the node's problems (problems/catalogue.h).

    /// Returns the finding and the remedy on one line.
    [[nodiscard]] std::string text() const {
        return remedy.empty() ? found : found + "; " + remedy;
    }
    friend bool operator==(const Diagnosis&, const Diagnosis&) = default;
};
using Diagnoses = std::vector<Diagnosis>;

struct DoctorView {
    std::string version{};
    std::string file{};  ///< The configuration that was checked.
    Diagnoses diagnoses{};
};

/// The most severe verdict; Ok if there are no diagnoses.
[[nodiscard]] Verdict worst_of(const Diagnoses& diagnoses);

[[nodiscard]] std::string doctor_json(const DoctorView& view);
/// One line for each diagnosis with its remedy below it, and a count of each verdict.
[[nodiscard]] std::string doctor_text(const DoctorView& view);

}  // namespace scrimp::admin
