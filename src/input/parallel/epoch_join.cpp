#include "input/parallel/epoch_join.h"

#include <algorithm>
#include <unordered_map>

#include "data/merge_rows.h"
#include "data/text_codes.h"

namespace varpulis::codec {
namespace {

/// The rows of one event type in the joined epoch.
struct JoinedType {
  std::vector<data::Rows> chunks;
  std::vector<data::RowReference> order;
  std::shared_ptr<data::Keys> keys = std::make_shared<data::Keys>();
};

/// The next row of one event type in a tail.
struct TailCursor {
  std::uint32_t type = data::Epoch::no_type;  // in the joined epoch
  data::RowReference next = {};
  const std::int64_t* times = nullptr;  // null: no stream reads the type, so it has no rows
};

/// Restores what pick_rows() leaves out and operators have fast paths for.
void restore_shortcuts(data::Batch& joined, const data::Batch& first) {
  if (joined.shapes.size() == 1 && std::ranges::is_sorted(joined.shapes[0])) joined.shapes.clear();
  for (std::size_t i = 0; i < first.columns.size(); ++i) {
    const auto column = std::const_pointer_cast<data::Column>(joined.columns[i]);
    if (first.columns[i]->is_coded() && column->kind == data::ColumnKind::text && column->complete())
      data::encode_texts(*column);
  }
}

data::Rows joined_rows(const JoinedType& type) {
  data::Rows rows = type.chunks.front();
  if (type.chunks.size() > 1 && !type.order.empty()) {
    rows = data::pick_rows(type.chunks, type.order, type.keys);
    restore_shortcuts(*std::const_pointer_cast<data::Batch>(rows.batch), *type.chunks.front().batch);
  } else if (type.order.size() < rows.size()) {
    rows = data::compact(rows.slice(type.order.front().index, type.order.size()));
  }
  rows.keys = type.keys;
  return rows;
}

class EpochJoiner {
 public:
  explicit EpochJoiner(std::span<const EpochTail> tails) {
    tails_.reserve(tails.size());
    for (const EpochTail& tail : tails)
      tails_.push_back({tail.epoch.get(), tail.begin, std::vector<TailCursor>(tail.epoch->types.size())});
    joined_.in_order = true;
  }

  void add(EpochRun run) {
    auto& [epoch, next, cursors] = tails_[run.tail];
    for (const std::uint32_t end = next + run.count; next < end; ++next, ++joined_.positions) {
      const std::uint32_t own_type = epoch->type_of_position[next];
      TailCursor& cursor = cursors[own_type];
      if (cursor.type == data::Epoch::no_type) cursor = open(epoch->types[own_type], next);
      clock_ = std::max(clock_, epoch->clock[next]);
      joined_.clock.push_back(clock_);
      joined_.type_of_position.push_back(cursor.type);
      if (cursor.times == nullptr) continue;
      JoinedType& type = types_[cursor.type];
      const std::int64_t time = cursor.times[cursor.next.index];
      joined_.in_order = joined_.in_order && time >= clock_;
      type.keys->position.push_back(joined_.positions);
      type.keys->time.push_back(time);
      type.order.push_back(cursor.next);
      ++cursor.next.index;
    }
  }

  [[nodiscard]] data::Epoch finish() {
    for (const JoinedType& type : types_) joined_.types.push_back(joined_rows(type));
    return std::move(joined_);
  }

 private:
  struct Tail {
    const data::Epoch* epoch;
    std::uint32_t next;
    std::vector<TailCursor> cursors;  // by its own types
  };

  TailCursor open(const data::Rows& rows, std::uint32_t position) {
    const auto [entry, is_new] = numbers_.try_emplace(*rows.type, static_cast<std::uint32_t>(types_.size()));
    if (is_new) types_.emplace_back();
    std::vector<data::Rows>& chunks = types_[entry->second].chunks;
    chunks.push_back(rows);
    const auto row = std::ranges::lower_bound(rows.keys->position, position) - rows.keys->position.begin();
    return {.type = entry->second,
            .next = {.chunk = static_cast<std::uint32_t>(chunks.size() - 1), .index = static_cast<std::uint32_t>(row)},
            .times = rows.empty() ? nullptr : rows.keys->time.data()};
  }

  std::vector<Tail> tails_;
  std::vector<JoinedType> types_;
  std::unordered_map<std::string_view, std::uint32_t> numbers_;  // of types_, by name
  std::int64_t clock_ = EventTime::min().ns;
  data::Epoch joined_;
};

}  // namespace

data::Epoch join_epochs(std::span<const EpochTail> tails, std::span<const EpochRun> runs) {
  EpochJoiner joiner(tails);
  for (const EpochRun run : runs) joiner.add(run);
  return joiner.finish();
}

void place_epoch(data::Epoch& epoch, std::uint64_t first_position, EventTime clock_before) {
  epoch.first_position = first_position;
  for (const data::Rows& rows : epoch.types) {
    std::const_pointer_cast<data::Keys>(rows.keys)->first_position = first_position;
    if (!rows.empty() && rows.time(0) < clock_before) epoch.in_order = false;
  }
  std::fill(epoch.clock.begin(), std::ranges::lower_bound(epoch.clock, clock_before.ns), clock_before.ns);
}

}  // namespace varpulis::codec
