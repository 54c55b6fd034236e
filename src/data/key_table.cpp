#include "data/key_table.h"

#include "data/array_growth.h"
#include "data/compare.h"
#include "data/prefetch_text.h"
#include "data/resident_bytes.h"

namespace varpulis::data {
namespace {

constexpr std::uint64_t combine(std::uint64_t a, std::uint64_t b) {
  return (a ^ (b + 0x9e3779b97f4a7c15ULL + (a << 6U) + (a >> 2U))) * 0xff51afd7ed558ccdULL;
}

void hash_column(const Column& column, std::size_t rows, std::uint64_t* to) {
  const std::uint64_t missing = hash(Value()), null = hash(Value::null());
  const auto fill = [&](auto hash_of) {
    if (column.complete()) {
      for (std::size_t row = 0; row < rows; ++row) to[row] = hash_of(row);
      return;
    }
    for (std::size_t row = 0; row < rows; ++row) {
      to[row] = column.is_missing(row) ? missing : column.is_null(row) ? null : hash_of(row);
    }
  };
  switch (column.kind) {
    case ColumnKind::text:
      if (column.is_coded()) {
        Buffer<std::uint64_t> of_different(column.different->rows);
        hash_column(*column.different, of_different.size(), of_different.data());
        for (std::size_t row = 0; row < rows; ++row) to[row] = of_different[column.codes[row]];
        return;
      }
      return fill([&](std::size_t row) {
        fetch_ahead(&column.texts[row]);
        return hash_text(column.texts[row]);
      });
    case ColumnKind::number:
      if (column.numbers == Numbers::integers) {
        return fill([numbers = column.as_integers()](std::size_t row) {
          fetch_ahead(numbers + row);
          return hash_integer(numbers[row]);
        });
      }
      return fill([&](std::size_t row) {
        return column.is_integer(row) ? hash_integer(column.as_integers()[row]) : hash_real(column.as_reals()[row]);
      });
    case ColumnKind::dynamic: return fill([&](std::size_t row) { return hash(column.values[row]); });
    default: return fill([&](std::size_t row) { return hash(column.value(row)); });
  }
}

/// True: the key is the text of an inline view. Both hold a short text with zeros behind it: the view its size in the first 4 bytes, the
/// value its size and kind in the last 2.
[[gnu::always_inline]] inline bool is_short_text(const Value& key, const TextView& view) {
  if constexpr (std::endian::native != std::endian::little) return key.kind() == Kind::text && key.as_text() == view.view();
  std::uint64_t own[2];
  std::uint64_t other[2];
  std::memcpy(own, static_cast<const void*>(&key), sizeof own);
  std::memcpy(other, &view, sizeof other);
  const std::uint64_t head = other[0] >> 32U | other[1] << 32U;
  const std::uint64_t tail = other[1] >> 32U | (other[0] & 0xff) << 48U | std::uint64_t{static_cast<std::uint8_t>(Kind::text)} << 56U;
  if (own[0] == head && own[1] == tail) return true;
  return key.as_amount() != nullptr && key.as_text() == view.view();
}

template <typename T>
void append_default(LargeVector<T>& vector) {
  if (vector.size() < vector.capacity()) vector.emplace_back();
  else resize_releasing(vector, vector.size() + 1);
}

}  // namespace

bool same_key_at(const Column& column, std::size_t row, const Value& key) {
  if (column.is_missing(row)) return key.is_missing();
  if (column.is_null(row)) return key.is_null();
  if (column.kind == ColumnKind::text) {
    const TextView& text = column.texts[row];
    return text.is_inline() ? is_short_text(key, text) : key.kind() == Kind::text && key.as_text() == text.view();
  }
  if (column.kind == ColumnKind::number && key.kind() == Kind::integer && column.is_integer(row)) {
    return key.as_integer() == column.as_integers()[row];
  }
  if (column.kind == ColumnKind::dynamic) return same_key(key, column.values[row]);
  return same_key(key, column.value(row));
}

std::uint64_t KeyTable::hash(std::span<const Value> key) {
  std::uint64_t result = data::hash(key[0]);
  for (std::size_t c = 1; c < key.size(); ++c) result = combine(result, data::hash(key[c]));
  return result;
}

Buffer<std::uint64_t> KeyTable::hashes(std::span<const ColumnPtr> columns, std::size_t rows) const {
  VARPULIS_DCHECK(columns.size() == width_);
  Buffer<std::uint64_t> result(rows);
  hash_column(*columns[0], rows, result.data());
  if (width_ == 1) return result;
  Buffer<std::uint64_t> next(rows);
  for (std::size_t c = 1; c < width_; ++c) {
    hash_column(*columns[c], rows, next.data());
    for (std::size_t row = 0; row < rows; ++row) result[row] = combine(result[row], next[row]);
  }
  return result;
}

/// The slot that holds a matching key, or the free slot where it belongs. Requires a free slot.
template <typename Matches>
std::size_t KeyTable::probe(std::uint64_t hash, Matches matches) const {
  const std::size_t mask = slots_.size() - 1;
  std::size_t slot = home(hash, mask);
  while (slots_[slot] != 0) {
    if ((slots_[slot] ^ hash) >> 32U == 0 && matches(id_of(slots_[slot]))) break;
    slot = (slot + 1) & mask;
  }
  return slot;
}

template <typename Matches, typename Store>
inline KeyTable::Found KeyTable::insert(std::uint64_t hash, Matches matches, Store store) {
  // Small tables stay almost empty: a probe that goes on is a branch that the processor cannot predict.
  const std::size_t slots_per_key = slots_.size() < (std::size_t{1} << 16U) ? 8 : 2;
  if ((used_ + 1) * slots_per_key > slots_.size()) grow();
  const std::size_t slot = probe(hash, matches);
  if (slots_[slot] != 0) return {.id = id_of(slots_[slot]), .added = false};
  std::uint32_t id = 0;
  if (free_.empty()) {
    id = static_cast<std::uint32_t>(hash_of_.size());
    append_default(hash_of_);
    for (std::size_t c = 0; c < width_; ++c) append_default(values_);
    live_.push_back(true);
  } else {
    id = free_.back();
    free_.pop_back();
    live_.set(id);
  }
  hash_of_[id] = static_cast<std::uint32_t>(hash >> 32U);
  store(&values_[id * width_]);
  slots_[slot] = slot_of(hash, id);
  ++used_;
  return {.id = id, .added = true};
}

KeyTable::Found KeyTable::find_or_add(std::span<const ColumnPtr> columns, std::size_t row, std::uint64_t hash) {
  return insert(
      hash,
      [&](std::uint32_t id) {
        for (std::size_t c = 0; c < width_; ++c) {
          if (!same_key_at(*columns[c], row, values_[id * width_ + c])) return false;
        }
        return true;
      },
      [&](Value* to) {
        for (std::size_t c = 0; c < width_; ++c) to[c] = columns[c]->value(row);
      });
}

std::uint32_t KeyTable::find(std::span<const ColumnPtr> columns, std::size_t row, std::uint64_t hash) const {
  if (used_ == 0) return none;
  const std::size_t slot = probe(hash, [&](std::uint32_t id) {
    for (std::size_t c = 0; c < width_; ++c) {
      if (!same_key_at(*columns[c], row, values_[id * width_ + c])) return false;
    }
    return true;
  });
  return slots_[slot] == 0 ? none : id_of(slots_[slot]);
}

/// A key takes up to three dependent cache misses, so each step is done for a block of rows before the next.
Buffer<std::uint32_t> KeyTable::find_all(std::span<const ColumnPtr> columns, std::size_t rows) const {
  constexpr std::size_t slots_in_cache = 1U << 14U, block = 128;
  constexpr std::size_t compared_bytes = 47;  // a header and one vector, which often span two cache lines
  const Buffer<std::uint64_t> hash = hashes(columns, rows);
  Buffer<std::uint32_t> ids(rows);
  for (std::size_t begin = 0; begin < rows; begin += block) {
    const std::size_t end = std::min(begin + block, rows);
    if (slots_.size() > slots_in_cache) {
      for (std::size_t row = begin; row < end; ++row) __builtin_prefetch(&slots_[home(hash[row], slots_.size() - 1)]);
      for (std::size_t row = begin; row < end; ++row) {
        ids[row] = id_of(slots_[probe(hash[row], [](std::uint32_t) { return true; })]);  // `none` for a free slot
        if (ids[row] != none) __builtin_prefetch(&values_[ids[row] * width_]);
      }
      for (std::size_t row = begin; row < end && columns[0]->kind == ColumnKind::text; ++row) {
        if (ids[row] == none || columns[0]->is_absent(row) || columns[0]->texts[row].is_inline()) continue;
        prefetch_text(values_[ids[row] * width_]);
        prefetch_text(values_[ids[row] * width_], compared_bytes);
      }
    }
    for (std::size_t row = begin; row < end; ++row) ids[row] = find(columns, row, hash[row]);
  }
  return ids;
}

std::uint32_t KeyTable::find(std::span<const Value> key) const {
  if (used_ == 0) return none;
  const std::size_t slot =
      probe(hash(key), [&](std::uint32_t id) { return std::ranges::equal(key, this->key(id), same_key); });
  return slots_[slot] == 0 ? none : id_of(slots_[slot]);
}

/// Looks up all rows. Tables that do not fit the cache are waited for ahead: a row's slot is fetched some rows before it is read, and the
/// key that the slot points to a little later.
template <typename Matches>
void KeyTable::find_or_add_rows(std::span<const ColumnPtr> columns, const Buffer<std::uint64_t>& hash, Buffer<std::uint32_t>& ids,
                                Matches matches) {
  constexpr std::size_t slots_in_cache = 1U << 14U, slot_ahead = 48, key_ahead = 24, text_ahead = 12,
                        value_text_max = 14;
  const std::size_t rows = ids.size();
  if (slots_.empty()) grow();
  const std::uint64_t* slots = slots_.data();
  const Value* values = values_.data();
  std::size_t mask = slots_.size() - 1;
  bool fetch = slots_.size() > slots_in_cache;
  const Column& first = *columns[0];
  const bool has_long_keys =
      rows > 0 && first.kind == ColumnKind::text && first.complete() && first.texts[0].view().size() > value_text_max;
  for (std::size_t row = 0; row < rows; ++row) {
    if (fetch) {
      if (row + slot_ahead < rows) __builtin_prefetch(&slots[home(hash[row + slot_ahead], mask)]);
      if (row + key_ahead < rows) {
        // One key in four stands behind its home: the two slots after it are looked at as well, without a branch.
        const std::uint64_t soon = hash[row + key_ahead];
        const std::size_t at = home(soon, mask);
        const std::size_t next = (at + static_cast<std::size_t>((slots[at] ^ soon) >> 32U != 0)) & mask;
        const std::uint64_t slot = slots[(next + static_cast<std::size_t>((slots[next] ^ soon) >> 32U != 0)) & mask];
        __builtin_prefetch(values + (std::max(static_cast<std::uint32_t>(slot), 1U) - 1) * width_);
      }
      if (has_long_keys && row + text_ahead < rows) {
        const std::uint64_t slot = slots[probe(hash[row + text_ahead], [](std::uint32_t) { return true; })];
        if (slot != 0) prefetch_text(values[id_of(slot) * width_]);
      }
    }
    const std::uint64_t wanted = hash[row];
    std::size_t at = home(wanted, mask);
    while (slots[at] != 0 && ((slots[at] ^ wanted) >> 32U != 0 || !matches(row, &values[id_of(slots[at]) * width_]))) at = (at + 1) & mask;
    if (slots[at] != 0) {
      ids[row] = id_of(slots[at]);
      continue;
    }
    ids[row] = find_or_add(columns, row, wanted).id;
    slots = slots_.data();
    values = values_.data();
    mask = slots_.size() - 1;
    fetch = slots_.size() > slots_in_cache;
  }
}

Buffer<std::uint32_t> KeyTable::find_or_add(std::span<const ColumnPtr> columns, const Buffer<std::uint64_t>& hash) {
  Buffer<std::uint32_t> ids(hash.size());
  const Column& first = *columns[0];
  const bool regular = width_ == 1 && first.complete();
  if (width_ == 1 && first.is_coded()) {
    Buffer<std::uint32_t> of_different;
    of_different.resize(first.different->rows, none);
    const std::uint32_t* const codes = first.codes.data();
    const std::size_t rows = ids.size();
    std::size_t row = 0;
    for (std::size_t unknown = of_different.size(); row < rows && unknown > 0; ++row) {
      std::uint32_t& id = of_different[codes[row]];
      if (id == none) {
        id = find_or_add(columns, row, hash[row]).id;
        --unknown;
      }
      ids[row] = id;
    }
    for (; row < rows; ++row) ids[row] = of_different[codes[row]];
  } else if (regular && first.kind == ColumnKind::text) {
    const TextView* const texts = first.texts.data();
    find_or_add_rows(columns, hash, ids, [texts](std::size_t row, const Value* key) {
      return texts[row].is_inline() ? is_short_text(*key, texts[row]) : key->kind() == Kind::text && key->as_text() == texts[row].view();
    });
  } else if (regular && first.kind == ColumnKind::number && first.numbers == Numbers::integers) {
    find_or_add_rows(columns, hash, ids, [&](std::size_t row, const Value* key) {
      return key->kind() == Kind::integer ? key->as_integer() == first.as_integers()[row] : same_key_at(first, row, *key);
    });
  } else {
    find_or_add_rows(columns, hash, ids, [&](std::size_t row, const Value* key) {
      for (std::size_t c = 0; c < width_; ++c) {
        if (!same_key_at(*columns[c], row, key[c])) return false;
      }
      return true;
    });
  }
  return ids;
}

KeyTable::Found KeyTable::find_or_add(std::span<const Value> key) {
  VARPULIS_DCHECK(key.size() == width_);
  return insert(
      hash(key),
      [&](std::uint32_t id) {
        for (std::size_t c = 0; c < width_; ++c) {
          if (!same_key(key[c], values_[id * width_ + c])) return false;
        }
        return true;
      },
      [&](Value* to) { std::ranges::copy(key, to); });
}

void KeyTable::reserve(std::size_t keys) {
  VARPULIS_DCHECK(used_ == 0);
  if (keys == 0) return;
  slots_.assign(std::bit_ceil(std::max<std::size_t>(16, 2 * keys)), 0);
  hash_of_.reserve(2 * keys);
  values_.reserve(2 * keys * width_);
}

void KeyTable::prefetch(std::span<const Value> key) const {
  if (!slots_.empty()) __builtin_prefetch(&slots_[home(hash(key), slots_.size() - 1)]);
}

void KeyTable::restore(std::uint32_t id, std::span<const Value> key) {
  VARPULIS_DCHECK(id >= hash_of_.size());
  std::vector<std::uint32_t> passed_over = std::move(free_);
  free_.clear();
  while (hash_of_.size() < id) {
    passed_over.push_back(static_cast<std::uint32_t>(hash_of_.size()));
    hash_of_.push_back(0);
    values_.resize(values_.size() + width_);
    live_.push_back(false);
  }
  find_or_add(key);
  free_ = std::move(passed_over);
}

void KeyTable::erase(std::uint32_t id) {
  VARPULIS_DCHECK(holds(id));
  const std::size_t mask = slots_.size() - 1;
  std::size_t hole = hash_of_[id] & mask;
  while (id_of(slots_[hole]) != id) hole = (hole + 1) & mask;
  // Close the gap: move back every following entry that may stand there, so that no probe ends too early.
  for (std::size_t slot = (hole + 1) & mask; slots_[slot] != 0; slot = (slot + 1) & mask) {
    if (((slot - home(slots_[slot], mask)) & mask) >= ((slot - hole) & mask)) {
      slots_[hole] = slots_[slot];
      hole = slot;
    }
  }
  slots_[hole] = 0;
  for (std::size_t c = 0; c < width_; ++c) values_[id * width_ + c] = Value();
  live_.reset(id);
  free_.push_back(id);
  --used_;
}

void KeyTable::erase(std::span<const std::uint32_t> ids) {
  constexpr std::size_t slots_in_cache = 1U << 14U, hash_ahead = 32, slot_ahead = 16;
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (slots_.size() > slots_in_cache) {
      const std::size_t mask = slots_.size() - 1;
      if (i + hash_ahead < ids.size()) __builtin_prefetch(&hash_of_[ids[i + hash_ahead]]);
      if (i + slot_ahead < ids.size()) __builtin_prefetch(&slots_[hash_of_[ids[i + slot_ahead]] & mask]);
    }
    if (holds(ids[i])) erase(ids[i]);
  }
}

std::uint64_t KeyTable::resident_bytes() const {
  return array_bytes(slots_) + array_bytes(hash_of_) + array_bytes(values_) + array_bytes(free_) + owned_bytes(values_);
}

void KeyTable::clear() { *this = KeyTable(width_); }

void KeyTable::grow() {
  if (const std::size_t bytes = slots_.size() * sizeof(slots_[0]); bytes >= growth_slice_bytes)
    os::discard_pages(slots_.data(), bytes);
  slots_.assign(std::max<std::size_t>(16, slots_.size() * 2), 0);
  const std::size_t mask = slots_.size() - 1;
  for (std::uint32_t id = 0; id < hash_of_.size(); ++id) {
    constexpr std::size_t ids_ahead = 32;
    if (id + ids_ahead < hash_of_.size()) __builtin_prefetch(&slots_[hash_of_[id + ids_ahead] & mask], 1);
    if (!live_[id]) continue;
    std::size_t slot = hash_of_[id] & mask;
    while (slots_[slot] != 0) slot = (slot + 1) & mask;
    slots_[slot] = slot_of(std::uint64_t{hash_of_[id]} << 32U, id);
  }
}

}  // namespace varpulis::data
