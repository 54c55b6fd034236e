#include "backtest/dependence.h"

#include <algorithm>

#include "catalog/correlation.h"
#include "catalog/row_limit.h"

namespace varpulis::backtest {
namespace {

/// The name of the constant, function or pattern that a statement defines; null: it is of another kind.
const vpl::Name* defined_by(const vpl::Statement& statement) {
  if (const auto* variable = std::get_if<vpl::VariableDeclaration>(&statement.node)) return &variable->name;
  if (const auto* assignment = std::get_if<vpl::AssignStatement>(&statement.node)) return &assignment->name;
  if (const auto* function = std::get_if<vpl::FunctionDeclaration>(&statement.node)) return &function->name;
  if (const auto* pattern = std::get_if<vpl::PatternDeclaration>(&statement.node)) return &pattern->name;
  return nullptr;
}

const vpl::TreeField& links_of(const vpl::TreeNode& stream) {
  const auto links = std::ranges::find(stream.fields, "links", &vpl::TreeField::name);
  static const vpl::TreeField none;
  return links == stream.fields.end() ? none : *links;
}

bool has_positional_call(const vpl::TreeNode& node) {
  return std::ranges::any_of(node.fields, [&](const vpl::TreeField& field) {
    const auto* text = node.kind == "name" ? std::get_if<std::string>(&field.scalar) : nullptr;
    if (text != nullptr) return *text == "now" || *text == "random" || *text == "uuid";
    return std::ranges::any_of(field.nodes, has_positional_call);
  });
}

/// The window into which the planner may have pushed the limit of operator `op`, or else `op`.
std::size_t first_limited_operator(const plan::Stage& stage, std::size_t op) {
  for (std::size_t i = op + 1; i-- > 0;) {
    if (dynamic_cast<const catalog::RowLimitSpec*>(stage.operators[i].spec.get()) == nullptr) break;
    if (stage.operators[i].name == "window") return i;
  }
  return op;
}

}  // namespace

std::vector<const vpl::Call*> calls_of(const vpl::StreamDeclaration& stream) {
  std::vector<const vpl::Call*> calls;
  for (const vpl::Link& link : stream.links) {
    if (const auto* call = std::get_if<vpl::Call>(&link)) calls.push_back(call);
  }
  return calls;
}

Dependence::Dependence(const vpl::Program& program, const Grid& grid, const catalog::Catalog& catalog)
    : catalog_(catalog), reads_positions_(has_positional_call(vpl::tree_node(program))) {
  for (std::size_t p = 0; p < grid.parameters().size(); ++p) {
    if (!grid.parameters()[p].sql) names_[grid.parameters()[p].name] = Mask{1} << p;
  }
  std::vector<std::pair<std::string, vpl::TreeNode>> definitions;
  for (const vpl::Statement& statement : program.statements) {
    if (const auto* stream = std::get_if<vpl::StreamDeclaration>(&statement.node)) {
      streams_.emplace(stream->name.text, &statement);
    } else if (const vpl::Name* const name = defined_by(statement)) {
      if (std::holds_alternative<vpl::FunctionDeclaration>(statement.node)) functions_.insert(name->text);
      definitions.emplace_back(name->text, vpl::tree_node(statement));
    }
  }
  for (bool has_grown = true; std::exchange(has_grown, false);) {
    for (const auto& [name, node] : definitions) {
      const Mask more = of(node) & ~of_name(name);
      if (more != 0) names_[name] |= more;
      has_grown = has_grown || more != 0;
    }
  }
}

Mask Dependence::of_name(std::string_view name) const {
  const auto found = names_.find(name);
  return found == names_.end() ? 0 : found->second;
}

Mask Dependence::of(const vpl::TreeNode& node) const {
  // Operators and their arguments have names of their own: `.limit(3)`, `limit: 3`.
  const bool is_named = node.kind == "call" || node.kind == "argument";
  Mask mask = 0;
  for (const vpl::TreeField& field : node.fields) {
    const auto* text = std::get_if<std::string>(&field.scalar);
    if (text != nullptr && !is_named) mask |= of_name(*text);
    if (field.name == "callee" && is_builtin(field.nodes.front())) continue;
    for (const vpl::TreeNode& child : field.nodes) mask |= of(child);
  }
  return mask;
}

/// `count()` does not read a constant `count`.
bool Dependence::is_builtin(const vpl::TreeNode& callee) const {
  const auto* name = callee.kind == "name" ? std::get_if<std::string>(&callee.fields.front().scalar) : nullptr;
  return name != nullptr && !functions_.contains(*name) &&
         (catalog_.function(*name) != nullptr || catalog_.aggregate(*name) != nullptr);
}

Mask Dependence::of(const vpl::Call& call) const {
  Mask mask = 0;
  for (const vpl::Argument& argument : call.arguments) {
    if (argument.value) mask |= of(*argument.value);
    if (argument.filter) mask |= of(*argument.filter);
    for (const vpl::Call& inner : argument.branch) mask |= of(inner);
  }
  return mask;
}

/// Of the calls of functions and the indices below a node.
Mask Dependence::inside_functions(const vpl::TreeNode& node) const {
  Mask mask = 0;
  for (const vpl::TreeField& field : node.fields) {
    for (const vpl::TreeNode& child : field.nodes) {
      const bool is_function = child.kind == "call" || child.kind == "index" || child.kind == "slice";
      mask |= is_function ? of(child) : inside_functions(child);
    }
  }
  return mask;
}

/// The first operator whose work the call may change.
std::size_t Dependence::operator_of(const plan::Stage& stage, const vpl::Call& call) const {
  const catalog::OperatorDescriptor* const descriptor = catalog_.find_operator(call.name.text);
  if (descriptor == nullptr || descriptor->traits.setting) return 0;
  std::size_t before = 0;
  for (std::size_t op = 0; op < stage.operators.size(); ++op) {
    // A correlation applies the condition that follows it.
    if (stage.operators[op].at == call.at && op > 0 && stage.operators[op - 1].name == catalog::correlate_name)
      return op - 1;
    if (stage.operators[op].at == call.at) return first_limited_operator(stage, op);
    if (stage.operators[op].at < call.at) before = op;
  }
  return call.name.text == "aggregate" ? before : 0;  // which is fused with its window
}

std::vector<Mask> Dependence::of_operators(const plan::Stage& stage, std::string_view except) const {
  std::vector<Mask> masks(std::max<std::size_t>(stage.operators.size(), 1), 0);
  const auto found = streams_.find(stage.name);
  if (found == streams_.end()) {
    for (const auto& [name, statement] : streams_) {
      for (const vpl::Call* call : calls_of(std::get<vpl::StreamDeclaration>(statement->node))) {
        const SourceSpan whole = statement->at;
        const auto is_inside = [&](const catalog::BoundOperator& each) { return cover(whole, each.at) == whole; };
        if (std::ranges::any_of(stage.operators, is_inside)) masks[0] |= of(*call);
      }
    }
    return masks;
  }
  const auto& stream = std::get<vpl::StreamDeclaration>(found->second->node);
  const vpl::TreeNode node = vpl::tree_node(*found->second);
  const vpl::TreeField& links = links_of(node);
  VARPULIS_ASSERT(links.nodes.size() == stream.links.size());
  for (const vpl::TreeField& field : node.fields) {
    if (&field != &links && !field.nodes.empty()) masks[0] |= of(field.nodes.front());
  }
  const bool has_pattern =
      std::ranges::any_of(stage.operators, [](const auto& each) { return each.spec->pattern() != nullptr; });
  for (std::size_t i = 0; i < stream.links.size(); ++i) {
    const auto* call = std::get_if<vpl::Call>(&stream.links[i]);
    if (call != nullptr && call->name.text == except) continue;
    masks[call == nullptr ? 0 : operator_of(stage, *call)] |= of(links.nodes[i]);
    // What later operators ask of a step, as in `sum(a.x * factor)`, is computed by the pattern.
    if (has_pattern) masks[0] |= inside_functions(links.nodes[i]);
  }
  return masks;
}

Mask Dependence::of_time_limit_alone(const plan::Stage& stage) const {
  const Mask rest = of_operators(stage, "within").front();
  // A named pattern has a time limit of its own, which may be the shorter one.
  const auto is_step = [](const vpl::Link& link) { return std::holds_alternative<vpl::Step>(link); };
  if (std::ranges::none_of(declaration(stage)->links, is_step) || (of_calls("within") & rest) != 0) return 0;
  return of_operators(stage).front() & ~rest;
}

Mask Dependence::of_calls(std::string_view name) const {
  Mask mask = 0;
  for (const auto& [stream, statement] : streams_) {
    for (const vpl::Call* call : calls_of(std::get<vpl::StreamDeclaration>(statement->node))) {
      if (call->name.text == name) mask |= of(*call);
    }
  }
  return mask;
}

const vpl::StreamDeclaration* Dependence::declaration(const plan::Stage& stage) const {
  const auto found = streams_.find(stage.name);
  return found == streams_.end() ? nullptr : &std::get<vpl::StreamDeclaration>(found->second->node);
}

const vpl::Call* Dependence::call_of(const plan::Stage& stage, std::size_t op) const {
  const vpl::StreamDeclaration* const stream = declaration(stage);
  if (stream == nullptr) return nullptr;
  for (const vpl::Call* call : calls_of(*stream)) {
    if (call->at == stage.operators[op].at) return call;
  }
  return nullptr;
}

}  // namespace varpulis::backtest
