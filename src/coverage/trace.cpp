#include "coverage/trace.h"

#include "data/text.h"

namespace varpulis::coverage {
namespace {

/// Time and values, also the hidden ones that later operators read.
std::string match_text(const data::Rows& rows, std::size_t i) {
  std::string text = std::to_string(rows.time(i).ns);
  for (std::size_t column = 0; column < rows.batch->columns.size(); ++column) {
    const std::string_view name = rows.batch->schema->name(column);
    const data::Value value = rows.batch->columns[column]->value(rows.row(i));
    if (name != catalog::match_id && name != catalog::match_rule && !value.is_missing())
      text += " " + data::display(value);
  }
  return text;
}

}  // namespace

void Trace::follow(std::shared_ptr<const plan::Plan> plan) {
  plan_ = std::move(plan);
  for (const plan::Stage& stage : plan_->stages) streams_[stage.name].stage = &stage;
}

const Trace::Stream& Trace::of(std::string_view stream) const {
  static const Stream nothing;
  const auto found = streams_.find(stream);
  return found == streams_.end() ? nothing : found->second.seen;
}

void Trace::stage_entered(std::string_view stream, const data::Rows& rows) {
  Stream& seen = streams_.find(stream)->second.seen;
  for (std::size_t i = 0; i < rows.size(); ++i) {
    if (!seen.types.contains(rows.type_of(i))) seen.types.emplace(rows.type_of(i));
  }
}

void Trace::rows_passed(std::string_view stream, std::size_t op, const data::Rows& in, const data::Rows& out) {
  auto& [stage, seen] = streams_.find(stream)->second;
  seen.steps.merge(running_.steps);
  seen.has_expired = seen.has_expired || running_.has_expired;
  running_ = {};
  // A table passes its rows on only if a stream reads them.
  if (stage->is_table && op + 1 == stage->operators.size() && !in.empty()) seen.operators.insert(op);
  if (out.empty()) return;
  seen.operators.insert(op);
  const std::string& name = stage->operators[op].name;
  const bool is_pattern = name == "->" || name == "trend_aggregate";
  for (std::size_t i = 0; i < out.size(); ++i)
    digest_ += std::hash<std::string>()(fmt::format("{} {} {}", stream, op, is_pattern ? match_text(out, i) : ""));
}

}  // namespace varpulis::coverage
