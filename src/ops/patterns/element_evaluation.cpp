#include "ops/patterns/element_evaluation.h"

#include "catalog/evaluate.h"
#include "catalog/field_hint.h"

namespace varpulis::ops {

ElementEvaluation::ElementEvaluation(const catalog::SequenceValue& value)
    : value_(value), evaluation_(value.computed->expression->row_evaluation()), fields_(value.computed->fields.size()) {
  // The expression reads captured values and constants alone, but the machine wants a row to stand on.
  auto batch = std::make_shared<data::Batch>();
  batch->schema = std::make_shared<const data::Schema>();
  batch->rows = 1;
  auto keys = std::make_shared<data::Keys>();
  keys->position.push_back(0);
  keys->time.push_back(EventTime::min().ns);
  no_event_.batch = std::move(batch);
  no_event_.keys = std::move(keys);
  no_event_.selection = data::Selection::all(1);
  no_event_.type = std::make_shared<const std::string>();
  no_epoch_.positions = 1;
  no_epoch_.clock.push_back(0);
  context_.epoch = &no_epoch_;
  context_.globals = &value.computed->constants;
  evaluation_->begin(no_event_, context_);
}

void ElementEvaluation::begin(const catalog::EvaluationContext& context) {
  if (context.epoch != nullptr) no_epoch_.time_parser = context.epoch->time_parser;
  context_.input_types = context.input_types;
}

data::Value ElementEvaluation::of(const data::KeptRows& kept, std::uint32_t row) {
  for (std::size_t slot = 0; slot < fields_.size(); ++slot)
    fields_[slot] = kept.value(value_.computed->fields[slot], row);
  return evaluation_->evaluate(0, fields_);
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
    context_.suspects = &suspects_;
    const data::Value result = evaluation_->evaluate(0, fields_);
    context_.suspects = nullptr;
    if (!suspects_.empty()) {
      suspects_.clear();
      for (const catalog::Remark& remark : evaluation_->remarks(0, fields_))
        catalog::report_remark(remark, rows, i, effects);
    }
    // `sum(coalesce(s.items, 0))` is taken for a value of each event, since the text does not tell that it is an array.
    const bool is_array = value_.takes_numbers() && result.kind() == data::Kind::array;
    if (!is_array && (lacks_field || !result.is_missing())) continue;
    const catalog::NoValue why =
        is_array ? catalog::NoValue{catalog::NoValueCause::type_error,
                                    "its value is an array, not a number. Hint: select one element, as in `x[0]`"}
                 : evaluation_->explain(0, fields_);
    if (why.cause == catalog::NoValueCause::missing_field) continue;
    effects.count(catalog::Counter::type_error);
    effects.failed(rows, i);
    effects.warn_once(rows, i, fmt::format("{}: {}", value_.name, catalog::name(why.cause)),
                      fmt::format("`{}` skipped an event: {}", value_.name, catalog::hinted_cause(why)));
  }
}

}  // namespace varpulis::ops
