#include "data/epoch_builder.h"

#include <numeric>
#include <ranges>

#include "base/assert.h"
#include "base/similar_name.h"
#include "data/any_case.h"
#include "data/member_paths.h"
#include "data/time_steps.h"

namespace varpulis::data {
namespace {

/// A field that either side reads whole loses its member paths.
std::vector<std::string> united_fields(const Projection::Type& left, const Projection::Type& right) {
  std::vector<std::string> fields;
  std::ranges::set_union(left.fields, right.fields, std::back_inserter(fields));
  const auto reads_whole = [](const Projection::Type& type, std::string_view field) {
    return type.wants(field) && MemberPaths(type.fields).below(field).empty();
  };
  std::erase_if(fields, [&](const std::string& name) {
    if (!is_member_path(name)) return false;
    return reads_whole(left, field_of_member_path(name)) || reads_whole(right, field_of_member_path(name));
  });
  return fields;
}

/// The marked names among the sorted fields.
auto any_case_fields(const Projection::Type& type) {
  return std::ranges::equal_range(type.fields, std::string_view(&any_case_mark, 1), {},
                                  [](std::string_view name) { return name.substr(0, 1); });
}

}  // namespace

bool Projection::Type::wants(std::string_view field) const {
  return everything || std::ranges::binary_search(fields, field, std::less<>()) ||
         std::ranges::any_of(any_case_fields(*this),
                             [&](const std::string& name) { return name_matches(name, field); });
}

ColumnExtras Projection::Type::extras_of(std::string_view field) const {
  ColumnExtras all = extras_of_all;
  const auto add = [&](std::string_view name) {
    if (const auto found = extras.find(name); found != extras.end()) all = all | found->second;
  };
  add(field);
  for (const std::string& name : any_case_fields(*this)) {
    if (name_matches(name, field)) add(unmarked(name));
  }
  return all;
}

Projection Projection::all() {
  Projection projection;
  projection.all_ = true;
  return projection;
}

Projection Projection::all_for(const Projection& program) {
  Projection projection = all();
  projection.any_case_types_ = program.any_case_types_;
  for (const auto& [name, type] : program.types_) {
    for (const auto& [field, extras] : type.extras) {
      if (extras.durations) projection.everything_.extras[field].durations = true;
    }
  }
  return projection;
}

void Projection::add_type(std::string_view type) { types_[std::string(type)]; }

void Projection::add_field(std::string_view type, std::string_view field) {
  Type& entry = types_[std::string(type)];
  const auto place = std::ranges::lower_bound(entry.fields, field, std::less<>());
  if (place == entry.fields.end() || *place != field) entry.fields.emplace(place, field);
}

void Projection::add_everything(std::string_view type) { types_[std::string(type)].everything = true; }

void Projection::add_extras(std::string_view type, std::string_view field, ColumnExtras extras) {
  if (!extras.any()) return;
  Type& entry = types_[std::string(type)];
  ColumnExtras& known = field.empty() ? entry.extras_of_all : entry.extras[std::string(unmarked(field))];
  known = known | extras;
}

void Projection::add_any_case_type(std::string_view type) {
  if (std::ranges::count(any_case_types_, type) == 0) any_case_types_.emplace_back(type);
}

std::string_view Projection::resolve_type(std::string_view name) const {
  const auto found = std::ranges::find_if(any_case_types_, std::bind_front(equal_in_any_case, name));
  return found == any_case_types_.end() || types_.contains(name) ? name : *found;
}

void Projection::add(const Projection& other) {
  for (const std::string& type : other.any_case_types_) add_any_case_type(type);
  for (const auto& [name, type] : other.types_) {
    add_type(name);
    if (type.everything) add_everything(name);
    types_[name].fields = united_fields(types_[name], type);
    add_extras(name, {}, type.extras_of_all);
    for (const auto& [field, extras] : type.extras) add_extras(name, field, extras);
  }
}

std::vector<std::string> Projection::types() const {
  std::vector<std::string> names;
  for (const auto& [name, type] : types_) names.push_back(name);
  return names;
}

const Projection::Type* Projection::find(std::string_view type) const {
  if (all_) return &everything_;
  const auto found = types_.find(resolve_type(type));
  return found == types_.end() ? nullptr : &found->second;
}

namespace {

/// Whether every input format writes the name as it is, without quotes or escapes of its own.
bool is_plain(std::string_view name) {
  static constexpr std::string_view special = "\"\\:,;{}[]()'#/ ";
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return static_cast<unsigned char>(c) > 0x20 && special.find(c) == std::string_view::npos;
  });
}

/// Of a type's names only so many are compared with those that are read: irregular input brings the same ones again and again.
constexpr std::size_t names_compared_max = 256;

bool is_similar_to_read(std::string_view name, const Projection::Type& wanted) {
  return std::ranges::any_of(
      wanted.fields, [&](const std::string& read) { return !is_member_path(read) && may_mean_field(read, name); });
}

/// Whether `order` names fields of the layout in the layout's order.
template <typename Slots>
bool follows(const std::vector<std::uint32_t>& order, const Slots& slots) {
  std::size_t done = 0;
  for (const auto& slot : slots) {
    if (done < order.size() && slot.index == order[done]) ++done;
  }
  return done == order.size();
}

}  // namespace

TypeBuilder::TypeBuilder(std::string name, std::uint32_t index, const Projection::Type* wanted)
    : name_(std::make_shared<const std::string>(std::move(name))), index_(index), wanted_(wanted) {}

ColumnBuilder* TypeBuilder::field(std::string_view name) {
  if (wanted_ == nullptr) return nullptr;
  if (deviated_) return deviating_field(name);
  if (cursor_ < slots_.size() && slots_[cursor_].name == name) return slots_[cursor_++].column;
  return search(name);
}

ColumnBuilder* TypeBuilder::search(std::string_view name) {
  // In a wide layout, one hash costs less than comparing the names.
  constexpr std::size_t wide = 64;
  const auto known = slots_.size() < wide ? field_index_.end() : field_index_.find(name);
  const std::uint32_t index = known == field_index_.end() ? unwanted : known->second;
  const auto is_it = [&](const Slot& slot) { return index != unwanted ? slot.index == index : slot.name == name; };
  const bool is_new = slots_.size() >= wide && known == field_index_.end() && wanted_->everything;
  for (std::size_t i = cursor_; i < slots_.size() && !is_new; ++i) {
    if (is_it(slots_[i])) {  // the fields in between are missing in this row
      cursor_ = i + 1;
      return slots_[i].column;
    }
  }
  for (std::size_t i = 0; i < cursor_ && !is_new; ++i) {
    if (is_it(slots_[i])) {
      deviate();
      return deviating_field(name);
    }
  }
  // New to the layout. The rows that have the layout lack the field, so it may be anywhere in it.
  const Slot slot = make_slot(name);
  slots_.insert(slots_.begin() + static_cast<std::ptrdiff_t>(cursor_++), slot);
  return slot.column;
}

TypeBuilder::Slot TypeBuilder::make_slot(std::string_view name) {
  Slot slot{.name = {}, .plain_name = {}, .column = nullptr, .index = unwanted};
  if (const auto known = field_index_.find(name); known != field_index_.end()) {
    slot.index = known->second;
    if (slot.index == unwanted) ++names_;  // its name is stored once more below
  } else if (++names_; wanted_->wants(name)) {
    slot.index = static_cast<std::uint32_t>(fields_.size());
    fields_.emplace_back(name, wanted_->extras_of(name));
    field_index_.emplace(fields_.back().name, slot.index);
    schema_ = nullptr;
  } else if (names_ <= names_compared_max && is_similar_to_read(name, *wanted_)) {
    // A column that never gets a value: the warning about a missing field finds its name in the schema (catalog/field_hint.h).
    fields_.emplace_back(name, ColumnExtras());
    field_index_.emplace(fields_.back().name, unwanted);
    schema_ = nullptr;
  }
  if (slot.index == unwanted) {
    slot.name = unwanted_names_.emplace_back(name);
  } else {
    slot.name = fields_[slot.index].name;
    slot.column = &fields_[slot.index].column;
  }
  if (is_plain(slot.name)) slot.plain_name = slot.name;
  return slot;
}

void TypeBuilder::add_defaults(std::span<const Map::Entry> defaults) {
  for (const auto& [key, value] : defaults) {
    if (wanted_ == nullptr || !wanted_->wants(key)) continue;
    const auto known = field_index_.find(key);
    if (known != field_index_.end() && known->second != unwanted && is_filled(fields_[known->second].column)) continue;
    if (ColumnBuilder* const column = field(key)) column->value(row(), value);
  }
}

void TypeBuilder::deviate() {
  deviated_ = true;
  order_.clear();
  for (std::size_t i = 0; i < cursor_; ++i) {
    if (slots_[i].column != nullptr && slots_[i].column->rows() > row()) order_.push_back(slots_[i].index);
  }
}

ColumnBuilder* TypeBuilder::deviating_field(std::string_view name) {
  const auto known = field_index_.find(name);
  if (known != field_index_.end() && known->second == unwanted) return nullptr;
  const std::uint32_t index = known != field_index_.end() ? known->second : make_slot(name).index;
  if (index == unwanted) {
    unwanted_names_.pop_back();  // the layout of such a row has only fields that the program reads
    return nullptr;
  }
  ColumnBuilder& column = fields_[index].column;
  if (is_filled(column)) column.drop_last();
  else order_.push_back(index);
  return &column;
}

std::uint32_t TypeBuilder::layout_of_deviating_row() {
  static constexpr std::uint32_t searched_max = 16;  // with more orders than that, sharing them gains nothing
  deviated_ = false;
  if (follows(order_, slots_)) return current_;
  for (std::uint32_t i = layout_count_; i-- > (layout_count_ > searched_max ? layout_count_ - searched_max : 0);) {
    if (i != current_ && follows(order_, layouts_[i])) return i;
  }
  if (layout_count_ == 1) layout_of_row_.resize(rows(), 0);
  std::vector<Slot> slots;
  for (const std::uint32_t index : order_) slots.push_back(make_slot(fields_[index].name));
  layouts_.resize(layout_count_);
  layouts_.push_back(std::move(slots));
  return layout_count_++;
}

void TypeBuilder::use_layout(std::uint32_t layout) {
  if (layout == current_) return;
  layouts_.resize(layout_count_);
  layouts_[current_] = std::move(slots_);
  slots_ = std::move(layouts_[layout]);
  current_ = layout;
}

void TypeBuilder::abandon_row() {
  if (!deviated_) deviate();
  for (const std::uint32_t index : order_) {
    if (is_filled(fields_[index].column)) fields_[index].column.drop_last();
  }
  deviated_ = false;
  cursor_ = 0;
}

/// Tells the order of the rows' fields where it is not that of the columns.
void TypeBuilder::set_shapes(Batch& batch) {
  const auto is_read = [](const Slot& slot) { return slot.index != unwanted; };
  if (layout_count_ == 1 && std::ranges::is_sorted(slots_ | std::views::filter(is_read), {}, &Slot::index)) return;
  layouts_.resize(layout_count_);
  batch.shapes.resize(layout_count_);
  for (std::uint32_t i = 0; i < layout_count_; ++i) {
    for (const Slot& slot : i == current_ ? slots_ : layouts_[i]) {
      if (is_read(slot)) batch.shapes[i].push_back(slot.index);
    }
  }
  if (layout_count_ > 1) batch.shape_of_row = std::exchange(layout_of_row_, {});
  layouts_.clear();
  layout_count_ = 1;
  current_ = 0;
}

std::shared_ptr<Batch> TypeBuilder::finish_batch() {
  const std::size_t count = rows();
  std::shared_ptr<Batch> batch = small_batch_.take();
  // Without those of before the columns are free as well.
  batch->columns.clear();
  batch->shapes.clear();
  batch->shape_of_row.clear();
  if (!schema_) {
    std::vector<std::string> names;
    for (const Field& field : fields_) names.push_back(field.name);
    schema_ = std::make_shared<const Schema>(std::move(names));
  }
  batch->schema = schema_;
  batch->rows = static_cast<std::uint32_t>(count);
  batch->columns.reserve(fields_.size());
  ColumnPtr without_values;  // an input with many rare fields has hundreds of these, so they are one object
  for (Field& field : fields_) {
    const bool is_empty = field.column.rows() == 0 && count > recycled_rows_max;
    ColumnPtr column = field.column.finish(is_empty && without_values ? 0 : count);
    if (is_empty && !without_values) without_values = column;
    batch->columns.push_back(is_empty ? without_values : std::move(column));
  }
  set_shapes(*batch);
  // An idle builder keeps no input alive by it.
  const auto is_slight = [](const ColumnPtr& column) { return column->owners.empty() && column->kind != ColumnKind::dynamic; };
  if (count > recycled_rows_max || !std::ranges::all_of(batch->columns, is_slight)) small_batch_.forget();
  return batch;
}

void TypeBuilder::forget_fields() {
  names_ = 0;
  slots_.clear();
  fields_.clear();
  field_index_.clear();
  unwanted_names_.clear();
  schema_ = nullptr;
}

Rows TypeBuilder::finish(std::uint64_t first_position) {
  const std::size_t count = rows();
  Rows rows;
  rows.batch = finish_batch();
  if (names_ > fields_kept_max) forget_fields();
  std::shared_ptr<Keys> keys = small_keys_.take();
  keys->first_position = first_position;
  std::swap(keys->position, positions_);
  std::swap(keys->time, times_);
  positions_.clear();
  times_.clear();
  positions_.reserve(count);
  times_.reserve(count);
  if (count > recycled_rows_max) small_keys_.forget();
  rows.keys = std::move(keys);
  rows.selection = Selection::all(count);
  rows.type = name_;
  return rows;
}

TypeBuilder& EpochBuilder::find_type(std::string_view name) {
  const auto known = type_index_.find(name);
  if (known != type_index_.end()) return *(last_type_ = &types_[known->second]);
  if (const std::string_view table = projection_.resolve_type(name); table != name) return find_type(table);
  const auto index = static_cast<std::uint32_t>(types_.size());
  types_.emplace_back(std::string(name), index, projection_.find(name));
  type_index_.emplace(types_.back().name(), index);
  return *(last_type_ = &types_.back());
}

void EpochBuilder::end_guarded_event(TypeBuilder& type, EventTime time) {
  const TimeGuard::Times times = guard_->check(type.name(), time);
  if (times.trusted < times.timestamp && clock_ < times.timestamp) {
    outliers_.push_back(positions());
    in_order_ = false;
  }
  add_event(type, times.timestamp, times.trusted);
}

void EpochBuilder::end_events(TypeBuilder& type, std::span<const std::int64_t> times) {
  if (guard_ != nullptr) {
    for (const std::int64_t time : times) end_guarded_event(type, {time});
    return;
  }
  if (times.empty()) return;
  end_event(type, {times.front()});  // settles the layout
  times = times.subspan(1);
  const bool is_ordered = count_time_steps(clock_.ns, times).back == 0;
  if (is_ordered) {
    clocks_.append(times.data(), times.size());
  } else {
    std::inclusive_scan(times.begin(), times.end(), extend(clocks_, times.size()), std::ranges::max, clock_.ns);
  }
  clock_ = {clocks_.back()};
  if (type.wanted()) {
    in_order_ = in_order_ && is_ordered;
    std::uint32_t* const added = extend(type.positions_, times.size());
    std::iota(added, added + times.size(), positions());
    type.times_.append(times.data(), times.size());
    if (type.layout_count_ > 1) type.layout_of_row_.resize(type.rows(), type.current_);
  }
  type_of_position_.resize(clocks_.size(), type.index_);
}

void EpochBuilder::hold_clock(std::uint32_t first, EventTime clock) {
  std::fill(clocks_.begin() + first, clocks_.end(), clock.ns);
  clock_ = clock;
  in_order_ = false;
}

void EpochBuilder::limit_watermarks(const WatermarkLimits& limits) {
  if (!limit_changes_.empty() && limit_changes_.back().position == positions()) limit_changes_.pop_back();
  if (limit_changes_.empty() ? !limits.empty() : limit_changes_.back().limits != limits)
    limit_changes_.push_back({.position = positions(), .limits = limits});
}

void EpochBuilder::resume(std::uint64_t next_position, EventTime clock) {
  first_position_ = next_position;
  clock_ = clock;
}

std::vector<std::string> EpochBuilder::types_occurred() const {
  std::vector<std::string> names;
  for (const TypeBuilder& type : types_) {
    if (type.occurred_) names.push_back(type.name());
  }
  return names;
}

void EpochBuilder::take(Epoch epoch) {
  VARPULIS_ASSERT(positions() == 0 && epoch.positions > 0 && epoch.first_position == first_position_);
  for (const Rows& rows : epoch.types) find_type(*rows.type).occurred_ = true;
  if (epoch.time_parser) set_time_parser(epoch.time_parser);
  ticks_ = epoch.ticks;
  clock_ = {epoch.clock.back()};
  type_of_position_ = std::move(epoch.type_of_position);
  clocks_ = std::move(epoch.clock);
  taken_ = std::move(epoch);
}

Epoch EpochBuilder::finish_taken() {
  Epoch epoch = std::move(*taken_);
  taken_.reset();
  epoch.time_parser = time_parser_;
  epoch.type_of_position = std::exchange(type_of_position_, {});
  epoch.clock = std::exchange(clocks_, {});
  ticks_ = 0;
  first_position_ += epoch.positions;
  return epoch;
}

void EpochBuilder::finish(Epoch& epoch) {
  epoch.types.clear();  // what they hold is free for this one
  if (taken_) {
    epoch = finish_taken();
    return;
  }
  epoch.first_position = first_position_;
  if (epoch.time_parser != time_parser_) epoch.time_parser = time_parser_;
  epoch.positions = positions();
  epoch.ticks = std::exchange(ticks_, 0);
  const bool has_one_type = types_.size() == 1 && epoch.positions > epoch.ticks;
  const std::span<std::uint32_t> renumbered(type_of_position_.data(), has_one_type ? 0 : type_of_position_.size());
  epoch_index_.assign(types_.size(), has_one_type ? 1 : 0);
  for (const std::uint32_t type : renumbered) {
    if (type != Epoch::no_type) epoch_index_[type] = 1;
  }
  for (std::size_t i = 0; i < types_.size(); ++i) {
    if (epoch_index_[i] == 0) continue;
    types_[i].occurred_ = true;
    epoch.types.push_back(types_[i].finish(first_position_));
    epoch_index_[i] = static_cast<std::uint32_t>(epoch.types.size());
  }
  for (std::uint32_t& type : renumbered) {
    if (type != Epoch::no_type) type = epoch_index_[type] - 1;
  }
  epoch.in_order = std::exchange(in_order_, true);
  epoch.outliers = std::exchange(outliers_, {});
  std::swap(epoch.watermark_limits, limit_changes_);
  limit_changes_.clear();
  if (!epoch.watermark_limits.empty()) {
    if (const WatermarkLimits& last = epoch.watermark_limits.back().limits; !last.empty())
      limit_changes_.push_back({.position = 0, .limits = last});
    if (epoch.watermark_limits.back().position == epoch.positions) epoch.watermark_limits.pop_back();
  }
  first_position_ += epoch.positions;
  std::swap(epoch.type_of_position, type_of_position_);
  std::swap(epoch.clock, clocks_);
  type_of_position_.clear();
  clocks_.clear();
  type_of_position_.reserve(epoch.positions);
  clocks_.reserve(epoch.positions);
  full_ = false;
}

}  // namespace varpulis::data
