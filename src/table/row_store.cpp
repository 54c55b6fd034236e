#include "table/row_store.h"

#include <algorithm>

#include "data/array_growth.h"
#include "data/resident_bytes.h"

namespace varpulis::table {

std::uint32_t Layout::find(std::string_view name) const {
  const auto found = std::ranges::find(names, name);
  return found == names.end() ? Row::none : static_cast<std::uint32_t>(found - names.begin());
}

std::uint32_t RowStore::id_of(const Layout& layout) {
  if (const auto known = ids_.find(layout); known != ids_.end()) return known->second;
  if (free_ids_.empty()) {
    free_ids_.push_back(static_cast<std::uint32_t>(groups_.size()));
    groups_.emplace_back();
  }
  const std::uint32_t id = free_ids_.back();
  free_ids_.pop_back();
  groups_[id].layout = layout;
  groups_[id].width = layout.cells();
  groups_[id].is_live = true;
  ids_.emplace(layout, id);
  maybe_unused_.push_back(id);
  return id;
}

void RowStore::drop_unused_layouts() {
  for (const std::uint32_t id : maybe_unused_) {
    Group& group = groups_[id];
    if (!group.is_live || group.free_slots.size() < group.slots) continue;
    ids_.erase(group.layout);
    group = {};
    free_ids_.push_back(id);
  }
  maybe_unused_.clear();
}

Row RowStore::add(std::uint32_t layout, std::int64_t time) {
  Group& group = groups_[layout];
  if (group.free_slots.empty()) {
    data::resize_releasing(group.cells, (std::size_t{group.slots} + 1) * group.width);
    return {.layout = layout, .slot = group.slots++, .time = time};
  }
  const std::uint32_t slot = group.free_slots.back();
  group.free_slots.pop_back();
  return {.layout = layout, .slot = slot, .time = time};
}

void RowStore::remove(const Row& row) {
  if (!row.exists()) return;
  std::ranges::fill(cells(row), data::Value());
  Group& group = groups_[row.layout];
  group.free_slots.push_back(row.slot);
  if (group.free_slots.size() == group.slots) maybe_unused_.push_back(row.layout);
}

std::uint64_t RowStore::resident_bytes() const {
  return data::array_bytes(groups_) + data::sampled_bytes(groups_.size(), [this](std::size_t id) {
           const Group& group = groups_[id];
           return 2 * data::array_bytes(group.layout.names) + data::array_bytes(group.cells) +
                  data::owned_bytes(group.cells) + data::array_bytes(group.free_slots);
         });
}

}  // namespace varpulis::table
