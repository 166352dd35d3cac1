// The store `s3`: the seeds document in a bucket.
//
// Several balancers publish at once, and none may lose another's entry. Where the store honours
// conditional writes, all share the original's single object: read, add oneself, write on condition
// that nobody wrote meanwhile, and again if somebody did. Whether it honours them is tried out on
// KEY.probe, where a condition that does not hold must be refused, and one that holds must not; for
// a store may ignore conditions without a word. What was found holds for the daemon's life; where
// neighbours that tried at the same moment left nothing to be found, conditions are used this time
// and tried out again the next. Where the store does not honour them, each balancer writes an
// object of its own under KEY.d/, told apart by name and aged by the store's own times, and whoever
// publishes removes those that expired long ago; the single object is then written as well as it
// goes, for the original's backends, which read nothing else.
//
// Fetching reads both places. A policy that forbids the list leaves the single object; one that
// forbids KEY.probe leaves conditional writes untried: they are sent, and who was lost after all
// puts itself back when it publishes next, as with the original.
//
// What the daemon keeps for us between two calls: {"conditional":true,"etag":"bare"}. RFC 9110
// wants quotes around the ETag in If-Match; Ceph and DigitalOcean match it only without.

#include <algorithm>
#include <utility>

#include "helpers/rows.h"
#include "helpers/s3_bucket.h"
#include "seed/document.h"
#include "text/json_fields.h"

namespace scrimp::helpers {
namespace {

using seed::HelperAnswer;
using seed::HelperRequest;

/// As many balancers as a document holds may start at one moment, and of those who try at once one
/// gets in.
constexpr int share_attempts_max = static_cast<int>(seed::seeds_max);
/// Two more, since a neighbour that probes at the same moment can spoil a try.
constexpr int probes_max = 3;
/// Each is two requests; what is left over the next publisher removes.
constexpr int removals_max = 16;
/// An object is removed when it is so many times as old as it may be to count: a balancer that
/// could not publish for a while comes back to its own object, and must not lose it to who sees the
/// old one at that moment.
constexpr std::int64_t removal_age = 2;

/// Whether the original's object may be shared.
enum class Sharing : std::uint8_t { Unknown, Conditional, None };
enum class EtagForm : std::uint8_t { Unknown, Bare, Quoted };

struct Snapshot {
    Sharing sharing = Sharing::Unknown;
    EtagForm form = EtagForm::Unknown;
};

tl::unexpected<Error> fail_of(const S3Error& error) {
    return fail(error.message);
}

Snapshot read_memory(const Json& state) {
    Snapshot memory;
    const Json& conditional = value_at(state, "conditional");
    if (conditional.is_boolean()) {
        memory.sharing = conditional.get<bool>() ? Sharing::Conditional : Sharing::None;
    }
    if (value_at(state, "etag") == "bare") memory.form = EtagForm::Bare;
    if (value_at(state, "etag") == "quoted") memory.form = EtagForm::Quoted;
    return memory;
}

Json render_snapshot(const Snapshot& memory) {
    Json state = Json::object();
    if (memory.sharing != Sharing::Unknown) {
        state["conditional"] = memory.sharing == Sharing::Conditional;
    }
    if (memory.form == EtagForm::Bare) state["etag"] = "bare";
    if (memory.form == EtagForm::Quoted) state["etag"] = "quoted";
    return state;
}

std::string spelled(const std::string& etag, EtagForm form) {
    const bool quoted = etag.size() >= 2 && etag.starts_with('"') && etag.ends_with('"');
    const std::string bare = quoted ? etag.substr(1, etag.size() - 2) : etag;
    return form == EtagForm::Quoted ? "\"" + bare + "\"" : bare;
}

/// No condition where the store names no version.
HttpHeaders if_match(const std::string& etag, EtagForm form) {
    if (etag.empty()) return {};
    return {{"If-Match", spelled(etag, form)}};
}

HttpHeaders if_absent() {
    return {{"If-None-Match", "*"}};
}

bool is_refused(const S3Result<std::string>& written) {
    return !written && written.error().fault == S3Fault::Refused;
}

bool is_unsupported(const S3Result<std::string>& written) {
    return !written && written.error().fault == S3Fault::Unsupported;
}

/// Whether a condition that must be refused is. Nothing if the store does not take such conditions.
S3Result<std::optional<bool>> refuses(S3Bucket& bucket, const std::string& key,
                                      const std::string& text, const HttpHeaders& broken) {
    const auto written = bucket.write(key, text, broken);
    if (written) return false;
    if (is_refused(written)) return true;
    if (is_unsupported(written)) return std::optional<bool>();
    return tl::unexpected(written.error());
}

/// One try of what `probe` asks. Unknown if a neighbour's probe may have come between.
S3Result<Snapshot> try_conditions(S3Bucket& bucket, const std::string& key) {
    constexpr Snapshot none{.sharing = Sharing::None};
    // The same text by everybody, so that everybody's ETag is the same where it is a digest.
    const std::string text = "scrimplb tries out conditional writes here\n";
    const auto first = bucket.write(key, text);
    if (!first) return tl::unexpected(first.error());
    if (first->empty()) return none;
    const auto guards_new = refuses(bucket, key, text, if_absent());
    if (!guards_new) return tl::unexpected(guards_new.error());
    if (!guards_new->value_or(false)) return none;
    // An MD5 that nothing has.
    const std::string wrong(32, '0');
    Snapshot found = none;
    for (const EtagForm form : {EtagForm::Bare, EtagForm::Quoted}) {
        const auto guards = refuses(bucket, key, text, if_match(wrong, form));
        if (!guards) return tl::unexpected(guards.error());
        // A store may know one spelling only, and call the other a bad request.
        if (!*guards) continue;
        if (!**guards) return none;
        const auto written = bucket.write(key, text, if_match(*first, form));
        if (written) return Snapshot{Sharing::Conditional, form};
        if (is_refused(written)) {
            found = {};
        } else if (!is_unsupported(written)) {
            return tl::unexpected(written.error());
        }
    }
    return found;
}

/// Finds out whether the store honours conditional writes, and how it wants ETags spelled; Unknown
/// if it could not be told.
S3Result<Snapshot> probe(S3Bucket& bucket) {
    const std::string key = bucket.place().key + ".probe";
    for (int tries = 1; tries <= probes_max; ++tries) {
        const auto found = try_conditions(bucket, key);
        if (!found && found.error().fault == S3Fault::Denied) {
            return Snapshot{.sharing = Sharing::Conditional};
        }
        if (!found || found->sharing != Sharing::Unknown) return found;
        bucket.pause(tries);
    }
    return Snapshot{};
}

/// The single object; an empty one if it is not there yet.
struct Single {
    std::vector<seed::Seed> seeds{};
    HttpHeaders condition{};  ///< Under which it may be written: that it is still this one.
    bool exists = false;
};

S3Result<Single> read_single(S3Bucket& bucket, EtagForm form) {
    const auto object = bucket.read(bucket.place().key);
    if (!object && object.error().fault == S3Fault::Missing) {
        return Single{.condition = if_absent()};
    }
    if (!object) return tl::unexpected(object.error());
    // What cannot be read is overwritten, as the original does it.
    return Single{seed::parse_seeds(object->text).value_or(std::vector<seed::Seed>()),
                  if_match(object->etag, form), true};
}

/// Adds `self` to the single object by conditional writes.
Result<void> share(S3Bucket& bucket, const Endpoint& self, Duration expiry, Snapshot& memory) {
    bool doubted = false;
    int attempt = 0;
    do {
        ++attempt;
        EtagForm form = memory.form;
        if (form == EtagForm::Unknown) {
            form = attempt % 2 == 1 ? EtagForm::Bare : EtagForm::Quoted;
        }
        auto single = read_single(bucket, form);
        if (!single) return fail_of(single.error());
        if (!seed::put_seed(single->seeds, self, bucket.now(), expiry)) return {};
        const auto written =
            bucket.write(bucket.place().key, seed::render_seeds(single->seeds), single->condition);
        if (written) {
            if (single->exists) memory.form = form;
            return {};
        }
        if (is_unsupported(written)) {
            // It may be the spelling: the next attempt has the other one.
            if (memory.form != EtagForm::Unknown || std::exchange(doubted, true)) {
                return fail(written.error().message +
                            " with a condition (If-Match, If-None-Match); set 'mode' to 'prefix'");
            }
            continue;
        }
        // Missing: removed since it was read.
        if (!is_refused(written) && written.error().fault != S3Fault::Missing) {
            return fail_of(written.error());
        }
        bucket.pause(attempt);
    } while (attempt < share_attempts_max && bucket.has_time());
    return fail(
        "object '" + bucket.place().key + "' was written by others " + std::to_string(attempt) +
        " times during this update; if you have fewer balancers than that number, set 'mode' to "
        "'prefix'");
}

/// Writes the object of `self`, unless it is among `listed` and young.
S3Result<std::string> stand_beside(S3Bucket& bucket, const std::vector<S3Listed>& listed,
                                   const Endpoint& self, std::int64_t expiry) {
    const std::string own = own_key_of(bucket.place(), self);
    const auto found = std::ranges::find(listed, own, &S3Listed::key);
    if (found != listed.end() && bucket.now() - found->modified < expiry / 3) return "";
    return bucket.write(own, seed::render_seeds({{self, bucket.now()}}));
}

/// Removes who expired long ago, as far as time and rights go: what has expired is not read. Who is
/// removed at the moment of coming back misses itself at its next publication.
void remove_old(S3Bucket& bucket, const std::vector<S3Listed>& listed, std::int64_t expiry) {
    const std::int64_t age_max = removal_age * expiry;
    int removals = 0;
    for (const S3Listed& each : listed) {
        if (bucket.now() - each.modified <= age_max || !balancer_of(bucket.place(), each.key)) {
            continue;
        }
        if (removals++ == removals_max || !bucket.has_time()) return;
        const auto object = bucket.read(each.key);  // Its balancer may have come back to it since.
        if (!object || bucket.now() - object->modified <= age_max) continue;
        if (!bucket.remove(each.key)) return;
    }
}

/// The single object for those who read nothing else; if it goes wrong, the next time is soon. On
/// condition where the store takes one: others may share the object, and it may honour it after
/// all.
void share_at_best(S3Bucket& bucket, const Endpoint& self, Duration expiry) {
    // Each spelling, and each once more if somebody came between.
    using enum EtagForm;
    for (const EtagForm form : {Quoted, Bare, Quoted, Bare}) {
        auto single = read_single(bucket, form);
        if (!single || !seed::put_seed(single->seeds, self, bucket.now(), expiry)) return;
        const std::string text = seed::render_seeds(single->seeds);
        const auto written = bucket.write(bucket.place().key, text, single->condition);
        if (is_refused(written)) continue;
        if (is_unsupported(written)) (void)bucket.write(bucket.place().key, text);
        return;
    }
}

/// For a store without conditional writes: first what others find us by, then the tidying.
Result<void> publish_beside(S3Bucket& bucket, const Endpoint& self, Duration expiry) {
    const auto listed = bucket.list(own_prefix_of(bucket.place()));
    if (!listed && listed.error().fault != S3Fault::Denied) return fail_of(listed.error());
    const auto others = listed.value_or(std::vector<S3Listed>());
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(expiry).count();
    const auto written = stand_beside(bucket, others, self, seconds);
    if (!written) return fail_of(written.error());
    share_at_best(bucket, self, expiry);
    remove_old(bucket, others, seconds);
    return {};
}

/// Everybody in objects of their own, oldest first; nobody if the list may not be read.
S3Result<std::vector<seed::Seed>> read_beside(S3Bucket& bucket) {
    auto listed = bucket.list(own_prefix_of(bucket.place()));
    if (!listed) {
        const S3Fault fault = listed.error().fault;
        if (fault == S3Fault::Denied || fault == S3Fault::Unsupported) {
            return std::vector<seed::Seed>();
        }
        return tl::unexpected(listed.error());
    }
    std::ranges::sort(*listed, {}, &S3Listed::modified);
    std::vector<seed::Seed> seeds;
    for (const S3Listed& object : *listed) {
        if (const auto balancer = balancer_of(bucket.place(), object.key)) {
            seeds.push_back({*balancer, object.modified});
        }
    }
    return seeds;
}

/// Everybody of both, each once with the later of its ages; `more` behind.
void merge(std::vector<seed::Seed>& seeds, const std::vector<seed::Seed>& more) {
    for (seed::Seed seed : more) {
        const auto known = std::ranges::find(seeds, seed.endpoint, &seed::Seed::endpoint);
        if (known != seeds.end()) {
            seed.published = std::max(seed.published, known->published);
            seeds.erase(known);
        }
        seeds.push_back(seed);
    }
}

/// `client` must outlive the bucket.
Result<S3Bucket> open_bucket(HttpClient& client, const Settings& settings) {
    auto place = read_place(settings, process_environment);
    if (!place) return tl::unexpected(place.error());
    auto credentials = find_credentials(
        client, {settings.text("profile"), settings.text("credentials-file")}, process_environment);
    if (!credentials) return tl::unexpected(credentials.error());
    S3Bucket bucket(client, *std::move(place), *std::move(credentials));
    bucket.find_host();
    return bucket;
}

}  // namespace

Answer fetch_s3(const HelperRequest& /*request*/, const Settings& settings) {
    HttpClient client(budget_of(settings));
    auto bucket = open_bucket(client, settings);
    if (!bucket) return tl::unexpected(bucket.error());

    std::vector<seed::Seed> seeds;
    const auto object = bucket->read(bucket->place().key);
    if (!object && object.error().fault != S3Fault::Missing) return fail_of(object.error());
    Result<std::vector<seed::Seed>> single;
    if (object) single = seed::parse_seeds(object->text);
    if (single) seeds = *single;
    if (settings.text("mode") != "conditional") {
        const auto beside = read_beside(*bucket);
        if (!beside) return fail_of(beside.error());
        merge(seeds, *beside);
    }
    if (!single && seeds.empty()) {
        return fail("object '" + bucket->place().key + "': " + single.error().message +
                    "; the next balancer that publishes overwrites it");
    }
    auto fresh = seed::fresh_endpoints(seeds, bucket->now(), settings.duration("expiry"));
    if (fresh.size() > seed::seeds_max) {
        fresh.erase(fresh.begin(), fresh.end() - std::ptrdiff_t{seed::seeds_max});
    }
    return HelperAnswer{.seeds = std::move(fresh), .ages = seed::ages_of(seeds, bucket->now())};
}

Answer publish_s3(const HelperRequest& request, const Settings& settings) {
    if (!request.self) return fail("the request has no address to publish");
    HttpClient client(budget_of(settings));
    auto bucket = open_bucket(client, settings);
    if (!bucket) return tl::unexpected(bucket.error());

    Snapshot memory = read_memory(request.state);
    if (settings.text("mode") == "prefix") memory.sharing = Sharing::None;
    if (settings.text("mode") == "conditional") memory.sharing = Sharing::Conditional;
    if (memory.sharing == Sharing::Unknown) {
        const auto found = probe(*bucket);
        if (!found) return fail_of(found.error());
        memory = *found;
    }
    if (memory.sharing != Sharing::None) {
        const auto done = share(*bucket, *request.self, settings.duration("expiry"), memory);
        if (!done) return tl::unexpected(done.error());
    } else {
        const auto done = publish_beside(*bucket, *request.self, settings.duration("expiry"));
        if (!done) return tl::unexpected(done.error());
    }
    return HelperAnswer{.state = render_snapshot(memory)};
}

}  // namespace scrimp::helpers
