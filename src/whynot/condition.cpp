#include "whynot/condition.h"

#include "sema/bind_condition.h"
#include "sql/translate.h"
#include "vpl/parser.h"

namespace varpulis::whynot {
namespace {

/// Null if it is none. It is parsed as the value of a declaration.
catalog::ExpressionPtr vpl_condition(const Case& of, const engine::Compilation& program, const std::string& where,
                                     Diagnostics& findings) {
  const vpl::Program parsed = vpl::parse(fmt::format("let condition = {}\n", where), {}, findings);
  if (findings.has_errors() || parsed.statements.size() != 1) return nullptr;
  const auto* const declared = std::get_if<vpl::VariableDeclaration>(&parsed.statements.front().node);
  return declared == nullptr ? nullptr : sema::bind_condition(program.program, of.catalog, declared->value, findings);
}

catalog::ExpressionPtr sql_condition(const Case& of, const std::string& where, Diagnostics& findings) {
  const vpl::Program parsed = sql::translate(fmt::format("SELECT * FROM t WHERE (\n{}\n)", where), 0, findings);
  if (findings.has_errors() || parsed.statements.size() != 1) return nullptr;
  const auto* const stream = std::get_if<vpl::StreamDeclaration>(&parsed.statements.front().node);
  const auto* const call =
      stream == nullptr || stream->links.empty() ? nullptr : std::get_if<vpl::Call>(&stream->links.front());
  if (call == nullptr || call->name.text != "where") return nullptr;
  return sema::bind_condition({}, of.catalog, *call->arguments.front().value, findings, true);
}

}  // namespace

Result<catalog::ExpressionPtr> bind_where(const Case& of, const engine::Compilation& program, const std::string& where,
                                          bool allows_sql) {
  if (where.empty()) return catalog::ExpressionPtr();
  Diagnostics findings;
  catalog::ExpressionPtr bound = vpl_condition(of, program, where, findings);
  if (allows_sql && (!bound || findings.has_errors())) {
    findings = {};
    bound = sql_condition(of, where, findings);
  }
  const std::string_view example = allows_sql ? "id = 7" : "id == 7";
  for (const Diagnostic& each : findings.all()) {
    if (each.severity != Severity::error) continue;
    return Error(ErrorCode::invalid_argument,
                 fmt::format("invalid condition `{}`: {}. Hint: write a boolean expression, such as `{}`", where,
                             each.message, example));
  }
  if (bound) return bound;
  return Error(ErrorCode::invalid_argument,
               fmt::format("`{}` is not a condition. Hint: use a boolean expression, such as `{}`", where, example));
}

}  // namespace varpulis::whynot
