#include "ops/event_time/released_rows.h"

#include <algorithm>

namespace varpulis::ops {

data::Rows ReleasedRows::gather(data::KeptEvents& store, const data::Rows& rows, catalog::OperatorContext& context) {
  const std::size_t count = rows_.size();
  auto keys = std::make_shared<data::Keys>();
  keys->first_position = context.epoch.first_position;
  keys->position.resize(count);
  keys->time.resize(count);
  keys->deadline.resize(count);
  keys->list.resize(count);
  keys->root.resize(count);
  const bool flags =
      store.has_flags() || (rows.keys && !rows.keys->flags.empty()) || std::ranges::any_of(rows_, &Row::inferred);
  if (flags) keys->flags.resize(count);
  stored_.clear();
  order_.resize(count);
  for (std::size_t i = 0; i < count; ++i) {
    const Row& row = rows_[i];
    keys->position[i] = row.position;
    keys->deadline[i] = row.deadline;
    keys->list[i] = row.continues_list && i > 0 ? keys->list[i - 1] : context.next_list++;
    if (flags) keys->flags[i] = row.inferred ? data::Keys::inferred : std::uint8_t{0};
    if ((row.row & arriving) != 0) {
      const std::uint32_t index = row.row & ~arriving;
      order_[i] = {.chunk = 1, .index = index};
      keys->time[i] = rows.time(index).ns;
      keys->root[i] = rows.root(index);
      if (flags) keys->flags[i] = static_cast<std::uint8_t>(keys->flags[i] | rows.flags(index));
    } else {
      order_[i] = {.chunk = 0, .index = static_cast<std::uint32_t>(stored_.size())};
      keys->time[i] = store.time(row.row).ns;
      keys->root[i] = store.root(row.row);
      if (flags) keys->flags[i] = static_cast<std::uint8_t>(keys->flags[i] | store.flags(row.row));
      stored_.push_back(row.row);
    }
  }
  data::Rows result;
  if (stored_.size() == count) {
    result = store.gather(stored_).rows;
    result.keys = std::move(keys);
  } else if (stored_.empty()) {
    for (data::RowReference& each : order_) each.chunk = 0;
    result = data::pick_rows({&rows, 1}, order_, std::move(keys));
  } else {
    const data::Rows chunks[] = {store.gather(stored_).rows, rows};
    result = data::pick_rows(chunks, order_, std::move(keys));
  }
  store.erase(stored_);
  store.end();
  return result;
}

}  // namespace varpulis::ops
