#include "sema/lower_element.h"

#include <algorithm>

#include "base/name.h"
#include "sema/lower_table.h"
#include "sema/step_condition.h"

namespace varpulis::sema {
namespace {

/// The builtin that a call means, or null.
const catalog::FunctionDescriptor* builtin_called(const Analysis& analysis, const vpl::CallExpression& call) {
  if (const auto* method = std::get_if<vpl::Member>(&call.callee->node))
    return analysis.catalog.function(method->name.text);
  const std::string* name = bare_name(*call.callee);
  return name == nullptr || analysis.declarations.functions.contains(*name) ? nullptr
                                                                            : analysis.catalog.function(*name);
}

/// Whether its text tells that it is no array.
bool is_single_value(const Analysis& analysis, const vpl::Expression& expression) {
  const auto& node = expression.node;
  if (const auto* binary = std::get_if<vpl::Binary>(&node)) {
    return binary->op != vpl::BinaryOperator::range && binary->op != vpl::BinaryOperator::range_inclusive;
  }
  if (const auto* choice = std::get_if<vpl::Conditional>(&node)) {
    return is_single_value(analysis, *choice->then) || is_single_value(analysis, *choice->otherwise);
  }
  if (const auto* call = std::get_if<vpl::CallExpression>(&node)) {
    const std::string* name = bare_name(*call->callee);
    const auto own =
        name == nullptr ? analysis.declarations.functions.end() : analysis.declarations.functions.find(*name);
    if (own != analysis.declarations.functions.end()) {
      const std::optional<vpl::Type>& result = own->second.node->result;
      const auto* type = result ? std::get_if<vpl::NamedType>(&result->node) : nullptr;
      return type != nullptr &&
             (type->name == "int" || type->name == "float" || type->name == "bool" || type->name == "str");
    }
    const catalog::FunctionDescriptor* builtin = builtin_called(analysis, *call);
    if (builtin == nullptr) return false;
    if (const StaticKind kind = kind_of_result(builtin->result); is_known(kind)) return kind != StaticKind::array;
    if (builtin->category == "numbers") return true;
    const bool chooses_one = builtin->name == "coalesce" || builtin->name == "if_null";
    return chooses_one && std::ranges::any_of(call->arguments, [&](const vpl::Argument& each) {
             return each.value && is_single_value(analysis, *each.value);
           });
  }
  return std::holds_alternative<vpl::Unary>(node) || std::holds_alternative<vpl::IsNull>(node) ||
         std::holds_alternative<vpl::FormattedText>(node) || std::holds_alternative<vpl::TextLiteral>(node) ||
         std::holds_alternative<vpl::IntegerLiteral>(node) || std::holds_alternative<vpl::FloatLiteral>(node) ||
         std::holds_alternative<vpl::BoolLiteral>(node) || std::holds_alternative<vpl::DurationLiteral>(node);
}

/// Finds the step that an argument reads, and the first part of it that does not depend on one event of that step alone.
class ElementReads {
 public:
  ElementReads(const Analysis& analysis, const Scope& scope, const vpl::Expression& argument)
      : analysis_(analysis), scope_(scope) {
    visit(&argument);
  }

  const std::string* alias = nullptr;  // null: it reads no step
  std::uint32_t step = 0;
  std::optional<SourceSpan> obstacle;
  std::string_view why;

 private:
  void refuse(SourceSpan at, std::string_view reason) {
    if (obstacle) return;
    obstacle = at;
    why = reason;
  }

  [[nodiscard]] bool is_parameter(const std::string& name) const {
    return std::ranges::find(parameters_, name) != parameters_.end();
  }

  /// Whether it names a step.
  bool note_step(const vpl::Expression& expression) {
    const std::string* name = bare_name(expression);
    if (name == nullptr || is_parameter(*name) || (scope_.locals != nullptr && scope_.locals->find(*name) != nullptr))
      return false;
    const auto found = scope_.aliases.find(*name);
    if (found == scope_.aliases.end() || !found->second.step || found->second.is_event) return false;
    if (alias == nullptr) {
      alias = name;
      step = *found->second.step;
    }
    if (step != *found->second.step) refuse(expression.at, "refers to a different step");
    return true;
  }

  void visit_name(const vpl::Expression& expression, const std::string& name) {
    if (is_parameter(name)) return;
    const bool is_local = scope_.locals != nullptr && scope_.locals->find(name) != nullptr;
    if (const TableSymbol* table = table_meant(analysis_, scope_, name)) {
      if (!analysis_.bound.tables[table->index].file) refuse(expression.at, "a table that changes with the input");
    } else if (!is_local && variable_meant(analysis_, scope_, name)) {
      if (analysis_.declarations.variables.at(name).is_mutable) refuse(expression.at, "mutable variable");
    } else {
      refuse(expression.at, note_step(expression) ? "refers to all events of the step" : "not a field of the step");
    }
  }

  void visit_call(const vpl::CallExpression& call) {
    const catalog::FunctionDescriptor* builtin = builtin_called(analysis_, call);
    const std::string* name = bare_name(*call.callee);
    const bool is_of_field = call.arguments.size() == 1 && call.arguments[0].value &&
                             std::holds_alternative<vpl::Member>(call.arguments[0].value->node);
    if (name != nullptr && analysis_.declarations.functions.contains(*name)) {
      refuse(call.callee->at, "user-defined function");
    } else if (builtin != nullptr && !builtin->pure) {
      refuse(call.callee->at, "result depends on more than the arguments");
    } else if (name != nullptr && is_of_field && (*name == "prev" || analysis_.catalog.aggregate(*name) != nullptr)) {
      refuse(call.callee->at, "operates on multiple events");
    }
    if (const auto* method = std::get_if<vpl::Member>(&call.callee->node)) visit(method->object.get());
    for (const vpl::Argument& each : call.arguments) visit(each.value.get());
  }

  void visit_lambda(const vpl::Lambda& lambda, SourceSpan at) {
    if (lambda.block) refuse(at, "user-defined function");
    for (const vpl::Name& parameter : lambda.parameters) parameters_.push_back(parameter.text);
    visit(lambda.body.get());
    parameters_.resize(parameters_.size() - lambda.parameters.size());
  }

  void visit_all(std::initializer_list<const vpl::Expression*> parts) {
    for (const vpl::Expression* part : parts) visit(part);
  }

  void visit(const vpl::Expression* expression) {
    if (expression == nullptr) return;
    const auto& node = expression->node;
    if (const std::string* name = bare_name(*expression)) return visit_name(*expression, *name);
    if (const auto* call = std::get_if<vpl::CallExpression>(&node)) return visit_call(*call);
    if (const auto* lambda = std::get_if<vpl::Lambda>(&node)) return visit_lambda(*lambda, expression->at);
    if (const auto* member = std::get_if<vpl::Member>(&node)) {
      if (!note_step(*member->object)) visit(member->object.get());
      else if (member->name.text == "LEN") refuse(expression->at, "operates on multiple events");
    } else if (const auto* unary = std::get_if<vpl::Unary>(&node)) {
      visit(unary->operand.get());
    } else if (const auto* test = std::get_if<vpl::IsNull>(&node)) {
      visit(test->operand.get());
    } else if (const auto* binary = std::get_if<vpl::Binary>(&node)) {
      visit_all({binary->left.get(), binary->right.get()});
    } else if (const auto* choice = std::get_if<vpl::Conditional>(&node)) {
      visit_all({choice->condition.get(), choice->then.get(), choice->otherwise.get()});
    } else if (const auto* index = std::get_if<vpl::Index>(&node)) {
      visit_all({index->object.get(), index->index.get()});
    } else if (const auto* slice = std::get_if<vpl::Slice>(&node)) {
      visit_all({slice->object.get(), slice->begin.get(), slice->end.get()});
    } else if (const auto* array = std::get_if<vpl::ArrayLiteral>(&node)) {
      for (const vpl::Expression& each : array->elements) visit(&each);
    } else if (const auto* map = std::get_if<vpl::MapLiteral>(&node)) {
      for (const vpl::MapEntry& each : map->entries) visit(&each.value);
    } else if (const auto* text = std::get_if<vpl::FormattedText>(&node)) {
      for (const vpl::TextPart& each : text->parts) visit(each.value.get());
    }
  }

  const Analysis& analysis_;
  const Scope& scope_;
  std::vector<std::string> parameters_;  // of the lambdas around the part at hand
};

}  // namespace

bool is_of_each_event(const Analysis& analysis, const Scope& scope, std::string_view function,
                      const vpl::Expression& argument) {
  const bool has_builtin = analysis.catalog.function(function) != nullptr;
  return (!has_builtin || is_single_value(analysis, argument)) &&
         ElementReads(analysis, scope, argument).alias != nullptr;
}

std::optional<Element> lower_element(Analysis& analysis, const Scope& scope, std::string_view function,
                                     const vpl::Expression& argument) {
  const ElementReads reads(analysis, scope, argument);
  if (reads.alias == nullptr) {
    analysis
        .error(code::element_expression, argument.at,
               fmt::format("this argument of {}() does not refer to a pattern step", function))
        .help = "pass a field of a step here, such as `a.price`; the field comes before constant arguments";
    return std::nullopt;
  }
  const std::string alias = written_name(*reads.alias);
  const auto refuse = [&](SourceSpan at, std::string_view why) {
    Diagnostic& found = analysis.error(code::element_expression, at,
                                       fmt::format("unsupported expression in {}() over step `{}`: only that step's "
                                                   "fields, constants and built-in functions are allowed",
                                                   function, alias));
    found.label = why;
    found.help = fmt::format(
        "move this expression out of {}(), compute it in a stream that the pattern reads, or iterate over the events: "
        "`collect({}).map(e => ...)`",
        function, alias);
    return std::nullopt;
  };
  if (reads.obstacle) return refuse(*reads.obstacle, reads.why);

  std::vector<catalog::CapturedField> slots;
  std::vector<catalog::SequenceValue> nested;
  Captures captures{.slots = slots};
  Locals locals;
  locals.next = captures_max;
  Scope own;
  own.shape = scope.shape;
  own.aliases = scope.aliases;
  for (auto& [name, each] : own.aliases) each.is_later = false;  // told of the whole function
  own.locals = &locals;
  own.is_pattern = true;
  own.captures = &captures;
  own.sequence_values = &nested;
  const std::size_t errors = analysis.errors;
  auto computed = std::make_shared<catalog::ElementExpression>();
  const Typed lowered = lower(analysis, own, argument);
  computed->expression = lowered.expression;
  if (analysis.errors > errors) return std::nullopt;
  if (!nested.empty()) return refuse(argument.at, "contains a function that operates on multiple events");
  if (slots.size() > captures_max) return refuse(argument.at, "reads too many fields");
  for (catalog::CapturedField& slot : slots) computed->fields.push_back(std::move(slot.field));
  computed->constants = analysis.bound.globals;
  return Element{.step = reads.step, .kind = lowered.type.kind, .computed = std::move(computed)};
}

}  // namespace varpulis::sema
