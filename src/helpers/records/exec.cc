// The DNS provider `exec`: the operator's program lists a set, or adds or removes one value, in one
// run each. examples/scripts has the protocol. `lexicon` is such a program of ours.
#include <boost/asio/io_context.hpp>

#include "base/quoting.h"
#include "base/strings.h"
#include "helpers/records/records.h"
#include "runtime/host/command.h"
#include "seed/helper_protocol.h"
#include "seed/setting_rows.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::helpers {
namespace {

class RecordsProgram final : public RecordStore {
  public:
    RecordsProgram(ZoneAccess& access, std::vector<std::string> argv, Json config)
        : access_(access), argv_(std::move(argv)), config_(std::move(config)) {}

    Result<FoundSet> read(const std::string& name, const std::string& type) override {
        const auto answer = run({{"action", "list"}, {"name", name}, {"type", type}});
        if (!answer) return tl::unexpected(answer.error());
        const auto malformed = [this] {
            return fail(in_quotes(argv_.front()) +
                        R"( must answer 'list' with {"values": ["TEXT", ...], "ttl": SECONDS})");
        };
        if (!value_at(*answer, "values").is_array()) return malformed();
        FoundSet set{.ttl = static_cast<std::uint32_t>(count_at(*answer, "ttl"))};
        for (const Json& each : list_at(*answer, "values")) {
            if (!each.is_string()) return malformed();
            set.records.push_back({record_value(type, each.get<std::string>()), each});
        }
        return set.records.empty() || set.ttl > 0 ? Result<FoundSet>(set) : malformed();
    }

    /// Adds first, so that the set is not empty in between.
    Result<std::string> write(const SetEdit& edit) override {
        Json request = {
            {"action", "add"}, {"name", edit.name}, {"type", edit.type}, {"ttl", edit.ttl}};
        for (const std::string& value : edit.added) {
            request["value"] = value;
            if (const auto done = run(request); !done) return tl::unexpected(done.error());
        }
        request["action"] = "remove";
        for (const Record& record : edit.removed) {
            request["value"] = record.native;
            if (const auto done = run(request); !done) return tl::unexpected(done.error());
        }
        return "";
    }

    [[nodiscard]] bool has_condition() const override { return false; }
    [[nodiscard]] bool may_lack_read() const override { return true; }

  private:
    /// What the program printed; null if that is no JSON.
    Result<Json> run(Json request) {
        request.update({{"version", seed::helper_protocol_version},
                        {"zone", access_.zone},
                        {"config", config_}});
        boost::asio::io_context loop;
        Result<runtime::CommandEnd, runtime::StartFault> end;
        const runtime::Command command(loop,
                                       {.argv = argv_,
                                        .timeout = std::max(access_.remaining(), Duration(1)),
                                        .input = json_text(request),
                                        .errors_apart = true,
                                        .output_bytes_max = seed::helper_answer_bytes_max,
                                        .flood_is_fatal = true},
                                       [&](auto ended) {
                                           end = std::move(ended);
                                           loop.stop();
                                       });
        loop.run();
        if (!end) return fail(end.error().message);
        Json answer = parse_json(end->output).value_or(Json());
        if (const std::string error = string_at(answer, "error"); !error.empty())
            return fail(error);
        if (end->succeeded()) return answer;
        const std::string_view errors = trimmed(end->errors);
        return fail(in_quotes(argv_.front()) + " " + end->fate_text() +
                    (errors.empty() ? "" : ": ") +
                    std::string(errors.substr(errors.rfind('\n') + 1)));  // npos + 1 is 0.
    }

    ZoneAccess& access_;
    std::vector<std::string> argv_;
    Json config_;
};

}  // namespace

Result<std::unique_ptr<RecordStore>> open_exec_records(ZoneAccess& access) {
    return std::make_unique<RecordsProgram>(
        access, access.settings.value("command").get<std::vector<std::string>>(),
        access.settings.value("config"));
}

Result<std::unique_ptr<RecordStore>> open_lexicon(ZoneAccess& access) {
    const Settings& settings = access.settings;
    const auto secrets = read_secret(settings, "token-file");
    if (!secrets) return tl::unexpected(secrets.error());
    return std::make_unique<RecordsProgram>(access, std::vector{std::string(seed::lexicon_program)},
                                            Json{{"name", lower(settings.text("name"))},
                                                 {"config", settings.value("config")},
                                                 {"token-file", settings.text("token-file")},
                                                 {"secrets", *secrets}});
}

}  // namespace scrimp::helpers
