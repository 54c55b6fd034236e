#include "runtime/chain/effect_order.h"

#include <algorithm>

namespace varpulis::runtime {
namespace {

constexpr std::uint32_t no_moment = UINT32_MAX;

bool has_deadlines(const EffectBuffer::Chunk& chunk) {
  if (chunk.has_rows()) return !chunk.rows.keys->deadline.empty();
  return std::ranges::any_of(chunk.lines, [](const auto& line) { return line.deadline != EventTime::max().ns; });
}

/// By list from `first` on: the index of its moment.
std::vector<std::uint32_t> moments_of_lists(std::span<const EffectBuffer::Chunk> chunks, const Timeline& timeline,
                                            std::uint32_t first, std::uint32_t end) {
  std::vector<std::uint32_t> moments(end - first, no_moment);
  for (const EffectBuffer::Chunk& chunk : chunks) {
    const auto note = [&](std::uint32_t list, std::uint32_t position, std::int64_t key) {
      if (list < first || list >= end) return;
      // The warning of an input filter carries a list number of the producer.
      if (chunk.kind != EffectKind::warning || moments[list - first] == no_moment)
        moments[list - first] = timeline.indices()[timeline.moment_of(position, key)];
    };
    for (const EffectBuffer::Line& line : chunk.lines) note(line.list, line.position, line.deadline);
    for (std::size_t i = 0; chunk.has_rows() && i < chunk.rows.size(); ++i)
      note(chunk.rows.list(i), chunk.rows.position(i), chunk.rows.deadline(i));
  }
  return moments;
}

void renumber_lists(std::span<EffectBuffer::Chunk> chunks, std::vector<std::uint32_t> moments, std::uint32_t first,
                    std::uint32_t& next_list, catalog::ShardNotes* notes) {
  std::vector<std::uint32_t> used;
  for (std::uint32_t i = 0; i < moments.size(); ++i) {
    if (moments[i] != no_moment) used.push_back(i);
  }
  const auto moment_of = [&](std::uint32_t i) { return moments[i]; };
  if (std::ranges::is_sorted(used, {}, moment_of)) return;
  std::ranges::stable_sort(used, {}, moment_of);
  std::vector<std::uint32_t> numbers = std::move(moments);
  // Later streams still refer to the old numbers, so these keep their turns.
  for (const std::uint32_t i : used) {
    if (notes != nullptr) notes->inherit(next_list, first + i);
    numbers[i] = next_list++;
  }
  const auto renumbered = [&](std::uint32_t list) {
    return list >= first && list - first < numbers.size() ? numbers[list - first] : list;
  };
  for (EffectBuffer::Chunk& chunk : chunks) {
    for (EffectBuffer::Line& line : chunk.lines) line.list = renumbered(line.list);
    if (!chunk.has_rows() || chunk.rows.keys->list.empty()) continue;
    auto keys = std::make_shared<data::Keys>(*chunk.rows.keys);
    for (std::size_t i = 0; i < chunk.rows.size(); ++i) keys->list[chunk.rows.row(i)] = renumbered(chunk.rows.list(i));
    chunk.rows.keys = std::move(keys);
  }
}

}  // namespace

void EffectOrder::apply(EffectBuffer& effects, const Timeline& timeline, std::uint32_t first, std::uint32_t& next_list,
                        catalog::ShardNotes* notes) {
  std::vector<EffectBuffer::Chunk>& chunks = effects.chunks();
  if (std::ranges::none_of(chunks, has_deadlines)) return;
  renumber_lists(chunks, moments_of_lists(chunks, timeline, first, next_list), first, next_list, notes);
  for (EffectBuffer::Chunk& chunk : chunks) {
    Last& last = last_[{chunk.op, chunk.kind}];
    const auto deadline_of = [&](std::uint32_t position, std::int64_t key) {
      const MomentId id = timeline.moment_of(position, key);
      // The index goes back where the branches of a fork take turns.
      const bool continues = position == last.position && timeline.indices()[id] >= last.index;
      last = {.position = position,
              .index = timeline.indices()[id],
              .deadline = continues ? std::max(last.deadline, timeline[id].key) : timeline[id].key};
      return last.deadline;
    };
    for (EffectBuffer::Line& line : chunk.lines) line.deadline = deadline_of(line.position, line.deadline);
    replace_deadline_keys(chunk.rows,
                          [&](std::size_t i, std::int64_t key) { return deadline_of(chunk.rows.position(i), key); });
  }
  for (auto& [place, last] : last_) last.index = 0;
}

void restore_deadlines(data::Rows& rows, const Timeline& timeline) {
  std::int64_t last = EventTime::min().ns;
  replace_deadline_keys(rows, [&](std::size_t i, std::int64_t key) {
    return last = std::max(last, timeline[timeline.moment_of(rows.position(i), key)].key);
  });
}

}  // namespace varpulis::runtime
