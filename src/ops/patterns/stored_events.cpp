#include "ops/patterns/stored_events.h"

#include <algorithm>

#include "state/keyed_items.h"

namespace varpulis::ops {

using data::Value;

namespace {

/// A step by its alias, or by its number where it has none.
std::string step_name(const catalog::PatternDescription& pattern, std::size_t step) {
  const std::string& alias = pattern.steps[step].alias;
  return alias.empty() ? fmt::format("{}", step) : alias;
}

}  // namespace

std::string PatternNames::of_column(std::uint32_t column) const {
  const catalog::BoundExpression& own = *plan_.key_columns[column];
  // No field is called like an expression.
  return is_field(own) ? own.text() : fmt::format("({})", own.text());
}

// ---- Writing ----

void EventsWriter::begin(const MatchPlan& plan, std::uint64_t events) {
  const catalog::PatternDescription& pattern = *plan.description;
  to_.put(std::uint64_t{pattern.steps.size()});
  for (std::size_t step = 0; step < pattern.steps.size(); ++step) {
    to_.put(step_name(pattern, step));
    const std::vector<std::uint32_t>& slots = plan.programs.front().steps[step].slots;
    to_.put(std::uint64_t{slots.size()});
    for (const std::uint32_t slot : slots) to_.put(pattern.slots[slot].field);
  }
  state::begin_table(to_, state::TableKind::events, events);
}

void EventsWriter::begin(const catalog::PatternDescription& pattern, std::uint64_t events) {
  to_.put(std::uint64_t{pattern.steps.size()});
  for (std::size_t step = 0; step < pattern.steps.size(); ++step) {
    to_.put(step_name(pattern, step));
    to_.put(std::uint64_t{0});
  }
  state::begin_table(to_, state::TableKind::events, events);
}

std::uint32_t EventsWriter::name(std::string_view field) {
  const auto found = std::ranges::find(names_, field);
  if (found != names_.end()) return static_cast<std::uint32_t>(found - names_.begin());
  names_.emplace_back(field);
  return static_cast<std::uint32_t>(names_.size() - 1);
}

void EventsWriter::add(const KeptRows& rows, std::uint32_t row) {
  while (name_of_field_.size() < rows.fields().size()) name_of_field_.push_back(name(rows.fields()[name_of_field_.size()]));
  shape_.clear();
  values_.clear();
  rows.for_each_field(row, [&](std::uint32_t field, Value value) {
    shape_.push_back(name_of_field_[field]);
    values_.push_back(std::move(value));
  });
  const state::Record record(to_);
  put_shape();
  for (const Value& value : values_) to_.put(value);
}

void EventsWriter::add(std::span<const std::string> fields, std::span<const Value> values) {
  shape_.clear();
  for (const std::string& field : fields) shape_.push_back(name(field));
  const state::Record record(to_);
  put_shape();
  for (const Value& value : values) to_.put(value);
}

/// Its number; behind a new one the names of its fields.
void EventsWriter::put_shape() {
  // Any event can become the first of a new shard, so each defines a shape of its own.
  if (to_.outline() != nullptr) {
    state::put_reference(to_, state::TableKind::events, static_cast<std::uint32_t>(last_++));
    return put_names();
  }
  if (!shapes_.empty() && shape_ == last_shape_) {
    to_.put(last_);
    return;
  }
  const auto [found, is_new] = shapes_.try_emplace(shape_, shapes_.size());
  last_ = found->second;
  last_shape_ = shape_;
  to_.put(last_);
  if (is_new) put_names();
}

void EventsWriter::put_names() {
  to_.put(std::uint64_t{shape_.size()});
  for (const std::uint32_t field : shape_) to_.put(names_[field]);
}

// ---- Reading ----

Result<void> EventsReader::get(std::vector<std::string>& names) {
  std::uint64_t count = 0;
  VARPULIS_CHECK(from_.get(count));
  for (std::uint64_t i = 0; i < count; ++i) VARPULIS_CHECK(from_.get(names.emplace_back()));
  return {};
}

Result<void> EventsReader::begin(const catalog::PatternDescription& pattern) {
  std::uint64_t steps = 0;
  VARPULIS_CHECK(from_.get(steps));
  for (std::uint64_t step = 0; step < steps; ++step) {
    std::string name;
    VARPULIS_CHECK(from_.get(name));
    if (steps != pattern.steps.size() || name != step_name(pattern, step)) {
      return Error(ErrorCode::version_mismatch,
                   "the pattern's steps have changed since its partial matches were saved. Hint: resume with the "
                   "previous program, or rename the stream so that it starts with empty state");
    }
    VARPULIS_CHECK(get(captured_.emplace_back()));
  }
  return from_.get(size_);
}

Result<void> EventsReader::next() {
  std::uint64_t shape = 0;
  VARPULIS_CHECK(from_.get_numbers(shape));
  if (shape > shapes_.size()) return pattern::impossible_runs();
  if (shape == shapes_.size()) VARPULIS_CHECK(get(shapes_.emplace_back()));
  shape_ = static_cast<std::uint32_t>(shape);
  values_.resize(shapes_[shape].size());
  for (Value& value : values_) VARPULIS_CHECK(from_.get(value));
  return {};
}

void StoredEvents::add(std::size_t event, std::uint32_t row, std::uint32_t shape) {
  if (event == regular_ && row == event && shape == 0) {
    ++regular_;
    return;
  }
  rows_.push_back(row);
  shape_of_.push_back(shape);
}

Result<void> StoredEvents::load(state::SnapshotReader& from) {
  EventsReader reader(from);
  VARPULIS_CHECK(reader.begin(*plan_.description));
  captured_ = reader.captured();
  // Field names are resolved only for the first event of each shape.
  struct Model {
    std::uint32_t row = 0;
    std::vector<std::size_t> wanted;
  };
  std::vector<Model> models;
  std::vector<Value> values;
  for (std::uint64_t i = 0; i < reader.size(); ++i) {
    VARPULIS_CHECK(reader.next());
    if (reader.shape() < models.size()) {
      const Model& model = models[reader.shape()];
      const bool wants_all = model.wanted.size() == reader.values().size();
      if (!wants_all) {
        values.clear();
        for (const std::size_t f : model.wanted) values.push_back(std::move(reader.values()[f]));
      }
      const std::uint32_t row = events_.rows().keep_like(model.row, wants_all ? reader.values() : values);
      add(i, are_shared_ ? events_.adopt(row) : row, reader.shape());
      continue;
    }
    const std::vector<std::string>& names = reader.shapes()[reader.shape()];
    Model& model = models.emplace_back();
    data::Map fields;
    for (std::size_t f = 0; f < names.size(); ++f) {
      if (fields.find(names[f]) != nullptr || (!plan_.keeps(names[f]) && !is_compared(names[f]))) continue;
      model.wanted.push_back(f);
      fields.set(names[f], reader.values()[f]);
    }
    model.row = make(fields);
    add(i, model.row, reader.shape());
  }
  shapes_ = reader.shapes();
  is_taken_.resize(reader.size());
  lacking_.resize(plan_.items() * (shapes_.size() + 1));
  return {};
}

/// Whether conditions read the field: what they captured of an event may have to be taken from its copy.
bool StoredEvents::is_compared(std::string_view field) const {
  const auto is_it = [&](const catalog::ExpressionPtr& column) { return ops::is_field(*column) && column->text() == field; };
  return std::ranges::find(plan_.description->slots, field, &catalog::CapturedField::field) != plan_.description->slots.end() || std::ranges::any_of(plan_.key_columns, is_it);
}

std::uint32_t StoredEvents::make(const data::Map& fields) { return are_shared_ ? events_.restore(fields) : events_.rows().keep(fields); }

std::uint32_t StoredEvents::take(std::uint32_t event) {
  if (are_shared_) {
    events_.add_reference(row_of(event));
  } else if (is_taken_[event]) {
    return make(events_.rows().map(row_of(event)));
  }
  is_taken_[event] = true;
  return row_of(event);
}

/// Which of the names are those of fields that the program reads of the item's events, and that the copy lacks.
const std::vector<std::uint32_t>& StoredEvents::lacking(std::uint32_t item, std::uint32_t event, std::span<const std::string> names) {
  const std::size_t shape = event == pattern::none ? shapes_.size() : shape_of(event);
  std::optional<std::vector<std::uint32_t>>& known = lacking_[item * (shapes_.size() + 1) + shape];
  if (known) return *known;
  known.emplace();
  for (std::uint32_t n = 0; n < names.size(); ++n) {
    const bool is_there = event != pattern::none && std::ranges::find(shapes_[shape], names[n]) != shapes_[shape].end();
    if (!is_there && !names[n].starts_with('(') && names[n] != catalog::match_partition && plan_.keeps(item, names[n]))
      known->push_back(n);
  }
  return *known;
}

std::uint32_t StoredEvents::keep(std::uint32_t item, std::uint32_t event, std::span<const std::string> names, std::span<const Value> values) {
  // Of a selection, conditions are evaluated for kept copies: there has to be one.
  const bool is_selection = plan_.description->selection != catalog::MatchSelection::next;
  if (event == pattern::none && (!plan_.keeps_rows[item] || (names.empty() && !is_selection))) return pattern::none;
  if (names.empty()) return keep_to_compare(event);
  data::Map more;
  for (const std::uint32_t n : lacking(item, event, names)) {
    if (!values[n].is_missing() && names[n] != catalog::ComputedLimit::field) more.set(names[n], values[n]);
  }
  if (more.size() == 0) return keep_to_compare(event);
  data::Map fields = event == pattern::none ? data::Map() : events_.rows().map(row_of(event));
  for (const auto& [name, value] : more.entries()) fields.set(name, value);
  const std::uint32_t row = make(fields);
  if (are_shared_) events_.add_reference(row);
  return row;
}

std::uint32_t StoredEvents::keep_to_compare(std::uint32_t event) {
  if (event != pattern::none) return take(event);
  const std::uint32_t row = make({});
  if (are_shared_) events_.add_reference(row);
  return row;
}

void StoredEvents::forget_others() {
  for (std::size_t event = 0; event < size(); ++event) {
    if (!is_taken_[event]) events_.rows().erase(row_of(event));
  }
}

}  // namespace varpulis::ops
