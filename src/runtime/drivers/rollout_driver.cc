#include "runtime/drivers/rollout_driver.h"

#include <sys/stat.h>
#include <sys/un.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <utility>

#include <boost/asio/buffer.hpp>
#include <boost/asio/error.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/write.hpp>

#include "proxy/generator/generator.h"
#include "proxy/generator/input_note.h"
#include "proxy/generator/stored_text.h"
#include "runtime/host/files.h"
#include "runtime/loop/timer.h"

namespace scrimp::runtime {
namespace {

template <class T>
Result<std::string> outcome_of(const Result<T>& done) {
    if (!done) return tl::unexpected(done.error());
    return std::string();
}

/// Far more than any configuration, which has a few hundred bytes per application.
constexpr std::size_t copied_bytes_max = std::size_t{64} << 20;

Result<std::string> copied(const proxy::CopyFile& copy, const FileReaders& readers) {
    const auto text = read_file(copy.from, copied_bytes_max);
    if (!text) return tl::unexpected(text.error());
    if (!*text) return fail("there is no " + copy.from + " any more");
    if (const auto copied = replace_file(copy.to, **text, readers); !copied) {
        return tl::unexpected(copied.error());
    }
    return proxy::text_fingerprint(**text);
}

/// What an operator should know before the file at `path` is replaced; empty if nothing.
std::string lost_edit(const std::string& path) {
    const auto text = read_file(path, copied_bytes_max);
    if (!text || !*text || !is_edited(**text)) return "";
    const bool is_by_certbot = (*text)->find("managed by Certbot") != std::string::npos;
    return path + " was edited since it was written, and those edits are being overwritten; " +
           (is_by_certbot ? "use certbot only to obtain certificates (certbot certonly), and "
                            "configure them with "
                            "tls-chain-location or certificate-directory"
                          : "set options of applications instead, or use files of your own");
}

Result<void> announce(const proxy::AnnounceReload& reload) {
    std::error_code ignored;
    for (const auto& file : std::filesystem::directory_iterator(reload.folder, ignored)) {
        if (std::ranges::count(reload.generations, file.path().filename().string()) == 0)
            std::filesystem::remove(file, ignored);
    }
    if (reload.generations.empty()) return {};
    ::mkdir(reload.folder.c_str(), 0755);
    ::chmod(reload.folder.c_str(), 0755);  // For the proxy's workers, whatever the umask is.
    // An earlier announcement has created the other file.
    return write_file(reload.folder + "/" + reload.generations.back(), "");
}

Result<void> print(const std::string& text) {
    std::fwrite(text.data(), 1, text.size(), stdout);
    std::fflush(stdout);
    return {};
}

}  // namespace

bool is_edited(std::string_view text) {
    const std::string generation = proxy::generation_in_comment(text);
    return !generation.empty() && !proxy::is_intact(text, generation);
}

RolloutDriver::RolloutDriver(boost::asio::io_context& loop, proxy::Rollout& rollout,
                             RolloutCallbacks callbacks)
    : RolloutDriver(loop, rollout, nullptr, std::move(callbacks)) {}

RolloutDriver::RolloutDriver(boost::asio::io_context& loop, proxy::Rollout& rollout,
                             FileThread& files, RolloutCallbacks callbacks)
    : RolloutDriver(loop, rollout, &files, std::move(callbacks)) {}

RolloutDriver::RolloutDriver(boost::asio::io_context& loop, proxy::Rollout& rollout,
                             FileThread* files, RolloutCallbacks callbacks)
    : loop_(loop),
      rollout_(rollout),
      own_files_(files != nullptr
                     ? nullptr
                     : std::make_unique<FileThread>(loop, "the disk with the proxy's files",
                                                    "no change reaches the proxy")),
      files_(files != nullptr ? *files : *own_files_),
      callbacks_(std::move(callbacks)),
      printer_(loop, "the reader of standard output", "no configuration is printed"),
      timer_(loop, [this](Instant when) {
          rollout_.handle_deadline(when);
          run_actions();
      }) {}

void RolloutDriver::handle_table(const service::RoutingTable& table) {
    handle_shared_table(std::make_shared<const service::RoutingTable>(table));
}

void RolloutDriver::handle_shared_table(std::shared_ptr<const service::RoutingTable> table) {
    rollout_.handle_shared_table(now(), std::move(table));
    run_actions();
}

void RolloutDriver::handle_certificates(std::shared_ptr<const proxy::Certificates> certificates) {
    rollout_.handle_certificates(now(), std::move(certificates));
    run_actions();
}

void RolloutDriver::handle_pin(std::string generation, std::string text) {
    rollout_.handle_pin(now(), std::move(generation), std::move(text));
    run_actions();
}

void RolloutDriver::handle_unpin() {
    rollout_.handle_unpin(now());
    run_actions();
}

void RolloutDriver::handle_recheck() {
    rollout_.handle_recheck(now());
    run_actions();
}

void RolloutDriver::stop(std::function<void()> then) {
    stopping_ = true;
    timer_.arm(never);
    if (!busy()) return then();
    stopped_ = std::move(then);
}

void RolloutDriver::run_actions() {
    if (stopping_) return;
    while (const std::optional<proxy::RolloutAction> action = rollout_.poll_action()) {
        perform(*action);
    }
    timer_.arm(rollout_.next_deadline());
}

void RolloutDriver::work(std::function<Result<std::string>()> task,
                         const std::shared_ptr<const std::string>& notice) {
    works_ = true;
    files_.run(std::move(task), [this, notice](const Result<std::string>& outcome) {
        works_ = false;
        if (notice && !notice->empty()) callbacks_.noticed({*notice});
        finish(outcome);
    });
}

void RolloutDriver::write(const proxy::WriteFile& file) {
    written_ = std::make_shared<const std::string>(file.text);
    work([path = file.path, text = written_, readers = callbacks_.readers()] {
        return outcome_of(write_file(path, *text, readers));
    });
}

void RolloutDriver::swap(const proxy::SwapFile& swap) {
    const auto lost = std::make_shared<std::string>();
    const std::string& installed = callbacks_.installed_path;
    work(
        [swap, lost, path = installed.empty() ? swap.to : installed,
         before_swap = callbacks_.before_swap] {
            *lost = lost_edit(path);
            const Result<void> ready = before_swap ? before_swap(swap) : Result<void>();
            return outcome_of(ready ? swap_file(swap.from, swap.to) : ready);
        },
        lost);
}

void RolloutDriver::perform(const proxy::RolloutAction& action) {
    std::visit(
        Overloaded{[this](const proxy::WriteFile& file) { write(file); },
                   [this](const proxy::SwapFile& files) { swap(files); },
                   [this](const proxy::CopyFile& files) {
                       work([files, readers = callbacks_.readers()] {
                           return copied(files, readers);
                       });
                   },
                   [this](const proxy::RunCommand& command) { run(command); },
                   [this](const proxy::AskGeneration& question) { ask(question); },
                   [this](const proxy::AskRuntime& question) { ask(question); },
                   [this](const proxy::CountOldWorkers& count) {
                       count_old_workers(count.reclaims_memory);
                   },
                   [this](const proxy::AnnounceReload& reload) {
                       files_.run([reload] { return announce(reload); },
                                  [this](const Result<void>& done) {
                                      if (!done) callbacks_.noticed({done.error().message});
                                  });
                   },
                   [this](const proxy::RolloutNotice& notice) { callbacks_.noticed(notice); },
                   [this](const proxy::PrintText& text) {
                       printer_.run([text = text.text] { return print(text); },
                                    [](const Result<void>&) {});
                   },
                   [this](const proxy::RolloutEnded& end) {
                       callbacks_.ended(end);
                       written_.reset();
                   }},
        action);
}

void RolloutDriver::run(const proxy::RunCommand& run) {
    command_ = std::make_unique<Command>(loop_, run.argv, run.timeout,
                                         [this](const Result<std::string>& outcome) {
                                             command_.reset();
                                             finish(outcome);
                                         });
}

void RolloutDriver::ask(const proxy::AskGeneration& ask) {
    const Endpoint proxy = *parse_ip(proxy::generation_address, ask.port);
    question_ = std::make_unique<HttpGet>(loop_, proxy, std::string(proxy::generation_path),
                                          generation_answer_longest,
                                          [this](const Result<std::string>& outcome) {
                                              question_.reset();
                                              finish(outcome);
                                          });
}

void RolloutDriver::ask(const proxy::AskRuntime& ask) {
    runtime_question_ =
        std::make_unique<UnixRequest>(loop_, ask.socket_path, ask.request, runtime_answer_longest,
                                      [this](const Result<std::string>& outcome) {
                                          runtime_question_.reset();
                                          finish(outcome);
                                      });
}

void RolloutDriver::count_old_workers(bool reclaims_memory) {
    works_ = true;
    files_.run(
        [count = callbacks_.count_old_workers,
         reclaim = reclaims_memory ? callbacks_.reclaim_memory : nullptr] {
            return (reclaim ? reclaim() : Result<void>()).map(count);
        },
        [this](const Result<proxy::OldWorkers>& workers) {
            works_ = false;
            if (stopping_ || !workers) return finish(outcome_of(workers));
            rollout_.handle_counted(now(), *workers);
            run_actions();
        });
}

void RolloutDriver::finish(const Result<std::string>& outcome) {
    if (stopping_) {
        if (const auto then = std::exchange(stopped_, nullptr)) then();
        return;
    }
    rollout_.handle_done(now(), outcome);
    run_actions();
}

using boost::asio::local::stream_protocol;

struct UnixRequest::Exchange : std::enable_shared_from_this<UnixRequest::Exchange> {
    explicit Exchange(boost::asio::io_context& loop) : socket(loop), patience(loop) {}

    void start(Duration timeout);
    void send();
    void read_more();
    void finish(Result<std::string> result);
    void give_up(const std::string& reason) { finish(fail(path + ": " + reason)); }
    void abandon();

    stream_protocol::socket socket;
    boost::asio::steady_timer patience;
    Done done;
    std::string path;
    std::string request;
    std::string answer;
    std::array<char, 16384> chunk;
};

UnixRequest::UnixRequest(boost::asio::io_context& loop, const std::string& socket_path,
                         const std::string& line, Duration timeout, Done done)
    : exchange_(std::make_shared<Exchange>(loop)) {
    exchange_->done = std::move(done);
    exchange_->path = socket_path;
    exchange_->request = line + "\n";
    exchange_->start(timeout);
}

UnixRequest::~UnixRequest() {
    exchange_->abandon();
}

void UnixRequest::Exchange::start(Duration timeout) {
    if (path.size() >= sizeof sockaddr_un{}.sun_path) {
        boost::asio::post(socket.get_executor(), [self = shared_from_this()] {
            if (self->done) self->give_up("the path is too long for a socket");
        });
        return;
    }
    patience.expires_after(timeout);
    patience.async_wait([self = shared_from_this()](const boost::system::error_code& error) {
        if (!error && self->done) self->give_up("no answer in time");
    });
    socket.async_connect(stream_protocol::endpoint(path),
                         [self = shared_from_this()](const boost::system::error_code& error) {
                             if (!self->done) return;
                             if (error) return self->give_up(error.message());
                             self->send();
                         });
}

void UnixRequest::Exchange::send() {
    boost::asio::async_write(
        socket, boost::asio::buffer(request),
        [self = shared_from_this()](const boost::system::error_code& error, std::size_t) {
            if (!self->done) return;
            if (error) return self->give_up(error.message());
            self->read_more();
        });
}

void UnixRequest::Exchange::read_more() {
    socket.async_read_some(
        boost::asio::buffer(chunk),
        [self = shared_from_this()](const boost::system::error_code& error, std::size_t bytes) {
            if (!self->done) return;
            self->answer.append(self->chunk.data(), bytes);
            if (error == boost::asio::error::eof) return self->finish(std::move(self->answer));
            if (error) return self->give_up(error.message());
            if (self->answer.size() > line_answer_bytes_max) {
                return self->give_up("the answer is too large");
            }
            self->read_more();
        });
}

void UnixRequest::Exchange::finish(Result<std::string> result) {
    const Done call = std::exchange(done, nullptr);
    abandon();
    if (call) call(std::move(result));
}

void UnixRequest::Exchange::abandon() {
    done = nullptr;
    patience.cancel();
    boost::system::error_code ignored;
    socket.close(ignored);
}

}  // namespace scrimp::runtime
