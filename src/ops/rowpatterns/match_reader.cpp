#include "ops/rowpatterns/match_reader.h"

#include "catalog/evaluate.h"
#include "catalog/field_hint.h"
#include "data/compare.h"

namespace varpulis::ops::rowpatterns {

MatchReader::MatchReader(const Plan& plan, const RowStore& store, const Occasion& occasion)
    : plan_(plan), store_(store), occasion_(occasion), evaluations_(plan.readings_of.size()), shared_index_(plan) {
  for (const rowpattern::Variable& variable : plan.clause.variables)
    classifiers_.push_back(data::Value::text(variable.name));
}

void MatchReader::begin_batch() {
  if (blank_row_.empty()) blank_row_ = occasion_.blank_row();
  context_ = occasion_.context->evaluation.quiet();
  context_.suspects = &suspects_;
  for (Evaluation& evaluation : evaluations_) evaluation.has_begun = false;
}

Answer MatchReader::test(std::uint32_t row) {
  const std::size_t variable = partition_->rows[row].variable;
  final_length_ = row + 1 - partition_->start;
  if ((plan_.dependencies.on_match & rowpattern::only(variable)) != 0) index_match(true);
  else index_ = &shared_index_;
  for (const rowpattern::Condition& condition : plan_.clause.variables[variable].conditions) {
    const data::Value holds = condition.comparison ? compare(*condition.comparison, condition.formula)
                                                   : evaluate(condition.formula, final_length_);
    if (!holds.is_true()) return holds.is_missing() ? Answer::pending : Answer::no;
  }
  return Answer::yes;
}

/// As read() at the current row, but faster for that row and those before it.
inline data::Value MatchReader::operand(std::uint32_t reading) {
  const Reading& of = plan_.clause.readings[reading];
  const std::int64_t row = std::int64_t{partition_->start} + final_length_ - 1 + of.physical_offset;
  if (!of.is_physical() || of.physical_offset > 0 || row < partition_->first) return read(reading, final_length_);
  return store_.value(of.expression, partition_->rows[static_cast<std::size_t>(row)]);
}

inline data::Value MatchReader::compare(const rowpattern::Comparison& comparison, std::uint32_t formula) {
  const data::Value left = operand(comparison.left), right = operand(comparison.right);
  std::partial_ordering order = std::partial_ordering::unordered;
  if (left.kind() == right.kind() && (left.kind() == data::Kind::integer || left.kind() == data::Kind::timestamp))
    order = left.as_integer() <=> right.as_integer();
  else if (left.is_number() && right.is_number()) order = data::order(left, right);
  if (order == std::partial_ordering::unordered) return evaluate(formula, final_length_);
  if (order == 0) return data::Value::boolean(comparison.if_equal);
  return data::Value::boolean(order < 0 ? comparison.if_less : comparison.if_greater);
}

bool MatchReader::select_match() {
  final_length_ = partition_->at.row - partition_->start;
  index_match(false);
  return !plan_.measures_look_ahead || std::ranges::none_of(plan_.measured, [&](std::uint32_t reading) {
    return locate(reading, final_length_) == pending;
  });
}

/// Short matches are indexed again each time, which saves an index for most keys.
void MatchReader::index_match(bool may_continue) {
  constexpr std::uint32_t short_match = 8;
  const auto match = std::span(partition_->rows).subspan(partition_->start, final_length_);
  if (!may_continue || final_length_ <= short_match) {
    index_ = &shared_index_;
    return index_->update(match, 0);
  }
  if (!partition_->index) partition_->index = std::make_unique<MatchIndex>(plan_);
  index_ = partition_->index.get();
  index_->update(match, std::exchange(partition_->unchanged, final_length_));
}

std::uint32_t MatchReader::locate(std::uint32_t reading, std::uint32_t length) const {
  const Reading& of = plan_.clause.readings[reading];
  if (of.kind == Reading::Kind::start_value) return partition_->start;
  const std::uint32_t count = index_->count(reading, of.is_final ? final_length_ : length);
  if (of.logical_offset >= count) return absent;
  const std::uint32_t i = of.is_from_first ? of.logical_offset : count - 1 - of.logical_offset;
  const std::int64_t target = std::int64_t{partition_->start} + index_->offset(reading, i) + of.physical_offset;
  if (target < partition_->first) return absent;
  const auto row = static_cast<std::uint32_t>(target);
  if (of.kind == Reading::Kind::classifier)
    return row >= partition_->start && row < partition_->start + final_length_ ? row : absent;
  const Answer exists = of.physical_offset > 0 ? horizon_.has_row(*partition_, row) : Answer::yes;
  if (exists == Answer::pending) return pending;
  return exists == Answer::yes ? row : absent;
}

data::Value MatchReader::read(std::uint32_t reading, std::uint32_t length) {
  using Kind = Reading::Kind;
  const Reading& of = plan_.clause.readings[reading];
  if (of.is_final) length = final_length_;
  switch (of.kind) {
    case Kind::match_number: return data::Value::integer(partition_->matches + 1);
    case Kind::row_count: return data::Value::integer(index_->count(reading, length));
    case Kind::aggregate:
    case Kind::formula_aggregate: return aggregate(reading, length);
    case Kind::value:
    case Kind::start_value:
    case Kind::classifier: break;
  }
  const std::uint32_t row = locate(reading, length);
  if (row >= pending) return row == absent ? data::Value::null() : data::Value();
  const Row& found = partition_->rows[row];
  return of.kind == Kind::classifier ? classifiers_[found.variable] : store_.value(of.expression, found);
}

data::Value MatchReader::aggregate(std::uint32_t reading, std::uint32_t length) {
  const Reading& of = plan_.clause.readings[reading];
  Fold& fold = index_->fold(reading);
  for (const std::uint32_t count = index_->count(reading, length); fold.size() < count;) {
    const std::uint32_t offset = index_->offset(reading, fold.size());
    fold.add(of.kind == Reading::Kind::aggregate
                 ? store_.value(of.expression, partition_->rows[partition_->start + offset])
                 : evaluate(of.expression, offset + 1),
             index_ != &shared_index_);
  }
  if (const std::uint64_t omitted = fold.accumulator().left_out(); omitted > 0) {
    report(catalog::Counter::left_out_of_array, of.name,
           fmt::format("omits the values after the first {}. Hint: shorten the match", data::array_elements_max),
           omitted);
  }
  data::Value result = fold.accumulator().result();
  if (!result.is_missing()) return result;
  report(
      catalog::Counter::type_error, of.name,
      "is NULL, because it overflows or its values have different types. Hint: CAST the argument to DOUBLE or VARCHAR");
  return data::Value::null();
}

data::Value MatchReader::evaluate(std::uint32_t formula, std::uint32_t length) {
  const catalog::BoundExpression& expression = *plan_.bound.expressions[formula];
  Evaluation& own = evaluations_[formula];
  if (!std::exchange(own.has_begun, true)) {
    if (!own.code) own.code = expression.row_evaluation();
    own.code->begin(blank_row_, context_);
    own.readings.resize(plan_.clause.readings.size());
  }
  for (const std::uint32_t reading : plan_.readings_of[formula]) {
    own.readings[reading] = read(reading, length);
    if (own.readings[reading].is_missing()) return {};
  }
  suspects_.clear();
  data::Value value = own.code->evaluate(0, own.readings);
  if (!suspects_.empty() && !partition_->is_restored) {
    for (const catalog::Remark& remark : own.code->remarks(0, own.readings))
      catalog::report_remark(remark, occasion_.blank_row(), 0, occasion_.context->effects);
  }
  if (!value.is_missing()) return value;
  if (const catalog::NoValue why = own.code->explain(0, own.readings); why.is_error())
    report(catalog::Counter::type_error, expression.text(), "has no value: " + catalog::hinted_cause(why));
  return data::Value::null();
}

void MatchReader::report(catalog::Counter counter, std::string_view subject, std::string_view fault,
                         std::uint64_t amount) {
  // A search that is repeated after a restart has reported its faults before.
  if (!partition_->is_restored) occasion_.report(counter, subject, fmt::format("`{}` {}", subject, fault), amount);
}

}  // namespace varpulis::ops::rowpatterns
