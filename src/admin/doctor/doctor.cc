#include "admin/doctor/doctor.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/strings.h"
#include "base/unescape.h"
#include "problems/catalogue.h"
#include "text/json_writer.h"
#include "text/text_format.h"

namespace scrimp::admin {
namespace {

/// In the order of Verdict.
constexpr std::array<std::string_view, 4> verdict_names = {"ok", "unknown", "warning", "problem"};

/// Enough for a sentence with two paths. Longer texts are output of other programs, whose start
/// matters.
constexpr std::size_t sentence_chars_max = 1000;

std::size_t count_of(const Diagnoses& diagnoses, Verdict verdict) {
    return static_cast<std::size_t>(std::ranges::count(diagnoses, verdict, &Diagnosis::verdict));
}

void pad(std::string& text, std::string_view word, std::size_t column) {
    text += word;
    text.append(column - std::min(column, word.size()), ' ');
}

std::string summary(const Diagnoses& diagnoses) {
    std::string text = counted(count_of(diagnoses, Verdict::Problem), "problem") + ", " +
                       counted(count_of(diagnoses, Verdict::Warning), "warning") + ", " +
                       std::to_string(count_of(diagnoses, Verdict::Ok)) + " ok";
    const std::size_t unknown = count_of(diagnoses, Verdict::Unknown);
    return unknown == 0 ? text : text + ", " + std::to_string(unknown) + " unknown";
}

}  // namespace

std::string_view name_of(Verdict verdict) {
    return verdict_names[static_cast<std::size_t>(verdict)];
}

Verdict worst_of(const Diagnoses& diagnoses) {
    const auto worst = std::ranges::max_element(diagnoses, {}, &Diagnosis::verdict);
    return worst == diagnoses.end() ? Verdict::Ok : worst->verdict;
}

std::string doctor_json(const DoctorView& view) {
    JsonWriter json;
    json.begin_object();
    json.field("version", view.version);
    json.field("file", view.file);
    json.field("verdict", name_of(worst_of(view.diagnoses)));
    json.key("checks");
    json.begin_list();
    for (const Diagnosis& each : view.diagnoses) {
        json.begin_object();
        json.field("check", each.check);
        json.field("verdict", name_of(each.verdict));
        if (!each.code.empty()) json.field("code", each.code);
        json.field("found", printable(each.found, sentence_chars_max));
        json.field("remedy", printable(each.remedy, sentence_chars_max));
        json.end_object();
    }
    json.end_list();
    json.end_object();
    return std::move(json).take();
}

std::string doctor_text(const DoctorView& view) {
    constexpr std::size_t verdict_column = 9;  // "problem" and two spaces.
    std::size_t check_column = 0;
    for (const Diagnosis& each : view.diagnoses) {
        check_column = std::max(check_column, each.check.size() + 2);
    }
    std::string text;
    for (const Diagnosis& each : view.diagnoses) {
        pad(text, name_of(each.verdict), verdict_column);
        pad(text, each.check, check_column);
        text += printable(each.found, sentence_chars_max);
        if (!each.code.empty()) text.append(" [").append(each.code).append("]");
        text += '\n';
        if (each.remedy.empty()) continue;
        pad(text, "", verdict_column + check_column);
        text += "-> " + printable(each.remedy, sentence_chars_max) + "\n";
    }
    const auto has_code = [](const Diagnosis& each) { return !each.code.empty(); };
    if (std::ranges::any_of(view.diagnoses, has_code)) {
        text.append("The codes in square brackets are explained in ")
            .append(problems::troubleshooting_page)
            .append(".\n");
    }
    return unescaped(text) + summary(view.diagnoses) + "\n";
}

}  // namespace scrimp::admin
