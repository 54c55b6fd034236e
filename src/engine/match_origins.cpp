#include "engine/match_origins.h"

#include "catalog/correlation.h"
#include "catalog/unknown_position.h"
#include "data/column_builder.h"

namespace varpulis::engine {

using data::Value;

MatchOrigins::MatchOrigins(const plan::Plan& plan) {
  for (const plan::Stage& stage : plan.stages) {
    for (const catalog::BoundOperator& each : stage.operators)
      holds_rows_ = holds_rows_ || (!catalog::makes_matches(each) && each.spec->holds_rows());
  }
}

void MatchOrigins::add(const catalog::MatchRecord& record) {
  data::Array positions;
  for (const catalog::MatchRecord::Event& event : record.events) {
    positions.push_back(event.position == catalog::unknown_position
                            ? Value::null()
                            : Value::integer(static_cast<std::int64_t>(event.position)));
  }
  data::Map match;
  match.set("id", Value::text(record.id));
  match.set("rule", Value::text(record.pattern->rule));
  match.set("positions", Value::array(std::move(positions)));
  if (catalog::is_correlation(*record.pattern)) {
    match.set("events_omitted", Value::integer(static_cast<std::int64_t>(record.left_out)));
    if (events_.try_emplace(record.root, record.events).second) {
      roots_with_events_.push_back(record.root);
      event_count_ += record.events.size();
    }
    for (; event_count_ > events_max; roots_with_events_.pop_front())
      event_count_ -= events_.extract(roots_with_events_.front()).mapped().size();
  }
  if (by_root_.insert_or_assign(record.root, Value::map(std::move(match))).second) roots_.push_back(record.root);
  if (roots_.size() <= matches_max) return;
  by_root_.erase(roots_.front());
  roots_.pop_front();
  ++forgotten_;
}

Value MatchOrigins::with_events(std::uint64_t root, const Value& match) const {
  const Value* const omitted = match.as_map().find("events_omitted");
  if (omitted == nullptr) return match;
  data::Map whole = match.as_map();
  data::Array events;
  if (const auto found = events_.find(root); found != events_.end()) {
    for (const catalog::MatchRecord::Event& event : found->second) {
      data::Map shown;
      shown.set("timestamp", Value::timestamp(event.time));
      shown.set("fields", Value::map(*event.fields));
      events.push_back(Value::map(std::move(shown)));
    }
  } else {
    whole.set("events_omitted",
              Value::integer(omitted->as_integer() + std::ssize(whole.find("positions")->as_array())));
  }
  whole.set("events", Value::array(std::move(events)));
  return Value::map(std::move(whole));
}

std::vector<std::string> MatchOrigins::losses() const {
  if (!holds_rows_ || forgotten_ == 0) return {};
  return {
      fmt::format("the origins of {} matches were evicted before the run ended; any of their rows that were still "
                  "buffered lack `_match`",
                  forgotten_)};
}

data::Rows MatchOrigins::of(const data::Rows& rows, std::size_t begin, std::size_t count) const {
  data::Rows own = data::compact(rows.slice(begin, count));
  data::ColumnBuilder origins;
  for (std::size_t i = 0; i < own.size(); ++i) {
    if (const auto found = by_root_.find(own.root(i)); found != by_root_.end())
      origins.value(i, with_events(found->first, found->second));
  }
  if (origins.rows() == 0) return own;
  auto batch = std::make_shared<data::Batch>(*own.batch);
  std::vector<std::string> names = batch->schema->names();
  const auto column = static_cast<std::uint32_t>(names.size());
  names.emplace_back("_match");
  batch->schema = std::make_shared<const data::Schema>(std::move(names));
  batch->columns.push_back(origins.finish(own.size()));
  for (data::Shape& shape : batch->shapes) shape.push_back(column);
  own.batch = std::move(batch);
  return own;
}

}  // namespace varpulis::engine
