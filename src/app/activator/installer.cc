#include "app/activator/installer.h"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <optional>
#include <utility>

#include <boost/asio/io_context.hpp>

#include "app/activation/helper_certificates.h"
#include "app/activator/boot_files.h"
#include "app/balancer/rollout_setup.h"
#include "proxy/generator/boot_text.h"
#include "proxy/generator/input_note.h"
#include "runtime/drivers/rollout_driver.h"
#include "runtime/host/command.h"
#include "runtime/host/file_access.h"
#include "runtime/host/files.h"
#include "runtime/host/log.h"
#include "runtime/loop/timer.h"
#include "service/application/local.h"

namespace scrimp::app {
namespace {

/// How long an activation may rely on the check of the same text. Files beside it hardly change in
/// that time.
constexpr Duration check_is_good_for = std::chrono::seconds{10};

constexpr mode_t readable_by_group = 0640;

/// Starts a runtime::Command or a runtime::UnixRequest with `arguments`, and waits for its outcome.
template <class Job, class... Arguments>
Result<std::string> wait_for(const Arguments&... arguments) {
    boost::asio::io_context loop{1};
    Result<std::string> outcome = fail("nothing was run");
    const Job job(loop, arguments..., [&](Result<std::string> result) {
        outcome = std::move(result);
        loop.stop();  // Does not wait for a process that cannot be killed.
    });
    loop.run();
    return outcome;
}

/// Empty if the file cannot be read.
std::string text_at(const std::string& path) {
    const auto text = runtime::read_file(path, activation_text_bytes_max);
    return text ? text->value_or("") : "";
}

}  // namespace

Installer::Installer(InstallerSettings settings)
    : settings_(std::move(settings)),
      candidate_(proxy::candidate_path(settings_.target)),
      certificates_(settings_.certificates),
      verifier_(*settings_.generator, settings_.options) {
    if (settings_.engine->traits().reads_as_own_user) return;
    runtime::restrict_file(settings_.target, {.mode = readable_by_group, .group = settings_.group});
}

ActivationAnswer Installer::act(ActivationVerb verb, const std::string& text) {
    if (verb == ActivationVerb::Status) return {ActivationFate::Done, status()};
    const auto answer_with = [](const Result<std::string>& said) {
        return said ? ActivationAnswer{ActivationFate::Done, *said}
                    : failed_answer(said.error().message);
    };
    using enum ActivationVerb;
    if (verb == Divert) return settings_.files.answer_divert();
    if (verb == Sites || verb == Logs || verb == Rotate || verb == Limit || verb == Disconnect ||
        verb == Reclaim || verb == Overdue || verb == Firewall || verb == Sweep ||
        verb == Restore || verb == Bans)
        return answer_with(settings_.files.answer(verb, text));
    if (verb == Certificates || verb == Request || verb == Store)
        return answer_with(serve_certificates(certificates_, verb, text));
    const Result<NotedPaths> paths = verify(text);
    if (!paths) return refused_answer(paths.error().message);
    const auto said = verb == ActivationVerb::Check ? check(proxy::without_input_note(text), *paths)
                      : verb == ActivationVerb::Patch ? patch(text, *paths)
                                                      : activate(text, *paths);
    if (!said) return failed_answer(said.error().message);
    if (verb != ActivationVerb::Check) {
        runtime::log_info("activated generation " + settings_.generator->generation_in(text));
    }
    return {ActivationFate::Done, *said};
}

Result<NotedPaths> Installer::verify(const std::string& text) {
    const Result<NotedPaths> paths = verifier_.verify(text);
    // A daemon that has lost its own copy takes the installed text, which has no input note.
    if (!paths && !text.empty() && text == text_at(settings_.target)) return NotedPaths();
    return paths.and_then([this](const NotedPaths& noted) {
        return verify_local_paths(noted.local).map([&noted] { return noted; });
    });
}

/// Else the daemon could publish any file that the proxy may read. A path that is served stays
/// allowed, since the daemon goes on with the earlier version of a file that has a mistake.
Result<void> Installer::verify_local_paths(std::set<std::string> paths) {
    if (paths.empty()) return {};
    const std::string note = text_at(proxy::input_path(settings_.target));
    if (std::string found = proxy::fingerprint(note); found != installed_note_) {
        installed_note_ = std::move(found);
        installed_paths_ = verifier_.local_paths_in(note);
    }
    for (const std::string& served : installed_paths_) paths.erase(served);
    if (paths.empty()) return {};
    Environment environment = environment_of_this_host();
    environment.skips_bad_files = true;
    const Result<Config> config = load_config(settings_.config_path, environment);
    if (!config) return tl::unexpected(config.error());
    for (const service::Application& each : config->applications)
        paths.erase(service::local_target(*each.options));
    if (paths.empty()) return {};
    return fail("no application file on this machine refers to " + *paths.begin());
}

Result<std::string> Installer::check(std::string_view text, const NotedPaths& paths) {
    checked_.clear();
    // Examining all certificates is slow, and is only needed here to restore a missing copy.
    const auto exists = [](const std::string& path) { return access(path.c_str(), F_OK) == 0; };
    const bool is_complete =
        !paths.certificates.empty() && std::ranges::all_of(paths.certificates, exists);
    is_complete ? certificates_.refresh_fallback() : certificates_.refresh();
    auto said = check_candidate(std::string(text));
    if (!said && is_complete) certificates_.refresh();
    // First with the certificate's own files, then with a copy of them, then with the previous
    // copy.
    for (int more = 2; more > 0 && !said; --more) {
        if (!certificates_.handle_refusal(said.error().message)) break;
        certificates_.refresh();
        said = check_candidate(std::string(text));
    }
    if (!said || settings_.check_command.empty()) return said;
    checked_ = proxy::fingerprint(text);
    checked_until_ = runtime::now() + check_is_good_for;
    return *said + certificates_.fault();
}

Result<std::string> Installer::check_candidate(std::string text) {
    if (const auto copy = certificates_.fallback_copy())
        settings_.engine->use_copy(text, settings_.options, *copy);
    return write_for_proxy(candidate_, text).and_then([this] {
        return run(settings_.check_command, settings_.check_timeout);
    });
}

Result<void> Installer::write_for_proxy(const std::string& path, const std::string& text) const {
    if (!settings_.engine->traits().reads_as_own_user) {
        return runtime::write_new_file(path, text,
                                       {.mode = readable_by_group, .group = settings_.group});
    }
    auto written = runtime::write_new_file(path, text, settings_.proxy_readers());
    // Without it the daemon only cannot tell whether the target is as it was written.
    if (written) (void)runtime::add_reader(path, settings_.user);
    return written;
}

/// `text` must be verified, and have an input note.
Result<void> Installer::prepare_boot(const std::string& text) {
    proxy::RenderOptions options = settings_.options;
    auto rendered =
        proxy::read_input_note(text, options).and_then([&](service::RoutingTable table) {
            return proxy::render_for_boot(*settings_.generator, std::move(table), options);
        });
    if (!rendered) return tl::unexpected(rendered.error());
    if (const auto copy = certificates_.fallback_copy())
        settings_.engine->use_copy(rendered->text, settings_.options, *copy);
    const auto generation_in = settings_.generator->generation_in;
    const std::string generations =
        generation_in(text_at(settings_.target)) + " " + generation_in(text);
    const auto note = std::string_view(text).substr(proxy::without_input_note(text).size());
    return write_boot_files(*settings_.generator, settings_.target, rendered->text, generations,
                            std::bind_front(&Installer::write_for_proxy, this))
        .and_then(
            [&] { return runtime::replace_file(container_note_path(settings_.target), note); });
}

/// After a recent check the candidate is still that text, because only root can write to its
/// directory.
Result<void> Installer::install(const std::string& text, const NotedPaths& paths) {
    const std::string_view for_proxy = proxy::without_input_note(text);
    if (proxy::fingerprint(for_proxy) != checked_ || runtime::now() >= checked_until_) {
        if (const auto said = check(for_proxy, paths); !said) return tl::unexpected(said.error());
    }
    checked_.clear();
    verifier_.forget_text();
    const proxy::Generator& generator = *settings_.generator;
    Result<void> ready;
    if (generator.extra_files != nullptr) {
        ready =
            place_extra_files(generator, {candidate_, settings_.target}, settings_.proxy_readers());
    }
    const std::string input = proxy::input_path(settings_.target);
    if (generator.patch == nullptr && paths.local.empty()) {
        std::remove(input.c_str());
    } else if (ready) {
        const std::string_view note = std::string_view(text).substr(for_proxy.size());
        installed_note_ = proxy::fingerprint(note);
        installed_paths_ = paths.local;
        ready = runtime::replace_file(input, note);
    }
    if (ready && paths.has_containers) ready = prepare_boot(text);
    if (ready) ready = runtime::swap_file(candidate_, settings_.target);
    // A text without a note is the installed one, so its files for the next boot still apply.
    const bool has_note = for_proxy.size() < text.size();
    if (ready && has_note && !paths.has_containers)
        ready = remove_boot_files(generator, settings_.target);
    return ready;
}

Result<std::string> Installer::activate(const std::string& text, const NotedPaths& paths) {
    return install(text, paths).and_then([this] {
        return run(settings_.reload_command, settings_.reload_timeout);
    });
}

/// The helper makes the requests itself, from the tables of the installed and the new text. With
/// the proxy's socket the daemon could do anything that the proxy can.
Result<std::string> Installer::patch(const std::string& text, const NotedPaths& paths) {
    const proxy::Generator& generator = *settings_.generator;
    const std::string& socket = settings_.options.runtime_socket;
    proxy::RenderOptions unused = settings_.options;
    const auto before =
        proxy::read_input_note(text_at(proxy::input_path(settings_.target)), unused);
    const auto after = proxy::read_input_note(text, unused);
    std::unique_ptr<proxy::Patch> requests;
    if (generator.patch != nullptr && !socket.empty() && before && after) {
        requests = generator.patch({proxy::routes_of(*before), proxy::routes_of(*after),
                                    settings_.target, generator.generation_in(text)});
    }
    if (!requests) return fail("this change needs a reload");
    if (const auto installed = install(text, paths); !installed)
        return tl::unexpected(installed.error());
    const Instant until = runtime::now() + settings_.reload_timeout;
    while (const auto request = requests->next()) {
        const auto answered =
            wait_for<runtime::UnixRequest>(socket, *request, until - runtime::now())
                .and_then(
                    [&](const std::string& answer) { return requests->handle_answer(answer); });
        if (!answered) return tl::unexpected(answered.error());
    }
    return std::string();
}

Result<std::string> Installer::run(const proxy::Command& command, Duration timeout) const {
    if (command.empty()) return std::string();
    return wait_for<runtime::Command>(
        proxy::fill_placeholders(command, candidate_, settings_.target), timeout);
}

std::string Installer::status() const {
    const std::string generation = settings_.generator->generation_in(text_at(settings_.target));
    const proxy::OldWorkers old = settings_.engine->count_old_workers(settings_.options.http_port);
    return "target " + settings_.target + "\ngeneration " +
           (generation.empty() ? "none" : generation) + "\nold-workers " +
           std::to_string(old.generations) + " " + std::to_string(old.workers) + "\n";
}

}  // namespace scrimp::app
