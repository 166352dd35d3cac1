// The store `etcd`: etcd_message.h says what lies where.
#include "helpers/etcd.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "helpers/http.h"
#include "helpers/rows.h"
#include "helpers/settings.h"
#include "seed/document.h"
#include "text/json_fields.h"
#include "text/json_writer.h"

namespace scrimp::helpers {
namespace {

/// etcd's refusals are a few words.
constexpr std::size_t refusal_chars_max = 160;

tl::unexpected<Error> not_etcd(const std::string& why) {
    return fail("the answer is not etcd's (" + why + "); check 'endpoints'");
}

Result<Json> parse_object(std::string_view text) {
    auto answer = parse_json(text);
    if (!answer) return not_etcd(answer.error().message);
    if (!answer->is_object()) return not_etcd("it is not a JSON object");
    return answer;
}

Result<std::string> text_in(std::string_view text, std::string_view key) {
    const auto answer = parse_object(text);
    if (!answer) return tl::unexpected(answer.error());
    const Json& value = value_at(*answer, key);
    if (!value.is_string()) return not_etcd("'" + std::string(key) + "' is missing");
    return value.get<std::string>();
}

/// Other services have `code` too, but with statuses of HTTP in it.
bool has_grpc_code(const Json& answer) {
    constexpr int code_max = 16;
    const Json* const code = find_member(answer, "code");
    return code != nullptr && code->is_number_unsigned() && *code <= code_max;
}

/// What the value of one key says.
Result<std::vector<seed::Seed>> seeds_in(const Json& entry) {
    const Json& value = value_at(entry, "value");
    if (!value.is_string()) return fail("a key without a value");
    const auto document = base64_decode(value.get_ref<const std::string&>());
    if (!document) return tl::unexpected(document.error());
    return seed::parse_seeds(*document);
}

}  // namespace

std::string etcd_range_request(std::string_view prefix) {
    // Everything from "PREFIX/" up to what would follow it: the slash plus one. Newest first, since
    // the limit keeps the first.
    return json_text(
        Json{{"key", base64_encode(std::string(prefix) + "/")},
             {"range_end", base64_encode(std::string(prefix) + static_cast<char>('/' + 1))},
             {"limit", std::to_string(seed::seeds_max)},
             {"sort_target", "MOD"},
             {"sort_order", "DESCEND"}});
}

Result<std::vector<Endpoint>> parse_etcd_range(std::string_view text) {
    const auto answer = parse_object(text);
    if (!answer) return tl::unexpected(answer.error());
    std::vector<Endpoint> newest_first;
    const Json* const entries = find_member(*answer, "kvs");
    // An empty list is left out of the answer.
    if (entries == nullptr) return newest_first;
    if (!entries->is_array()) return not_etcd("'kvs' is not a list");
    std::string complaint;
    for (const Json& entry : *entries) {
        const auto seeds = seeds_in(entry);
        if (!seeds) {
            complaint = seeds.error().message;
            continue;
        }
        for (auto seed = seeds->rbegin(); seed != seeds->rend(); ++seed) {
            if (newest_first.size() == seed::seeds_max) break;
            if (std::ranges::find(newest_first, seed->endpoint) == newest_first.end()) {
                newest_first.push_back(seed->endpoint);
            }
        }
    }
    if (newest_first.empty() && !complaint.empty()) {
        return fail("the etcd keys contain no valid seed addresses (" + complaint +
                    "); check 'key'");
    }
    std::ranges::reverse(newest_first);
    return newest_first;
}

std::string etcd_lease_request(std::int64_t seconds) {
    return json_text(Json{{"TTL", std::to_string(seconds)}});
}

Result<std::string> parse_etcd_lease(std::string_view text) {
    return text_in(text, "id");
}

std::string etcd_revoke_request(std::string_view lease) {
    return json_text(Json{{"ID", lease}});
}

std::string etcd_put_request(std::string_view prefix, const Endpoint& self,
                             std::string_view lease) {
    return json_text(Json{{"key", base64_encode(std::string(prefix) + "/" + self.text())},
                          {"value", base64_encode(seed::render_seeds({{.endpoint = self}}))},
                          {"lease", lease},
                          {"prev_kv", true}});
}

std::string parse_etcd_previous_lease(std::string_view text) {
    const auto answer = parse_object(text);
    if (!answer) return {};
    return read_text(value_at(value_at(*answer, "prev_kv"), "lease")).value_or("");
}

std::string etcd_login_request(std::string_view username, std::string_view password) {
    return json_text(Json{{"name", username}, {"password", password}});
}

Result<std::string> parse_etcd_token(std::string_view text) {
    return text_in(text, "token");
}

std::string parse_etcd_refusal(std::string_view text) {
    const auto answer = parse_object(text);
    if (!answer) return {};
    // Up to 3.5 the words are in `error` and, mostly, in `message`; since 3.6 in `message` alone,
    // as many other services have it.
    const Json* words = find_member(*answer, "error");
    if (words == nullptr && has_grpc_code(*answer)) words = find_member(*answer, "message");
    if (words == nullptr || !words->is_string()) return {};
    constexpr std::string_view speaker = "etcdserver: ";
    std::string_view refusal = words->get_ref<const std::string&>();
    if (refusal.starts_with(speaker)) refusal.remove_prefix(speaker.size());
    return printable(refusal, refusal_chars_max);
}

namespace {

/// seeds_max keys with a document each, and room.
constexpr std::size_t etcd_answer_bytes_max = std::size_t{256} * 1024;
constexpr std::size_t text_chars_max = 160;

struct EtcdSettings {
    std::vector<std::string> endpoints{};
    std::string prefix{};
    std::string username{};
    std::string password{};
    std::string ca_file{};
    Duration expiry{};
    Duration budget{};
};

/// Whether JSON can carry it: what is not UTF-8 would be lost on the way.
bool is_valid_json_text(const std::string& text) {
    const auto carried = parse_json(Json(text).dump(-1, ' ', false, Json::error_handler_t::ignore));
    return carried && *carried == Json(text);
}

Result<EtcdSettings> read_etcd_settings(const Settings& settings) {
    auto password = read_secret(settings, "password-file");
    if (!password) return tl::unexpected(password.error());
    EtcdSettings etcd{.prefix = without_last_slashes(settings.text("key")),
                      .username = settings.text("username"),
                      .password = *std::move(password),
                      .ca_file = settings.text("ca-file"),
                      .expiry = settings.duration("expiry"),
                      .budget = budget_of(settings)};
    for (const Json& url : settings.value("endpoints")) {
        etcd.endpoints.push_back(without_last_slashes(url.get<std::string>()));
    }
    if (etcd.prefix.empty()) return fail("key: must be more than slashes");
    if (!is_valid_json_text(etcd.password)) {
        return fail("password-file: its content is not UTF-8, as etcd's passwords are");
    }
    return etcd;
}

/// One run's conversation with the first member that answers.
class Etcd {
  public:
    explicit Etcd(EtcdSettings settings)
        : settings_(std::move(settings)), client_(settings_.budget) {}

    [[nodiscard]] const EtcdSettings& settings() const { return settings_; }

    /// With a username, everything after this is done under that name.
    [[nodiscard]] Result<void> log_in() {
        if (settings_.username.empty()) return {};
        const auto answer = ask("/v3/auth/authenticate",
                                etcd_login_request(settings_.username, settings_.password));
        if (!answer) return tl::unexpected(answer.error());
        // An etcd that asks nobody for a name needs none.
        if (parse_etcd_refusal(answer->body) == "authentication is not enabled") return {};
        const auto token = answered(*answer).and_then(parse_etcd_token);
        if (!token) return tl::unexpected(token.error());
        token_ = *token;
        return {};
    }

    /// The body of an answer that is no refusal.
    [[nodiscard]] Result<std::string> call(const std::string& path, std::string body) {
        const auto answer = ask(path, std::move(body));
        if (!answer) return tl::unexpected(answer.error());
        return answered(*answer);
    }

  private:
    /// From the member that answered last on: members that cannot be reached or are in trouble, as
    /// those without a leader are, are passed over.
    Result<HttpResponse> ask(const std::string& path, std::string body) {
        HttpRequest request{.method = "POST", .body = std::move(body)};
        request.ca_file = settings_.ca_file;
        request.response_bytes_max = etcd_answer_bytes_max;
        if (!token_.empty()) request.headers.emplace_back("Authorization", token_);
        const std::size_t count = settings_.endpoints.size();
        std::string complaint;
        for (; current_ < count; ++current_) {
            request.url = settings_.endpoints[current_] + path;
            // Each gets an equal part of what time is left, so that one that hangs leaves some.
            request.timeout = client_.remaining() / static_cast<std::int64_t>(count - current_);
            auto response = client_.send(request);
            if (response && response->status < status::server_error) return response;
            complaint = response ? site_of(request.url) + " answers " +
                                       std::to_string(response->status) + " (" +
                                       parse_etcd_refusal(response->body) + "); it is tried again"
                                 : response.error().message;
        }
        if (count == 1) return fail(complaint);
        return fail("none of the " + std::to_string(count) +
                    " endpoints works; the last error: " + complaint);
    }

    Result<std::string> answered(const HttpResponse& answer) const {
        if (answer.status == status::ok) return answer.body;
        return fail(site_of(settings_.endpoints[current_]) + ": " + sentence_of(answer));
    }

    std::string sentence_of(const HttpResponse& answer) const {
        const std::string refusal = parse_etcd_refusal(answer.body);
        const std::string user = settings_.username.empty()
                                     ? "without a username"
                                     : "user " + in_quotes(settings_.username, text_chars_max);
        if (refusal.empty()) {
            return "answers " + std::to_string(answer.status) +
                   ", which is not an etcd response; 'endpoints' must name etcd's client port, "
                   "version 3.4 "
                   "or newer";
        }
        if (refusal == "user name is empty") {
            return "etcd requires authentication; set 'username' and 'password-file'";
        }
        if (refusal.starts_with("authentication failed")) {
            return "etcd refuses " + user +
                   " or the password; check 'username' and what is in "
                   "'password-file'";
        }
        if (answer.status == status::forbidden) {
            return "etcd denies " + user + " access; grant its role readwrite on the prefix " +
                   in_quotes(settings_.prefix + "/", text_chars_max);
        }
        return "etcd refuses: " + refusal;
    }

    EtcdSettings settings_;
    HttpClient client_;
    std::size_t current_ = 0;
    std::string token_{};
};

Result<void> put_self(Etcd& etcd, const Endpoint& self) {
    const auto seconds = std::chrono::ceil<std::chrono::seconds>(etcd.settings().expiry).count();
    // A lease of its own each time: the key moves over to the new one, and the old one, which holds
    // nothing any more, is given up. Keeping one alive would mean to ask for it first, and to make
    // one anew wherever it was lost.
    const auto lease =
        etcd.call("/v3/lease/grant", etcd_lease_request(seconds)).and_then(parse_etcd_lease);
    if (!lease) return tl::unexpected(lease.error());
    const auto put =
        etcd.call("/v3/kv/put", etcd_put_request(etcd.settings().prefix, self, *lease));
    if (!put) return tl::unexpected(put.error());
    const std::string before = parse_etcd_previous_lease(*put);
    // What cannot be given up ends by itself: the publication stands.
    if (!before.empty()) (void)etcd.call("/v3/lease/revoke", etcd_revoke_request(before));
    return {};
}

}  // namespace

Answer fetch_etcd(const seed::HelperRequest& /*request*/, const Settings& settings) {
    auto read = read_etcd_settings(settings);
    if (!read) return tl::unexpected(read.error());
    Etcd etcd(*std::move(read));
    if (const auto known = etcd.log_in(); !known) return tl::unexpected(known.error());
    return etcd.call("/v3/kv/range", etcd_range_request(etcd.settings().prefix))
        .and_then(parse_etcd_range)
        .map([](std::vector<Endpoint> seeds) {
            return seed::HelperAnswer{.seeds = std::move(seeds)};
        });
}

Answer publish_etcd(const seed::HelperRequest& request, const Settings& settings) {
    auto read = read_etcd_settings(settings);
    if (!read) return tl::unexpected(read.error());
    Etcd etcd(*std::move(read));
    if (const auto known = etcd.log_in(); !known) return tl::unexpected(known.error());
    if (const auto put = put_self(etcd, *request.self); !put) return tl::unexpected(put.error());
    return seed::HelperAnswer{};
}

}  // namespace scrimp::helpers
