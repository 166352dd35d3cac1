// Merges the applications of a backend from the main file and from the files of
// application-config-dir, while the node runs.
//
// A file holds one application, a list of them, or {"applications":[…]}. The last valid version of
// each file is in force: a file with a mistake, or one that cannot be read, is reported and keeps
// its previous version. Several instances of an application have the same name and different ports.
// If two files define the same name and port, the one with stricter guards applies. Otherwise the
// definition in force stays. At the start, the main file has priority, then the files in the order
// of their paths, but neither applies if each allows a client that the other rejects.
//
// This class does no I/O and parses only files whose text has changed. app/config/reload.h reads
// and watches the directory.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "app/config/container_file.h"
#include "app/config/health_checks.h"
#include "base/result.h"
#include "service/application/application.h"
#include "service/files/application_reader.h"
#include "text/json.h"

namespace scrimp::app {

class Mistakes;

/// One file of application-config-dir, or why it cannot be read.
struct TextFile {
    std::string path;
    Result<std::string> text;
    /// Its name says that it is meant for us, but not that it is JSON. `text` is empty.
    bool is_misnamed = false;
};

/// The applications of one list, with their health checks.
struct ApplicationList {
    std::vector<service::Application> applications{};
    Checks checks{};
    ContainerReport containers{};  ///< If it is a file of scrimplb-containers.
};

/// The merged result. Every line is printable and begins with the name of its file.
struct GatheredApplications {
    std::vector<service::Application> applications;  ///< In force; each name and port once.
    Checks checks;                                   ///< For the applications in force.
    std::vector<std::string> mistakes;               ///< All current mistakes.
    /// Mistakes that are new since the last gather(), each with what is in force instead.
    std::vector<std::string> news;
    std::vector<std::string> warnings;  ///< Not mistakes, but possibly unintended.
    std::vector<std::string> misnamed;  ///< Those of `warnings` about files that are not read.
    /// Some applications are not known: a file was never valid, or their guards are disputed.
    bool is_partial = false;
    ContainerReport containers;
};

class ApplicationFiles {
  public:
    /// Sets the list of the main file, with each name and port once.
    void set_list(const std::string& path, std::vector<service::Application> applications,
                  Checks checks = {});
    /// Sets all files of the directory, sorted by path. Files that are missing here were removed.
    void set_files(const std::vector<TextFile>& files);
    [[nodiscard]] GatheredApplications gather();

  private:
    struct File {
        std::string path;
        std::optional<std::size_t> seen{};  ///< Hash of the text that was read last.
        bool changed = false;               ///< Since the last gather().
        /// From the last valid version; nullopt: no version was valid yet.
        std::optional<std::vector<service::Application>> applications{};
        Checks checks{};
        ContainerReport containers{};
        std::vector<std::string> mistakes{};  ///< In the current version.
    };
    struct Claim {
        const File* file;
        const service::Application* application;
        bool is_disputed = false;  ///< No definition is safe to serve.
    };

    static void read(File& file, const TextFile& text);
    /// Returns false if the file was never valid, or if the guards of its containers are not known.
    [[nodiscard]] bool is_served(const File& file) const;
    void report_mistakes(GatheredApplications& gathered);
    [[nodiscard]] std::map<std::string, Claim> claims() const;

    File main_;
    std::vector<File> files_;            ///< Sorted by path.
    std::vector<std::string> misnamed_;  ///< Paths of files that are not read.
    /// Instance → path of the file whose definition is in force.
    std::map<std::string, std::string> holders_;
    std::set<std::string> refused_;  ///< Duplicate instances that were reported already.
};

/// Announcements that are valid, but probably not what their author meant.
[[nodiscard]] std::vector<std::string> doubts_about(
    const std::vector<service::Application>& applications);

/// Parses `list`, which is at `key` of `file`. Returns the valid applications and adds the mistakes
/// of the others to `mistakes`.
[[nodiscard]] ApplicationList read_application_list(Json& list, const std::string& file,
                                                    const std::string& key,
                                                    scrimp::Mistakes& mistakes);

using service::application_key;
using service::default_listen_port;
using service::name_for_domain;

/// Gives the reader access to this machine's files and its library for domain names.
[[nodiscard]] service::FileAccess file_access();

/// Whether the contents of a file are applications, not the configuration of a node.
[[nodiscard]] bool holds_applications(const Json& contents);

/// Adds the mistakes to `mistakes` and returns the valid applications.
[[nodiscard]] ApplicationList read_application_file(const TextFile& file, Mistakes& mistakes);

/// What `scrimplb validate` tells of one file.
struct CheckedFile {
    std::size_t applications = 0;
    std::vector<std::string> warnings{};
    std::string canonical{};    ///< As canonical_text() writes it.
    bool is_canonical = false;  ///< Whether the file has the same values, however it is laid out.
};
/// Fails with one line for each mistake.
[[nodiscard]] Result<CheckedFile> check_application_file(const TextFile& file);

// Turns the required keys of an application, as people type them, into what
// service::parse_application() takes: pasted URLs, final dots and other scripts in domains, ports
// and protocols in other letters. For files, not for what members announce.

/// A domain as DNS has it, from one with capitals, a final dot, a scheme, `port` behind it, or
/// letters beyond ASCII. The error is a sentence that begins with the text.
[[nodiscard]] Result<std::string> spell_domain(std::string_view typed,
                                               std::optional<std::uint16_t> port = std::nullopt);

/// Spells all values of an application's object. The error is "KEY: why", in UTF-8.
[[nodiscard]] Result<void> spell_application(Json& object);

}  // namespace scrimp::app
