// The parts of a node's views that our own commands read. The views are written as streams, since
// they may be large, so answers_test.cc reads what each writer makes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "admin/judgement/judgement.h"
#include "admin/judgement/tunnel.h"
#include "admin/views/survey.h"
#include "text/struct_fields.h"

namespace scrimp::admin {

/// GET /v1/status. `doctor` also reads that of a node which is not restarted after an upgrade.
struct StatusAnswer {
    struct Sites {
        std::size_t down = 0;
    };
    struct Entry {
        Problem problem{};
        ProblemSeverity severity = ProblemSeverity::Warning;
        std::string impact{};  ///< See ReportedProblem::impact().
    };
    std::string version{};
    std::string address{};
    std::vector<std::string> warnings{};
    Sites sites{};
    std::vector<Entry> problems{};
    std::string published{};
    bool is_published = false;
    std::optional<TunnelStatus> tunnel{};
};
void visit_fields(StructFields& json, StatusAnswer& answer);

/// GET /v1/applications.
struct ApplicationsAnswer {
    struct Row {
        std::string application{};
        std::uint16_t listen_port = 0;
        Site site{};  ///< With name, state and problem.
    };
    std::vector<Row> applications{};
};
void visit_fields(StructFields& json, ApplicationsAnswer& answer);

/// GET /v1/weight.
struct WeightAnswer {
    int weight = 0;
    int configured = 0;
};
void visit_fields(StructFields& json, WeightAnswer& answer);

/// GET /v1/members.
struct MembersAnswer {
    std::vector<MemberRow> members{};  ///< With name, address, role, state and self.
};
void visit_fields(StructFields& json, MembersAnswer& answer);

/// GET /v1/survey.
struct SurveyAnswer {
    std::vector<SurveyRow> members{};  ///< With name, self, answered and ways.
};
void visit_fields(StructFields& json, SurveyAnswer& answer);

}  // namespace scrimp::admin
