#include "data/kept_column.h"

#include <bit>

#include "data/array_growth.h"

namespace varpulis::data {
namespace {

constexpr bool is_word(Kind kind) {
  return kind == Kind::integer || kind == Kind::real || kind == Kind::timestamp || kind == Kind::duration;
}

/// Loading adds one row at a time, for which resize() is slow.
template <typename T>
void extend_to(LargeVector<T>& vector, std::size_t size) {
  if (vector.size() + 1 == size && size <= vector.capacity()) vector.emplace_back();
  else if (vector.size() < size) data::resize_releasing(vector, size);
}

/// Copies what the ids stand for: rows of a batch, from `first` on, or kept ones. What `kept` does not have is left to
/// `read`; false if that fails.
template <typename T, typename Read>
bool copy(std::span<const std::uint32_t> ids, std::uint32_t first, std::span<const T> present, std::span<const T> kept,
          T* to, Read read) {
  const auto rows = static_cast<std::uint32_t>(present.size());
  const auto id_end = static_cast<std::uint32_t>(kept.size());
  // Stretches of rows that are all of the batch, or all earlier ones, are what there is most of.
  constexpr std::size_t stretch = 64;
  for (std::size_t begin = 0; begin < ids.size(); begin += stretch) {
    const std::size_t end = std::min(ids.size(), begin + stretch);
    std::uint32_t others = 0, not_kept = 0;
    for (std::size_t i = begin; i < end; ++i) {
      others |= static_cast<std::uint32_t>(ids[i] - first >= rows);
      not_kept |= static_cast<std::uint32_t>(ids[i] >= id_end);
    }
    if (others == 0) {
      for (std::size_t i = begin; i < end; ++i) to[i] = present[ids[i] - first];
    } else if (not_kept == 0) {
      for (std::size_t i = begin; i < end; ++i) to[i] = kept[ids[i]];
    } else {
      for (std::size_t i = begin; i < end; ++i) {
        const std::uint32_t row = ids[i] - first;
        if (row < rows) to[i] = present[row];
        else if (ids[i] < id_end) to[i] = kept[ids[i]];
        else if (!read(ids[i], to[i])) return false;
      }
    }
  }
  return true;
}

}  // namespace

Kind KeptColumn::uniform_kind(const Column& column) {
  if (!column.complete()) return Kind::missing;
  switch (column.kind) {
    case ColumnKind::number:
      if (column.numbers == Numbers::mixed) return Kind::missing;
      return column.numbers == Numbers::integers ? Kind::integer : Kind::real;
    case ColumnKind::text: return Kind::text;
    case ColumnKind::timestamp: return Kind::timestamp;
    case ColumnKind::duration: return Kind::duration;
    case ColumnKind::boolean:
    case ColumnKind::dynamic: return Kind::missing;
  }
  return Kind::missing;
}

Value KeptColumn::of_word(std::uint64_t word, Kind kind) {
  switch (kind) {
    case Kind::integer: return Value::integer(static_cast<std::int64_t>(word));
    case Kind::real: return Value::real(std::bit_cast<double>(word));
    case Kind::timestamp: return Value::timestamp({static_cast<std::int64_t>(word)});
    default: return Value::duration(word);
  }
}

// ---- Writing ----

void KeptColumn::begin(Kind kind, bool held) {
  if (!is_word(kind) && kind != Kind::text) kind = Kind::missing;
  if (kind == kind_) return;
  if (held) return make_values();
  *this = KeptColumn();
  kind_ = kind;
}

void KeptColumn::make_values() {
  if (kind_ == Kind::missing) return;
  LargeVector<Value> values;
  data::resize_releasing(values, std::max(words_.size(), texts_.size()));
  for (std::uint32_t id = 0; id < values.size(); ++id) values[id] = value(id);
  *this = KeptColumn();
  values_ = std::move(values);
}

void KeptColumn::put(const Column* from, std::span<const std::uint32_t> rows, std::span<const std::uint32_t> ids,
                     std::uint32_t id_end, bool held) {
  const Kind kind = from == nullptr ? Kind::missing : uniform_kind(*from);
  begin(kind, held);
  if (is_word(kind_)) {
    if (words_.size() < id_end) data::resize_releasing(words_, id_end);
    const std::uint64_t* const words = from->words.data();
    for (std::size_t i = 0; i < rows.size(); ++i) words_[ids[i]] = words[rows[i]];
    return;
  }
  if (kind_ == Kind::text) {
    if (texts_.size() < id_end) data::resize_releasing(texts_, id_end);
    const TextView* const texts = from->texts.data();
    std::size_t i = 0;
    for (; i < rows.size() && texts[rows[i]].is_inline(); ++i) texts_[ids[i]] = texts[rows[i]];
    if (i == rows.size()) return;
    make_values();
  }
  if (values_.size() < id_end) data::resize_releasing(values_, id_end);
  if (from == nullptr) {
    for (const std::uint32_t id : ids) values_[id] = Value();
  } else if (is_word(kind)) {
    for (std::size_t i = 0; i < rows.size(); ++i) values_[ids[i]] = of_word(from->words[rows[i]], kind);
  } else {
    for (std::size_t i = 0; i < rows.size(); ++i) values_[ids[i]] = from->value(rows[i]);
  }
}

void KeptColumn::put(Value value, std::uint32_t id, std::uint32_t id_end, bool held) {
  begin(value.as_amount() != nullptr ? Kind::missing : value.kind(), held);
  if (is_word(kind_)) {
    extend_to(words_, id_end);
    words_[id] = value.bits();
    return;
  }
  if (kind_ == Kind::text && value.as_text().size() <= TextView::inline_max) {
    extend_to(texts_, id_end);
    texts_[id] = TextView(value.as_text());
    return;
  }
  make_values();
  extend_to(values_, id_end);
  values_[id] = std::move(value);
}

void KeptColumn::erase(std::span<const std::uint32_t> ids) {
  if (values_.empty()) return;
  for (const std::uint32_t id : ids) {
    if (id < values_.size()) values_[id] = Value();
  }
}

// ---- Reading ----

Kind KeptColumn::kind_of(std::uint32_t id) const {
  if (kind_ != Kind::missing) return kind_;
  return id < values_.size() ? values_[id].kind() : Kind::missing;
}

Value KeptColumn::value(std::uint32_t id) const {
  if (id < words_.size()) return of_word(words_[id], kind_);
  if (id < texts_.size()) return Value::text(texts_[id].view());
  return id < values_.size() ? values_[id] : Value();
}

ColumnPtr KeptColumn::gather(std::span<const std::uint32_t> ids, const Column* present, std::uint32_t first) const {
  const Kind kind = present != nullptr ? uniform_kind(*present) : ids.empty() ? Kind::missing : kind_of(ids.front());
  const auto has_value = [&](std::uint32_t id) { return id < values_.size() && values_[id].kind() == kind && values_[id].as_amount() == nullptr; };
  auto column = std::make_shared<Column>();
  column->rows = static_cast<std::uint32_t>(ids.size());
  if (kind == Kind::text) {
    column->kind = ColumnKind::text;
    column->texts.resize(ids.size());
    if (present != nullptr) column->owners = present->owners;
    std::shared_ptr<TextArena> arena;
    const auto read = [&](std::uint32_t id, TextView& to) {
      if (!has_value(id)) return false;
      if (!arena) arena = std::make_shared<TextArena>();
      to = arena->add(values_[id].as_text());
      return true;
    };
    using Texts = std::span<const TextView>;
    const Texts texts = present == nullptr ? Texts() : Texts(present->texts);
    if (!copy(ids, first, texts, Texts(texts_), column->texts.data(), read)) return nullptr;
    if (arena) column->owners.push_back(std::move(arena));
    return column;
  }
  if (!is_word(kind)) return nullptr;
  column->kind = kind == Kind::timestamp  ? ColumnKind::timestamp
                 : kind == Kind::duration ? ColumnKind::duration
                                          : ColumnKind::number;
  if (kind == Kind::real) column->numbers = Numbers::reals;
  column->words.resize(ids.size());
  const auto read = [&](std::uint32_t id, std::uint64_t& to) {
    if (!has_value(id)) return false;
    to = values_[id].bits();
    return true;
  };
  using Words = std::span<const std::uint64_t>;
  const Words words = present == nullptr ? Words() : Words(present->words);
  const Words kept = kind == kind_ ? Words(words_) : Words();
  return copy(ids, first, words, kept, column->words.data(), read) ? column : nullptr;
}

}  // namespace varpulis::data
