#include "catalog/shard_notes.h"

namespace varpulis::catalog {

void ShardNotes::add(std::uint32_t list, EventTime due, std::int64_t first, std::string tie_break) {
  if (list >= turns.size()) turns.resize(list + std::size_t{1});
  turns[list] = {.origin = origin, .wave = wave, .due = due, .first = first, .tie_break = std::move(tie_break)};
}

void ShardNotes::inherit(std::uint32_t list, std::uint32_t cause) {
  if (cause >= turns.size() || turns[cause].origin == 0) return;
  if (list >= turns.size()) turns.resize(list + std::size_t{1});
  turns[list] = turns[cause];
  turns[list].wave = wave;
}

std::string ShardNotes::arrival_order(std::uint32_t list) const {
  if (list >= turns.size() || turns[list].origin == 0) return {};
  const Turn& turn = turns[list];
  std::string order;
  for (const std::int64_t number : {turn.due.ns, static_cast<std::int64_t>(turn.origin), turn.due.ns, turn.first})
    append_tie_break(order, number);
  return order + turn.tie_break;
}

void append_tie_break(std::string& to, std::int64_t number) {
  const std::uint64_t biased = static_cast<std::uint64_t>(number) ^ (std::uint64_t{1} << 63U);
  for (unsigned bits = 64; bits > 0; bits -= 8) to.push_back(static_cast<char>(biased >> (bits - 8)));
}

}  // namespace varpulis::catalog
