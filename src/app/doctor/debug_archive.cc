#include "app/doctor/doctor.h"

#include <sys/stat.h>
#include <sys/utsname.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <utility>
#include <vector>

#include "admin/views/redaction.h"
#include "admin/views/tar_archive.h"
#include "app/config/keys.h"
#include "app/config/sections.h"
#include "app/engines/engines.h"
#include "base/result.h"
#include "runtime/host/command.h"
#include "runtime/host/files.h"
#include "runtime/http/client.h"
#include "runtime/loop/timer.h"
#include "text/dates.h"
#include "text/edited_text.h"
#include "text/json.h"
#include "text/json_writer.h"

namespace scrimp::app {
namespace {

constexpr const char* archive_folder = "scrimplb-debug/";

/// Enough for a list of keys, tokens or credentials.
constexpr std::size_t secret_file_bytes_max = std::size_t{16} * 1024;

/// Configuration keys that name files with secrets.
constexpr std::array secret_files =
    std::to_array<std::string_view>({"admin-token-file", "credentials-file", "keyring-file",
                                     "password-file", "permit-file", "token-file"});

/// A request to the node, and the archived file for its response.
struct AskedPage {
    const char* target;
    const char* name;
};
constexpr std::array pages = {AskedPage{"/v1/status", "status.json"},
                              AskedPage{"/v1/members", "members.json"},
                              AskedPage{"/v1/routes", "routes.json"},
                              AskedPage{"/v1/events?format=text", "events.txt"},
                              AskedPage{"/v1/config/history", "config-history.json"},
                              AskedPage{"/v1/config/redacted", "config-now.txt"}};

std::string text_of_system_file(const std::string& path) {
    std::ifstream in(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
}

class DebugArchive {
  public:
    explicit DebugArchive(const std::string& config_path) : context_(gather_context(config_path)) {}

    /// Redacts at the end, when all secrets are known.
    std::vector<admin::ArchivedFile> gather() {
        add_configuration();
        add_answers();
        add("doctor.txt", admin::doctor_text(examine(context_)));
        add("system.txt", system_text());
        add("limits.txt",
            text_of_system_file(
                "/proc/" + (context_.process == 0 ? "self" : std::to_string(context_.process)) +
                "/limits"));
        add_proxy();
        for (admin::ArchivedFile& file : files_) {
            file.text = redaction_.cleaned(std::move(file.text));
        }
        return std::move(files_);
    }

  private:
    void add(const std::string& name, std::string text) {
        if (text.empty()) return;
        files_.push_back({archive_folder + name, std::move(text)});
    }

    void hide_file(const std::string& path) {
        if (const auto text = runtime::read_secret(path, secret_file_bytes_max); text && *text) {
            hide_text((*text)->text());
        }
    }

    /// As it is in the file, and as the node reads it.
    void hide_text(const std::string& text) {
        redaction_.hide(text);
        if (const auto decoded = decode_text(text)) redaction_.hide(*decoded);
    }

    /// Redacts the contents of all secret files that the configuration names.
    void hide_secrets_of(const Json& json) {
        if (!json.is_structured()) return;
        for (const auto& [key, value] : json.items()) {
            const bool names_secrets =
                json.is_object() && std::ranges::find(secret_files, key) != secret_files.end();
            if (names_secrets && value.is_string()) hide_file(value.get<std::string>());
            if (json.is_object() && key == "key-file" && value.is_string()) {
                hide_tsig_secret(value.get<std::string>());
            }
            hide_secrets_of(value);
        }
    }

    /// Only the long words of a key file: its name and algorithm may occur in every text.
    void hide_tsig_secret(const std::string& path) {
        constexpr std::size_t secret_chars_min = 16;
        const auto read = runtime::read_edited_file(path, secret_file_bytes_max);
        const std::string text = read.value_or(std::nullopt).value_or("");
        for (std::size_t at = 0; at < text.size();) {
            const std::size_t end = std::min(text.find_first_of(" \t\n:;\"'", at), text.size());
            if (end - at >= secret_chars_min) redaction_.hide(text.substr(at, end - at));
            at = end + 1;
        }
    }

    /// A text that is not valid JSON is left out completely, and quotes of it are redacted, because
    /// secrets in it cannot be told apart.
    void add_json(const std::string& name, const std::string& text) {
        const auto json = parse_edited_json(text, {.bytes_max = config_bytes_max});
        if (!json) {
            hide_text(text);
            return add(name, "left out: it is not JSON\n");
        }
        hide_secrets_of(*json);
        add(name, indented_json_text(redaction_.shown(*json)));
    }

    void add_configuration() {
        const auto text = runtime::read_file(context_.config_path, config_bytes_max);
        if (text && *text) add_json("configuration.json", **text);
        if (context_.config) hide_file(context_.config->keyring_file);  // It may be a default.
        if (!context_.config || context_.config->application_directory.empty()) return;
        const auto files = read_application_files(context_.config->application_directory);
        if (!files) return;
        for (std::size_t i = 0; i < files->size(); ++i) {
            const std::string number = std::to_string(i + 1);
            if ((*files)[i].text) add_json("applications/" + number + ".json", *(*files)[i].text);
        }
    }

    void add_answers() {
        if (!context_.node_answers()) return;
        for (const AskedPage& page : pages) {
            const auto answer = runtime::ask_admin(context_.node.socket, "GET", page.target, "",
                                                   [](std::string_view) {});
            if (!answer || answer->status != 200) continue;
            const auto json = parse_json(answer->body, {.bytes_max = answer->body.size()});
            add(page.name,
                json ? indented_json_text(redaction_.with_options_shown(*json)) : answer->body);
        }
    }

    std::string system_text() const {
        utsname kernel{};
        (void)uname(&kernel);
        std::string text = "scrimplb " SCRIMP_VERSION;
        if (context_.node_answers()) text += ", and " + context_.node.version + " runs";
        text += std::string("\n") + kernel.sysname + " " + kernel.release + " " + kernel.version +
                " " + kernel.machine + "\n\n";
        return text + text_of_system_file("/etc/os-release") + "\n" +
               text_of_system_file("/proc/meminfo");
    }

    void add_proxy() {
        if (!context_.has_target() || engine_of(*context_.config) == nullptr) return;
        const auto said = describe_proxy(*context_.config);
        add("proxy.txt", said ? *said : said.error().message + "\n");
    }

    DoctorContext context_;
    admin::Redaction redaction_{all_keys()};
    std::vector<admin::ArchivedFile> files_;
};

/// "scrimplb-debug-20261123T181231Z.tar.gz".
std::string archive_name(std::int64_t now) {
    std::string time = rfc3339(now);
    std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
    return "scrimplb-debug-" + time + ".tar.gz";
}

std::string archive_of(const std::vector<admin::ArchivedFile>& files, std::int64_t now) {
    return admin::gzipped(admin::tar_archive(files, now));
}

int refuse_archive(const std::string& why) {
    std::fprintf(stderr, "scrimplb: %s\n", why.c_str());
    return exit_failed;
}

}  // namespace

int write_debug_archive(const DebugOptions& options) {
    const std::int64_t now = runtime::unix_seconds();
    const std::string output = options.output.empty() ? archive_name(now) : options.output;
    if (output == "-") {
        const std::string archive = archive_of(DebugArchive(options.config_path).gather(), now);
        const bool written =
            std::fwrite(archive.data(), 1, archive.size(), stdout) == archive.size() &&
            std::fflush(stdout) == 0;
        return written ? 0 : refuse_archive("cannot write the archive to standard output");
    }
    struct stat there{};
    if (lstat(output.c_str(), &there) == 0) {
        return refuse_archive(output + " already exists; name another file with --output");
    }
    const std::vector<admin::ArchivedFile> files = DebugArchive(options.config_path).gather();
    const auto written = runtime::replace_private_file(output, archive_of(files, now));
    if (!written) return refuse_archive(written.error().message);
    std::printf("%s has\n", output.c_str());
    for (const admin::ArchivedFile& file : files) {
        std::printf("  %9zu  %s\n", file.text.size(), file.name.c_str());
    }
    std::printf(
        "Keys, passwords and tokens are left out; names of hosts, domains and addresses are not.\n"
        "Read it before you send it to anybody: tar -xOzf %s | less\n",
        output.c_str());
    return 0;
}

}  // namespace scrimp::app
