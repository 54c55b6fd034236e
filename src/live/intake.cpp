// The read loop: releases what the merge has, and otherwise moves the next entries through the stages.
#include "live/intake.h"

#include <algorithm>
#include <charconv>

#include <fmt/format.h>

#include "base/assert.h"
#include "live/backfill.h"
#include "live/intake_stages.h"
#include "live/receipts.h"

namespace varpulis::live {

Result<bool> Intake::read(data::EpochBuilder& builder, std::size_t positions_max) {
  // A driver that waits in read() calls it regularly, so a gap means that the process was suspended.
  if (stages_->options.input.idle_wait_ms > 0) stages_->fetcher.outages().confirm(stages_->clock.now());
  stages_->isolation.begin_epoch();
  stages_->decoder.begin_epoch();
  clear_request_parts();
  VARPULIS_CHECK(stages_->journal.open());
  if (has_started_) VARPULIS_CHECK(review());
  Result<bool> has_more = read_events(builder, positions_max);
  builder.set_time_parser(stages_->types.time_parser());
  return has_more;
}

Result<bool> Intake::read_events(data::EpochBuilder& builder, std::size_t positions_max) {
  InputJournal& journal = stages_->journal;
  Merger& merger = stages_->merger;
  const std::size_t before = builder.positions();
  bool was_alone = false, was_history = false;
  while (builder.positions() < positions_max && !builder.full()) {
    // The rest of the entry at which a checkpoint was taken precedes the queued records.
    const bool awaits_rest = journal.is_recovering() && journal.records_left() && !merger.has_ready();
    const RecordBatch* const next = awaits_rest ? nullptr : merger.next();
    const bool is_alone = stages_->isolation.isolates(next != nullptr ? next->header.entry : journal.last_number() + 1);
    const bool is_history = next != nullptr && next->header.history;
    if (builder.positions() > before && (is_alone || was_alone || is_history != was_history)) break;
    was_history = is_history;
    was_alone = is_alone;
    if (next != nullptr) {
      VARPULIS_CHECK(merger.release({.builder = builder, .positions_max = positions_max}, journal.last_number()));
      if (is_history && has_started_) VARPULIS_CHECK(start());  // once the history is complete
      continue;
    }
    if (merger.advance_time(builder)) continue;
    if (journal.is_recovering()) {
      VARPULIS_TRY(const bool is_recovered, recover_entry(builder));
      if (is_recovered) continue;
      journal.end_recovery();
    }
    VARPULIS_TRY(const bool is_opened, open_entries(&builder));
    if (is_opened) continue;
    if (builder.positions() > before) break;
    if (stages_->options.is_replay) return false;
    if (!has_started_) VARPULIS_CHECK(end_recovery());
    VARPULIS_TRY(const Progress progress, wait());
    if (progress != Progress::made) return progress == Progress::none;
  }
  return true;
}

/// Makes the decisions that depend on timing. New batches then go to the disk while the durable ones are processed.
Result<void> Intake::review() {
  Fetcher& fetcher = stages_->fetcher;
  const InputJournal& journal = stages_->journal;
  const Merger& merger = stages_->merger;
  const std::optional<Horizon> horizon = merger.wait_list().horizon ? fetcher.overflowing_horizon() : std::nullopt;
  if (const auto overflow = horizon ? merger.overflow_at(*horizon) : std::nullopt) {
    fetcher.force_horizon(overflow->time);
    warnings_.push_back(fmt::format(
        "{} KB of routed rows are waiting for the slowest task; those up to {} are processed now, so results up to "
        "that time may be incomplete. Hint: route fewer rows, or route the results of long windows to a separate "
        "pipeline",
        overflow->bytes >> 10U, format_time({overflow->time})));
  }
  fetcher.review({.is_empty = journal.empty() && merger.is_drained(), .is_full = journal.is_disk_full()}, warnings_);
  request_checks();
  if (!stages_->parser.open_records().empty()) queue_silence(false);
  if (!merger.has_ready()) VARPULIS_CHECK(expire_probation(false));
  return fetch(journal.free_bytes());
}

/// Asks whether the splits that hold the watermarks are still active.
void Intake::request_checks() {
  const SplitWatermarks& watermarks = stages_->merger.watermarks();
  if (watermarks.empty()) return;
  // Arrival times may be ahead of the system clock.
  const std::int64_t now = std::max(stages_->clock.date(), last_arrival_);
  for (const InputSpec& input : stages_->inputs) {
    const std::optional<std::int64_t> due = watermarks.inactive_from(input.connector);
    if (due && (*due <= now || now == last_arrival_)) stages_->fetcher.request_check(input.index, *due);
  }
}

Result<void> Intake::fetch(std::size_t bytes_max) {
  stages_->fetcher.take(stages_->journal.unwritten(), bytes_max);
  return stages_->journal.write();
}

/// Blocks for as long as the driver allows.
Result<Intake::Progress> Intake::wait() {
  const Options& options = stages_->options;
  const InputJournal& journal = stages_->journal;
  std::chrono::nanoseconds timeout = std::chrono::milliseconds(std::max(options.input.idle_wait_ms, 0));
  if (const auto poll = options.receipts == nullptr ? std::nullopt : options.receipts->looks_at())
    timeout = std::min(timeout, std::chrono::nanoseconds(*poll - stages_->clock.now()));
  const Fetcher::Downstream state{.is_empty = journal.empty(), .is_full = journal.free_bytes() == 0};
  const auto has_result = [&journal] { return journal.has_durable() || !journal.check(); };
  VARPULIS_TRY(const Fetcher::Readiness readiness, stages_->fetcher.wait(timeout, state, has_result));
  if (readiness == Fetcher::Readiness::timed_out) return Progress::none;
  if (readiness == Fetcher::Readiness::ended) {
    if (!stages_->parser.open_records().empty()) queue_silence(true);
    else if (stages_->merger.probation_end()) VARPULIS_CHECK(expire_probation(true));
    else return Progress::ended;
  }
  VARPULIS_CHECK(fetch(journal.free_bytes()));
  return Progress::made;
}

std::optional<std::int64_t> Intake::looks_at() const {
  constexpr std::int64_t interval = 100 * ns_per_ms;
  const Merger& merger = stages_->merger;
  const bool is_due = !stages_->parser.open_records().empty() || merger.probation_end() ||
                      !merger.watermarks().empty() || stages_->fetcher.needs_review();
  return is_due && !stages_->options.is_replay ? std::optional(stages_->clock.now() + interval) : std::nullopt;
}

/// False: no entry is durable. Only ticks need `builder`, and only a journal holds those.
Result<bool> Intake::open_entries(data::EpochBuilder* builder) {
  InputJournal& journal = stages_->journal;
  if (!journal.has_durable()) {
    VARPULIS_CHECK(journal.check());
    return false;
  }
  // As in recovery, the merge releases all that it can after each entry, and a preview follows the decoding of all
  // earlier entries. Otherwise the timing of syncs would change the results.
  const auto must_wait = [this](const MessageBatch& batch) {
    if (stages_->merger.is_merging()) return true;
    if (batch.input) return stages_->clocks.of(&stages_->inputs[*batch.input]).needs_preview();
    return batch.kind != tick_entry && batch.view().connector != silence_connector;
  };
  do {
    VARPULIS_TRY(InputJournal::Entry entry, journal.take());
    if (entry.batch.kind == tick_entry) {
      stages_->isolation.note({.entry = entry.number, .left = 0}, true);
      stages_->merger.end_probations();
      builder->tick(tick_time(entry.batch.bytes));
      break;
    }
    stages_->fetcher.note_opened(entry.batch);
    open_batch(std::move(entry.batch), entry.number);
  } while (journal.has_durable() && (builder == nullptr || !must_wait(journal.written().front().batch)));
  stages_->fetcher.acknowledge();
  return true;
}

/// False: recovery is complete.
Result<bool> Intake::recover_entry(data::EpochBuilder& builder) {
  VARPULIS_TRY(const std::optional<InputJournal::Recovered> next, stages_->journal.recover());
  if (!next) return false;
  const auto& [entry, left] = *next;
  if (has_messages(entry.kind)) {
    const std::optional<std::int64_t>& until = stages_->options.until;
    if (until && MessageBatchView::of(entry.kind, entry.bytes).arrival > *until) return false;
    open_batch({.kind = entry.kind, .bytes = std::string(entry.bytes)}, entry.number, left);
  } else if (entry.kind == end_entry) {
    has_seen_end_ = true;
    stages_->merger.stop_waiting();  // as release_held() did in the recorded run
  } else if (entry.kind == tick_entry && !left) {
    stages_->merger.end_probations();
    const JournalRecord record{.entry = entry.number, .left = 0};
    if (stages_->isolation.skips(record)) return true;
    stages_->isolation.note(record, stages_->isolation.isolates(entry.number));
    builder.tick(tick_time(entry.bytes));
  }
  return true;
}

/// With `left`, a checkpoint was taken in this entry. It has the records that went into the merge.
void Intake::open_batch(MessageBatch batch, std::uint64_t number, std::optional<std::uint64_t> left) {
  Merger& merger = stages_->merger;
  BatchParser& parser = stages_->parser;
  const MessageBatchView view = batch.view();
  const std::size_t bytes = batch.bytes.size();
  if (number == 0 && !before_first_ && !view.messages.empty()) before_first_ = places();
  last_arrival_ = std::max(last_arrival_, view.arrival);
  if (view.connector == checked_connector) {
    std::int64_t time = 0;
    std::from_chars(view.place.data(), view.place.data() + view.place.size(), time);
    return merger.note_checked(view.part, time);
  }
  bytes_read_ += bytes;
  if (view.connector == wait_list_connector) {
    std::optional<WaitList> list = WaitList::decode(view.place);
    VARPULIS_ASSERT(list.has_value());  // checked like every batch: see is_well_formed()
    return merger.wait_for(std::move(*list), number, {view.arrival});
  }
  // A checkpoint after all records of an entry has the open records as that entry has left them.
  std::optional<OpenRecords> restored = left == 0U ? std::optional(parser.open_records()) : std::nullopt;
  const std::shared_ptr<SplitMeter> meter = batch.meter;
  RecordBatch records = parser.parse(
      std::move(batch),
      {.entry = number, .keeps_messages = stages_->decoder.needs_messages(), .is_drained = !merger.has_ready()});
  if (restored) parser.open_records() = std::move(*restored);
  if (left) {
    records.skip(records.records_left() - std::min(records.records_left(), *left));
    return merger.push_ready(std::move(records));
  }
  merger.push(std::move(records));
  // Only now, so that the split never appears starved.
  if (meter) meter->arriving_bytes -= bytes;
}

void Intake::queue_silence(bool has_ended) {
  const OpenRecords& records = stages_->parser.open_records();
  stages_->fetcher.queue_silence([&records](std::int64_t since) { return records.due(since); },
                                 stages_->journal.written_bytes(), has_ended);
}

/// Any tick ends the probations. This one does not move the clock, so earlier releases ignore it.
Result<void> Intake::expire_probation(bool has_ended) {
  const std::int64_t end = stages_->merger.probation_end().value_or(INT64_MAX);
  if (end == INT64_MAX || (!has_ended && stages_->clock.now() < end) || !stages_->journal.empty()) return {};
  VARPULIS_TRY(const bool is_effective, stages_->journal.write_tick(EventTime::min()));
  if (is_effective) stages_->merger.end_probations();
  else if (!stages_->journal.empty()) stages_->merger.await_probation_end();
  return {};
}

Result<bool> Intake::note_tick(EventTime clock) {
  const Options& options = stages_->options;
  // Messages on their way may show that the input was not idle. A replay has only the recorded ticks.
  if (!stages_->journal.empty() || stages_->parser.open_records().has_event() || options.is_replay) return false;
  if ((options.awaits_peers && options.awaits_peers()) || holds_clock()) return false;
  if (!stages_->merger.admits_tick(clock) || !stages_->fetcher.is_idle()) return false;
  return stages_->journal.write_tick(clock);
}

Result<void> Intake::note_end() { return stages_->journal.record_end(); }

bool Intake::holds_unjournaled_events() const {
  return !stages_->journal.is_written() && !stages_->options.is_replay && stages_->merger.has_queued();
}

Result<void> Intake::release_held(data::EpochBuilder& builder, std::size_t positions_max) {
  stages_->decoder.begin_epoch();
  if (stages_->merger.stop_waiting()) {
    warnings_.emplace_back(
        "the run ends while events wait for input that is behind or unreachable; they are processed without it, so "
        "absences may be false. Hint: use --state-dir to keep them for the next run");
  }
  builder.set_time_parser(stages_->types.time_parser());
  return stages_->merger.release({.builder = builder, .positions_max = positions_max}, stages_->journal.last_number());
}

}  // namespace varpulis::live
