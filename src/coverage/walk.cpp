#include "coverage/walk.h"

namespace varpulis::coverage {

bool is_comparison(const vpl::Expression& expression) {
  const auto* binary = std::get_if<vpl::Binary>(&expression.node);
  if (binary == nullptr) return std::holds_alternative<vpl::IsNull>(expression.node);
  return binary->op >= vpl::BinaryOperator::equal && binary->op <= vpl::BinaryOperator::not_in;
}

bool is_logical(const vpl::Expression& expression) {
  if (const auto* binary = std::get_if<vpl::Binary>(&expression.node))
    return binary->op == vpl::BinaryOperator::logical_and || binary->op == vpl::BinaryOperator::logical_or;
  const auto* unary = std::get_if<vpl::Unary>(&expression.node);
  return unary != nullptr && unary->op == vpl::UnaryOperator::logical_not;
}

void Walk::visit_statement(vpl::Statement& statement) {
  vpl::Statement::Node& node = statement.node;
  if (auto* stream = std::get_if<vpl::StreamDeclaration>(&node)) return visit_stream(*stream);
  if (auto* function = std::get_if<vpl::FunctionDeclaration>(&node)) return visit_block(function->body);
  if (auto* variable = std::get_if<vpl::VariableDeclaration>(&node)) return visit_expression(variable->value);
  if (auto* assignment = std::get_if<vpl::AssignStatement>(&node)) return visit_expression(assignment->value);
  if (auto* value = std::get_if<vpl::ExpressionStatement>(&node)) return visit_expression(value->value);
  if (auto* result = std::get_if<vpl::ReturnStatement>(&node)) return visit_all({result->value.get()});
  if (auto* emit = std::get_if<vpl::EmitStatement>(&node)) return visit_arguments(emit->fields);
  if (auto* pattern = std::get_if<vpl::PatternDeclaration>(&node)) {
    visit_pattern(pattern->pattern);
    return visit_all({pattern->within.get(), pattern->partition_by.get()});
  }
  visit_control(statement);
}

void Walk::visit_control(vpl::Statement& statement) {
  if (auto* choice = std::get_if<vpl::IfStatement>(&statement.node)) {
    for (vpl::IfBranch& branch : choice->branches) {
      visit_condition(branch.condition);
      visit_block(branch.body);
    }
    if (choice->otherwise) visit_block(*choice->otherwise);
  } else if (auto* each = std::get_if<vpl::ForStatement>(&statement.node)) {
    visit_expression(each->iterable);
    visit_block(each->body);
  } else if (auto* loop = std::get_if<vpl::WhileStatement>(&statement.node)) {
    visit_condition(loop->condition);
    visit_block(loop->body);
  }
}

void Walk::visit_block(vpl::Block& block) {
  for (vpl::Statement& statement : block) visit_statement(statement);
}

void Walk::visit_stream(vpl::StreamDeclaration& stream) {
  visit_source(stream.source);
  for (vpl::Link& link : stream.links) {
    if (auto* call = std::get_if<vpl::Call>(&link)) visit_operator(*call);
    if (auto* step = std::get_if<vpl::Step>(&link)) visit_step(*step);
    if (auto* group = std::get_if<vpl::Pattern>(&link)) visit_pattern(*group);
  }
}

void Walk::visit_source(vpl::Source& source) {
  if (auto* event = std::get_if<vpl::EventSource>(&source.node)) visit_step(event->step);
  if (auto* timer = std::get_if<vpl::TimerSource>(&source.node)) visit_arguments(timer->arguments);
  if (auto* sequence = std::get_if<vpl::SequenceSource>(&source.node)) {
    for (vpl::Step& step : sequence->steps) visit_step(step);
  }
  if (auto* composite = std::get_if<vpl::CompositeSource>(&source.node)) {
    for (vpl::SourceItem& item : composite->items) {
      for (vpl::Call& call : item.calls) visit_operator(call);
    }
  }
}

void Walk::visit_pattern(vpl::Pattern& pattern) {
  if (auto* step = std::get_if<vpl::Step>(&pattern.node)) return visit_step(*step);
  if (auto* negation = std::get_if<vpl::PatternNot>(&pattern.node)) return visit_pattern(*negation->operand);
  auto* sequence = std::get_if<vpl::PatternSequence>(&pattern.node);
  auto* all = std::get_if<vpl::PatternAnd>(&pattern.node);
  std::vector<vpl::Pattern>& parts = sequence != nullptr ? sequence->items
                                     : all != nullptr    ? all->operands
                                                         : std::get<vpl::PatternOr>(pattern.node).operands;
  for (vpl::Pattern& part : parts) visit_pattern(part);
}

void Walk::visit_step(vpl::Step& step) {
  for (vpl::Call& suffix : step.suffixes) visit_operator(suffix);
  if (step.filter) visit_condition(*step.filter);
}

void Walk::visit_operator(vpl::Call& call) {
  for (vpl::Argument& argument : call.arguments) visit_argument(call, argument);
}

void Walk::visit_argument(const vpl::Call& call, vpl::Argument& argument) {
  const catalog::OperatorDescriptor* descriptor = catalog_.find_operator(call.name.text);
  const bool takes_condition = descriptor != nullptr && !descriptor->parameters.empty() &&
                               descriptor->parameters.front().kind == catalog::ParameterKind::condition;
  if (argument.value && takes_condition && &argument == &call.arguments.front()) {
    visit_condition(*argument.value);
  } else {
    visit_all({argument.value.get()});
  }
  if (argument.filter) visit_condition(*argument.filter);
  for (vpl::Call& each : argument.branch) visit_operator(each);
}

void Walk::visit_arguments(std::vector<vpl::Argument>& arguments) {
  for (vpl::Argument& argument : arguments) visit_all({argument.value.get()});
}

void Walk::visit_all(std::initializer_list<vpl::Expression*> parts) {
  for (vpl::Expression* part : parts) {
    if (part != nullptr) visit_expression(*part);
  }
}

void Walk::visit_expression(vpl::Expression& expression) {
  vpl::Expression::Node& node = expression.node;
  const auto operand = [&](vpl::Expression& each) {
    is_logical(expression) ? visit_condition(each) : visit_expression(each);
  };
  if (auto* unary = std::get_if<vpl::Unary>(&node)) {
    operand(*unary->operand);
  } else if (auto* binary = std::get_if<vpl::Binary>(&node)) {
    operand(*binary->left);
    operand(*binary->right);
  } else if (auto* test = std::get_if<vpl::IsNull>(&node)) {
    operand(*test->operand);
  } else if (auto* choice = std::get_if<vpl::Conditional>(&node)) {
    visit_condition(*choice->condition);
    visit_all({choice->then.get(), choice->otherwise.get()});
  } else if (auto* call = std::get_if<vpl::CallExpression>(&node)) {
    visit_expression(*call->callee);
    visit_arguments(call->arguments);
  } else if (auto* lambda = std::get_if<vpl::Lambda>(&node)) {
    visit_all({lambda->body.get()});
    if (lambda->block) visit_block(*lambda->block);
  } else {
    visit_collection(expression);
  }
}

void Walk::visit_collection(vpl::Expression& expression) {
  vpl::Expression::Node& node = expression.node;
  if (auto* member = std::get_if<vpl::Member>(&node)) visit_expression(*member->object);
  if (auto* index = std::get_if<vpl::Index>(&node)) visit_all({index->object.get(), index->index.get()});
  if (auto* slice = std::get_if<vpl::Slice>(&node))
    visit_all({slice->object.get(), slice->begin.get(), slice->end.get()});
  if (auto* array = std::get_if<vpl::ArrayLiteral>(&node)) {
    for (vpl::Expression& element : array->elements) visit_expression(element);
  }
  if (auto* map = std::get_if<vpl::MapLiteral>(&node)) {
    for (vpl::MapEntry& entry : map->entries) visit_expression(entry.value);
  }
  if (auto* text = std::get_if<vpl::FormattedText>(&node)) {
    for (vpl::TextPart& part : text->parts) visit_all({part.value.get()});
  }
}

}  // namespace varpulis::coverage
