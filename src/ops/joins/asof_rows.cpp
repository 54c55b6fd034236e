#include "ops/joins/asof_rows.h"

#include <utility>

#include "data/resident_bytes.h"
#include "ops/rows/key_evaluation.h"
#include "ops/rows/saturated_time.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

void AsofRows::add(std::uint32_t source, const Row& row) {
  if (row.key >= by_key_.size()) by_key_.resize(keys_.id_end());
  KeyRows& own = by_key_[row.key];
  if (source == left) {
    waiting_.emplace_hint(waiting_.end(), row.time, row);
    ++own.left_count;
    return;
  }
  std::uint32_t& stored = own.right_fields.try_emplace(own.right_fields.end(), row.time, row.fields)->second;
  if (stored != row.fields) {
    fields_[right].erase(std::exchange(stored, row.fields));
    return;
  }
  expiry_.push({.time = row.time, .id = row.key});
  ++right_count_;
}

void AsofRows::remove_first_left() {
  const Row& row = waiting_.begin()->second;
  fields_[left].erase(row.fields);
  --by_key_[row.key].left_count;
  if (by_key_[row.key].empty()) emptied_keys_.push_back(row.key);
  waiting_.erase(waiting_.begin());
}

std::uint32_t AsofRows::partner_of(const Row& row, std::uint64_t before) const {
  const auto& candidates = by_key_[row.key].right_fields;
  if (candidates.empty() || candidates.begin()->first > row.time) return data::KeptRows::none;
  auto latest = std::prev(candidates.end());
  if (latest->first > row.time) latest = std::prev(candidates.upper_bound(row.time));
  return latest->first >= earlier_by(row.time, before) ? latest->second : data::KeptRows::none;
}

void AsofRows::remove_oldest_right(std::uint32_t key) {
  KeyRows& own = by_key_[key];
  fields_[right].erase(own.right_fields.begin()->second);
  own.right_fields.erase(own.right_fields.begin());
  --right_count_;
  if (own.empty()) emptied_keys_.push_back(key);
}

void AsofRows::expire(std::int64_t horizon) {
  for (; !expiry_.empty() && expiry_.front().time < horizon; expiry_.pop()) {
    const std::uint32_t key = expiry_.front().id;
    const auto& stored = by_key_[key].right_fields;
    if (!stored.empty() && stored.begin()->first < horizon) remove_oldest_right(key);
  }
}

void AsofRows::release_removed() {
  for (data::KeptRows& each : fields_) each.end();
  for (const std::uint32_t key : emptied_keys_) {
    if (by_key_[key].empty() && keys_.holds(key)) keys_.erase(key);
  }
  emptied_keys_.clear();
}

std::uint64_t AsofRows::size_of(std::uint32_t source, std::uint32_t key) const {
  if (key >= by_key_.size()) return 0;
  return source == left ? by_key_[key].left_count : by_key_[key].right_fields.size();
}

std::uint64_t AsofRows::bytes() const {
  constexpr std::uint64_t right_node_bytes = 64;
  return waiting_.size() * row_bytes + right_count_ * right_node_bytes + expiry_.size() * sizeof(TimeQueue::Item) +
         data::array_bytes(by_key_) + keys_.resident_bytes() + fields_[left].resident_bytes() +
         fields_[right].resident_bytes();
}

void AsofRows::save(state::SnapshotWriter& to) const {
  state::begin_table(to, state::TableKind::keyed, size());
  for (std::uint32_t key = 0; key < by_key_.size(); ++key) {
    for (const auto& [time, fields] : by_key_[key].right_fields)
      save_row(right, {.time = time, .key = key, .fields = fields}, to);
  }
  for (const auto& [time, row] : waiting_) save_row(left, row, to);
}

void AsofRows::save_row(std::uint32_t source, const Row& row, state::SnapshotWriter& to) const {
  // Only left rows have an order across keys.
  const state::MergeOrder order{source == left ? row.time : INT64_MIN, static_cast<std::int64_t>(row.position)};
  const state::Record record(to, {.key = keys_.key(row.key), .order = order});
  to.put(source == left);
  to.put(row.time);
  to.put(row.position);
  save_key(keys_.key(row.key), to);
  to.put(data::Value::map(fields_[source].map(row.fields)));
}

Result<void> AsofRows::load(state::SnapshotReader& from) {
  std::uint64_t count = 0;
  VARPULIS_CHECK(from.get(count));
  std::vector<data::Value> key(keys_.width());
  for (std::uint64_t i = 0; i < count; ++i) {
    bool is_left = false;
    Row row;
    data::Value fields;
    VARPULIS_CHECK(from.get(is_left));
    VARPULIS_CHECK(from.get(row.time));
    VARPULIS_CHECK(from.get(row.position));
    VARPULIS_CHECK(load_key(key, from));
    VARPULIS_CHECK(from.get(fields));
    if (fields.kind() != data::Kind::map)
      return Error(ErrorCode::invalid_data, "corrupt snapshot: a join row is not a map");
    const std::uint32_t source = is_left ? left : right;
    row.key = keys_.find_or_add(key).id;
    row.fields = fields_[source].keep(fields.as_map());
    add(source, row);
  }
  return {};
}

}  // namespace varpulis::ops
