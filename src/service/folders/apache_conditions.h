// Turns the conditions of an .htaccess file into tests of a request's path and method.
//
// Everything else is evaluated for an ordinary browser: it uses HTTPS, sends no query and no
// cookie, and has an address that no list names. So a rule against attacks denies nothing.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>

#include "service/folders/apache_syntax.h"
#include "service/folders/request_match.h"

namespace scrimp::service {

class ApacheConditions {
  public:
    explicit ApacheConditions(std::string host) : host_(std::move(host)) {}

    // With `is_listed`, the visitor has one of the addresses that a condition names.

    /// Evaluates a RewriteCond. `rule_prefix` precedes the path that the rule's pattern sees.
    [[nodiscard]] RequestTest rewrite_condition(const ApacheDirective& condition,
                                                std::string_view rule_prefix, bool is_listed) const;
    /// Evaluates the argument of <If> or `Require expr`.
    [[nodiscard]] RequestTest expression(std::string_view text, bool is_listed) const;
    /// Holds if the environment variable is set.
    [[nodiscard]] RequestTest has_variable(const std::string& name, bool is_listed) const;

    /// Takes SetEnvIf or one of its relatives. Returns where it changes a variable that has already
    /// been evaluated for an outer folder.
    [[nodiscard]] RequestTest read_variables(const ApacheDirective& directive);
    /// Takes NAME, NAME=VALUE or !NAME.
    void set_variable(std::string_view assignment, const RequestTest& where,
                      const RequestTest& where_listed);

  private:
    struct Variable {
        RequestTest is_set{};
        RequestTest is_set_if_listed{};
        std::string value{};
    };
    class Parser;

    /// `subject` is written as in RewriteCond, such as "%{REQUEST_URI}".
    [[nodiscard]] RequestTest matches(std::string_view subject, std::string_view pattern,
                                      bool ignores_case, bool is_listed) const;
    [[nodiscard]] std::string constant(std::string_view variable) const;

    std::string host_;
    std::map<std::string, Variable> variables_;
    mutable std::set<std::string> evaluated_;
};

/// Holds for the methods that the directive lists. GET includes HEAD.
[[nodiscard]] RequestTest has_listed_method(const ApacheDirective& directive);

}  // namespace scrimp::service
