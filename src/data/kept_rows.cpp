#include "data/kept_rows.h"

#include "data/column_builder.h"
#include "data/resident_bytes.h"

namespace varpulis::data {

// ---- Rows of the epoch ----

void KeptRows::begin(BatchPtr batch, const Selection& rows) {
  parts_.clear();
  add(std::move(batch), rows, 0, wanted_);
}

void KeptRows::add(BatchPtr batch, const Selection& rows, std::uint32_t first,
                   const std::function<bool(std::string_view)>& wanted) {
  Part part{.batch = std::move(batch), .first = first, .column_of_field = {}};
  std::size_t next = 0;
  for (std::uint32_t c = 0; c < part.batch->columns.size(); ++c) {
    if (!wanted(part.batch->schema->name(c))) continue;
    // A batch of several types has columns that no row of this source fills.
    const Column& column = *part.batch->columns[c];
    std::size_t missing = 0;
    while (missing < rows.size() && column.is_missing(rows[missing])) ++missing;
    if (missing < rows.size()) next = add_field(part, c, next) + 1;
  }
  parts_.push_back(std::move(part));
}

std::size_t KeptRows::part_of(std::uint32_t id) const {
  std::size_t part = parts_.size() - 1;
  while (part > 0 && (id & ~of_epoch) < parts_[part].first) --part;
  return part;
}

std::uint32_t KeptRows::shape_of_epoch_row(std::uint32_t id) {
  const Part& part = parts_[part_of(id)];
  Shape shape;
  const Schema& schema = *part.batch->schema;
  part.batch->for_each_field(part.row(id), [&](std::size_t c) { shape.push_back(field(schema.name(c), c)); });
  return shape_number(shape);
}

void KeptRows::end() {
  parts_.clear();
  for (KeptColumn& column : columns_) column.erase(erased_);
  free_.insert(free_.end(), erased_.begin(), erased_.end());
  erased_.clear();
}

void KeptRows::clear() {
  std::ranges::fill(columns_, KeptColumn());
  shape_of_.clear();
  free_.clear();
  erased_.clear();
  id_end_ = 0;
}

// ---- Kept rows ----

std::uint32_t KeptRows::find_field(std::string_view name) const {
  for (std::uint32_t field = 0; field < std::min(fields_.size(), few_fields); ++field) {
    if (fields_[field] == name) return field;
  }
  const auto found = later_fields_.find(name);
  return found == later_fields_.end() ? none : found->second;
}

std::uint32_t KeptRows::field(std::string_view name, std::size_t guess) {
  if (guess < fields_.size() && fields_[guess] == name) return static_cast<std::uint32_t>(guess);
  if (const std::uint32_t found = find_field(name); found != none) return found;
  if (fields_.size() >= few_fields) later_fields_.emplace(name, static_cast<std::uint32_t>(fields_.size()));
  fields_.emplace_back(name);
  columns_.emplace_back();
  return static_cast<std::uint32_t>(fields_.size() - 1);
}

std::uint32_t KeptRows::add_field(Part& part, std::uint32_t column, std::size_t guess) {
  const std::uint32_t at = field(part.batch->schema->name(column), guess);
  part.column_of_field.resize(fields_.size(), none);
  part.column_of_field[at] = column;
  return at;
}

std::uint32_t KeptRows::shape_number(const Shape& shape) {
  const auto [found, is_new] = shape_numbers_.try_emplace(shape, static_cast<std::uint32_t>(shapes_.size()));
  if (is_new) shapes_.push_back(shape);
  return found->second;
}

void KeptRows::set_shape(std::uint32_t id, std::uint32_t number) {
  if (shape_of_.size() < id_end_) shape_of_.resize(id_end_);
  shape_of_[id] = number;
}

void KeptRows::copy(const Part& part, std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ids,
                    bool held) {
  for (std::uint32_t f = 0; f < columns_.size(); ++f) columns_[f].put(part.column(f), rows, ids, id_end_, held);
}

void KeptRows::keep(std::span<std::uint32_t> ids) {
  struct Copies {
    std::vector<std::uint32_t> rows, ids;
  };
  bool held = holds_some();
  std::vector<Copies> copies(parts_.size());
  for (std::uint32_t& id : ids) {
    const std::size_t part = part_of(id);
    const std::uint32_t own = reserve();
    if (in_order_) set_shape(own, shape_of_epoch_row(id));
    copies[part].rows.push_back(parts_[part].row(id));
    copies[part].ids.push_back(own);
    id = own;
  }
  for (std::size_t part = 0; part < parts_.size(); ++part) {
    if (copies[part].ids.empty()) continue;
    copy(parts_[part], copies[part].rows, copies[part].ids, held);
    held = true;
  }
}

void KeptRows::fill(const BatchPtr& batch, std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ids) {
  filled_.batch = batch;
  if (schema_ != batch->schema) {
    schema_ = batch->schema;
    filled_.column_of_field.clear();
    field_of_column_.clear();
    for (std::uint32_t c = 0; c < schema_->size(); ++c) field_of_column_.push_back(add_field(filled_, c, c));
  }
  copy(filled_, rows, ids, id_end_ - free_.size() > ids.size());
  filled_.batch = nullptr;
  if (shape_of_.size() < id_end_) shape_of_.resize(id_end_);
  if (batch->shapes.empty()) {
    const std::uint32_t number = shape_number(field_of_column_);
    for (const std::uint32_t id : ids) shape_of_[id] = number;
    return;
  }
  std::vector<std::uint32_t> numbers(batch->shapes.size(), none);
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const std::uint32_t own = batch->shape_of_row.empty() ? 0 : batch->shape_of_row[rows[i]];
    if (numbers[own] == none) {
      Shape shape;
      for (const std::uint32_t c : batch->shapes[own]) shape.push_back(field_of_column_[c]);
      numbers[own] = shape_number(shape);
    }
    shape_of_[ids[i]] = numbers[own];
  }
}

std::uint32_t KeptRows::keep(const Map& fields) {
  Shape shape;
  for (const auto& [name, value] : fields.entries()) shape.push_back(field(name, shape.size()));
  const bool held = holds_some();
  const std::uint32_t id = reserve();
  for (std::uint32_t f = 0; f < columns_.size(); ++f) {
    const auto at = static_cast<std::size_t>(std::ranges::find(shape, f) - shape.begin());
    columns_[f].put(at < shape.size() ? fields.entries()[at].second : Value(), id, id_end_, held);
  }
  set_shape(id, shape_number(shape));
  return id;
}

std::uint32_t KeptRows::keep(const Map& fields, std::span<const std::string> order) {
  const std::uint32_t id = keep(fields);
  Shape shape;
  for (const std::string& name : order) shape.push_back(field(name, shape.size()));
  set_shape(id, shape_number(shape));
  return id;
}

std::uint32_t KeptRows::keep_like(std::uint32_t model, std::span<Value> values) {
  const Shape& shape = shapes_[shape_of_[model]];
  const std::uint32_t id = reserve();
  for (std::size_t at = 0; at < shape.size(); ++at) columns_[shape[at]].put(std::move(values[at]), id, id_end_, true);
  for (std::uint32_t f = 0; shape.size() < columns_.size() && f < columns_.size(); ++f) {
    if (std::ranges::find(shape, f) == shape.end()) columns_[f].put(Value(), id, id_end_, true);
  }
  if (id == shape_of_.size()) shape_of_.push_back(shape_of_[model]);
  else set_shape(id, shape_of_[model]);
  return id;
}

void KeptRows::fill_missing(std::string_view name, const Value& value) {
  if (!holds_some()) return;
  const std::uint32_t added = field(name, 0);
  for (std::uint32_t id = 0; id < id_end_; ++id) {
    Shape shape = shapes_[shape_of_[id]];
    if (std::ranges::find(shape, added) != shape.end()) continue;
    columns_[added].put(value, id, id_end_, true);
    shape.push_back(added);
    shape_of_[id] = shape_number(shape);
  }
}

Map KeptRows::map(std::uint32_t id) const {
  Map map;
  for_each_field(id, [&](std::uint32_t field, Value value) { map.set(fields_[field], std::move(value)); });
  return map;
}

Map KeptRows::whole(std::uint32_t id) const {
  if (!is_of_epoch(id)) return map(id);
  const Part& part = parts_[part_of(id)];
  return row_as_map(*part.batch, part.row(id));
}

std::uint64_t KeptRows::resident_bytes() const {
  std::uint64_t bytes = array_bytes(shape_of_) + array_bytes(free_) + array_bytes(erased_);
  for (const KeptColumn& column : columns_) {
    const auto owned = [&](std::size_t id) { return owned_bytes(column.value(static_cast<std::uint32_t>(id))); };
    bytes += column.bytes() + sampled_bytes(id_end_, owned);
  }
  return bytes;
}

// ---- Reading ----

Value KeptRows::value(std::uint32_t field, std::uint32_t id) const {
  if (!is_of_epoch(id)) return columns_[field].value(id);
  const Part& part = parts_[part_of(id)];
  const Column* const column = part.column(field);
  return column == nullptr ? Value() : column->value(part.row(id));
}

Value KeptRows::value(std::string_view name, std::uint32_t id) const {
  const std::uint32_t field = find_field(name);
  return field == none ? Value() : value(field, id);
}

ColumnPtr KeptRows::gather(std::uint32_t field, std::span<const std::uint32_t> ids) const {
  // Of one batch there is no need to look whose rows are meant.
  const auto of_epoch_row = parts_.size() <= 1 ? ids.end() : std::ranges::find_if(ids, is_of_epoch);
  const auto has_field = [&](const Part& each) { return each.column(field) != nullptr; };
  const auto part = of_epoch_row != ids.end() ? parts_.begin() + static_cast<std::ptrdiff_t>(part_of(*of_epoch_row))
                                              : std::ranges::find_if(parts_, has_field);
  const Column* const present = part == parts_.end() ? nullptr : part->column(field);
  const std::uint32_t first = present == nullptr ? 0 : id_of(part->first);
  if (ColumnPtr column = columns_[field].gather(ids, present, first)) return column;
  ColumnBuilder builder;
  for (std::size_t i = 0; i < ids.size(); ++i) builder.value(i, value(field, ids[i]));
  return builder.finish(ids.size());
}

}  // namespace varpulis::data
