#include "sema/changed_keys.h"

#include <algorithm>

#include "sema/mentioned_names.h"

namespace varpulis::sema {
namespace {

bool is_field(const vpl::Expression* value, const std::string& field) {
  const auto* name = value == nullptr ? nullptr : std::get_if<vpl::NameExpression>(&value->node);
  return name != nullptr && name->name == field;
}

bool is_call(const vpl::Link& link, std::string_view name) {
  const auto* call = std::get_if<vpl::Call>(&link);
  return call != nullptr && call->name.text == name;
}

bool has_pattern_key(const vpl::Program& program, const vpl::StreamDeclaration& stream) {
  const auto is_partition = [](const vpl::Link& link) { return is_call(link, "partition_by"); };
  const bool is_partitioned = std::ranges::any_of(stream.links, is_partition);
  if (std::holds_alternative<vpl::SequenceSource>(stream.source.node)) return is_partitioned;
  const auto* source = std::get_if<vpl::EventSource>(&stream.source.node);
  if (source == nullptr) return false;
  for (const vpl::Statement& statement : program.statements) {
    const auto* pattern = std::get_if<vpl::PatternDeclaration>(&statement.node);
    if (pattern != nullptr && pattern->name.text == source->step.type.text)
      return is_partitioned || pattern->partition_by;
  }
  const auto is_step = [](const vpl::Link& link) {
    return !std::holds_alternative<vpl::Call>(link) || is_call(link, "not");
  };
  return is_partitioned && (source->step.mark != vpl::StepMark::one || !source->step.suffixes.empty() ||
                            std::ranges::any_of(stream.links, is_step));
}

/// Follows the key along the operators of a stream or branch.
struct KeyWalk {
  std::vector<ChangedResult>* found;
  bool is_of_pattern = false;
  bool has_trends = false;  // their window is a part of the pattern
  const vpl::Call* partition = nullptr;
  bool is_computed = false;
  bool is_lost = false;

  void visit(const vpl::Call& call) {
    const std::string& name = call.name.text;
    if (name == "partition_by") {
      partition = &call;
      is_computed = is_lost = false;
    } else if (name == "fork") {
      visit_branches(call);
    } else if (is_of_pattern || partition != nullptr) {
      look_at(call);
      if (is_computed && !is_of_pattern && !keeps_key(call)) is_lost = true;
    }
  }

  void visit_branches(const vpl::Call& fork) {
    const KeyWalk before = *this;
    for (const vpl::Argument& argument : fork.arguments) {
      KeyWalk branch = before;
      for (const vpl::Call& each : argument.branch) branch.visit(each);
      is_computed = is_computed || branch.is_computed;
      is_lost = is_lost || branch.is_lost;
    }
  }

  void look_at(const vpl::Call& call) {
    const std::string& name = call.name.text;
    const auto per = std::ranges::find_if(
        call.arguments, [](const vpl::Argument& each) { return each.name && each.name->text == "per"; });
    if (name == "throttle" && per != call.arguments.end()) {
      const bool is_same =
          !is_of_pattern && partition->arguments.size() == 1 &&
          std::ranges::any_of(mentioned_names(*partition), [&](const std::string& key) {
            return is_field(partition->arguments[0].value.get(), key) && is_field(per->value.get(), key);
          });
      if (is_computed && !is_of_pattern && !is_same)
        found->push_back({call.at, "`per:` now replaces the partition key instead of being combined with it", "0.4"});
    } else if (name == "throttle" || (name == "window" && !has_trends) || (name == "aggregate" && !is_of_pattern) ||
               mentioned_names(call).contains("prev")) {
      if (is_of_pattern)
        found->push_back(
            {call.at, "this operator now applies to each key of the pattern instead of all keys together", "0.4"});
      else if (is_lost)
        found->push_back(
            {call.at, "this operator now uses the key that the row had before its fields were replaced", "0.4"});
    } else if (name != "correlate") {
      return;
    }
    is_computed = true;
  }

  [[nodiscard]] bool keeps_key(const vpl::Call& call) const {
    const std::string& name = call.name.text;
    if (name == "map" || name == "process" || name == "collect" || name == "correlate") return false;
    const std::set<std::string> fields = mentioned_names(*partition);
    if (name == "aggregate") {
      return std::ranges::all_of(partition->arguments, [](const vpl::Argument& key) {
        return key.value && (std::holds_alternative<vpl::NameExpression>(key.value->node) ||
                             std::holds_alternative<vpl::ArrayLiteral>(key.value->node));
      });
    }
    if (name != "select" && (name != "emit" || call.arguments.empty())) return true;
    return std::ranges::all_of(fields, [&](const std::string& field) {
      return std::ranges::any_of(call.arguments, [&](const vpl::Argument& each) {
        return is_field(each.value.get(), field) && (!each.name || each.name->text == field);
      });
    });
  }
};

}  // namespace

void find_changed_keys(const vpl::Program& program, const vpl::StreamDeclaration& stream,
                       std::vector<ChangedResult>& found) {
  if (stream.is_sql) return;
  const auto is_trend = [](const vpl::Link& link) { return is_call(link, "trend_aggregate"); };
  KeyWalk walk{.found = &found,
               .is_of_pattern = has_pattern_key(program, stream),
               .has_trends = std::ranges::any_of(stream.links, is_trend)};
  for (const vpl::Link& link : stream.links) {
    if (const auto* call = std::get_if<vpl::Call>(&link)) walk.visit(*call);
  }
}

}  // namespace varpulis::sema
