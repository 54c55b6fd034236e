#include "table/message_keys.h"

#include "data/compare.h"

namespace varpulis::table {

void MessageKeys::assign(std::uint32_t row, const data::Value& key) {
  if (row < links_.size() && links_[row].key != none) {
    if (data::same_key(keys_.key(links_[row].key).front(), key)) return;
    unlink(row);
  }
  if (key.is_absent()) return;
  if (row >= links_.size()) data::resize(links_, std::size_t{row} + 1);
  const std::uint32_t id = keys_.find_or_add(std::span(&key, 1)).id;
  links_[row] = {.key = id, .next = std::exchange(keys_[id].row, row)};
  if (links_[row].next != none) links_[links_[row].next].previous = row;
}

void MessageKeys::unlink(std::uint32_t row) {
  const Link link = std::exchange(links_[row], {});
  (link.previous == none ? keys_[link.key].row : links_[link.previous].next) = link.next;
  if (link.next != none) links_[link.next].previous = link.previous;
  if (keys_[link.key].row == none) keys_.erase(link.key);
}

data::Value MessageKeys::of(std::uint32_t row) const {
  return row < links_.size() && links_[row].key != none ? keys_.key(links_[row].key).front() : data::Value();
}

std::vector<std::uint32_t> MessageKeys::rows_of(const data::Value& key) const {
  std::vector<std::uint32_t> rows;
  const std::uint32_t id = keys_.find(std::span(&key, 1));
  for (std::uint32_t row = id == none ? none : keys_[id].row; row != none; row = links_[row].next) rows.push_back(row);
  return rows;
}

}  // namespace varpulis::table
