#pragma once
#include "data/kept_rows.h"

namespace varpulis::data {

/// Rows that an operator holds back, to hand them on later: all their fields, type, event time, root and marks.
class KeptEvents : private KeptRows {
 public:
  KeptEvents() : KeptRows([](std::string_view) { return true; }, true) {}

  /// Keeps copies of the rows numbered `indices` (of `rows`); their ids are appended to `ids`, in the same order.
  void add(const Rows& rows, std::span<const std::uint32_t> indices, std::vector<std::uint32_t>& ids);
  /// In two steps: an id whose row fill() copies later, together with others. In between only erase() may see it.
  using KeptRows::reserve;
  void fill(const Rows& rows, std::span<const std::uint32_t> indices, std::span<const std::uint32_t> ids);
  /// The same for a row given by its fields and by values that are none, which load() of operators needs.
  std::uint32_t add(std::string_view type, EventTime time, std::uint64_t root, std::uint8_t flags, const Map& fields,
                    const Map& hidden = {});
  /// What was erased can still be read until end().
  using KeptRows::end;
  using KeptRows::erase;

  [[nodiscard]] EventTime time(std::uint32_t id) const { return {keys_[id].time}; }
  [[nodiscard]] std::uint64_t root(std::uint32_t id) const { return keys_[id].root; }
  /// As in Keys::flags.
  [[nodiscard]] std::uint8_t flags(std::uint32_t id) const { return keys_[id].flags; }
  /// False: flags() is 0 for every row.
  [[nodiscard]] bool has_flags() const { return has_flags_; }
  [[nodiscard]] std::string_view type(std::uint32_t id) const { return types_[keys_[id].type]; }
  /// The fields.
  using KeptRows::map;
  /// Values that go along with a row without being fields of the event, such as `count(a)` of a match.
  [[nodiscard]] Map hidden(std::uint32_t id) const;
  using KeptRows::size;
  /// Approximate; what arrays, maps and long texts refer to is not counted.
  [[nodiscard]] std::uint64_t bytes() const { return KeptRows::bytes() + keys_.size() * sizeof(Key); }
  /// See data/resident_bytes.h.
  [[nodiscard]] std::uint64_t resident_bytes() const;

  /// The given rows as one batch in the given order, with their times, roots, types and, if has_flags(), flags in the
  /// keys; position, list and deadline are left for the caller to fill (position is sized).
  struct Gathered {
    Rows rows;
    std::shared_ptr<Keys> keys;  // the same object as rows.keys, still writable
  };
  [[nodiscard]] Gathered gather(std::span<const std::uint32_t> ids) const;
  /// One field of the given rows.
  [[nodiscard]] ColumnPtr gather(std::string_view field, std::span<const std::uint32_t> ids) const;

 private:
  struct Key {
    std::int64_t time = 0;
    std::uint64_t root = 0;
    std::uint32_t type = 0;
    std::uint8_t flags = 0;
  };
  std::uint32_t type_number(std::string_view name);

  LargeVector<Key> keys_;  // by id
  std::vector<std::string> types_;
  bool has_flags_ = false;
};

}  // namespace varpulis::data
