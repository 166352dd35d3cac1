#include "proxy/rollout/drift.h"

#include <algorithm>
#include <utility>

#include "base/backoff.h"
#include "base/strings.h"
#include "text/text_format.h"

namespace scrimp::proxy {
namespace {

constexpr Duration look_first = std::chrono::milliseconds{500};
/// First check after a reload, when old workers no longer answer. Also the longest pause between
/// two checks.
constexpr Duration look_later = std::chrono::seconds{32};

/// Pause before the latest configuration is loaded again. It doubles each time, since another
/// program that writes the file would write it again.
constexpr Backoff reload_backoff{std::chrono::seconds{10}, std::chrono::hours{1}};

constexpr std::size_t generation_shown_bytes_max = 40;

struct Answer {
    std::string_view generation;
    std::string_view loaded;  ///< Empty: the proxy reports only its generation.
    std::string_view process;
};

Answer read_served_generation(std::string_view text) {
    text = trimmed(text);
    const std::size_t line = text.find('\n');
    if (line == std::string_view::npos) return {text, {}, {}};
    const std::string_view below = text.substr(line + 1);
    const std::size_t space = std::min(below.find(' '), below.size());
    return {text.substr(0, line), below.substr(0, space),
            below.substr(std::min(space + 1, below.size()))};
}

}  // namespace

bool Drift::serves(const Result<std::string>& answer, std::string_view generation) {
    if (!answer) return false;
    const Answer said = read_served_generation(*answer);
    if (said.generation != generation) return false;
    const bool as_loaded = said.loaded.empty() || said.loaded == generation;
    if (!as_loaded && !process_.empty() && process_ != said.process) return false;
    process_ = said.process;
    return true;
}

void Drift::handle_loaded(Instant now, bool can_ask) {
    unheard_ = false;
    if (can_ask) check_in(now, look_later);
}

void Drift::check_soon(Instant now) {
    check_in(now, look_first);
}

void Drift::check_in(Instant now, Duration wait) {
    pause_ = std::min(wait, look_later);
    due_ = now + pause_;
}

bool Drift::take_due(Instant now) {
    if (now < due_) return false;
    due_ = never;
    return true;
}

void Drift::handle_served(Instant now) {
    unheard_ = doubted_ = false;
    if (pause_ == look_later) anew_wait_ = {};
    check_in(now, 2 * pause_);
}

void Drift::handle_silence(Instant now) {
    // The proxy was stopped or is overloaded: a reload helps in neither case.
    check_in(now, std::exchange(unheard_, true) ? 2 * pause_ : look_first);
}

bool Drift::handle_difference(Instant now) {
    if (!std::exchange(doubted_, true)) {
        check_soon(now);
        return false;
    }
    if (now < anew_at_) {
        check_in(now, anew_at_ - now);
        return false;
    }
    doubted_ = unheard_ = false;
    anew_wait_ = reload_backoff.after(anew_wait_);
    anew_at_ = now + anew_wait_;
    return true;
}

std::string shown_generation(const std::string& answer) {
    return one_line(read_served_generation(answer).generation, generation_shown_bytes_max);
}

}  // namespace scrimp::proxy
