#include "app/containers/proxy_files.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <set>
#include <vector>

#include "app/containers/settings_file.h"
#include "base/lines.h"
#include "base/strings.h"
#include "runtime/host/files.h"
#include "service/containers/caddyfile.h"
#include "service/containers/old_proxy.h"
#include "service/containers/sites.h"
#include "text/formats/toml.h"
#include "text/formats/yaml.h"

namespace scrimp::app {
namespace {

namespace defined = service::defined;
using service::Container;
using service::label_at;
using service::Labels;
using service::labels_below;
using Path = std::filesystem::path;

constexpr std::size_t proxy_file_bytes_max = std::size_t{256} << 10;
constexpr std::size_t folder_entries_max = 5000;

bool is_within(const Path& path, const Path& folder) {
    return std::ranges::mismatch(folder, path).in1 == folder.end();
}

bool is_settings_file(const Path& path) {
    return service::is_any_of(lower(path.extension().string()), {".yml", ".yaml", ".toml"});
}

/// Traefik's dynamic files are templates. Only `{{ env "NAME" }}` is understood.
Result<std::string> filled(std::string_view text, const Labels& environment) {
    std::string whole;
    while (!text.empty()) {
        std::string_view line = take_line(text);
        while (!trimmed(line).starts_with('#') && line.find("{{") != std::string_view::npos) {
            whole += line.substr(0, line.find("{{"));
            line.remove_prefix(line.find("{{") + 2);
            std::string_view name = trimmed(take_until(line, '}'));
            const bool is_variable = skip(name, "env") && skip(line, "}");
            const auto found = environment.find(lower(trimmed(name, " \"`\\")));
            if (!is_variable || found == environment.end()) {
                return fail(
                    "contains a template that cannot be evaluated; replace it with literal values");
            }
            whole += found->second;
        }
        whole.append(line).append("\n");
    }
    return whole;
}

/// The lines without comments, with commas between them.
std::string entries_of(std::string_view text) {
    std::string entries;
    while (!text.empty()) {
        const std::string_view line = trimmed(take_line(text));
        if (!line.empty() && !line.starts_with('#'))
            entries.append(entries.empty() ? "" : ",").append(line);
    }
    return entries;
}

/// Paths are those in the container.
class ProxyFileReader {
  public:
    explicit ProxyFileReader(Container& proxy)
        : labels_(proxy.labels),
          mounts_(labels_below(labels_, "proxy.mount.")),
          is_removed_(proxy.status == service::removed_status) {
        labels_.erase("file.fault");
    }

    void read_traefik() {
        std::vector<Path> paths{label_at(labels_, "static.configfile")};
        for (const std::string folder : {"/etc/traefik/", "/"}) {
            for (const char* const name : {"traefik.toml", "traefik.yaml", "traefik.yml"})
                paths.emplace_back(folder + name);
        }
        const auto found = std::ranges::find_if(
            paths, [this](const Path& each) { return locate(each).has_value(); });
        if (found != paths.end()) read_static(*found);
        for (const char* const key :
             {"static.providers.file.filename", "static.providers.file.directory"}) {
            for (const Path& each : files_at(label_at(labels_, key))) {
                if (is_settings_file(each)) read_dynamic(each);
            }
        }
    }

    void read_given(const Path& path) {
        for (const Path& each : files_at(path)) {
            if (!is_settings_file(each)) continue;
            const Labels settings = settings_in(each, false).value_or(Labels());
            const bool is_static =
                each.stem() == "traefik" || !labels_below(settings, "entrypoints.").empty();
            if (is_static) read_static(each);
            if (!is_static || !labels_below(settings, "http.").empty()) read_dynamic(each);
        }
    }

    /// With `folder`, each file is looked for there by its name.
    void read_users(std::span<const Container> all, const Path& folder = {}) {
        std::set<std::string> paths;
        const auto add = [&paths](const Labels& labels) {
            for (const auto& [key, value] : labels) {
                if (key.ends_with(".basicauth.usersfile")) paths.insert(value);
            }
        };
        add(labels_);
        std::ranges::for_each(all, add, &Container::labels);
        for (const std::string& path : paths) {
            if (const auto text =
                    text_in(folder.empty() ? Path(path) : folder / Path(path).filename()))
                labels_["file.users." + path + "//"] = entries_of(*text);
        }
    }

    void read_nginx_proxy() {
        for (const std::string folder : {"htpasswd", "vhost.d", "certs"}) {
            for (const Path& each : files_at("/etc/nginx/" + folder)) {
                const std::string key =
                    defined::in_file + folder + "/" + lower(each.filename().string());
                if (folder != "certs") {
                    labels_[key] = entries_of(text_in(each).value_or(""));
                } else if (each.extension() == ".crt") {
                    labels_[key] = "";
                }
            }
        }
    }

    void read_caddyfile() {
        const std::string text = text_in(label_at(labels_, "proxy.caddyfile")).value_or("");
        for (const auto& [name, its] :
             service::named_below(service::snippets_in_caddyfile(text), defined::snippet))
            replace(defined::snippet + name + ".", its);
    }

  private:
    /// The path on this machine; nothing if there is no such file.
    [[nodiscard]] std::optional<Path> locate(const Path& path) const {
        const Path inner = ("/" / path).lexically_normal();
        // A mount sorts before those within it.
        const auto mount = std::find_if(mounts_.rbegin(), mounts_.rend(), [&](const auto& each) {
            return is_within(inner, each.first);
        });
        if (path.empty() || mount == mounts_.rend()) return std::nullopt;
        std::error_code error;
        Path outer = mount->second + "/" + inner.lexically_relative(mount->first).string();
        Path real =
            std::filesystem::canonical(inner == mount->first ? Path(mount->second) : outer, error);
        if (error == std::errc::permission_denied) return outer;  // Reading it reports that.
        if (error || !is_within(real, std::filesystem::canonical(mount->second, error)) || error)
            return std::nullopt;
        return real;
    }

    /// The file itself, or all in the folder.
    [[nodiscard]] std::set<Path> files_at(const Path& path) const {
        if (path.empty()) return {};
        std::set<Path> roots{"/" / Path(trimmed(path.lexically_normal().string(), "/"))};
        for (const auto& [inner, outer] : mounts_) {
            if (is_within(inner, *roots.begin())) roots.insert(inner);
        }
        std::set<Path> files;
        for (const Path& root : roots) {
            const auto real = locate(root);
            if (!real) continue;
            std::error_code error;
            std::filesystem::recursive_directory_iterator at(*real, error);
            if (error) files.insert(root);
            for (; !error && at != end(at) && files.size() < folder_entries_max;
                 at.increment(error))
                files.insert(root / at->path().lexically_relative(*real));
        }
        return files;
    }

    [[nodiscard]] Result<std::string> text_in(const Path& path) const {
        const Path real = locate(path).value_or(Path());
        std::error_code error;
        if (!std::filesystem::is_regular_file(real, error))
            return fail(path.string() + " is not a readable file");
        return runtime::read_edited_file(real, proxy_file_bytes_max).map([](const auto& text) {
            return text.value_or("");
        });
    }

    [[nodiscard]] Result<Labels> settings_in(const Path& path, bool is_template) const {
        Result<std::string> text = text_in(path);
        if (!text) return tl::unexpected(text.error());
        if (is_template) text = filled(*text, labels_below(labels_, "proxy.env."));
        const auto settings =
            text.and_then(lower(path.extension().string()) == ".toml" ? parse_toml : parse_yaml);
        if (!settings)
            return fail(locate(path).value_or(path).string() + " " + settings.error().message);
        return as_labels(*settings);
    }

    void replace(const std::string& prefix, const Labels& below) {
        for (const auto& [key, value] : labels_below(labels_, prefix)) labels_.erase(prefix + key);
        for (const auto& [key, value] : below) labels_[prefix + key] = value;
    }

    void read_static(const Path& path) {
        Result<Labels> settings = settings_in(path, false);
        if (!settings) {
            labels_["static.fault"] = settings.error().message;
            return;
        }
        std::erase_if(*settings,
                      [](const auto& each) { return !service::is_site_setting(each.first); });
        if (settings->empty()) return;
        (*settings)["configfile"] = path;
        replace(defined::setting, *settings);
    }

    void read_dynamic(const Path& path) {
        const Result<Labels> settings = settings_in(path, true);
        if (!settings) {
            // What it had is kept, but not the variables of its templates.
            if (!is_removed_) labels_["file.fault"] = settings.error().message;
            return;
        }
        for (const std::string section :
             {"http.middlewares.", "http.routers.", "http.serverstransports.", "tcp.routers.",
              "tls.options."}) {
            for (const auto& [name, its] : service::named_below(*settings, section)) {
                replace(std::string(defined::in_file).append(section).append(name).append("."),
                        its);
            }
        }
    }

    Labels& labels_;
    Labels mounts_;
    bool is_removed_;
};

}  // namespace

void read_proxy_files(Container& proxy, std::span<const Container> all) {
    const std::string kind = service::proxy_kind_of(proxy);
    ProxyFileReader reader(proxy);
    if (kind == "nginx-proxy") reader.read_nginx_proxy();
    if (kind == "caddy") reader.read_caddyfile();
    if (kind != "traefik") return;
    reader.read_traefik();
    reader.read_users(all);
}

Container read_given_files(const std::string& path, std::span<const Container> all) {
    Container given{.id = path,
                    .name = path,
                    .status = std::string(service::given_status),
                    .labels = {{"proxy.mount./", "/"}}};
    const Path whole = std::filesystem::absolute(path);
    ProxyFileReader reader(given);
    reader.read_given(whole);
    reader.read_users(all, is_settings_file(whole) ? whole.parent_path() : whole);
    return given;
}

}  // namespace scrimp::app
