#include "runtime/tasks/merge_results.h"

#include <algorithm>
#include <numeric>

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

/// Whether `release` hands on a row that is due as an event, and so after an inclusive deadline of its time.
bool follows_deadline(const Moment& release, const Moment& deadline, const plan::Plan& plan) {
  return release.is_release && !deadline.is_release && release.position == deadline.position &&
         release.due.time == deadline.due.time && deadline.due < release.due &&
         (release.rank == deadline.rank ||
          std::ranges::binary_search(plan.stages[deadline.rank].upstream, release.rank));
}

/// As one timeline would order them.
bool is_traced_before(const TracedMoment& a, const TracedMoment& b, const plan::Plan& plan) {
  if (follows_deadline(a.moment, b.moment, plan)) return false;
  if (follows_deadline(b.moment, a.moment, plan)) return true;
  const auto place = [](const TracedMoment& of) {
    return std::make_tuple(of.moment.position, of.moment.due.time, !of.moment.is_release, of.moment.rank, of.op,
                           of.first, std::string_view(of.first_text), std::cref(of.turn));
  };
  return place(a) < place(b);
}

/// The least frontier of all tasks after each change. `moments` is the merged timeline, without its events.
FrontierHistory merge_frontiers(std::span<const FrontierHistory* const> histories,
                                std::span<const TracedMoment> moments, std::uint32_t events) {
  std::vector<Frontier> current;
  std::vector<std::span<const FrontierHistory::Change>> changes;
  for (const FrontierHistory* history : histories) {
    current.push_back(history->initial);
    changes.emplace_back(history->changes);
  }
  const auto least = [&] {
    return Frontier{.bound = std::ranges::min(current, {}, &Frontier::bound).bound,
                    .pending = std::ranges::min(current, {}, &Frontier::pending).pending};
  };
  const auto place = [&](data::RowReference change) {
    const MomentId id = changes[change.chunk][change.index].first;
    return id < events ? std::pair(id, UINT32_MAX) : std::pair(moments[id - events].moment.position, id);
  };
  FrontierHistory merged{.initial = least()};
  for (const data::RowReference next :
       merged_order(changes, [&](data::RowReference a, data::RowReference b) { return place(a) < place(b); })) {
    const auto& [moment, frontier] = changes[next.chunk][next.index];
    current[next.chunk] = frontier;
    merged.record(moment, least());
  }
  return merged;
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
    for (const TracedMoment& traced : region.trace.moments) {
      if (traced.moment.rank >= plan.stages.size()) return false;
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

ChainTrace merge_traces(std::span<RegionOutput* const> outputs, std::uint32_t events, const plan::Plan& plan) {
  std::vector<std::span<TracedMoment>> traces;
  std::vector<std::vector<MomentId>> ids;  // by task and its own id
  for (RegionOutput* output : outputs) {
    traces.emplace_back(output->trace.moments);
    ids.emplace_back(events + output->trace.moments.size());
    std::iota(ids.back().begin(), ids.back().begin() + events, 0U);
  }
  const std::vector<data::RowReference> order = merged_order(traces, [&](data::RowReference a, data::RowReference b) {
    return is_traced_before(traces[a.chunk][a.index], traces[b.chunk][b.index], plan);
  });
  ChainTrace merged;
  for (const data::RowReference next : order) {
    const auto id = static_cast<MomentId>(events + merged.moments.size());
    TracedMoment& traced = merged.moments.emplace_back(std::move(traces[next.chunk][next.index]));
    ids[next.chunk][traced.id] = id;
    traced.id = id;
  }
  for (std::size_t t = 0; t < outputs.size(); ++t) {
    const auto merged_key = [&](std::size_t, std::int64_t key) {
      return key == EventTime::max().ns ? key : std::int64_t{ids[t][static_cast<std::size_t>(key)]};
    };
    for (StageOutput& stage : outputs[t]->stages) {
      for (const auto part : produced_parts) replace_deadline_keys(stage.produced.*part, merged_key);
    }
    for (FrontierHistory& history : outputs[t]->trace.frontiers) {
      for (FrontierHistory::Change& change : history.changes) change.first = ids[t][change.first];
    }
  }
  std::vector<const FrontierHistory*> histories(outputs.size());
  for (std::size_t h = 0; h < outputs.front()->trace.frontiers.size(); ++h) {
    std::ranges::transform(outputs, histories.begin(), [&](RegionOutput* of) { return &of->trace.frontiers[h]; });
    merged.frontiers.push_back(merge_frontiers(histories, merged.moments, events));
  }
  return merged;
}

bool has_valid_moments(const RegionOutput& output, std::uint32_t events) {
  const std::size_t count = events + output.trace.moments.size();
  const auto is_valid_row_key = [&](std::int64_t key) {
    return key == EventTime::max().ns || (key >= 0 && static_cast<std::size_t>(key) < count);
  };
  for (const StageOutput& stage : output.stages) {
    for (const auto part : produced_parts) {
      const data::Rows& rows = stage.produced.*part;
      if (!rows.empty() && !std::ranges::all_of(rows.keys->deadline, is_valid_row_key)) return false;
    }
  }
  for (const FrontierHistory& history : output.trace.frontiers) {
    if (std::ranges::any_of(history.changes, [&](const auto& change) { return change.first >= count; })) return false;
  }
  const auto position_of = [](const TracedMoment& of) { return of.moment.position; };
  return std::ranges::is_sorted(output.trace.moments, {}, position_of) &&
         std::ranges::all_of(output.trace.moments, [&](const TracedMoment& of) {
           return of.id >= events && of.id < count && of.moment.position < events;
         });
}

}  // namespace varpulis::runtime
