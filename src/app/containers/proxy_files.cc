#include "app/containers/proxy_files.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <vector>

#include "base/lines.h"
#include "base/strings.h"
#include "plan/containers/caddyfile.h"
#include "plan/containers/generated_nginx.h"
#include "plan/containers/nginx_directives.h"
#include "plan/containers/traefik_files.h"
#include "runtime/host/files.h"
#include "text/formats/toml.h"
#include "text/formats/yaml.h"

namespace scrimp::app {
namespace {

using plan::Container;
using plan::label_at;
using plan::Labels;
using plan::labels_below;
using Path = std::filesystem::path;

constexpr std::size_t proxy_file_bytes_max = std::size_t{256} << 10;
/// nginx-proxy generates about 3 kB for each host.
constexpr std::size_t default_conf_bytes_max = std::size_t{8} << 20;
constexpr std::size_t folder_entries_max = 5000;

bool is_within(const Path& path, const Path& folder) {
    return std::ranges::mismatch(folder, path).in1 == folder.end();
}

bool is_settings_file(const Path& path) {
    return plan::is_any_of(lower(path.extension().string()), {".yml", ".yaml", ".toml"});
}

/// The lines of a password file without comments, with commas between them.
std::string entries_of(std::string_view text) {
    std::string entries;
    while (!text.empty()) {
        std::string_view line = trimmed(take_line(text));
        line = trimmed(line.substr(0, line.find(" #")));
        if (!line.empty() && !line.starts_with('#'))
            entries.append(entries.empty() ? "" : ",").append(line);
    }
    return entries;
}

/// Paths are those in the container.
class ProxyFileReader {
  public:
    explicit ProxyFileReader(Container& container)
        : container_(container),
          proxy_(container.proxy),
          is_removed_(container.status == plan::removed_status) {
        if (is_removed_) return;
        proxy_.traefik.dynamic_error.clear();
        proxy_.unreadable_files.clear();
    }

    void read_traefik() {
        const Labels& settings = proxy_.traefik.static_settings;
        std::vector<Path> paths{label_at(settings, "configfile")};
        for (const std::string folder : {"/etc/traefik/", "/root/.config/", "/"}) {
            for (const char* const name : {"traefik.toml", "traefik.yaml", "traefik.yml"})
                paths.emplace_back(folder + name);
        }
        const auto found = std::ranges::find_if(
            paths, [this](const Path& each) { return locate(each).has_value(); });
        if (found != paths.end()) read_static(*found);
        for (const Path& each : paths) note_missing_mounts(each);
        note_missing_mount("/etc/traefik");
        // Traefik ignores the file name if it has a directory.
        const std::string directory = label_at(settings, "providers.file.directory");
        for (const Path& each : files_at(
                 directory.empty() ? label_at(settings, "providers.file.filename") : directory)) {
            if (is_settings_file(each)) read_dynamic(each);
        }
        dynamic_.apply_to(proxy_.traefik.dynamic_settings);
    }

    void read_given(const Path& path) {
        for (const Path& each : files_at(path)) {
            if (!is_settings_file(each)) {
                // `cp FILE FOLDER` creates such a file if the folder does not exist.
                if (each == path.lexically_normal())
                    note_dynamic_error(each, "must be a folder, or a .yml, .yaml or .toml file");
                continue;
            }
            const Labels settings = parse(each, false).and_then(plan::as_labels).value_or(Labels());
            const bool is_static =
                each.stem() == "traefik" || !labels_below(settings, "entrypoints.").empty();
            if (is_static) read_static(each);
            if (!is_static || !labels_below(settings, "http.").empty()) read_dynamic(each);
        }
        dynamic_.apply_to(proxy_.traefik.dynamic_settings);
    }

    /// With `folder`, each file is looked for there by its name.
    void read_users(std::span<const Container> all, const Path& folder = {}) {
        std::set<std::string> paths;
        const auto add = [&paths](const Container& each) {
            for (const Labels* const labels :
                 {&each.labels, &each.proxy.traefik.dynamic_settings}) {
                for (const auto& [key, value] : *labels) {
                    if (key.ends_with(".basicauth.usersfile")) paths.insert(value);
                }
            }
        };
        add(container_);
        std::ranges::for_each(all, add);
        for (const std::string& path : paths) {
            if (const auto text =
                    text_in(folder.empty() ? Path(path) : folder / Path(path).filename()))
                proxy_.traefik.user_files[path] = entries_of(*text);
        }
    }

    void read_nginx_proxy() {
        const Path root = "/etc/nginx";
        note_missing_mount(root);
        for (const std::string name : {"htpasswd", "vhost.d", "certs", "conf.d", "toplevel.conf.d",
                                       "proxy.conf", "nginx.conf"}) {
            note_missing_mounts(root / name);
            for (const Path& each : files_at(root / name)) {
                // nginx-proxy reads no subfolder, and a copy there must not replace the real file.
                if (each == root / name || each.parent_path() == root / name)
                    read_nginx_file(name, each);
            }
        }
        // A template replaces the whole configuration. Only docker-gen needs one to be mounted.
        if (!is_removed_ && locate("/app/nginx.tmpl"))
            proxy_.nginx.files[plan::replaced_template_key] = "template";
        std::set<Path> templates = files_at("/etc/docker-gen/templates");
        note_missing_mounts("/etc/docker-gen/templates");
        for (const std::string& path : proxy_.nginx.templates) {
            note_missing_mount(path);
            if (locate(path)) templates.insert(("/" / Path(path)).lexically_normal());
        }
        for (const Path& path : templates) {
            if (path.extension() == ".tmpl") read_template(path);
        }
    }

    void read_caddyfile() {
        const std::string& path = proxy_.caddy.caddyfile;
        const Result<std::string> text = text_in(path);
        if (!text) {
            if (!path.empty() && !proxy_.caddy.has_read_caddyfile) note_unreadable(path);
            return;
        }
        plan::BaseCaddyfile file = plan::read_base_caddyfile(*text);
        for (auto& [name, snippet] : file.snippets) container_.snippets[name] = std::move(snippet);
        proxy_.caddy.configured_hosts = std::move(file.configured_hosts);
        proxy_.caddy.has_read_caddyfile = true;
    }

  private:
    /// The path on this machine; nothing if there is no such file.
    [[nodiscard]] std::optional<Path> locate(const Path& path) const {
        const Labels& mounts = proxy_.mounts;
        const Path inner = ("/" / path).lexically_normal();
        // A mount sorts before those within it.
        const auto mount = std::find_if(mounts.rbegin(), mounts.rend(), [&](const auto& each) {
            return is_within(inner, each.first);
        });
        if (path.empty() || mount == mounts.rend()) return std::nullopt;
        std::error_code error;
        Path outer = mount->second + "/" + inner.lexically_relative(mount->first).string();
        Path real =
            std::filesystem::canonical(inner == mount->first ? Path(mount->second) : outer, error);
        if (error == std::errc::permission_denied) return outer;  // Reading it reports that.
        if (error || !is_within(real, std::filesystem::canonical(mount->second, error)) || error)
            return std::nullopt;
        return real;
    }

    /// The files of a removed proxy are expected to disappear.
    void note_unreadable(const Path& path) {
        if (!is_removed_) proxy_.unreadable_files.insert(path);
    }

    /// The source of a mount is missing if it was deleted, or if the engine runs on another
    /// machine.
    void note_missing_mount(const Path& path) {
        if (proxy_.mounts.contains(path.string()) && !locate(path)) note_unreadable(path);
    }

    /// The same for all mounts at or below the path.
    void note_missing_mounts(const Path& path) {
        for (const auto& [inner, outer] : proxy_.mounts) {
            if (!path.empty() && is_within(inner, path)) note_missing_mount(inner);
        }
    }

    /// The file itself, or all files in the folder, in the order in which Traefik reads them.
    [[nodiscard]] std::set<Path> files_at(const Path& path) {
        if (path.empty()) return {};
        const Path top = "/" / Path(trimmed(("/" / path).lexically_normal().string(), "/"));
        std::set<Path> roots{top};
        for (const auto& [inner, outer] : proxy_.mounts) {
            if (is_within(inner, top)) roots.insert(inner);
        }
        std::set<Path> files;
        for (const Path& root : roots) {
            const auto real = locate(root);
            if (!real) continue;
            std::error_code error;
            std::filesystem::recursive_directory_iterator at(*real, error);
            if (error == std::errc::not_a_directory) {
                files.insert(root);
                continue;
            }
            for (std::size_t count = 0; !error && at != end(at) && count < folder_entries_max;
                 at.increment(error), ++count) {
                if (std::error_code ignored; !at->is_directory(ignored) || at->is_symlink(ignored))
                    files.insert(root / at->path().lexically_relative(*real));
            }
            if (error || at != end(at)) note_incomplete(root);
        }
        return files;
    }

    void note_incomplete(const Path& folder) {
        if (proxy_.kind == plan::ProxyKind::NginxProxy) return note_unreadable(folder);
        note_dynamic_error(folder, "cannot be read, or contains more than " +
                                       std::to_string(folder_entries_max) + " files");
    }

    /// A removed proxy keeps its definitions, but not the variables for its templates.
    void note_dynamic_error(const Path& path, const std::string& error) {
        if (!is_removed_ && proxy_.traefik.dynamic_error.empty())
            proxy_.traefik.dynamic_error = locate(path).value_or(path).string() + " " + error;
    }

    /// The error follows the name of the file in a sentence.
    [[nodiscard]] Result<std::string> text_in(const Path& path,
                                              std::size_t bytes_max = proxy_file_bytes_max) const {
        const Path real = locate(path).value_or(Path());
        std::error_code error;
        if (!std::filesystem::is_regular_file(real, error)) return fail("is not a readable file");
        const auto text = runtime::read_edited_file(real, bytes_max);
        if (!text) return fail("cannot be read: " + text.error().message);
        return text->value_or("");
    }

    [[nodiscard]] Result<Json> parse(const Path& path, bool is_template) const {
        Result<std::string> text = text_in(path);
        if (text && is_template) text = plan::fill_template(*text, proxy_.environment);
        return text.and_then(lower(path.extension().string()) == ".toml" ? parse_toml : parse_yaml);
    }

    void read_static(const Path& path) {
        plan::TraefikConfig& config = proxy_.traefik;
        Result<Labels> settings = parse(path, false).and_then(plan::as_labels);
        if (!settings) {
            config.static_error =
                locate(path).value_or(path).string() + " " + settings.error().message;
            return;
        }
        config.static_error.clear();
        config.has_read_static_file = true;
        std::erase_if(*settings,
                      [](const auto& each) { return !plan::is_site_setting(each.first); });
        if (settings->empty()) return;
        (*settings)["configfile"] = path;
        config.static_settings = *std::move(settings);
    }

    void read_dynamic(const Path& path) {
        const Result<void> added =
            parse(path, true).and_then([this](const Json& file) { return dynamic_.add(file); });
        if (!added) note_dynamic_error(path, added.error().message);
    }

    void read_template(const Path& path) {
        const Result<std::string> text = text_in(path);
        if (!text) return note_unreadable(path);
        proxy_.nginx.files[path] = plan::custom_directives_in_template(*text);
    }

    /// `area` is the file or folder of /etc/nginx that contains the path.
    void read_nginx_file(const std::string& area, const Path& path) {
        const std::string name = lower(path.filename().string());
        const std::string key = name == area ? area : area + "/" + name;
        if (area == "certs") {
            if (name.ends_with(".crt")) proxy_.nginx.files[key] = "";
            return;
        }
        if (area.ends_with("conf.d") && !name.ends_with(".conf")) return;
        if (key == "conf.d/default.conf") {
            const Result<std::string> text = text_in(path, default_conf_bytes_max);
            if (!text) return note_unreadable(path);
            proxy_.nginx.files[key] = plan::custom_directives_in_default_conf(*text);
            return;
        }
        const Result<std::string> text = text_in(path);
        if (!text && area != "htpasswd") note_unreadable(path);
        proxy_.nginx.files[key] =
            (area == "htpasswd" ? entries_of : plan::nginx_lines)(text.value_or(""));
    }

    Container& container_;
    plan::OldProxy& proxy_;
    bool is_removed_;
    plan::DynamicFiles dynamic_;
};

}  // namespace

void read_proxy_files(Container& proxy, std::span<const Container> all) {
    const plan::ProxyKind kind = proxy.proxy.kind;
    ProxyFileReader reader(proxy);
    if (kind == plan::ProxyKind::NginxProxy) reader.read_nginx_proxy();
    if (kind == plan::ProxyKind::Caddy) reader.read_caddyfile();
    if (kind != plan::ProxyKind::Traefik) return;
    reader.read_traefik();
    reader.read_users(all);
}

Container read_given_files(const std::string& path, std::span<const Container> all) {
    Container given{.id = path,
                    .name = path,
                    .status = std::string(plan::given_status),
                    .proxy = {.mounts = {{"/", "/"}}}};
    const Path whole = std::filesystem::absolute(path);
    ProxyFileReader reader(given);
    reader.read_given(whole);
    reader.read_users(all, is_settings_file(whole) ? whole.parent_path() : whole);
    return given;
}

}  // namespace scrimp::app
