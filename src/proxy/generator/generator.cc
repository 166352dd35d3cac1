#include "proxy/generator/generator.h"

#include <utility>

#include <fmt/format.h>

#include "base/replace.h"
#include "service/application/metadata.h"

namespace scrimp::proxy {

void use_certificates(RenderOptions& options, std::shared_ptr<const Certificates> certificates) {
    options.certificates = std::move(certificates);
    if (!options.certificates || !options.certificates->fallback()) return;
    const Certificate& fallback = *options.certificates->fallback();
    if (fallback.chain_path.empty()) return;
    options.tls_chain_path = fallback.chain_path;
    options.tls_key_path = fallback.key_path;
}

std::uint16_t public_port(const RenderOptions& options) {
    return options.public_https_port != 0 ? options.public_https_port : options.https_port;
}

std::string port_in_url(const RenderOptions& options, std::uint16_t port) {
    const std::uint16_t usual = port == options.http_port ? 80 : 443;
    if (port == options.https_port) port = public_port(options);
    return port == usual ? "" : fmt::format(":{}", port);
}

std::string offer_of_http3(const RenderOptions& options) {
    return fmt::format(R"(h3=":{}"; ma=86400)", public_port(options));
}

namespace {

/// 64 bits are enough: only somebody who writes both contents could make them collide.
constexpr std::size_t extra_file_digits = 16;

}  // namespace

std::string dot_file_beside(std::string_view target, std::string_view suffix) {
    const auto slash = target.rfind('/');
    const std::size_t name_at = slash == std::string_view::npos ? 0 : slash + 1;
    return std::string(target.substr(0, name_at)) + "." + std::string(target.substr(name_at)) +
           std::string(suffix);
}

std::string candidate_path(std::string_view target) {
    return dot_file_beside(target, ".candidate");
}

std::string last_good_path(std::string_view target) {
    return dot_file_beside(target, ".last-good");
}

std::string accepted_path(std::string_view target) {
    return dot_file_beside(target, ".accepted");
}

std::string input_path(std::string_view target) {
    return dot_file_beside(target, ".input");
}

std::string extra_file_prefix(std::string_view target) {
    return dot_file_beside(target, ".with-");
}

std::string extra_file_path(std::string_view target, std::string_view contents) {
    return extra_file_prefix(target) + fingerprint(contents).substr(0, extra_file_digits);
}

std::string extra_file_path(std::string_view target, const ExtraFile& extra_file) {
    return extra_file.path.empty() ? extra_file_path(target, extra_file.contents) : extra_file.path;
}

Command fill_placeholders(Command command, std::string_view candidate, std::string_view target) {
    for (auto& word : command) {
        replace_all(word, "{candidate}", candidate);
        replace_all(word, "{target}", target);
    }
    return command;
}

std::string generation_of(std::string_view text) {
    return fingerprint(text).substr(0, generation_digits);
}

Rendered name_generation(std::string text, std::span<const std::size_t> places) {
    std::string generation = generation_of(text);
    for (const std::size_t place : places) text.replace(place, generation_digits, generation);
    return {.text = std::move(text), .generation = std::move(generation)};
}

std::size_t write_zero_generation(Text& text, std::string_view before, std::string_view after) {
    text.line(fmt::format("{}{}{}", before, zero_generation, after));
    return text.size() - 1 - after.size() - generation_digits;
}

std::string generation_at(std::string_view text, std::size_t place) {
    if (place > text.size()) return {};
    const std::string_view said = text.substr(place, generation_digits);
    const bool whole = said.size() == generation_digits &&
                       said.find_first_not_of("0123456789abcdef") == std::string_view::npos;
    return whole ? std::string(said) : std::string();
}

std::string generation_in_comment(std::string_view text) {
    const std::size_t words = text.find(generation_words);
    if (words == std::string_view::npos) return {};
    return generation_at(text, words + generation_words.size());
}

std::string fingerprint(std::string_view text) {
    return service::digest_of(text).text();
}

}  // namespace scrimp::proxy
