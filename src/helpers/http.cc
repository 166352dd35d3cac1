#include "helpers/http.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdlib>
#include <thread>

// CURLOPT_PROTOCOLS is deprecated, but its replacement needs libcurl 7.85.
#define CURL_DISABLE_DEPRECATION
#include <curl/curl.h>

#include "base/ascii.h"
#include "base/assert.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "helpers/s3_bucket.h"
#include "runtime/host/idn.h"

namespace scrimp::helpers {
namespace {

using Steady = std::chrono::steady_clock;

/// Servers send a dozen headers or two; what is beyond is not ours to keep.
constexpr std::size_t response_headers_max = 100;
/// libcurl's own words about what went wrong, quoted in a sentence.
constexpr std::size_t detail_chars_max = 160;
constexpr std::size_t site_chars_max = 120;

struct FreeCurl {
    void operator()(CURL* curl) const { curl_easy_cleanup(curl); }
    void operator()(CURLU* url) const { curl_url_cleanup(url); }
    void operator()(curl_slist* list) const { curl_slist_free_all(list); }
};
using Easy = std::unique_ptr<CURL, FreeCurl>;
using HeaderList = std::unique_ptr<curl_slist, FreeCurl>;

/// What one transfer fills.
struct Reception {
    std::size_t bytes_max;
    CURL* head_only = nullptr;  ///< The transfer that ends with the head; null: none does.
    HttpResponse response{};
    bool too_large = false;
    bool has_head = false;  ///< And nothing else was wanted.
};

/// Without the white space and control characters around it.
std::string_view trimmed_field(std::string_view text) {
    while (!text.empty() && static_cast<unsigned char>(text.front()) <= ' ') text.remove_prefix(1);
    while (!text.empty() && static_cast<unsigned char>(text.back()) <= ' ') text.remove_suffix(1);
    return text;
}

std::size_t take_body(const char* bytes, std::size_t, std::size_t count, void* to) {
    Reception& reception = *static_cast<Reception*>(to);
    reception.too_large = count > reception.bytes_max - reception.response.body.size();
    if (reception.too_large) return 0;
    reception.response.body.append(bytes, count);
    return count;
}

/// Whether this line ends the head of the final answer, not of an interim one.
bool ends_head(CURL* curl, std::string_view line) {
    long status = 0;
    return curl != nullptr && trimmed_field(line).empty() &&
           curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status) == CURLE_OK && status >= 200;
}

std::size_t take_header(const char* bytes, std::size_t, std::size_t count, void* to) {
    Reception& reception = *static_cast<Reception*>(to);
    HttpResponse& response = reception.response;
    const std::string_view line(bytes, count);
    if (ends_head(reception.head_only, line)) {
        reception.has_head = true;
        return 0;
    }
    if (line.starts_with("HTTP/")) {  // A new answer: after "100 Continue", or after a redirect.
        response.headers.clear();
        return count;
    }
    const std::size_t colon = line.find(':');
    if (colon != std::string_view::npos && response.headers.size() < response_headers_max) {
        response.headers.emplace_back(lower(trimmed_field(line.substr(0, colon))),
                                      trimmed_field(line.substr(colon + 1)));
    }
    return count;
}

/// One part of a URL as it is sent; empty if it has none or cannot be read.
std::string part_of(const std::string& url, CURLUPart part, unsigned flags = 0) {
    const std::unique_ptr<CURLU, FreeCurl> handle(curl_url());
    char* text = nullptr;
    if (curl_url_set(handle.get(), CURLUPART_URL, url.c_str(), CURLU_PATH_AS_IS) != CURLUE_OK ||
        curl_url_get(handle.get(), part, &text, flags) != CURLUE_OK) {
        return {};
    }
    std::string out(text);
    curl_free(text);
    return out;
}

bool has_body(const HttpRequest& request) {
    return request.method == "PUT" || request.method == "POST";
}

/// What the header `Host` says: the port only if it is not the scheme's.
std::string host_header_of(const std::string& url) {
    const std::string port = part_of(url, CURLUPART_PORT, CURLU_NO_DEFAULT_PORT);
    std::string host = part_of(url, CURLUPART_HOST);
    // CURLU_PUNYCODE needs libcurl 7.88.
    if (!ascii::is_printable(host)) host = runtime::domain_in_punycode(host).value_or(host);
    return host + (port.empty() ? "" : ":" + port);
}

/// Adds `Host` and what proves who asks.
void add_signature(HttpHeaders& headers, const HttpRequest& request) {
    headers.emplace_back("Host", host_header_of(request.url));
    const std::string path = part_of(request.url, CURLUPART_PATH);
    const std::string query = part_of(request.url, CURLUPART_QUERY);
    const HttpHeaders added = sign({.method = request.method,
                                    .path = path,
                                    .query = query,
                                    .body = has_body(request) ? request.body : std::string_view(),
                                    .headers = headers},
                                   *request.signing, unix_seconds());
    headers.insert(headers.end(), added.begin(), added.end());
}

/// As they go out, or nothing if one would smuggle in another line.
std::optional<HeaderList> headers_of(const HttpRequest& request) {
    HttpHeaders headers = request.headers;
    const auto is_content_type = [](const auto& header) {
        return lower(header.first) == "content-type";
    };
    if (has_body(request) && std::ranges::none_of(headers, is_content_type)) {
        headers.emplace_back("Content-Type", "application/json");
    }
    if (request.signing) add_signature(headers, request);
    HeaderList list;
    for (const auto& [name, value] : headers) {
        const std::string line = name + ": " + value;
        if (line.find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos) return {};
        curl_slist* const longer = curl_slist_append(list.get(), line.c_str());
        SCRIMP_ASSERT(longer != nullptr);
        (void)list.release();
        list.reset(longer);
    }
    return list;
}

/// An option that libcurl 7.81 supports. That is the version in Ubuntu 22.04, the oldest supported
/// system. A newer option does not compile.
struct SupportedOption {
    consteval SupportedOption(CURLoption option) : value(option) {
        // The last four digits count the options in the order in which they were added.
        if (option % 10'000 > CURLOPT_MIME_OPTIONS % 10'000) std::abort();
    }
    CURLoption value;
};

template <class Value>
void set(CURL* curl, SupportedOption option, Value value) {
    SCRIMP_ASSERT(curl_easy_setopt(curl, option.value, value) == CURLE_OK);
}

long milliseconds(Duration duration) {
    // Zero would mean "no limit".
    return std::max<long>(1,
                          std::chrono::duration_cast<std::chrono::milliseconds>(duration).count());
}

void set_method(CURL* curl, const HttpRequest& request) {
    if (request.method == "GET") return;
    if (request.method == "HEAD") {
        set(curl, CURLOPT_NOBODY, 1L);
        return;
    }
    if (has_body(request)) {
        set(curl, CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request.body.size()));
        set(curl, CURLOPT_POSTFIELDS, request.body.c_str());
    }
    if (request.method != "POST") set(curl, CURLOPT_CUSTOMREQUEST, request.method.c_str());
}

/// Options for a request to a certain machine rather than to whatever a URL leads to.
void set_place(CURL* curl, const HttpRequest& request, const curl_slist* connect_to) {
    if (connect_to != nullptr) set(curl, CURLOPT_CONNECT_TO, connect_to);
    if (!request.target.empty()) set(curl, CURLOPT_REQUEST_TARGET, request.target.c_str());
    if (request.connects_only) {
        set(curl, CURLOPT_CONNECT_ONLY, 1L);
        set(curl, CURLOPT_CERTINFO, 1L);
    }
    if (request.family) {
        set(curl, CURLOPT_IPRESOLVE,
            long{request.family == Family::Ipv4 ? CURL_IPRESOLVE_V4 : CURL_IPRESOLVE_V6});
    }
    if (request.sends_proxy_protocol) set(curl, CURLOPT_HAPROXYPROTOCOL, 1L);
    if (request.http2) {
        set(curl, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_2TLS));
    }
    if (request.verifies_like_proxy) {
        set(curl, CURLOPT_CAPATH, static_cast<const char*>(nullptr));
        set(curl, CURLOPT_SSL_OPTIONS, long{CURLSSLOPT_NO_PARTIALCHAIN});
    }
    if (!request.trusts_anybody) return;
    set(curl, CURLOPT_SSL_VERIFYPEER, 0L);
    set(curl, CURLOPT_SSL_VERIFYHOST, 0L);
}

std::string presented_chain(CURL* curl) {
    constexpr std::string_view field = "Cert:";
    curl_certinfo* info = nullptr;
    (void)curl_easy_getinfo(curl, CURLINFO_CERTINFO, &info);
    std::string chain;
    for (int i = 0; info != nullptr && i < info->num_of_certs; ++i) {
        for (const curl_slist* line = info->certinfo[i]; line != nullptr; line = line->next) {
            const std::string_view text(line->data);
            if (text.starts_with(field)) chain.append(text.substr(field.size()));
        }
    }
    return chain;
}

std::string trust_of(const HttpRequest& request) {
    return request.ca_file.empty() ? "the system's certificates (ca-certificates)"
                                   : in_quotes(request.ca_file, site_chars_max);
}

constexpr const char* check_proxy = "; check the variable https_proxy or http_proxy";

/// The sentence for a transfer that failed. `detail` is libcurl's own: names, addresses, ports,
/// sizes and TLS alerts; only of a proxy that it cannot use does it tell the URL, which may hold a
/// password.
std::string sentence_of(CURLcode code, const HttpRequest& request, const std::string& detail,
                        const char* timeout_advice) {
    const std::string site = site_of(request.url);
    const std::string host = in_quotes(host_of(request.url), site_chars_max);
    if (detail.starts_with("Unsupported proxy")) {
        return std::string("the proxy's URL cannot be used") + check_proxy;
    }
    switch (code) {
        case CURLE_URL_MALFORMAT:
        case CURLE_UNSUPPORTED_PROTOCOL:
            return "the URL cannot be used (" + detail + "); write it as https://host/path";
        case CURLE_COULDNT_RESOLVE_HOST:
            return "the name " + host + " cannot be resolved; check its spelling and the DNS";
        case CURLE_COULDNT_RESOLVE_PROXY:
            return std::string("the proxy's name cannot be resolved") + check_proxy;
        case CURLE_COULDNT_CONNECT:
            return "no connection to " + site + " (" + detail +
                   "); check that it runs and that no firewall is in between";
        case CURLE_OPERATION_TIMEDOUT:
            return site + " did not answer in time (" + detail + "); check the network" +
                   timeout_advice;
        case CURLE_PEER_FAILED_VERIFICATION:
        case CURLE_SSL_CACERT_BADFILE:
        case CURLE_SSL_ISSUER_ERROR:
            return "the TLS certificate of " + site + " is not trusted (" + detail +
                   "); it was verified against " + trust_of(request) +
                   "; set 'ca-file' to trust another CA";
        case CURLE_SSL_CONNECT_ERROR:
            return "no TLS with " + site + " (" + detail + "); check that this port speaks https";
        case CURLE_PARTIAL_FILE:
        case CURLE_GOT_NOTHING:
        case CURLE_RECV_ERROR:
            return site + " sent an incomplete response (" + detail + "); it is tried again later";
        case CURLE_TOO_MANY_REDIRECTS:
            return site + " redirects more than " + std::to_string(request.redirects_max) +
                   " times; give the final address";
        default:
            return "no answer from " + site + " (" + detail + ")";
    }
}

}  // namespace

struct HttpClient::State {
    Steady::time_point end;
    Easy easy{};
    bool connected = false;
    bool got_nothing = false;
    bool has_timeout_key = false;
    std::string certificate_error{};
};

HttpClient::HttpClient(Duration budget, TimeLimit limit) : state_(std::make_unique<State>()) {
    state_->has_timeout_key = limit == TimeLimit::Configured;
    state_->end = Steady::now() + budget;
    SCRIMP_ASSERT(curl_global_init(CURL_GLOBAL_DEFAULT) == CURLE_OK);
    state_->easy.reset(curl_easy_init());
    SCRIMP_ASSERT(state_->easy != nullptr);
}

HttpClient::~HttpClient() {
    state_.reset();
    curl_global_cleanup();
}

Duration HttpClient::remaining() const {
    return std::max<Duration>(state_->end - Steady::now(), Duration::zero());
}

void HttpClient::sleep(Duration pause) const {
    std::this_thread::sleep_for(std::min(pause, remaining()));
}

const std::string& HttpClient::certificate_error() const {
    return state_->certificate_error;
}

bool HttpClient::got_nothing() const {
    return state_->got_nothing;
}

bool HttpClient::connected() const {
    return state_->connected;
}

Result<HttpResponse> HttpClient::send(const HttpRequest& request) {
    state_->connected = state_->got_nothing = false;
    const Duration left = remaining();
    if (left <= Duration::zero()) {
        return fail("no time was left to ask " + site_of(request.url) +
                    (state_->has_timeout_key ? "; raise 'timeout'" : ""));
    }
    const auto headers = headers_of(request);
    if (!headers) return fail("a header to be sent contains a line break; remove it");

    CURL* const curl = state_->easy.get();
    curl_easy_reset(curl);  // Options only: connections stay.
    Reception reception{.bytes_max = request.response_bytes_max,
                        .head_only = request.head_only ? curl : nullptr};
    // An empty host and port stand for any.
    const HeaderList connect_to(
        request.connect_to.empty()
            ? nullptr
            : curl_slist_append(nullptr, ("::" + request.connect_to).c_str()));
    std::array<char, CURL_ERROR_SIZE> detail{};
    set(curl, CURLOPT_ERRORBUFFER, detail.data());
    set(curl, CURLOPT_URL, request.url.c_str());
    // A store's keys may have "..".
    set(curl, CURLOPT_PATH_AS_IS, 1L);
    set(curl, CURLOPT_HTTPHEADER, headers->get());
    set(curl, CURLOPT_WRITEFUNCTION, &take_body);
    set(curl, CURLOPT_WRITEDATA, &reception);
    set(curl, CURLOPT_HEADERFUNCTION, &take_header);
    set(curl, CURLOPT_HEADERDATA, &reception);
    set(curl, CURLOPT_USERAGENT, "scrimplb/" SCRIMP_VERSION);
    constexpr long http_or_https = CURLPROTO_HTTP | CURLPROTO_HTTPS;
    set(curl, CURLOPT_PROTOCOLS, http_or_https);
    // Never from https down to http.
    set(curl, CURLOPT_REDIR_PROTOCOLS,
        lower(request.url).starts_with("https:") ? long{CURLPROTO_HTTPS} : http_or_https);
    set(curl, CURLOPT_FOLLOWLOCATION, request.redirects_max > 0 ? 1L : 0L);
    set(curl, CURLOPT_MAXREDIRS, static_cast<long>(request.redirects_max));
    // One or two requests: nothing to multiplex.
    set(curl, CURLOPT_HTTP_VERSION, static_cast<long>(CURL_HTTP_VERSION_1_1));
    set(curl, CURLOPT_NOSIGNAL, 1L);
    // A name server that is silent: do not wait for the thread that asks it, past every limit.
    // Before libcurl 7.87 this fails, and the daemon's own timeout ends such a wait.
    (void)curl_easy_setopt(curl, CURLOPT_QUICK_EXIT, 1L);
    set(curl, CURLOPT_TIMEOUT_MS, milliseconds(std::min(left, request.timeout)));
    set(curl, CURLOPT_CONNECTTIMEOUT_MS, milliseconds(std::min(left, request.connect_timeout)));
    if (request.direct) set(curl, CURLOPT_NOPROXY, "*");
    if (!request.ca_file.empty()) set(curl, CURLOPT_CAINFO, request.ca_file.c_str());
    set_method(curl, request);
    set_place(curl, request, connect_to.get());

    const CURLcode code = curl_easy_perform(curl);
    // A local port is known once there is a connection, new or kept.
    long local_port = 0;
    (void)curl_easy_getinfo(curl, CURLINFO_LOCAL_PORT, &local_port);
    state_->connected = local_port > 0;
    state_->got_nothing = code == CURLE_GOT_NOTHING;
    state_->certificate_error = code == CURLE_PEER_FAILED_VERIFICATION ? detail.data() : "";
    if (reception.too_large) {
        return fail("the answer of " + site_of(request.url) + " is larger than " +
                    std::to_string(request.response_bytes_max) +
                    " bytes, so it cannot be the expected document");
    }
    // Of what is no HTTP, libcurl 7.88 says the former and 8.14 the latter.
    if (state_->connected &&
        (code == CURLE_UNSUPPORTED_PROTOCOL || code == CURLE_WEIRD_SERVER_REPLY)) {
        return fail(site_of(request.url) + " speaks no HTTP; check host and port");
    }
    if (code != CURLE_OK && !reception.has_head) {
        const std::string_view words = detail[0] != '\0' ? detail.data() : curl_easy_strerror(code);
        const Duration limit = state_->connected
                                   ? request.timeout
                                   : std::min(request.timeout, request.connect_timeout);
        const char* const advice =
            limit < left ? ", since 'timeout' does not change this limit" : ", or raise 'timeout'";
        return fail(sentence_of(code, request, printable(words, detail_chars_max),
                                state_->has_timeout_key ? advice : ""));
    }
    long status = 0;
    (void)curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &status);
    reception.response.status = static_cast<int>(status);
    if (request.connects_only) reception.response.chain = presented_chain(curl);
    return std::move(reception.response);
}

std::string_view HttpResponse::header(std::string_view name) const {
    const auto found = std::ranges::find(headers, name, &HttpHeaders::value_type::first);
    return found == headers.end() ? std::string_view() : std::string_view(found->second);
}

std::string site_of(const std::string& url) {
    const std::string host = part_of(url, CURLUPART_HOST);
    if (host.empty()) return "the URL";
    const std::string port = part_of(url, CURLUPART_PORT);
    return printable(
        part_of(url, CURLUPART_SCHEME) + "://" + host + (port.empty() ? "" : ":" + port),
        site_chars_max);
}

std::string host_of(const std::string& url) {
    std::string host = part_of(url, CURLUPART_HOST);
    if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
    return host;
}

std::string without_last_slashes(std::string text) {
    while (text.ends_with('/')) text.pop_back();
    return text;
}

std::int64_t unix_seconds() {
    return std::chrono::system_clock::to_time_t(std::chrono::system_clock::now());
}

std::optional<std::int64_t> parse_http_date(const std::string& text) {
    const time_t seconds = curl_getdate(text.c_str(), nullptr);
    return seconds < 0 ? std::nullopt : std::optional<std::int64_t>(seconds);
}

}  // namespace scrimp::helpers
