#include "service/folders/apache_conditions.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/ascii.h"
#include "base/lines.h"
#include "base/replace.h"
#include "base/strings.h"
#include "service/folders/pcre.h"

namespace scrimp::service {
namespace {

constexpr std::size_t apache_variables_max = 100;

std::string whole_text_pattern(std::string_view text) {
    return "^" + pcre_literal(text) + "$";
}

bool is_address_variable(std::string_view name) {
    return name.ends_with("remote_addr}") || name == "%{remote_host}" ||
           name.ends_with("forwarded-for}") || name.ends_with("-ip}");
}

bool is_filename_variable(std::string_view name) {
    return name == "%{request_filename}" || name == "%{script_filename}" ||
           name == "%{document_root}%{request_uri}" || name == "%{document_root}/%{request_uri}";
}

/// Evaluates an operator such as -f.
RequestTest file_test(std::string_view subject, std::string_view kind) {
    if (!is_filename_variable(lower(subject))) return RequestTest(std::nullopt);
    if (kind == "-f" || kind == "-s" || kind == "-F") return has_path_kind("fpi");
    if (kind == "-d" || kind == "-e") return has_path_kind(kind == "-d" ? "d" : "fpid");
    return kind == "-l" || kind == "-L" || kind == "-h" ? RequestTest(false)
                                                        : RequestTest(std::nullopt);
}

}  // namespace

/// Reads the common forms of Apache's expressions. Any other form makes the result unknown.
class ApacheConditions::Parser {
  public:
    Parser(const ApacheConditions& conditions, std::string_view text, bool is_listed)
        : conditions_(conditions), rest_(text), is_listed_(is_listed) {}

    RequestTest read() {
        const RequestTest test = alternatives(0);
        return is_valid_ && trimmed(rest_).empty() ? test : RequestTest(std::nullopt);
    }

  private:
    bool take(std::string_view token) {
        rest_ = trimmed(rest_);
        return is_valid_ && skip(rest_, token);
    }

    std::string take_operand() {
        if (take("'")) return std::string(take_until(rest_, '\''));
        if (take("\"")) return std::string(take_until(rest_, '"'));
        if (take("%{")) return "%{" + std::string(take_until(rest_, '}')) + "}";
        const bool is_variable = take("env(") || take("reqenv(");
        is_valid_ = is_variable || take("req(") || take("http(");
        return fmt::format("%{{{}:{}}}", is_variable ? "env" : "http",
                           trimmed(take_until(rest_, ')'), " '\""));
    }

    RequestTest alternatives(int depth) {
        RequestTest any;
        do {
            RequestTest all(true);
            do {
                all = all & term(depth);
            } while (take("&&") || take("and "));
            any = any | all;
        } while (take("||") || take("or "));
        return any;
    }

    RequestTest term(int depth) {
        constexpr int depth_max = 20;
        is_valid_ = is_valid_ && depth < depth_max;
        if (take("!") || take("not ")) return !term(depth + 1);
        if (take("(")) {
            RequestTest inner = alternatives(depth + 1);
            is_valid_ = take(")");
            return inner;
        }
        if (take("true")) return RequestTest(true);
        if (take("false")) return RequestTest(false);
        if (take("-R"))
            return conditions_.matches("%{remote_addr}", take_operand(), false, is_listed_);
        if (take("-z")) return compare(take_operand(), "^$");
        if (take("-n")) return compare(take_operand(), ".");
        for (const char* const kind : {"-f", "-d", "-e", "-s"}) {
            if (take(kind)) return file_test(take_operand(), kind);
        }
        return comparison(take_operand());
    }

    RequestTest comparison(const std::string& subject) {
        if (take("=~")) return regular_expression(subject);
        if (take("!~")) return !regular_expression(subject);
        if (take("!=")) return !equals(subject, take_operand());
        if (take("==") || take("=") || take("-ipmatch")) return equals(subject, take_operand());
        is_valid_ = (take("-in") || take("in")) && take("{");
        RequestTest any;
        do {
            any = any | equals(subject, take_operand());
        } while (take(","));
        is_valid_ = take("}");
        return any;
    }

    RequestTest equals(const std::string& subject, const std::string& text) {
        is_valid_ = is_valid_ && text.find("%{") == std::string::npos;
        return compare(subject, whole_text_pattern(text));
    }

    RequestTest regular_expression(const std::string& subject) {
        take("m");
        is_valid_ = is_valid_ && !rest_.empty();
        if (!is_valid_) return RequestTest();
        const char delimiter = rest_.front();
        rest_.remove_prefix(1);
        const std::string_view pattern = take_until(rest_, delimiter);
        return conditions_.matches(subject, pattern, skip(rest_, "i"), is_listed_);
    }

    [[nodiscard]] RequestTest compare(const std::string& subject, std::string_view pattern) const {
        return conditions_.matches(subject, pattern, false, is_listed_);
    }

    const ApacheConditions& conditions_;
    std::string_view rest_;
    bool is_listed_;
    bool is_valid_ = true;
};

/// Returns the variable itself if its value is not known.
std::string ApacheConditions::constant(std::string_view variable) const {
    if (variable == "%{http_host}" || variable == "%{server_name}" || variable == "%{http:host}")
        return host_;
    if (variable == "%{http_user_agent}" || variable == "%{http:user-agent}")
        return "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
    if (variable == "%{http_accept}" || variable == "%{http:accept}") return "text/html,*/*;q=0.8";
    if (variable == "%{http:accept-language}") return "en";
    if (variable == "%{https}" || variable == "%{env:https}") return "on";
    if (variable == "%{request_scheme}" || variable.ends_with("-proto}")) return "https";
    if (variable == "%{server_port}") return "443";
    if (variable == "%{server_protocol}") return "HTTP/1.1";
    if (variable == "%{is_subreq}") return "false";
    const bool is_empty = variable.starts_with("%{http") || variable.starts_with("%{env:") ||
                          variable == "%{query_string}" || variable == "%{remote_user}" ||
                          variable == "%{content_type}";
    return is_empty ? "" : std::string(variable);
}

RequestTest ApacheConditions::matches(std::string_view subject, std::string_view pattern,
                                      bool ignores_case, bool is_listed) const {
    const std::string name = lower(subject);
    const auto matches_text = [&](std::string_view text) {
        return RequestTest(pcre_matches(pattern, text, ignores_case));
    };
    if (is_address_variable(name)) return RequestTest(is_listed);
    if (name == "%{request_uri}" || name == "%{request_uri}?%{query_string}")
        return line_matches(RequestLine::Url, pattern, ignores_case);
    if (name == "%{the_request}") return line_matches(RequestLine::Request, pattern, ignores_case);
    if (is_filename_variable(name))
        return line_matches(RequestLine::Filename, pattern, ignores_case);
    if (name == "%{request_method}") {
        // The result for a method without a name is also that for all the rare ones.
        const RequestTest others = matches_text("OTHER");
        ApacheDirective exceptions;
        for (const char* const method : {"POST", "PUT", "PATCH", "DELETE", "OPTIONS", "GET"}) {
            if (matches_text(method) != others) exceptions.arguments.emplace_back(method);
        }
        return choose(has_listed_method(exceptions), !others, others);
    }
    if (name == "%{path_info}") {
        return choose(has_path_kind(path_kind::script_with_path), matches_text("/a"),
                      matches_text(""));
    }
    if (name == "%{env:redirect_status}")
        return choose(has_path_kind(path_kind::indirect), matches_text("200"), matches_text(""));
    std::string text;
    for (std::string_view rest = name; !rest.empty();) {
        const std::size_t size = rest.starts_with("%{") ? rest.find('}') + 1 : 1;
        const std::string_view part = rest.substr(0, size == 0 ? rest.size() : size);
        if (part == name && part.starts_with("%{env:")) {
            const auto found = variables_.find(std::string(trimmed(part.substr(6), "}")));
            if (found != variables_.end()) {
                const std::string& value = found->second.value;
                const bool is_literal = value.find_first_of("%$") == std::string::npos;
                return choose(has_variable(found->first, is_listed),
                              is_literal ? matches_text(value) : RequestTest(std::nullopt),
                              matches_text(""));
            }
        }
        text += part.size() == 1 ? std::string(part) : constant(part);
        rest.remove_prefix(part.size());
    }
    return text.find_first_of("%$") == std::string::npos ? matches_text(text)
                                                         : RequestTest(std::nullopt);
}

RequestTest ApacheConditions::rewrite_condition(const ApacheDirective& condition,
                                                std::string_view rule_prefix,
                                                bool is_listed) const {
    const std::string subject = condition.keyword(0);
    const std::string written = condition.argument(1);
    if (subject == "expr") return expression(written, is_listed);
    // A rule against hotlinking allows the site's own pages, and any client can pose as one.
    if (subject == "%{http_referer}" || subject == "%{http:referer}") return RequestTest(false);
    std::string_view rest = written;
    const bool is_negated = skip(rest, "!");
    const bool ignores_case = condition.flag("nc", "nocase").has_value();
    const bool is_equality = skip(rest, "=");
    const std::string pattern =
        is_equality ? whole_text_pattern(trimmed(rest, "\"")) : std::string(rest);
    RequestTest test(std::nullopt);
    if (pattern.size() == 2 && pattern.starts_with('-')) {
        test = file_test(subject, pattern);
    } else if ((subject == "$0" || subject == "$1") && !rule_prefix.empty()) {
        test = line_matches(RequestLine::Url, pattern, ignores_case, rule_prefix);
    } else if (pcre_matches("^(?:[<>]|-(?:eq|ne|[gl][et])[0-9])", pattern) == false) {
        test = matches(subject, pattern, ignores_case, is_listed);
    }
    return is_negated ? !test : test;
}

RequestTest ApacheConditions::expression(std::string_view text, bool is_listed) const {
    return Parser(*this, text, is_listed).read();
}

RequestTest ApacheConditions::has_variable(const std::string& name, bool is_listed) const {
    if (evaluated_.size() < apache_variables_max) evaluated_.insert(lower(name));
    const auto found = variables_.find(lower(name));
    if (found != variables_.end())
        return is_listed ? found->second.is_set_if_listed : found->second.is_set;
    return variables_.size() < apache_variables_max ? RequestTest(false)
                                                    : RequestTest(std::nullopt);
}

RequestTest ApacheConditions::read_variables(const ApacheDirective& directive) {
    const std::string& name = directive.name;
    const std::size_t first = name.starts_with("browser") || name == "setenvifexpr" ? 1 : 2;
    std::string subject = first == 1 ? "user-agent" : directive.keyword(0);
    const bool is_header = subject.find('_') == std::string::npos;
    if (is_header) subject.insert(0, variables_.contains(subject) ? "env:" : "http:");
    const std::set<std::string> evaluated = evaluated_;
    const auto test = [&](bool is_listed) {
        if (name == "setenvifexpr") return expression(directive.argument(0), is_listed);
        return matches("%{" + subject + "}", directive.argument(first - 1),
                       name.ends_with("nocase"), is_listed);
    };
    const RequestTest where = test(false);
    const RequestTest where_listed = test(true);
    evaluated_ = evaluated;  // Apache evaluates these directives in their order too.
    bool is_late = false;
    for (std::size_t i = first; i < directive.arguments.size(); ++i) {
        const std::string assignment = directive.keyword(i);
        const std::string variable = assignment.substr(0, assignment.find('='));
        is_late |= evaluated_.contains(std::string(trimmed(variable, "!")));
        set_variable(directive.arguments[i], where, where_listed);
    }
    return is_late ? where : RequestTest();
}

void ApacheConditions::set_variable(std::string_view assignment, const RequestTest& where,
                                    const RequestTest& where_listed) {
    const RequestTest is_set(!skip(assignment, "!"));
    const std::string name = lower(take_until(assignment, '='));
    if (variables_.size() >= apache_variables_max && !variables_.contains(name)) return;
    Variable& variable = variables_[name];
    variable = {choose(where, is_set, variable.is_set),
                choose(where_listed, is_set, variable.is_set_if_listed),
                assignment.empty() ? "1" : std::string(assignment)};
}

RequestTest has_listed_method(const ApacheDirective& directive) {
    std::vector<std::string> methods;
    methods.reserve(directive.arguments.size());
    for (const std::string& each : directive.arguments)
        methods.push_back(each == "GET" || each == "HEAD" ? "GET|HEAD" : pcre_literal(each));
    if (methods.empty()) return RequestTest(false);
    return {RequestLine::Request, fmt::format("(?:{}) ", fmt::join(methods, "|"))};
}

}  // namespace scrimp::service
