#pragma once
#include <map>
#include <span>
#include <string>
#include <vector>

#include "data/large_memory.h"
#include "data/value.h"

namespace varpulis::table {

/// A stored row, or the absence of one.
struct Row {
  static constexpr std::uint32_t none = 0xffffffff;

  std::uint32_t layout = none;
  std::uint32_t slot = 0;
  std::int64_t time = INT64_MIN;  // the timestamp of the change

  [[nodiscard]] bool exists() const { return layout != none; }
};

/// The fields of a row, in its order.
struct Layout {
  std::vector<std::string> names;
  std::uint32_t key_field = Row::none;  // its value is the key, and is not stored again

  [[nodiscard]] std::size_t cells() const { return names.size() - (key_field == Row::none ? 0 : 1); }
  /// Row::none if there is no such field.
  [[nodiscard]] std::uint32_t find(std::string_view name) const;
  friend auto operator<=>(const Layout&, const Layout&) = default;
};

/// The values of rows. Rows of one layout share an array, so a field costs nothing in the rows that lack it.
class RowStore {
 public:
  /// The id stays valid until drop_unused_layouts().
  [[nodiscard]] std::uint32_t id_of(const Layout& layout);
  [[nodiscard]] const Layout& layout(std::uint32_t id) const { return groups_[id].layout; }
  /// One more than the greatest id.
  [[nodiscard]] std::size_t layout_end() const { return groups_.size(); }
  void drop_unused_layouts();

  /// A row whose cells are missing.
  [[nodiscard]] Row add(std::uint32_t layout, std::int64_t time);
  /// Does nothing for an absent row.
  void remove(const Row& row);
  /// The fields but for Layout::key_field; valid until the next add().
  [[nodiscard]] std::span<data::Value> cells(const Row& row) {
    Group& group = groups_[row.layout];
    return {group.cells.data() + row.slot * group.width, group.width};
  }
  [[nodiscard]] std::span<const data::Value> cells(const Row& row) const {
    const Group& group = groups_[row.layout];
    return {group.cells.data() + row.slot * group.width, group.width};
  }

  [[nodiscard]] std::uint64_t resident_bytes() const;

 private:
  struct Group {
    Layout layout;
    std::size_t width = 0;
    data::LargeVector<data::Value> cells;
    std::vector<std::uint32_t> free_slots;
    std::uint32_t slots = 0;
    bool is_live = false;
  };

  std::vector<Group> groups_;
  std::map<Layout, std::uint32_t> ids_;
  std::vector<std::uint32_t> free_ids_, maybe_unused_;
};

}  // namespace varpulis::table
