#include "runtime/tasks/merge_results.h"

#include <algorithm>

#include "data/merge_rows.h"

namespace varpulis::runtime {
namespace {

using Turns = std::vector<catalog::ShardNotes::Turn>;

std::uint64_t root_of_task(std::uint64_t root, std::uint32_t task) {
  constexpr unsigned task_shift = 52;
  return (root & data::Keys::made_root) == 0 ? root : root ^ (std::uint64_t{task} << task_shift);
}

void adopt_rows(data::Rows& rows, std::uint32_t task) {
  if (task == 0 || rows.empty() || rows.keys->root.empty()) return;
  auto keys = std::make_shared<data::Keys>(*rows.keys);
  for (std::uint64_t& root : keys->root) root = root_of_task(root, task);
  rows.keys = std::move(keys);
}

void adopt_produced(Produced& produced, std::uint32_t task) {
  for (const auto part : produced_parts) adopt_rows(produced.*part, task);
}

bool adopt_effects(EffectBuffer::Chunk& chunk, std::uint32_t task, const plan::Plan& plan) {
  if (chunk.stage >= plan.stages.size() || (chunk.kind == EffectKind::write && chunk.sink >= plan.sinks.size()))
    return false;
  chunk.has_final_severities = true;
  adopt_rows(chunk.rows, task);
  for (EffectBuffer::Raised& alert : chunk.alerts) alert.origin.root = root_of_task(alert.origin.root, task);
  if (chunk.kind != EffectKind::match) return true;
  const auto& operators = plan.stages[chunk.stage].operators;
  const catalog::PatternPtr matched = chunk.op < operators.size() ? operators[chunk.op].spec->pattern() : nullptr;
  if (!matched) return false;
  for (EffectBuffer::Line& line : chunk.lines) {
    line.match->root = root_of_task(line.match->root, task);
    line.match->pattern = matched;
  }
  return true;
}

/// Repeatedly takes the first of the lists' next elements, so each list keeps its own order.
template <typename List, typename Before>
std::vector<data::RowReference> merged_order(const std::vector<List>& lists, Before before) {
  const auto is_later = [&](data::RowReference a, data::RowReference b) { return before(b, a); };
  std::vector<data::RowReference> heads, order;
  for (std::uint32_t c = 0; c < lists.size(); ++c) {
    if (!lists[c].empty()) heads.push_back({.chunk = c, .index = 0});
  }
  std::ranges::make_heap(heads, is_later);
  while (!heads.empty()) {
    std::ranges::pop_heap(heads, is_later);
    order.push_back(heads.back());
    if (++heads.back().index < lists[heads.back().chunk].size()) std::ranges::push_heap(heads, is_later);
    else heads.pop_back();
  }
  return order;
}

class TaskRowMerge {
 public:
  void add(const data::Rows& rows, const Turns& turns) {
    if (rows.empty()) return;
    chunks_.push_back(rows);
    turns_.push_back(&turns);
  }

  [[nodiscard]] data::Rows run(bool joins_windows, std::uint32_t& next_list) const {
    if (chunks_.empty()) return {};
    const std::vector<data::RowReference> order =
        merged_order(chunks_, [&](data::RowReference a, data::RowReference b) {
          return place(a) != place(b) ? place(a) < place(b) : std::tie(turn(a), a.chunk) < std::tie(turn(b), b.chunk);
        });
    const auto share_list = [&](data::RowReference a, data::RowReference b) {
      return place(a) == place(b) &&
             (joins_windows ? turn(a).due == turn(b).due : a.chunk == b.chunk && list(a) == list(b));
    };
    data::Rows rows = data::pick_rows(chunks_, order);
    auto keys = std::make_shared<data::Keys>(*rows.keys);
    keys->list.resize(order.size());
    next_list = std::max(next_list, first_list);
    for (std::size_t i = 0; i < order.size(); ++i)
      keys->list[i] = i > 0 && share_list(order[i - 1], order[i]) ? keys->list[i - 1] : next_list++;
    rows.keys = std::move(keys);
    return rows;
  }

 private:
  [[nodiscard]] std::pair<std::uint32_t, std::int64_t> place(data::RowReference row) const {
    return {chunks_[row.chunk].position(row.index), chunks_[row.chunk].deadline(row.index)};
  }
  [[nodiscard]] std::uint32_t list(data::RowReference row) const { return chunks_[row.chunk].list(row.index); }
  [[nodiscard]] const catalog::ShardNotes::Turn& turn(data::RowReference row) const {
    return list(row) < turns_[row.chunk]->size() ? (*turns_[row.chunk])[list(row)] : no_turn_;
  }

  std::vector<data::Rows> chunks_;
  std::vector<const Turns*> turns_;
  catalog::ShardNotes::Turn no_turn_;
};

/// As DeadlineScheduler orders deadlines. At one position, they precede the event.
bool is_traced_before(const TraceEntry& a, const TraceEntry& b) {
  if (a.position != b.position) return a.position < b.position;
  if (!a.deadline || !b.deadline) return a.deadline.has_value();
  return std::tie(a.deadline->time, b.deadline->release, a.rank, a.deadline->first, a.deadline->first_text, a.turn) <
         std::tie(b.deadline->time, a.deadline->release, b.rank, b.deadline->first, b.deadline->first_text, b.turn);
}

}  // namespace

bool adopt_reply(TaskReply& reply, std::uint32_t task, const plan::Plan& plan) {
  for (RegionOutput& region : reply.regions) {
    for (StageOutput& stage : region.stages) {
      for (EffectBuffer::Chunk& chunk : stage.effects.chunks()) {
        if (!adopt_effects(chunk, task, plan)) return false;
      }
      adopt_produced(stage.produced, task);
      adopt_produced(stage.finished, task);
    }
    for (TraceEntry& entry : region.trace) {
      if (entry.rank >= plan.stages.size()) return false;
      for (auto& [rank, produced] : entry.produced) {
        if (rank >= plan.stages.size()) return false;
        adopt_produced(produced, task);
      }
    }
  }
  return true;
}

Produced merge_produced(std::span<const StageOutput* const> outputs, Produced StageOutput::* member, bool joins_windows,
                        std::uint32_t& next_list) {
  Produced merged;
  for (const auto part : produced_parts) {
    TaskRowMerge merge;
    for (const StageOutput* output : outputs) merge.add((output->*member).*part, output->turns);
    merged.*part = merge.run(joins_windows && part == &Produced::rows, next_list);
  }
  return merged;
}

std::vector<TraceEntry> merge_traces(std::vector<std::vector<TraceEntry>> traces,
                                     std::vector<std::vector<EventTime>> lower_bounds) {
  const std::vector<data::RowReference> order = merged_order(traces, [&](data::RowReference a, data::RowReference b) {
    return is_traced_before(traces[a.chunk][a.index], traces[b.chunk][b.index]);
  });
  std::vector<TraceEntry> merged;
  merged.reserve(order.size());
  for (const data::RowReference next : order) {
    TraceEntry& entry = merged.emplace_back(std::move(traces[next.chunk][next.index]));
    lower_bounds[next.chunk] = entry.lower_bounds;
    for (const std::vector<EventTime>& of_task : lower_bounds) {
      for (std::size_t h = 0; h < of_task.size(); ++h)
        entry.lower_bounds[h] = std::min(entry.lower_bounds[h], of_task[h]);
    }
  }
  return merged;
}

}  // namespace varpulis::runtime
