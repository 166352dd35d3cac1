// A renewal replaces two files one after the other, and a proxy that reloads between the two
// refuses them. So the proxy never reads the original files: each matching pair is copied
// (app/certificates/copies.h). If a pair does not match yet, is damaged or unreadable, or is
// refused by the proxy, the previous copy stays in use, also after a restart. A certificate is
// removed when its files are missing in two searches at least ten seconds apart, and the searches
// could examine everything else.
//
// The fallback is an exception: the proxy reads its original files as long as they are valid.
// If it never had any, a self-signed placeholder is its copy.
#include "app/certificates/files.h"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <system_error>
#include <utility>

#include "app/certificates/pair.h"
#include "base/bytes.h"
#include "base/strings.h"
#include "runtime/host/files.h"

namespace scrimp::app {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t fault_bytes_max = 2000;

/// A tool that replaces a file may remove it first. The next search comes no earlier than this.
constexpr std::int64_t gone_after_seconds = 10;

/// So long after its end a certificate from ACME is reported as expired; then it is removed.
constexpr std::int64_t obtained_grace_seconds = std::int64_t{30} * 24 * 3600;

/// The operator's own certificate wins over one from ACME, for as long as it is valid.
void drop_needless(std::vector<proxy::Certificate>& all,
                   const std::optional<proxy::Certificate>& fallback, std::int64_t now) {
    std::vector<proxy::Certificate> own;
    std::ranges::copy_if(all, std::back_inserter(own),
                         [](const auto& each) { return !each.is_obtained(); });
    const proxy::Certificates operators(std::move(own), fallback);
    std::erase_if(all, [&](const proxy::Certificate& each) {
        const proxy::Certificate* const other = operators.shown_for(each.domains.front());
        return each.is_obtained() && other != nullptr && other->not_after > now &&
               other->is_for(each.domains.front());
    });
}

/// Of two certificates from ACME, a newer wildcard replaces the one for a name that it covers.
void drop_replaced_certificates(std::vector<proxy::Certificate>& all) {
    std::vector<proxy::Certificate> found;
    std::ranges::copy_if(all, std::back_inserter(found), [](const auto& each) {
        return each.is_obtained() && each.domains.front().text().starts_with('*');
    });
    const proxy::Certificates wildcards(std::move(found));
    std::erase_if(all, [&](const proxy::Certificate& each) {
        const proxy::Certificate* const other = wildcards.shown_for(each.domains.front());
        return each.is_obtained() && other != nullptr && other->not_before > each.not_before &&
               other->not_after > each.not_after;
    });
}

/// `names`: all files of the directory. Of files that differ only in their endings, those with the
/// usual one count.
bool is_certificate_file(const std::string& file, const std::set<std::string>& names) {
    if (file.ends_with(".crt") || file.ends_with(".pem")) return true;
    const std::string name = lower(file);
    if (!name.ends_with(".crt") && !name.ends_with(".pem") && !name.ends_with(".cer")) return false;
    const std::string stem = file.substr(0, file.size() - 4);
    return !names.contains(stem + ".crt") && !names.contains(stem + ".pem");
}

/// The name of the key's file; it need not exist.
std::string key_file_of(const std::string& stem, const std::set<std::string>& names) {
    // mkcert names the key differently.
    for (const char* ending : {"-key.pem", ".key", ".KEY", ".Key"}) {
        if (names.contains(stem + ending)) return stem + ending;
    }
    return stem + ".key";
}

}  // namespace

CertificateFiles::CertificateFiles(CertificatePaths paths)
    : paths_(std::move(paths)),
      copies_(paths_.copies, paths_.readers),
      encrypted_(paths_.encrypted) {
    const auto opened = copies_.open();
    if (!opened) copies_fault_ = opened.error().message;
}

CertificateFiles::FileState CertificateFiles::state_of(const std::string& path) {
    struct stat found{};
    if (stat(path.c_str(), &found) != 0) return {};
    return {static_cast<std::int64_t>(found.st_ino), found.st_size,
            found.st_mtim.tv_sec * 1'000'000'000 + found.st_mtim.tv_nsec,
            found.st_ctim.tv_sec * 1'000'000'000 + found.st_ctim.tv_nsec};
}

std::vector<std::string> CertificateFiles::directories() const {
    std::vector<std::string> all;
    if (paths_.directory.empty()) return all;
    for (const char* layout : {"/live", "/certificates"}) all.push_back(paths_.directory + layout);
    std::set<std::string> parents;
    for (const auto& [name, source] : sources_) {
        parents.insert(fs::path(source.chain).parent_path().string());
    }
    parents.erase(paths_.obtained);  // Only we write there, and only root may read it.
    all.insert(all.end(), parents.begin(), parents.end());
    return all;
}

void CertificateFiles::add(std::string name, const std::string& chain, const std::string& key) {
    // mkcert names a certificate for three domains "a.example+2".
    std::ranges::replace(name, '+', '_');
    // The suffix marks certificates from ACME, which we renew and remove.
    const bool is_ours = !paths_.obtained.empty() && chain.starts_with(paths_.obtained + "/");
    if (!is_ours && name.ends_with(proxy::obtained_suffix)) name += '_';
    if (!proxy::is_certificate_name(name)) {
        found_faults_.push_back(
            chain + ": left out: a name may contain only letters, digits, '.', '_' and '-'");
        return;
    }
    const auto found = sources_.find(name);
    if (found == sources_.end()) {
        if (sources_.size() == certificates_max) {
            found_faults_.push_back(chain + ": left out: there are more than " +
                                    std::to_string(certificates_max) + " certificates");
            return;
        }
        sources_.emplace(name, Source{.chain = chain, .key = key, .present = true});
        return;
    }
    Source& source = found->second;
    if (source.present) {
        found_faults_.push_back(chain + ": left out: " + source.chain + " has the same name");
        return;
    }
    source.present = true;
    source.missing_since.reset();
    if (std::exchange(source.chain, chain) != chain) source.seen = {};
    source.key = key;
}

/// A file that cannot be examined may exist; then `told` is reported as unreadable.
bool CertificateFiles::is_file(const std::string& path, const std::string& told) {
    std::error_code error;
    const fs::file_type type = fs::status(path, error).type();
    if (type == fs::file_type::none) report_unreadable(told, error.message());
    return type == fs::file_type::regular;
}

void CertificateFiles::report_unreadable(const std::string& path, const std::string& why) {
    blind_ = true;
    std::string fault = path + " cannot be read: " + why;
    if (std::ranges::find(found_faults_, fault) == found_faults_.end()) {
        found_faults_.push_back(std::move(fault));
    }
}

/// Returns whether the directory exists.
bool CertificateFiles::find_in(const std::string& directory) {
    std::error_code error;
    std::set<std::string> names;  // Sorted: independent of the file system's order.
    for (fs::directory_iterator at(directory, error), end; !error && at != end;
         at.increment(error)) {
        names.insert(at->path().filename().string());
        // Room for two files for each certificate, and others.
        if (names.size() > 8 * certificates_max) {
            found_faults_.push_back(directory + ": has too many files; the rest are ignored");
            break;
        }
    }
    const bool is_missing =
        error == std::errc::no_such_file_or_directory || error == std::errc::not_a_directory;
    if (error && (!is_missing || directory == paths_.directory)) {
        report_unreadable(directory, error.message());
    }
    if (error) return false;
    const bool is_certbot = names.contains("fullchain.pem") && names.contains("privkey.pem");
    if (is_certbot) {
        const std::string chain = directory + "/fullchain.pem";
        add(fs::path(chain).parent_path().filename(), chain, directory + "/privkey.pem");
    }
    for (const std::string& file : names) {
        const std::string path = directory + "/" + file;
        if (is_file(path + "/fullchain.pem", path)) {
            add(file, path + "/fullchain.pem", path + "/privkey.pem");
        } else if (file.ends_with(".issuer.crt")) {
            continue;  // lego's issuer certificate, which is in the chain too.
        } else if (is_certificate_file(file, names)) {
            const std::string stem = file.substr(0, file.size() - 4);
            const std::string key = directory + "/" + key_file_of(stem, names);
            const bool has_key = is_file(key, key);
            if (has_key && lower(file).ends_with(".crt")) {
                add(stem, path, key);
                continue;
            }
            const PemContents contents = contents_of(path);
            if (contents != PemContents::Pair) {
                if (has_key) {
                    add(stem, path, key);
                } else if (contents == PemContents::Site && !is_certbot) {
                    found_faults_.push_back(path + " is left out: its key is missing; save it as " +
                                            key);
                }
            } else if (!has_key || !names.contains(stem + ".crt")) {
                add(stem, path, path);
            }  // Otherwise it is from lego's `--pem`: a second copy of both files.
        }
    }
    return true;
}

PemContents CertificateFiles::contents_of(const std::string& path) {
    const FileState now = state_of(path);
    const auto known = contents_.find(path);
    if (known != contents_.end() && known->second.first == now) return known->second.second;
    const PemContents contents = contents_of_pem(path);
    contents_.insert_or_assign(path, std::pair(now, contents));
    return contents;
}

void CertificateFiles::find_sources(std::int64_t now) {
    found_faults_.clear();
    blind_ = false;
    std::erase_if(contents_, [](const auto& each) { return state_of(each.first) == FileState{}; });
    if (!copies_fault_.empty()) found_faults_.push_back(copies_fault_);
    for (auto& [name, source] : sources_) source.present = false;
    if (!paths_.directory.empty() && find_in(paths_.directory)) {
        find_in(paths_.directory + "/live");
        find_in(paths_.directory + "/certificates");
    }
    if (!paths_.obtained.empty()) find_in(paths_.obtained);
    if (blind_) {
        // It is unknown which files exist, so certificates in use stay, also after a restart.
        for (const std::string& name : copies_.names()) {
            if (!has_looked_ && sources_.size() < certificates_max) sources_.try_emplace(name);
        }
        return;
    }
    has_looked_ = true;
    for (auto& [name, source] : sources_) {
        if (!source.present && !source.missing_since) source.missing_since = now;
    }
    std::erase_if(sources_, [now](const auto& each) {
        const Source& source = each.second;
        // A source without a path is known only from its copy. We replace ours in one step.
        return !source.present &&
               (source.chain.empty() || each.first.ends_with(proxy::obtained_suffix) ||
                now - *source.missing_since >= gone_after_seconds);
    });
}

Result<proxy::Certificate> CertificateFiles::take(const std::string& name, const Source& source) {
    auto pair = read_certificate(name, source.chain, source.key);
    if (!pair) return tl::unexpected(pair.error());
    if (const auto accepted = not_refused(pair->certificate, source.chain); !accepted) {
        return tl::unexpected(accepted.error());
    }
    return copies_.keep(std::move(pair->certificate), pair->both);
}

Result<void> CertificateFiles::not_refused(const proxy::Certificate& made,
                                           const std::string& chain) const {
    const std::string why = copies_.refusal_of(made);
    if (why.empty()) return {};
    return fail(chain + " is refused by the proxy (" + why + ")");
}

void CertificateFiles::read(const std::string& name, Source& source) {
    const proxy::Certificate* const copy = source.good ? nullptr : copies_.latest(name);
    // The files cannot be examined, or are just being replaced.
    if (!source.present) {
        if (copy != nullptr) source.good = *copy;
        return;
    }
    const std::array<FileState, 2> now{state_of(source.chain), state_of(source.key)};
    std::error_code ignored;
    const bool kept = source.good && fs::is_regular_file(source.good->chain_path, ignored);
    if (now == source.seen && source.fault.empty() && kept) return;
    source.seen = now;
    auto taken = take(name, source);
    if (taken) {
        source.good = *std::move(taken);
        source.domains = source.good->domains;
        source.fault.clear();
        return;
    }
    if (copy != nullptr) source.good = *copy;  // The copy that was in use before a restart.
    source.fault = taken.error().message +
                   (source.good ? "; the previous one stays in use" : "; it is not used");
}

/// The proxy reads the fallback's files itself at every reload. While they are faulty, it reads a
/// copy of their last valid version instead.
void CertificateFiles::read_fallback() {
    const std::array<FileState, 2> now{state_of(paths_.fallback_chain),
                                       state_of(paths_.fallback_key)};
    std::error_code ignored;
    const bool is_there = fallback_ && fs::exists(fallback_->chain_path, ignored);
    if (now == fallback_seen_ && fallback_fault_.empty() && is_there) return;
    fallback_seen_ = now;
    fallback_fault_.clear();
    auto learned = learn_fallback();
    if (learned) {
        fallback_ = *std::move(learned);
        return;
    }
    // Browsers refuse a certificate without names, but the operator may want the proxy to use it.
    const bool is_wanted = learned.error().lacks_only_domains;
    const bool is_missing = now[0] == FileState{};
    if (is_missing && copies_.latest("") == nullptr) {
        // Without a copy the proxy reports the missing file.
        if (!paths_.makes_placeholder) return;
        const ReadCertificate made = make_placeholder();
        if (!copies_.keep(made.certificate, made.both)) return;
    }
    const proxy::Certificate* const copy = is_wanted ? nullptr : copies_.latest("");
    if (copy != nullptr) {
        fallback_ = *copy;
    } else if (fallback_) {
        fallback_->chain_path = paths_.fallback_chain;
        fallback_->key_path = paths_.fallback_key;
    }
    const bool is_placeholder = copy != nullptr && copy->is_placeholder();
    if (is_missing && is_placeholder && paths_.is_fallback_optional) return;
    fallback_fault_ = "tls-chain-location: " + learned.error().message +
                      (is_placeholder    ? "; a self-signed placeholder is in use"
                       : copy != nullptr ? "; the previous one stays in use"
                       : fallback_       ? "; assuming that it covers the same domains as before"
                                         : "; its domains are unknown");
}

CertificateResult<proxy::Certificate> CertificateFiles::learn_fallback() {
    const std::string& chain = paths_.fallback_chain;
    const auto key = runtime::read_secret(paths_.fallback_key, key_bytes_max);
    proxy::Certificate learned;
    if (!key || (!*key && copies_.latest("") == nullptr)) {
        // An unreadable key does not mean that the chain is faulty.
        auto read = read_certificate_alone("", chain);
        if (!read) return read;
        learned = *std::move(read);
    } else {
        auto pair = read_certificate("", chain, paths_.fallback_key);
        if (!pair) return tl::unexpected(pair.error());
        if (const auto accepted = not_refused(pair->certificate, chain); !accepted) {
            return tl::unexpected(accepted.error());
        }
        auto copy = copies_.keep(pair->certificate, pair->both);
        if (copy && fallback_refused_ == fallback_seen_) return copy;
        learned = std::move(pair->certificate);
    }
    learned.chain_path = chain;
    learned.key_path = paths_.fallback_key;
    return learned;
}

/// Returns the list's path; empty if the proxy needs none.
Result<std::string> CertificateFiles::write_list(const proxy::Certificates& known) const {
    if (paths_.list == nullptr || known.all().empty()) return std::string();
    return copies_.write_list(paths_.list(
        known, known.fallback() ? known.fallback()->chain_path : paths_.fallback_chain));
}

std::map<service::Domain, std::string> CertificateFiles::faults_by_domain() const {
    std::map<service::Domain, std::string> faults;
    for (const auto& [name, source] : sources_) {
        if (source.fault.empty()) continue;
        for (const service::Domain& domain : source.domains) {
            faults.emplace(domain, printable(source.fault, fault_bytes_max));
        }
    }
    return faults;
}

bool CertificateFiles::handle_refusal(std::string_view said, std::int64_t now) {
    bool is_named = false;
    const auto look_for = [&](const proxy::Certificate& each) {
        auto refusal = find_refusal(each.chain_path, said);
        if (!refusal) refusal = find_refusal(each.key_path, said);
        if (!refusal) return;
        is_named = true;
        const auto source = sources_.find(each.name);
        if (source != sources_.end()) source->second.seen = {};
        if (each.name.empty()) {
            // The proxy may accept the same certificate from a copy, which we write in clean PEM.
            if (each.chain_path == paths_.fallback_chain) fallback_refused_ = fallback_seen_;
            fallback_seen_.reset();
        }
        if (refusal->is_unread) return;
        copies_.refuse(each.chain_path, std::move(refusal->reason), now);
        if (source != sources_.end()) source->second.good.reset();
    };
    std::ranges::for_each(certificates_.all(), look_for);
    if (certificates_.fallback()) look_for(*certificates_.fallback());
    return is_named;
}

void CertificateFiles::refresh_fallback(std::int64_t now) {
    copies_.forget_refusals(now);
    read_fallback();
}

void CertificateFiles::refresh(std::int64_t now) {
    copies_.load_remaining();
    copies_.forget_refusals(now);
    std::vector<std::string> faults;
    if (!paths_.directory.empty() || !paths_.obtained.empty()) {
        find_sources(now);
        faults = found_faults_;
    }
    std::vector<proxy::Certificate> all;
    for (auto& [name, source] : sources_) {
        read(name, source);
        if (source.good) all.push_back(*source.good);
        if (source.good && fs::path(source.chain).parent_path() == paths_.obtained &&
            source.good->is_obtained() && source.good->not_after + obtained_grace_seconds < now) {
            std::error_code ignored;
            fs::remove(source.chain, ignored);
        }
        if (!source.fault.empty()) faults.push_back(source.fault);
    }
    read_fallback();
    if (!fallback_fault_.empty()) faults.push_back(fallback_fault_);
    drop_needless(all, fallback_, now);
    drop_replaced_certificates(all);
    if (const auto provided = encrypted_.provide(all, now); !provided) {
        faults.push_back("copies for the proxy's workers cannot be written: " +
                         provided.error().message + "; the proxy needs more memory without them");
    }
    proxy::Certificates found(std::move(all), fallback_);
    if (auto list = write_list(found)) {
        found.set_list_path(*std::move(list));
        certificates_ = std::move(found);
    } else {
        faults.push_back(list.error().message);
    }
    copies_.remove_expired(now, certificates_);
    for (std::string& fault : faults) fault = printable(fault, fault_bytes_max);
    faults_ = std::move(faults);
}

}  // namespace scrimp::app
