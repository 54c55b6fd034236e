#include "ops/rows/detached_evaluation.h"

namespace varpulis::ops {

DetachedEvaluation::DetachedEvaluation(const catalog::BoundExpression& expression, std::vector<std::string> fields,
                                       std::string type)
    : code_(expression.row_evaluation()) {
  auto batch = std::make_shared<data::Batch>();
  batch->rows = 1;
  for (std::size_t field = 0; field < fields.size(); ++field) {
    data::Column& column = *columns_.emplace_back(std::make_shared<data::Column>());
    column.rows = 1;
    column.present = data::Bitmap(1, false);
    column.values.resize(1);
    batch->columns.push_back(columns_.back());
  }
  batch->schema = std::make_shared<const data::Schema>(std::move(fields));
  auto keys = std::make_shared<data::Keys>();
  keys->position.push_back(0);
  keys->time.push_back(EventTime::min().ns);
  row_.batch = std::move(batch);
  row_.keys = std::move(keys);
  row_.selection = data::Selection::all(1);
  row_.type = std::make_shared<const std::string>(std::move(type));
  epoch_.positions = 1;
  epoch_.clock.push_back(0);
  context_.epoch = &epoch_;
}

void DetachedEvaluation::begin(const catalog::EvaluationContext& context) {
  if (context.epoch != nullptr) epoch_.time_parser = context.epoch->time_parser;
  context_.input_types = context.input_types;
  context_.limits = context.limits;
  if (context.globals != nullptr) context_.globals = context.globals;
  code_->begin(row_, context_);
}

void DetachedEvaluation::begin(const catalog::Globals& globals) {
  context_.globals = &globals;
  code_->begin(row_, context_);
}

void DetachedEvaluation::set(std::size_t field, data::Value value) {
  data::Column& column = *columns_[field];
  if (value.is_missing()) column.present.reset(0);
  else column.present.set(0);
  column.values[0] = std::move(value);
}

}  // namespace varpulis::ops
