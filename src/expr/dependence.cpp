// What operators may know of an expression without evaluating it.
#include <algorithm>
#include <set>

#include "expr/code_writer.h"
#include "expr/node.h"

namespace varpulis::expr {
namespace {

/// The bytecode lists everything that an expression reads, including the bodies of lambdas.
class DependenceSearch {
 public:
  /// `parameters`: names that are bound, and therefore never mean a field.
  void add(const Code& code, std::span<const std::string> parameters) {
    for (const FieldReference& name : code.fields) {
      if (std::ranges::find(parameters, name.name) == parameters.end()) add(name);
    }
    for (const QualifiedReference& path : code.qualified) {
      found.members.emplace_back(path.alias, path.name);
      found.reads_time = found.reads_time || path.name == "timestamp" || path.alias == "timestamp";
    }
    for (const TableSite& site : code.tables) {
      if (!site.file) found.tables.push_back(site.read);
    }
    found.is_opaque = found.is_opaque || !found.tables.empty();
    const auto is_impure = [](const CallSite& site) { return !site.function->pure; };
    found.reads_time = found.reads_time || !code.times.empty();
    found.is_opaque = found.is_opaque || std::ranges::any_of(code.calls, is_impure) ||
                      std::ranges::any_of(code.lambda_calls, is_impure, &LambdaCallSite::call) ||
                      std::ranges::count(code.instructions, Opcode::emit, &Instruction::opcode) > 0;
    for (const UserCallSite& site : code.user_calls) {
      const FunctionCode& function = *site.function;
      const std::size_t bound = std::min<std::size_t>(site.arguments, function.parameters.size());
      found.is_opaque = found.is_opaque || !function.defined;
      if (reached_.emplace(&function, bound).second) add(function.code, std::span(function.parameters).first(bound));
    }
  }

  catalog::Dependence found;

 private:
  void add(const FieldReference& name) {
    if (name.global) return found.variables.push_back(*name.global);
    found.fields.push_back(name.name);
    found.reads_time = found.reads_time || name.is_time();
    found.is_opaque =
        found.is_opaque || name.name == FieldReference::all_values || name.name.starts_with(FieldReference::first_of);
  }

  std::set<std::pair<const FunctionCode*, std::size_t>> reached_;
};

}  // namespace

catalog::Junction Node::junction() const {
  using enum catalog::Junction::Kind;
  const Structure own = structure();
  for (const auto& [op, kind] :
       {std::pair{BinaryOperator::logical_and, all}, std::pair{BinaryOperator::logical_or, any},
        std::pair{BinaryOperator::equal, equal}, std::pair{BinaryOperator::in, member}}) {
    if (own.is(op)) return {.kind = kind, .left = own.operands[0], .right = own.operands[1]};
  }
  return {};
}

catalog::Dependence Node::dependence() const {
  const Code code = compile_expression(*this);
  DependenceSearch search;
  search.add(code, {});
  search.found.captured = code.captured;
  return std::move(search.found);
}

}  // namespace varpulis::expr
