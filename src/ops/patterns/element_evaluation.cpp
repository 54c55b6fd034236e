#include "ops/patterns/element_evaluation.h"

#include "catalog/evaluate.h"
#include "catalog/field_hint.h"

namespace varpulis::ops {

ElementEvaluation::ElementEvaluation(const catalog::SequenceValue& value)
    : value_(value), evaluation_(*value.computed->expression), fields_(value.computed->fields.size()) {
  evaluation_.begin(value.computed->constants);
}

void ElementEvaluation::begin(const catalog::EvaluationContext& context) {
  catalog::EvaluationContext own = context;
  own.globals = &value_.computed->constants;
  evaluation_.begin(own);
}

data::Value ElementEvaluation::of(const data::KeptRows& kept, std::uint32_t row) {
  for (std::size_t slot = 0; slot < fields_.size(); ++slot)
    fields_[slot] = kept.value(value_.computed->fields[slot], row);
  return evaluation_.evaluate(fields_);
}

void ElementEvaluation::report_failures(const data::Rows& rows, const std::uint64_t* items,
                                        catalog::OperatorContext& context) {
  catalog::Effects& effects = context.effects;
  std::vector<const data::Column*> columns;
  for (const std::string& field : value_.computed->fields) columns.push_back(rows.batch->find(field));
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if ((items[i] >> value_.step & 1U) == 0) continue;
    bool lacks_field = false;
    for (std::size_t slot = 0; slot < fields_.size(); ++slot) {
      fields_[slot] = columns[slot] == nullptr ? data::Value() : columns[slot]->value(rows.row(i));
      lacks_field = lacks_field || fields_[slot].is_absent();
    }
    evaluation_.collect_suspects(&suspects_);
    const data::Value result = evaluation_.evaluate(fields_);
    evaluation_.collect_suspects(nullptr);
    if (!suspects_.empty()) {
      suspects_.clear();
      for (const catalog::Remark& remark : evaluation_.code().remarks(0, fields_))
        catalog::report_remark(remark, rows, i, effects);
    }
    // `sum(coalesce(s.items, 0))` is taken for a value of each event, since the text does not tell that it is an array.
    const bool is_array = value_.takes_numbers() && result.kind() == data::Kind::array;
    if (!is_array && (lacks_field || !result.is_missing())) continue;
    const catalog::NoValue why =
        is_array ? catalog::NoValue{catalog::NoValueCause::type_error,
                                    "its value is an array, not a number. Hint: select one element, as in `x[0]`"}
                 : evaluation_.code().explain(0, fields_);
    if (why.cause == catalog::NoValueCause::missing_field) continue;
    effects.count(catalog::Counter::type_error);
    effects.failed(rows, i);
    effects.warn_once(rows, i, fmt::format("{}: {}", value_.name, catalog::name(why.cause)),
                      fmt::format("`{}` skipped an event: {}", value_.name, catalog::hinted_cause(why)));
  }
}

}  // namespace varpulis::ops
