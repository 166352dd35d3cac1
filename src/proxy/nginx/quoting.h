// Values in nginx's syntax. They must not contain a dollar sign, which nginx cannot escape. The
// parser of each option decides whether it may (service/application/options.h).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "proxy/generator/defaults.h"
#include "proxy/generator/text.h"
#include "service/table/places.h"

namespace scrimp::proxy {

/// Escapes the text and puts it between double quotes.
[[nodiscard]] std::string nginx_quoted(std::string_view text);

/// Escapes the text for a regular expression between double quotes, so that it matches literally.
[[nodiscard]] std::string nginx_pattern(std::string_view text);

/// Whether the word is a directive in a map.
[[nodiscard]] inline bool is_map_keyword(std::string_view word) {
    return word == "default" || word == "include";
}

/// A domain as the key of a map.
[[nodiscard]] inline std::string nginx_map_key(const std::string& domain) {
    return is_map_keyword(domain) ? "\\" + domain : domain;
}

/// The name of an upstream as the key of a map.
[[nodiscard]] std::string nginx_name_key(const std::string& name);

/// Rounds up to milliseconds, since zero has another meaning.
[[nodiscard]] std::string nginx_time(Duration duration);

// Paths of files

/// The path as a quoted parameter. Fails, naming `what` the path is for, if nginx's syntax cannot
/// express it or nginx would not read it as a path.
[[nodiscard]] Result<std::string> quote_nginx_path(std::string_view what, std::string_view path);

// Notes: applications as comments
//
// A note before an application's upstream has all of its options. So a text can be read back
// (proxy/nginx/verify.h) without a parser for every directive.
//
// The note is the application as a member would announce it, in several lines: nginx refuses a line
// of 4096 bytes, even in a comment. The applications in the servers for sites without options have
// no note.

/// Begins each line of a note.
inline constexpr std::string_view nginx_note_mark = "#: ";

void write_note(Text& text, const service::Application& application);

/// Begins each line of a route's login_note(), which stands before its upstream too.
inline constexpr std::string_view nginx_login_mark = "#login: ";

void write_login_note(Text& text, const service::Route& route);

/// Begins each line of the note at the top of the text, which lists the applications whose places
/// are closed.
inline constexpr std::string_view nginx_closed_mark = "#!: ";

void write_closed_note(Text& text, const std::vector<service::ClosedPlace>& places);

/// `note`: the note's lines, without marks and newlines.
[[nodiscard]] Result<std::vector<service::Application>> read_closed_note(std::string_view note);

/// `note`: the note's lines, without marks and newlines.
[[nodiscard]] Result<service::Application> read_note(std::string_view note);

}  // namespace scrimp::proxy
