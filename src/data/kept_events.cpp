#include "data/kept_events.h"

#include <algorithm>

#include "data/array_growth.h"
#include "data/resident_bytes.h"

namespace varpulis::data {

std::uint32_t KeptEvents::type_number(std::string_view name) {
  const auto found = std::ranges::find(types_, name);
  if (found != types_.end()) return static_cast<std::uint32_t>(found - types_.begin());
  types_.emplace_back(name);
  return static_cast<std::uint32_t>(types_.size() - 1);
}

void KeptEvents::add(const Rows& rows, std::span<const std::uint32_t> indices, std::vector<std::uint32_t>& ids) {
  const std::size_t first = ids.size();
  for (std::size_t i = 0; i < indices.size(); ++i) ids.push_back(reserve());
  fill(rows, indices, std::span(ids).subspan(first));
}

void KeptEvents::fill(const Rows& rows, std::span<const std::uint32_t> indices, std::span<const std::uint32_t> ids) {
  if (indices.empty()) return;
  if (rows.selection.is_all()) {
    KeptRows::fill(rows.batch, indices, ids);
  } else {
    std::vector<std::uint32_t> batch_rows;
    for (const std::uint32_t i : indices) batch_rows.push_back(rows.row(i));
    KeptRows::fill(rows.batch, batch_rows, ids);
  }
  if (keys_.size() < id_end()) data::resize_releasing(keys_, id_end());
  has_flags_ = has_flags_ || !rows.keys->flags.empty();
  const std::uint32_t type = rows.types ? 0 : type_number(*rows.type);
  for (std::size_t i = 0; i < indices.size(); ++i) {
    const std::uint32_t row = indices[i];
    keys_[ids[i]] = {.time = rows.time(row).ns, .root = rows.root(row), .type = type, .flags = rows.flags(row)};
  }
  if (!rows.types) return;
  for (std::size_t i = 0; i < indices.size(); ++i) keys_[ids[i]].type = type_number(rows.type_of(indices[i]));
}

std::uint32_t KeptEvents::add(std::string_view type, EventTime time, std::uint64_t root, std::uint8_t flags,
                              const Map& fields, const Map& hidden) {
  std::uint32_t id = 0;
  if (hidden.size() == 0) {
    id = keep(fields);
  } else {
    Map all = fields;
    for (const auto& [name, value] : hidden.entries()) all.set(name, value);
    std::vector<std::string> order;
    for (const auto& [name, value] : fields.entries()) order.push_back(name);
    id = keep(all, order);
  }
  if (keys_.size() < id_end()) data::resize_releasing(keys_, id_end());
  has_flags_ = has_flags_ || flags != 0;
  keys_[id] = {.time = time.ns, .root = root, .type = type_number(type), .flags = flags};
  return id;
}

std::uint64_t KeptEvents::resident_bytes() const { return KeptRows::resident_bytes() + array_bytes(keys_); }

Map KeptEvents::hidden(std::uint32_t id) const {
  const Shape& shown = shape(shape_of_kept(id));
  Map map;
  for (std::uint32_t field = 0; field < fields().size(); ++field) {
    if (std::ranges::find(shown, field) != shown.end()) continue;
    Value own = value(field, id);
    if (!own.is_missing()) map.set(fields()[field], std::move(own));
  }
  return map;
}

ColumnPtr KeptEvents::gather(std::string_view field, std::span<const std::uint32_t> ids) const {
  const auto found = std::ranges::find(fields(), field);
  if (found == fields().end()) return repeat(Value(), ids.size());
  return KeptRows::gather(static_cast<std::uint32_t>(found - fields().begin()), ids);
}

KeptEvents::Gathered KeptEvents::gather(std::span<const std::uint32_t> ids) const {
  auto batch = std::make_shared<Batch>();
  batch->rows = static_cast<std::uint32_t>(ids.size());
  batch->schema = std::make_shared<const Schema>(fields());
  for (std::uint32_t f = 0; f < fields().size(); ++f) batch->columns.push_back(KeptRows::gather(f, ids));
  batch->shapes = shapes();
  if (shapes().size() > 1) {
    batch->shape_of_row.resize(ids.size());
    for (std::size_t i = 0; i < ids.size(); ++i) batch->shape_of_row[i] = shape_of_kept(ids[i]);
  }
  auto keys = std::make_shared<Keys>();
  keys->position.resize(ids.size());
  keys->time.resize(ids.size());
  keys->root.resize(ids.size());
  if (has_flags_) keys->flags.resize(ids.size());
  for (std::size_t i = 0; i < ids.size(); ++i) {
    const Key& key = keys_[ids[i]];
    keys->time[i] = key.time;
    keys->root[i] = key.root;
    if (has_flags_) keys->flags[i] = key.flags;
  }
  Gathered result{.rows = {}, .keys = keys};
  result.rows.batch = std::move(batch);
  result.rows.keys = keys;
  result.rows.selection = Selection::all(ids.size());
  result.rows.type = std::make_shared<const std::string>(types_.empty() ? std::string() : types_.front());
  if (types_.size() > 1) {
    auto types = std::make_shared<RowTypes>();
    types->names = std::make_shared<const std::vector<std::string>>(types_);
    types->of_row.resize(ids.size());
    for (std::size_t i = 0; i < ids.size(); ++i) types->of_row[i] = keys_[ids[i]].type;
    result.rows.types = std::move(types);
  }
  return result;
}

}  // namespace varpulis::data
