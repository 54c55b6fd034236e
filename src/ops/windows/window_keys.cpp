#include "ops/windows/window_keys.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "catalog/carried_key.h"
#include "data/column_builder.h"
#include "data/typed_text.h"
#include "state/keyed_items.h"

namespace varpulis::ops {

using namespace catalog;

std::string partition_state_text(const std::optional<PartitionKey>& partition) {
  return partition ? " by " + key_state_text(*partition->key) : "";
}

std::uint32_t window_state_version(const std::optional<PartitionKey>& partition, std::uint32_t version) {
  return partition && is_pattern_key(*partition->key) ? pattern_key_state_version + version : version;
}

WindowKeys::WindowKeys(const std::optional<PartitionKey>& partition) : key_(partition ? partition->key : nullptr) {}

const std::uint32_t* WindowKeys::slots(const data::Rows& rows, OperatorContext& context) {
  if (!key_) return nullptr;
  column_ = evaluate_keys({&key_, 1}, rows, context)[0];
  if (!numbers_ || !texts_) look_for_mixture(*column_, rows, context);
  hashes_ = keys_.hashes({&column_, 1}, rows.size());
  slots_ = keys_.find_or_add({&column_, 1}, hashes_);
  if (!spellings_differ_) look_for_spellings(*column_);
  return slots_.data();
}

bool same_spelling(const data::Value& a, const data::Value& b) {
  if (a.kind() != b.kind()) return false;
  switch (a.kind()) {
    case data::Kind::real: return std::signbit(a.as_real()) == std::signbit(b.as_real());
    case data::Kind::array: return std::ranges::equal(a.as_array(), b.as_array(), same_spelling);
    case data::Kind::map:
      return std::ranges::equal(a.as_map().entries(), b.as_map().entries(), [](const auto& one, const auto& other) {
        return one.first == other.first && same_spelling(one.second, other.second);
      });
    default: return true;
  }
}

/// Costs nothing while all keys are texts and ints.
void WindowKeys::look_for_spellings(const data::Column& column) {
  if (column.kind == data::ColumnKind::text) return;
  const bool integers = column.kind == data::ColumnKind::number && column.numbers == data::Numbers::integers;
  other_than_integers_ = other_than_integers_ || !integers;
  if (!other_than_integers_) return;
  for (std::size_t i = 0; i < slots_.size() && !spellings_differ_; ++i) {
    const data::Value& key = keys_.key(slots_[i])[0];
    if (integers) spellings_differ_ = key.kind() == data::Kind::real;
    else if (column.kind == data::ColumnKind::dynamic && !column.is_absent(i))
      spellings_differ_ = !same_spelling(key, column.values[i]);
    else spellings_differ_ = !same_spelling(key, column.value(i));
  }
}

/// 1 and "1" are two keys, which is rarely meant: a user hears of it once.
void WindowKeys::look_for_mixture(const data::Column& column, const data::Rows& rows, OperatorContext& context) {
  const auto see = [&](const data::Value& key, std::size_t i) {
    if (key.kind() != data::Kind::text && !key.is_number()) return;
    const bool text = key.kind() == data::Kind::text && !data::is_wide_integer(key);
    if (std::exchange(text ? texts_ : numbers_, true)) return;
    context.effects.warn_of_both(rows, i, fmt::format("mixed keys: {}", key_->text()), text ? 1 : 0,
                                 fmt::format("the key `{}` is a number in some events and a string in others; 1 and "
                                             "\"1\" are different keys. Hint: convert the key with "
                                             "`to_string(...)`",
                                             key_->text()));
  };
  const auto first_present = [&] {
    std::size_t i = 0;
    while (i < column.rows && column.is_absent(i)) ++i;
    return i;
  };
  if (column.kind == data::ColumnKind::number || column.kind == data::ColumnKind::text) {
    const std::size_t i = first_present();
    if (i < column.rows) see(column.value(i), i);
  } else if (column.kind == data::ColumnKind::dynamic) {
    for (std::size_t i = 0; i < column.rows; ++i) see(column.values[i], i);
  }
}

data::ColumnPtr WindowKeys::keys_of(std::span<const std::uint32_t> slots) const {
  if (!key_) return nullptr;
  constexpr std::size_t keys_ahead = 16;
  data::ColumnBuilder keys;
  for (std::size_t i = 0; i < slots.size(); ++i) {
    if (i + keys_ahead < slots.size()) __builtin_prefetch(keys_.key(slots[i + keys_ahead]).data());
    const data::Value& key = keys_.key(slots[i])[0];
    switch (key.kind()) {
      case data::Kind::missing: break;
      case data::Kind::text: key.as_amount() == nullptr ? keys.text(i, key.as_text()) : keys.value(i, key); break;
      case data::Kind::integer: keys.integer(i, key.as_integer()); break;
      default: keys.value(i, key);
    }
  }
  return keys.finish(slots.size());
}

std::uint64_t WindowKeys::bytes() const { return keys_.resident_bytes(); }

void WindowKeys::save(state::SnapshotWriter& to) const {
  std::vector<std::uint32_t> slots;
  for (std::uint32_t slot = 0; slot < slot_end(); ++slot) {
    if (holds(slot)) slots.push_back(slot);
  }
  save(slots, to);
}

void WindowKeys::save(std::span<const std::uint32_t> slots, state::SnapshotWriter& to) const {
  if (!key_) return;
  state::put_max(to, numbers_);
  state::put_max(to, texts_);
  state::put_max(to, other_than_integers_);
  state::put_max(to, spellings_differ_);
  state::begin_table(to, state::TableKind::slot_keys, slots.size());
  for (const std::uint32_t id : slots) {
    const state::Record record(to, {.key = keys_.key(id), .slot = id});
    state::put_slot(to, id);
    save_key(keys_.key(id), to);
  }
}

Result<void> WindowKeys::load(state::SnapshotReader& from) {
  if (!key_) return {};
  keys_.clear();
  if (from.version() < pattern_key_state_version && is_pattern_key(*key_)) {
    // The one window of all keys cannot be split. It continues as that of the missing key.
    keys_.restore(0, {&no_key_, 1});
    return {};
  }
  VARPULIS_CHECK(from.get(numbers_));
  VARPULIS_CHECK(from.get(texts_));
  VARPULIS_CHECK(from.get(other_than_integers_));
  VARPULIS_CHECK(from.get(spellings_differ_));
  std::uint64_t size = 0;
  VARPULIS_CHECK(from.get(size));
  keys_.reserve(from.capped(size));
  // Keys are inserted in batches, so that the cache misses overlap.
  constexpr std::size_t batch_max = 32;
  std::array<std::uint64_t, batch_max> ids{};
  std::array<data::Value, batch_max> values;
  while (size > 0) {
    const std::size_t batch = std::min<std::uint64_t>(size, batch_max);
    size -= batch;
    for (std::size_t i = 0; i < batch; ++i) {
      VARPULIS_CHECK(from.get_numbers(ids[i]));
      VARPULIS_CHECK(from.get(values[i]));
    }
    for (std::size_t i = 0; i < batch; ++i) keys_.prefetch({&values[i], 1});
    for (std::size_t i = 0; i < batch; ++i) {
      if (ids[i] < keys_.id_end() || ids[i] >= data::KeyTable::none)
        return Error(ErrorCode::invalid_data, "corrupt snapshot: window keys are out of order");
      keys_.restore(static_cast<std::uint32_t>(ids[i]), {&values[i], 1});
    }
  }
  return {};
}

}  // namespace varpulis::ops
