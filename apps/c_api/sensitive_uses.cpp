#include "apps/c_api/sensitive_uses.h"

#include <algorithm>
#include <map>
#include <span>

#include "base/time.h"
#include "vpl/tree_node.h"

namespace varpulis::c_api {
namespace {

using vpl::TreeNode;

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> words) {
  return std::ranges::find(words, word) != words.end();
}

std::span<const TreeNode> children_of(const TreeNode& node, std::string_view name) {
  const auto field = std::ranges::find(node.fields, name, &vpl::TreeField::name);
  if (field == node.fields.end()) return {};
  return field->nodes;
}

std::string string_in(const TreeNode& node, std::string_view name) {
  const auto field = std::ranges::find(node.fields, name, &vpl::TreeField::name);
  const auto* const text = field == node.fields.end() ? nullptr : std::get_if<std::string>(&field->scalar);
  return text == nullptr ? std::string() : *text;
}

/// The name of an operator begins with a dot. The object of a method is its first operand.
struct Operation {
  std::string name;
  std::vector<const TreeNode*> operands;
};

Operation operation_of(const TreeNode& node) {
  Operation operation;
  const auto add = [&operation](const TreeNode& parent, std::string_view name) {
    for (const TreeNode& child : children_of(parent, name)) operation.operands.push_back(&child);
  };
  if (node.kind == "binary") {
    operation.name = string_in(node, "op");
    add(node, "left");
    add(node, "right");
  } else if (node.kind == "call") {
    const auto callee = children_of(node, "callee");
    operation.name = callee.empty() ? '.' + string_in(node, "name") : string_in(callee.front(), "name");
    if (!callee.empty()) add(callee.front(), "object");
    for (const TreeNode& argument : children_of(node, "arguments")) add(argument, "value");
  }
  return operation;
}

/// SensitiveUse::period_ns; none if the operation is not sensitive, or specifies its zone.
std::optional<std::int64_t> sensitivity_of(const Operation& operation) {
  const auto& [name, operands] = operation;
  if (is_any_of(name, {"<", "<=", ">", ">=", "min", "max", "rank", "sort", ".order_by", ".top", ".increasing",
                       ".decreasing"}))
    return 0;
  if (operands.size() == 1 && name == "minute") return ns_per_hour;
  if (operands.size() == 1 && is_any_of(name, {"year", "month", "day", "day_of_week", "hour"})) return ns_per_day;
  if (operands.size() == 2 && name == "format_time") return ns_per_day;
  if (operands.size() != 2 || name != "date_trunc") return std::nullopt;
  const std::string unit = string_in(*operands.front(), "value");
  if (is_any_of(unit, {"second", "minute"})) return std::nullopt;
  return unit == "hour" ? ns_per_hour : ns_per_day;
}

class SensitiveUseFinder {
 public:
  void add_function(const vpl::FunctionDeclaration& declaration, const TreeNode& tree) {
    visit(tree);
    functions_[declaration.name.text] = {.parameters = declaration.parameters, .uses = take_uses()};
    origins_.clear();
  }

  void add_rule(const TreeNode& tree) {
    visit(tree);
    streams_[string_in(tree, "name")] = std::exchange(origins_, {});
  }

  [[nodiscard]] std::set<SensitiveUse> take_uses() { return std::exchange(uses_, {}); }

 private:
  /// The input field or parameter whose value something has; none if it is computed.
  using Origin = std::optional<std::string>;
  using Origins = std::map<std::string, Origin>;
  struct Function {
    std::span<const vpl::Field> parameters;  // owned by the program
    std::set<SensitiveUse> uses;
  };

  [[nodiscard]] Origin origin_of(const TreeNode& node) const {
    if (node.kind == "name" || node.kind == "member") {
      const std::string name = string_in(node, "name");
      const auto found = origins_.find(name);
      if (found != origins_.end()) return found->second;
      return is_any_of(name, {"window_start", "window_end"}) ? std::string() : name;
    }
    const auto [name, operands] = operation_of(node);
    if (is_any_of(name, {"event_time", "now"})) return std::string();
    const bool keeps_value = is_any_of(
        name, {"first", "last", "min", "max", "prev", "lag", "lead", "mode", "collect", "coalesce", "timestamp"});
    return keeps_value && !operands.empty() ? origin_of(*operands.front()) : std::nullopt;
  }

  void add_use(SensitiveUse use, const TreeNode& operand) {
    if (const Origin origin = origin_of(operand)) {
      use.field = *origin;
      uses_.insert(std::move(use));
    }
  }

  void add_call(const Function& function, const Operation& call) {
    for (const SensitiveUse& use : function.uses) {
      if (use.field.empty()) uses_.insert(use);
      for (std::size_t i = 0; i < std::min(function.parameters.size(), call.operands.size()); ++i) {
        if (function.parameters[i].name.text == use.field) add_use(use, *call.operands[i]);
      }
    }
  }

  /// All definitions see the names as they were before the first.
  void define(std::span<const TreeNode> definitions) {
    Origins defined;
    for (const TreeNode& definition : definitions) {
      for (const TreeNode& value : children_of(definition, "value"))
        defined[string_in(definition, "name")] = origin_of(value);
    }
    for (const auto& [name, origin] : defined) origins_[name] = origin;
  }

  void inspect(const TreeNode& node) {
    const Operation operation = operation_of(node);
    if (const auto function = functions_.find(operation.name); function != functions_.end()) {
      add_call(function->second, operation);
    } else if (const auto period = sensitivity_of(operation)) {
      for (const TreeNode* const operand : operation.operands)
        add_use({.operation = operation.name, .field = {}, .period_ns = *period}, *operand);
    } else if (is_any_of(operation.name, {".select", ".aggregate", ".emit"})) {
      define(children_of(node, "arguments"));
    } else if (node.kind == "variable") {
      define({&node, 1});
    }
  }

  void visit(const TreeNode& node) {
    if (const auto stream = streams_.find(string_in(node, "type")); stream != streams_.end())
      origins_.insert(stream->second.begin(), stream->second.end());
    for (const vpl::TreeField& field : node.fields) {
      for (const TreeNode& child : field.nodes) visit(child);
    }
    inspect(node);
  }

  std::map<std::string, Function> functions_;
  std::map<std::string, Origins> streams_;
  Origins origins_;
  std::set<SensitiveUse> uses_;
};

}  // namespace

std::set<SensitiveUse> sensitive_uses(const vpl::Program& program) {
  SensitiveUseFinder finder;
  for (const vpl::Statement& statement : program.statements) {
    if (const auto* const function = std::get_if<vpl::FunctionDeclaration>(&statement.node))
      finder.add_function(*function, vpl::tree_node(statement));
  }
  for (const vpl::Statement& statement : program.statements) {
    if (std::holds_alternative<vpl::StreamDeclaration>(statement.node) ||
        std::holds_alternative<vpl::PatternDeclaration>(statement.node))
      finder.add_rule(vpl::tree_node(statement));
  }
  return finder.take_uses();
}

}  // namespace varpulis::c_api
