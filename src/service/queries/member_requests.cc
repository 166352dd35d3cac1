#include "service/queries/member_requests.h"

#include <algorithm>

#include "base/assert.h"
#include "base/backoff.h"
#include "service/application/metadata.h"
#include "swim/types.h"

namespace scrimp::service {
namespace {

constexpr Backoff question_backoff{std::chrono::milliseconds{500}, std::chrono::seconds{2}};

}  // namespace

void Retry::handle_asked(Instant now) {
    pause_ = question_backoff.after(pause_);
    at_ = now + pause_;
}

std::optional<bool> answering_balancer(const swim::MemberEvent& event) {
    if (event.change == swim::Change::Left || event.change == swim::Change::Failed)
        return std::nullopt;
    const swim::Profile& profile = *event.member.profile;
    const auto announced = decode_metadata(profile.metadata);
    if (!announced || announced->role != Role::LoadBalancer) return std::nullopt;
    // Messages cannot carry a name that is not plain, so such a balancer is not asked.
    return announced->acknowledges && is_plain_name(profile.name);
}

bool is_plain_name(std::string_view name) {
    return !name.empty() && name.size() <= swim::name_bytes_max &&
           std::ranges::all_of(name, [](char c) { return c > ' ' && c < 0x7f; });
}

std::optional<std::string> read_name(const Json* value) {
    if (value == nullptr || !value->is_string()) return std::nullopt;
    const auto& name = value->get_ref<const std::string&>();
    return is_plain_name(name) ? std::optional(name) : std::nullopt;
}

std::optional<ListDigest> read_digest(const Json* value) {
    if (value == nullptr || !value->is_string()) return std::nullopt;
    const Result<ListDigest> digest = parse_digest(value->get_ref<const std::string&>());
    return digest ? std::optional(*digest) : std::nullopt;
}

namespace {

/// The minimum cost of an answer: each one takes a connection, however short it is.
constexpr std::size_t answer_bytes_min = 4096;
/// More load balancers than ask at the same time in any cluster.
constexpr std::size_t planned_max = 64;
/// Enough for several balancers that join at once and ask for several lists. If a question is
/// dropped, its asker repeats it.
constexpr std::size_t held_max = 16;

}  // namespace

bool AnswerLimit::may_answer(Instant now, const std::string& asker, const ListDigest& digest,
                             std::size_t bytes, Duration pause) {
    refill(now);
    forget_old(now);
    const std::size_t cost = std::max(bytes, answer_bytes_min);
    const auto last = sent_.find({asker, digest});
    if (last != sent_.end() && now < last->second + pause) return false;
    if (cost > tokens_) return false;
    tokens_ -= cost;
    sent_.insert_or_assign({asker, digest}, now);
    return true;
}

bool AnswerLimit::plan(Instant now, const std::string& asker) {
    if (planned_.contains(asker)) return true;
    if (planned_.size() == planned_max) return false;
    planned_.emplace(asker, now + random_.below(config_.answer_spread));
    return true;
}

std::vector<std::string> AnswerLimit::take_due(Instant now) {
    std::vector<std::string> due;
    std::erase_if(planned_, [&](const auto& planned) {
        if (now < planned.second) return false;
        due.push_back(planned.first);
        return true;
    });
    return due;
}

Instant AnswerLimit::next_deadline() const {
    Instant first = never;
    for (const auto& [asker, at] : planned_) first = std::min(first, at);
    return first;
}

void AnswerLimit::hold(Instant now, const Question& question) {
    if (held_.size() == held_max) held_.pop_front();
    held_.emplace_back(now, question);
}

std::vector<Question> AnswerLimit::take_held(Instant now, const std::string& asker) {
    std::vector<Question> questions;
    std::erase_if(held_, [&](const auto& held) {
        // The asker has given up on this question and asked another member.
        if (now >= held.first + config_.answer_wait) return true;
        if (held.second.asker != asker) return false;
        questions.push_back(held.second);
        return true;
    });
    return questions;
}

void AnswerLimit::refill(Instant now) {
    constexpr Duration step = std::chrono::milliseconds{1};
    const auto steps = static_cast<std::size_t>((now - refilled_at_) / step);
    refilled_at_ += step * static_cast<Duration::rep>(steps);
    // An hour fills every bucket, and the cap prevents an overflow of the product.
    constexpr std::size_t steps_max = 3'600'000;
    const std::size_t gained = std::min(steps, steps_max) * config_.answer_bytes_per_second / 1000;
    tokens_ = std::min(tokens_ + gained, config_.answer_burst_bytes);
}

/// broadcast_pause is the longest pause that callers ask for.
void AnswerLimit::forget_old(Instant now) {
    if (now < forget_at_) return;
    forget_at_ = now + config_.broadcast_pause;
    std::erase_if(sent_,
                  [&](const auto& sent) { return now >= sent.second + config_.broadcast_pause; });
}

bool SurveyLimit::may_answer(Instant now, const SurveyQuestion& question) {
    std::erase_if(answered_,
                  [now](const auto& each) { return each.second + surveyed_pause <= now; });
    const Instant paid = std::max(paid_until_, now) + survey_answer_cost;
    if (paid > now + survey_answers_burst * survey_answer_cost) return false;
    if (!answered_.emplace(std::pair(question.asker, question.by), now).second) return false;
    paid_until_ = paid;
    return true;
}

const CachedList* ListCache::find(const ListDigest& digest) const {
    const auto found = lists_.find(digest);
    return found == lists_.end() ? nullptr : &found->second;
}

bool ListCache::add(Instant now, const ListDigest& digest, std::shared_ptr<const std::string> text,
                    const std::string& source) {
    const std::size_t more = text->size();
    if (used_bytes_ + more > bytes_max_) return false;
    while (bytes_ + more > bytes_max_) drop_oldest_unused();
    const Instant drop_at = now + unused_keep_;
    const auto [place, is_new] =
        lists_.emplace(digest, CachedList{std::move(text), source, 0, drop_at});
    SCRIMP_ASSERT(is_new);
    unused_.emplace(drop_at, digest);
    bytes_ += more;
    return true;
}

void ListCache::use(const ListDigest& digest) {
    CachedList& list = lists_.at(digest);
    if (list.users++ > 0) return;
    unused_.erase({list.drop_at, digest});
    list.drop_at = never;
    used_bytes_ += list.text->size();
}

void ListCache::release(Instant now, const ListDigest& digest) {
    const auto found = lists_.find(digest);
    if (found == lists_.end()) return;
    SCRIMP_ASSERT(found->second.users > 0);
    if (--found->second.users > 0) return;
    used_bytes_ -= found->second.text->size();
    found->second.drop_at = now + unused_keep_;
    unused_.emplace(found->second.drop_at, digest);
}

void ListCache::handle_deadline(Instant now) {
    while (now >= next_deadline()) drop_oldest_unused();
}

Instant ListCache::next_deadline() const {
    return unused_.empty() ? never : unused_.begin()->first;
}

void ListCache::drop_oldest_unused() {
    const auto oldest = lists_.find(unused_.begin()->second);
    bytes_ -= oldest->second.text->size();
    lists_.erase(oldest);
    unused_.erase(unused_.begin());
}

}  // namespace scrimp::service
