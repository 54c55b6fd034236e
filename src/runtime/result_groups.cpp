#include "runtime/result_groups.h"

#include "data/column_builder.h"

namespace varpulis::runtime {
namespace {

/// The old and new numbers of a range of lists.
class UsedLists {
 public:
  explicit UsedLists(ListRange lists) : lists_(lists), is_used_(lists.end - lists.first, false) {}

  void mark(std::uint32_t list) {
    if (contains(list)) is_used_[list - lists_.first] = true;
  }
  void mark(const data::Rows& rows) {
    for (std::size_t i = 0; i < rows.size(); ++i) mark(rows.list(i));
  }

  /// Numbers the marked lists and moves their turns. Returns the next free number.
  [[nodiscard]] std::uint32_t assign(std::vector<catalog::ShardNotes::Turn>& turns) {
    std::uint32_t next = lists_.first;
    turns.resize(lists_.end);
    for (std::uint32_t list = lists_.first; list < lists_.end; ++list) {
      numbers_.push_back(next);
      if (!is_used_[list - lists_.first]) continue;
      if (next != list) turns[next] = std::move(turns[list]);
      ++next;
    }
    turns.resize(next);
    return next;
  }

  void renumber(std::uint32_t& list) const {
    if (contains(list)) list = numbers_[list - lists_.first];
  }
  void renumber(data::Rows& rows) const {
    if (rows.empty()) return;
    auto keys = std::make_shared<data::Keys>(*rows.keys);
    for (std::uint32_t& list : keys->list) renumber(list);
    rows.keys = std::move(keys);
  }

 private:
  [[nodiscard]] bool contains(std::uint32_t list) const { return list >= lists_.first && list < lists_.end; }

  ListRange lists_;
  std::vector<bool> is_used_;
  std::vector<std::uint32_t> numbers_;
};

}  // namespace

bool accepts_groups(const catalog::BoundOperator& op) {
  // An alert is paired with its output within one call, and a fork remembers its call until after_epoch().
  if (op.name == "alert" || op.name == "fork" || op.spec->needs_time()) return false;
  const catalog::StateScope scope = op.spec->state_scope();
  return scope.rows == catalog::StateScope::Rows::none && scope.keeps_lists;
}

data::Rows detach_if_sparse(data::Rows rows) {
  if (rows.empty() || rows.size() * 4 > rows.batch->rows) return rows;
  rows = data::compact(rows);
  auto batch = std::make_shared<data::Batch>(*rows.batch);
  for (data::ColumnPtr& column : batch->columns) {
    if (column->owners.empty()) continue;  // else it shares the long strings of the whole group
    data::ColumnBuilder copy;
    for (std::size_t i = 0; i < rows.size(); ++i) copy.value(i, column->value(i));
    column = copy.finish(rows.size());
  }
  rows.batch = std::move(batch);
  return rows;
}

std::uint32_t drop_unused_lists(ListRange lists, data::Rows& rows, EffectBuffer& effects, catalog::ShardNotes& notes) {
  UsedLists used(lists);
  used.mark(rows);
  for (const EffectBuffer::Chunk& chunk : effects.chunks()) {
    used.mark(chunk.rows);
    for (const EffectBuffer::Line& line : chunk.lines) used.mark(line.list);
  }
  const std::uint32_t next = used.assign(notes.turns);
  if (next == lists.end) return next;
  used.renumber(rows);
  for (EffectBuffer::Chunk& chunk : effects.chunks()) {
    used.renumber(chunk.rows);
    for (EffectBuffer::Line& line : chunk.lines) used.renumber(line.list);
  }
  return next;
}

}  // namespace varpulis::runtime
