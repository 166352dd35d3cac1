#include "helpers/s3_answer.h"

#include <expat.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <memory>

#include "base/assert.h"
#include "base/quoting.h"
#include "base/strings.h"
#include "helpers/http.h"

namespace scrimp::helpers {
namespace {

struct FreeParser {
    void operator()(XML_Parser parser) const { XML_ParserFree(parser); }
};

struct Reader {
    XML_Parser parser;
    std::vector<XmlLeaf> leaves{};
    std::string path{};
    std::string text{};
    std::size_t depth = 0;
    /// The element that was opened last is still open, so it may be a leaf.
    bool innermost = false;
    const char* refused = nullptr;

    void refuse(const char* why) {
        refused = why;
        (void)XML_StopParser(parser, XML_FALSE);
    }
};

Reader& reader_of(void* data) {
    return *static_cast<Reader*>(data);
}

void begin_element(void* data, const XML_Char* name, const XML_Char**) {
    Reader& reader = reader_of(data);
    if (++reader.depth > xml_depth_max) return reader.refuse("it is nested too deep");
    reader.path += (reader.path.empty() ? "" : "/") + std::string(name);
    reader.text.clear();
    reader.innermost = true;
}

void end_element(void* data, const XML_Char* name) {
    Reader& reader = reader_of(data);
    if (reader.innermost) {
        if (reader.leaves.size() == xml_leaves_max) return reader.refuse("it is too long");
        reader.leaves.push_back({reader.path, std::move(reader.text)});
    }
    reader.innermost = false;
    reader.text.clear();
    --reader.depth;
    const std::size_t rest = reader.path.size() - std::string_view(name).size();
    reader.path.resize(rest == 0 ? 0 : rest - 1);
}

void take_text(void* data, const XML_Char* text, int length) {
    reader_of(data).text.append(text, static_cast<std::size_t>(length));
}

void refuse_doctype(void* data, const XML_Char*, const XML_Char*, const XML_Char*, int) {
    reader_of(data).refuse("it has a document type");
}

}  // namespace

Result<std::vector<XmlLeaf>> parse_xml(std::string_view text) {
    const std::unique_ptr<XML_ParserStruct, FreeParser> parser(XML_ParserCreate(nullptr));
    SCRIMP_ASSERT(parser != nullptr);
    Reader reader{.parser = parser.get()};
    XML_SetUserData(parser.get(), &reader);
    XML_SetElementHandler(parser.get(), &begin_element, &end_element);
    XML_SetCharacterDataHandler(parser.get(), &take_text);
    XML_SetStartDoctypeDeclHandler(parser.get(), &refuse_doctype);
    // What comes in was bounded when it was received, far below this.
    SCRIMP_ASSERT(text.size() < std::size_t{1} << 30);
    if (XML_Parse(parser.get(), text.data(), static_cast<int>(text.size()), XML_TRUE) ==
        XML_STATUS_OK) {
        return std::move(reader.leaves);
    }
    if (reader.refused != nullptr) return fail(reader.refused);
    return fail("it is not valid XML (" +
                std::string(XML_ErrorString(XML_GetErrorCode(parser.get()))) + ")");
}

std::string_view find_text(const std::vector<XmlLeaf>& leaves, std::string_view path) {
    const auto found = std::ranges::find(leaves, path, &XmlLeaf::path);
    return found == leaves.end() ? std::string_view() : std::string_view(found->text);
}

namespace {

/// Of the store's own words in a sentence.
constexpr std::size_t message_chars_max = 120;

/// What the parts of one sentence are made of.
struct Case {
    const S3Place& place;
    const Credentials& credentials;
    const S3Attempt& attempt;
    const HttpResponse& response;
    std::int64_t clock;
    std::vector<XmlLeaf> leaves{};
    std::string code{};
};

std::string store(const Case& c) {
    return site_of(c.place.endpoint);
}

std::string bucket(const Case& c) {
    return "bucket " + in_quotes(c.place.bucket);
}

/// "40 s", "17 min", "5 h": as exact as somebody who sets a clock wants it.
std::string roughly(std::int64_t seconds) {
    if (seconds < 120) return std::to_string(seconds) + " s";
    if (seconds < 7200) return std::to_string(seconds / 60) + " min";
    return std::to_string(seconds / 3600) + " h";
}

/// The store's own words, which may say more than the code.
std::string_view message_of(const Case& c) {
    return find_text(c.leaves, "Error/Message");
}

/// " (MESSAGE)", unless the message only repeats the code.
std::string message_behind(const Case& c) {
    std::string letters;
    for (const char letter : message_of(c)) {
        if (letter != ' ' && letter != '.') letters += letter;
    }
    if (letters.empty() || lower(letters) == lower(c.code)) return "";
    return " (" + printable(message_of(c), message_chars_max) + ")";
}

std::string no_such_bucket(const Case& c) {
    return bucket(c) + " does not exist at " + store(c) +
           "; create it, or correct 'bucket', 'region' or 'endpoint'";
}

std::string unknown_access_key(const Case& c) {
    return store(c) + " does not know the access key of " + c.credentials.source +
           "; correct it, or make a new one";
}

std::string wrong_secret(const Case& c) {
    return "the secret key of " + c.credentials.source + " does not match its access key, says " +
           store(c) + "; correct it";
}

std::string expired(const Case& c) {
    return "the session token of " + c.credentials.source + " has expired; get a new one";
}

std::string bad_token(const Case& c) {
    return "the session token of " + c.credentials.source + " is not valid at " + store(c) +
           "; get a new one, or remove it if these keys need none";
}

std::string wrong_clock(const Case& c) {
    const auto theirs = parse_http_date(std::string(c.response.header("date")));
    std::string off = "is too far off";
    if (theirs && *theirs != c.clock) {
        off = "is " + roughly(std::abs(c.clock - *theirs)) +
              (c.clock > *theirs ? " ahead of" : " behind");
    }
    return "this machine's clock " + off + (theirs ? " that of " + store(c) : "") +
           ", which rejects requests that are more than 15 min off; turn on time synchronization "
           "(timedatectl set-ntp true)";
}

std::string access_denied(const Case& c) {
    std::string sentence = bucket(c) + " denies " + std::string(c.attempt.permission);
    if (!c.attempt.key.empty()) sentence += " on " + in_quotes(c.attempt.key);
    sentence += " to " + c.credentials.source + message_behind(c) + "; allow it in the policy";
    if (c.attempt.permission == "s3:GetObject") {
        sentence +=
            ", and s3:ListBucket, which S3 requires to report that an object does not exist yet";
    }
    return sentence;
}

struct Known {
    std::string_view code;
    S3Fault fault;
    std::string (*sentence)(const Case&);
};

constexpr auto known_codes = std::to_array<Known>({
    {"NoSuchBucket", S3Fault::Other, no_such_bucket},
    {"InvalidAccessKeyId", S3Fault::Other, unknown_access_key},
    {"SignatureDoesNotMatch", S3Fault::Other, wrong_secret},
    {"ExpiredToken", S3Fault::Other, expired},
    {"TokenRefreshRequired", S3Fault::Other, expired},
    {"InvalidToken", S3Fault::Other, bad_token},
    {"RequestTimeTooSkewed", S3Fault::Other, wrong_clock},
    {"AccessDenied", S3Fault::Denied, access_denied},
    {"AllAccessDisabled", S3Fault::Denied, access_denied},
});

/// `text` of the store without what it repeats of our secrets.
std::string redacted(std::string text, const SigningKey& key) {
    for (const std::string& secret : {key.secret_access_key, key.session_token}) {
        if (secret.empty()) continue;
        constexpr std::string_view instead = "...";
        for (std::size_t at = text.find(secret); at != std::string::npos;
             at = text.find(secret, at + instead.size())) {
            text.replace(at, secret.size(), instead);
        }
    }
    return text;
}

/// The bucket is not where we asked for it.
std::string elsewhere(const Case& c) {
    std::string region(c.response.header("x-amz-bucket-region"));
    if (region.empty()) region = find_text(c.leaves, "Error/Region");
    if (region.empty()) {
        return bucket(c) + " is in another region than " + in_quotes(c.place.region) +
               "; correct 'region'";
    }
    if (region == c.place.region) {
        return bucket(c) + " is in region " + in_quotes(region) + " as 'region' says, but " +
               store(c) +
               " does not serve it; correct 'endpoint' (or the variable AWS_ENDPOINT_URL), or "
               "leave "
               "it out";
    }
    region = redacted(std::move(region), c.credentials.key);
    return bucket(c) + " is in region " + in_quotes(region) + ", not in " +
           in_quotes(c.place.region) + "; set 'region' to " + in_quotes(region);
}

std::string anything_else(const Case& c) {
    const std::string sentence = store(c) + " answered " + std::to_string(c.response.status);
    if (c.code.empty()) return sentence + ", which is not an S3 response; check 'endpoint'";
    return sentence + " " + printable(c.code, quotation_chars_max) + message_behind(c) + " to " +
           std::string(c.attempt.permission);
}

/// A web server before the store leads elsewhere for good, most often from http to https. S3 itself
/// says in which region the bucket is.
bool is_led_elsewhere(const Case& c) {
    const std::string target(c.response.header("location"));
    const bool is_lasting =
        c.response.status == status::moved || c.response.status == status::permanent_redirect;
    const bool to_https =
        target.starts_with("https://") && lower(c.place.endpoint).starts_with("http://");
    return status::is_redirect(c.response.status) && (is_lasting || to_https) && c.code.empty() &&
           c.response.header("x-amz-bucket-region").empty() && !host_of(target).empty();
}

std::string led_elsewhere(const Case& c) {
    const std::string site =
        redacted(site_of(std::string(c.response.header("location"))), c.credentials.key);
    return store(c) + " redirects to " + site + "; set 'endpoint' to " + in_quotes(site);
}

/// MinIO's console is a web page for people on another port. Its code says that access is denied or
/// that an argument is invalid.
bool is_console(const Case& c) {
    return message_of(c).find("API port") != std::string_view::npos;
}

std::string console(const Case& c) {
    return store(c) +
           " is the web console of MinIO; set 'endpoint' to the port of its S3 API, mostly 9000";
}

/// Some stores call every fault of a signature malformed.
bool is_of_region(const Case& c) {
    if (c.response.status == status::moved || c.code == "PermanentRedirect" ||
        c.code == "IllegalLocationConstraintException") {
        return true;
    }
    return c.code == "AuthorizationHeaderMalformed" &&
           (message_of(c).empty() || !find_text(c.leaves, "Error/Region").empty() ||
            lower(message_of(c)).find("region") != std::string::npos);
}

S3Error error_of(const Case& c) {
    const int status = c.response.status;
    if (status == status::not_found && c.code == "NoSuchKey") {
        return {S3Fault::Missing,
                "there is no object " + in_quotes(c.attempt.key) + " in " + bucket(c)};
    }
    if (status == status::precondition_failed || status == status::conflict) {
        return {S3Fault::Refused,
                "somebody else wrote " + in_quotes(c.attempt.key) + " of " + bucket(c)};
    }
    if (is_console(c)) return {S3Fault::Other, console(c)};
    if (is_led_elsewhere(c)) return {S3Fault::Other, led_elsewhere(c)};
    if (is_of_region(c)) return {S3Fault::Other, elsewhere(c)};
    const auto row = std::ranges::find(known_codes, c.code, &Known::code);
    if (row != known_codes.end()) return {row->fault, row->sentence(c)};
    if (status == status::not_implemented || c.code == "NotImplemented" ||
        (status == status::bad_request &&
         (c.code == "InvalidRequest" || c.code == "InvalidArgument"))) {
        return {S3Fault::Unsupported, anything_else(c)};
    }
    if (status >= status::server_error || status == status::too_many_requests) {
        return {S3Fault::Other, store(c) + " is overloaded or out of order (" +
                                    std::to_string(status) + (c.code.empty() ? "" : " ") +
                                    printable(c.code, quotation_chars_max) +
                                    "); it is tried again later"};
    }
    return {S3Fault::Other, anything_else(c)};
}

}  // namespace

S3Error explain(const S3Place& place, const Credentials& credentials, const S3Attempt& attempt,
                const HttpResponse& response, std::int64_t clock) {
    Case c{place, credentials, attempt, response, clock};
    if (auto leaves = parse_xml(response.body)) {
        c.leaves = *std::move(leaves);
        for (XmlLeaf& leaf : c.leaves) leaf.text = redacted(std::move(leaf.text), credentials.key);
        c.code = find_text(c.leaves, "Error/Code");
    }
    return error_of(c);
}

}  // namespace scrimp::helpers
