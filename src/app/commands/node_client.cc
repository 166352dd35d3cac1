#include "app/commands/node_client.h"

#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::app {

Result<runtime::AdminAnswer> NodeClient::ask(const char* method, const std::string& target,
                                             const std::string& body, const Line& line) const {
    auto answer = runtime::ask_admin(socket_, method, target, body, [&](std::string_view text) {
        if (line) line(std::string(text));
    });
    if (!answer || answer->status == 200) return answer;
    return fail(read_text(value_at(parse_json(answer->body).value_or(Json()), "detail"))
                    .value_or("the node answers with status " + std::to_string(answer->status)));
}

Result<runtime::AdminAnswer> NodeClient::get(const std::string& target, const Line& line) const {
    return ask("GET", target, "", line);
}

Result<Json> NodeClient::view(const std::string& target) const {
    return get(target).and_then([](const runtime::AdminAnswer& answer) {
        return parse_json(answer.body, {.bytes_max = answer.body.size()});
    });
}

Result<std::string, ActionError> NodeClient::act(const std::string& target, const Json& body,
                                                 const Line& progress, const Line& run) const {
    Result<std::string, ActionError> outcome = tl::unexpected(
        ActionError{{"the node stopped before the command was done; its log says why"}});
    const auto answer = ask("POST", target, json_text(body), [&](const std::string& line) {
        const Json json = parse_json(line).value_or(Json());
        if (const auto sentence = read_text(value_at(json, "progress"))) {
            if (progress) progress(*sentence);
        } else if (const auto ticket = read_text(value_at(json, "run")); ticket && run) {
            run(*ticket);
        } else if (const auto is_done = read_bool(value_at(json, "done"))) {
            outcome = string_at(json, "detail");
            if (!*is_done)
                outcome = tl::unexpected(ActionError{{*outcome}, string_at(json, "awaited")});
        }
    });
    if (!answer) return tl::unexpected(ActionError{answer.error()});
    return outcome;
}

}  // namespace scrimp::app
