// The merge in a checkpoint. Its records are stored like those that no journal has, so an older release that takes over
// during a rolling upgrade processes them in arrival order. An index restores their splits, entries and times.
#include <algorithm>

#include "base/base64.h"
#include "live/merge/merger.h"
#include "state/snapshot.h"

namespace varpulis::live {
namespace {

constexpr std::uint64_t merge_index_version = 1;
/// The index, in base64.
constexpr std::string_view index_line = "\tmerge ";
/// Batch::breaks_ties as a digit for each batch. It is a line of its own, so that earlier releases skip it.
constexpr std::string_view ties_line = "\tties ";
/// Likewise, in base64: the active splits, and that of each batch.
constexpr std::string_view watermarks_line = "\tactive ";

Error corrupt_merge_index() {
  return {ErrorCode::invalid_data,
          "the queued events in the checkpoint are corrupt, or were written by a newer release. Hint: use that "
          "release, or restore the state from a backup"};
}

std::string_view value_of_line(std::span<const std::string_view> lines, std::string_view prefix) {
  const auto found = std::ranges::find_if(lines, [&](std::string_view line) { return line.starts_with(prefix); });
  return found == lines.end() ? std::string_view() : found->substr(prefix.size());
}

/// Joins the first stored batches, which together have `count` records. None: they do not.
std::optional<RecordBatch> join_stored(RecordBatch::Header header, std::uint64_t count,
                                       std::deque<RecordBatch>& stored) {
  RecordWriter records;
  std::uint64_t joined = 0;
  for (; joined < count && !stored.empty(); stored.pop_front()) {
    header.arrival = stored.front().header.arrival;
    joined += stored.front().records_left();
    for (const RecordRun& run : stored.front().runs())
      records.lines_for(header.input, *run.type, run.time.ns) += run.text;
  }
  return joined == count ? std::optional(RecordBatch(std::move(header), std::move(records))) : std::nullopt;
}

}  // namespace

std::string Merger::save() const {
  std::string lines;
  if (!watermarks_.empty() || has_raised_limits_) {
    append_base64(lines += watermarks_line, save_watermarks());
    lines += '\n';
  }
  if (!is_merging()) return lines;
  state::SnapshotWriter index;
  std::string ties;
  index.put(merge_index_version);
  index.put(wait_list().encode());
  index.put(passed_time_.value_or(EventTime::min()));
  for (const SplitMerge::Batch* const batch : merge_.batches()) {
    index.put(batch->split.connector);
    index.put(batch->split.split);
    index.put(static_cast<const QueuedBatch*>(batch)->records.header.entry);
    index.put(std::uint64_t{batch->left()});
    for (std::size_t i = batch->next; i < batch->times.size(); ++i) index.put(batch->times[i]);
    ties += batch->breaks_ties ? '1' : '0';
  }
  append_base64(lines += index_line, index.take());
  return lines.append("\n").append(ties_line).append(ties).append("\n");
}

std::string Merger::save_watermarks() const {
  state::SnapshotWriter to;
  to.put(has_raised_limits_);
  watermarks_.save(to);
  for (const SplitMerge::Batch* const batch : merge_.batches()) {
    const SplitWatermarks::Split* const active = static_cast<const QueuedBatch*>(batch)->active;
    to.put(active != nullptr);
    if (active != nullptr) to.put(active->key.split);
  }
  return to.take();
}

bool Merger::load_watermarks(std::string_view bytes) {
  state::SnapshotReader from(bytes);
  if (!from.get(has_raised_limits_) || !watermarks_.load(from)) return false;
  for (SplitMerge::Batch* const batch : merge_.batches()) {
    bool is_active = false;
    SplitKey split{batch->split.connector, {}};
    if (!from.get(is_active) || (is_active && !from.get(split.split))) return false;
    if (is_active) static_cast<QueuedBatch*>(batch)->active = watermarks_.restore_batch(split);
  }
  return true;
}

std::vector<const RecordBatch*> Merger::stored_batches() const {
  std::vector<const RecordBatch*> all;
  for (const SplitMerge::Batch* const batch : merge_.batches())
    all.push_back(&static_cast<const QueuedBatch*>(batch)->records);
  for (const ReadyBatch& batch : ready_) {
    if (batch.records.header.entry == 0 && !batch.records.header.history) all.push_back(&batch.records);
  }
  return all;
}

Result<void> Merger::load(std::span<const std::string_view> lines, std::deque<RecordBatch> stored) {
  if (const std::string_view index = value_of_line(lines, index_line); !index.empty())
    VARPULIS_CHECK(load_index(from_base64(index).value_or(""), value_of_line(lines, ties_line), stored));
  const std::string_view watermarks = value_of_line(lines, watermarks_line);
  if (!watermarks.empty() && !load_watermarks(from_base64(watermarks).value_or(""))) return corrupt_merge_index();
  for (RecordBatch& batch : stored) ready_.push_back({.records = std::move(batch)});
  follow_probations();
  return {};
}

Result<void> Merger::load_index(std::string_view index, std::string_view ties, std::deque<RecordBatch>& stored) {
  state::SnapshotReader from(index);
  std::uint64_t version = 0;
  std::string_view encoded;
  EventTime passed;
  if (!from.get(version) || version != merge_index_version || !from.get(encoded) || !from.get(passed))
    return corrupt_merge_index();
  std::optional<WaitList> list = WaitList::decode(encoded);
  if (!list) return corrupt_merge_index();
  merge_.wait_for(std::move(*list));
  if (passed != EventTime::min()) passed_time_ = passed;
  while (!from.at_end()) {
    SplitKey split;
    std::uint64_t entry = 0, count = 0;
    if (!from.get(split.connector) || !from.get(split.split) || !from.get(entry) || !from.get(count))
      return corrupt_merge_index();
    std::optional<RecordBatch> records = join_stored(
        {.input = find_input(parts_.inputs, split.connector), .entry = entry, .arrival = {}}, count, stored);
    if (!records) return corrupt_merge_index();
    auto batch = std::make_unique<QueuedBatch>(std::move(*records));
    batch->split = std::move(split);
    while (batch->times.size() < count) {
      if (!from.get(batch->times.emplace_back())) return corrupt_merge_index();
    }
    batch->breaks_ties = ties.starts_with('1');
    ties.remove_prefix(ties.empty() ? 0 : 1);
    enqueue(std::move(batch));
  }
  return {};
}

}  // namespace varpulis::live
