// The way of messages through the journal: they are events once they are on the disk.
#include "live/intake.h"

#include <algorithm>
#include <chrono>

#include "live/intake_merge.h"

namespace varpulis::live {
namespace {

std::string_view bytes_of(const EventTime& clock) { return {reinterpret_cast<const char*>(&clock.ns), sizeof clock.ns}; }

}  // namespace

/// Waits until there is something to read, as long as a pause may be.
Result<Intake::Waiting> Intake::wait() {
  MutexLock lock(mutex_);
  const auto is_idle = [this]()
                           VARPULIS_REQUIRES(mutex_) { return kept_.empty() && batches_.empty() && waiting_.empty(); };
  const auto has_something = [&]() VARPULIS_REQUIRES(mutex_) {
    if (!kept_.empty() && (is_safe(kept_.front()) || !options_.journal->check())) return true;
    // Where the journal has no room, more messages change nothing.
    if (!waiting_.empty()) return batches_.empty() && kept_bytes_ < options_.kept_bytes_max;
    return is_idle() && (failure_ || open_sources_ == 0);
  };
  std::chrono::nanoseconds pause = std::chrono::milliseconds(std::max(options_.input.idle_wait_ms, 0));
  if (const auto look = options_.receipts == nullptr ? std::nullopt : options_.receipts->looks_at()) pause = std::min(pause, std::chrono::nanoseconds(*look - clock_.now()));
  // A wait of no time at all still sleeps, for the slack of the system's timers: 50 µs.
  if (!has_something() && (pause.count() <= 0 || !came_.wait_for(lock, pause, has_something))) return Waiting::nothing;
  if (!is_idle()) return Waiting::something;
  if (failure_) return *failure_;
  return Waiting::has_ended;
}

/// Puts what came into the journal, as far as there is room.
Result<void> Intake::take_waiting() {
  std::vector<std::size_t> to_resume;
  {
    const MutexLock lock(mutex_);
    std::size_t bytes = kept_bytes_;
    while (!lacks_room_ && !waiting_.empty() && bytes < options_.kept_bytes_max) {
      bytes += waiting_.front().bytes.size();
      waiting_bytes_ -= waiting_.front().bytes.size();
      batches_.push_back(std::move(waiting_.front()));
      waiting_.pop_front();
    }
    // Told again until something comes: a source may hear of it while it is about to pause.
    for (std::size_t i = 0; i < origins_.size(); ++i) {
      if (origins_[i]->has_paused && waiting_bytes_ < pause_bytes() / 2) to_resume.push_back(i);
    }
  }
  for (const std::size_t origin : to_resume) {
    if (origins_[origin]->source) origins_[origin]->source->resume();
  }
  return batches_.empty() ? Result<void>() : keep();
}

Result<void> Intake::keep() {
  while (!batches_.empty()) {
    Kept kept;
    VARPULIS_TRY(const bool has_room, enter(kept, batches_.front().kind, batches_.front().bytes));
    if (!has_room) break;
    kept.batch = std::move(batches_.front());
    batches_.pop_front();
    kept_bytes_ += kept.batch.bytes.size();
    kept_.push_back(std::move(kept));
  }
  const bool lacks_room = !batches_.empty();
  if (std::exchange(lacks_room_, lacks_room) != lacks_room) {
    const MutexLock lock(mutex_);
    news_.push_back(
        lacks_room
            ? fmt::format(
                  "no disk space left for the journal in {}; ingestion is paused. Hint: free disk space to resume",
                  options_.journal->where())
            : std::string("the journal has free space again"));
  }
  return kept_.empty() ? Result<void>() : sync();
}

/// False: the journal has no room.
Result<bool> Intake::enter(Kept& kept, std::uint8_t kind, std::string_view bytes) {
  if (!keeps()) return true;
  VARPULIS_TRY(const std::optional<std::uint64_t> number, options_.journal->append(kind, bytes));
  kept.number = number.value_or(0);
  return number.has_value();
}

/// What was entered goes to the disk, at once or while the program goes on.
Result<void> Intake::sync() { return keeps() ? options_.journal->sync_soon(*this) : Result<void>(); }

void Intake::synced() {
  { const MutexLock lock(mutex_); }  // so that a reader that is about to wait gets the signal
  came();
}

/// Opens what has come to the disk. False: nothing has. `builder` is needed for ticks, which only wait where there is a journal.
Result<bool> Intake::open_kept(data::EpochBuilder* builder) {
  if (kept_.empty()) return false;
  if (!is_safe(kept_.front())) {
    VARPULIS_CHECK(options_.journal->check());
    return false;
  }
  std::vector<Safe> safe(origins_.size());
  for (bool is_first = true; !kept_.empty() && is_safe(kept_.front()); kept_.pop_front(), is_first = false) {
    Kept& kept = kept_.front();
    // As in a replay, the merge releases all that it can after each entry. Otherwise sync timing would change the order.
    // Likewise, a preview follows the decoding of all earlier entries.
    const bool is_previewed =
        !kept.tick && kept.batch.has_origin() && origins_[kept.batch.origin]->guard.needs_preview();
    if (!is_first && builder != nullptr && (kept.batch.is_wait_list || is_merging() || is_previewed)) break;
    if (kept.tick) {
      number_ = kept.number;
      note_taking({.entry = number_, .left = 0}, true);
      VARPULIS_CHECK(record_tick(*kept.tick));
      end_probations();
      builder->tick(*kept.tick);
      kept_.pop_front();
      break;
    }
    if (kept.number > 0) number_ = kept.number;
    VARPULIS_CHECK(record(kept.batch.kind, kept.batch.bytes));
    const std::size_t lines_before = lines_.size();
    const std::size_t bytes = kept.batch.bytes.size();
    kept_bytes_ -= bytes;
    const Repeats repeats =
        open_batch(kept.batch.kind, std::move(kept.batch.bytes), kept.number, false, kept.batch.scanned);
    if (kept.batch.is_silence) is_silence_queued_ = false;
    if (!kept.batch.has_origin()) continue;
    if (kept.batch.meter) kept.batch.meter->arriving_bytes -= bytes;
    if (lines_.size() > lines_before) lines_.back().meter = std::move(kept.batch.meter);
    if (origins_[kept.batch.origin]->type == nullptr) mark_guests(kept.batch, kept.number, lines_before, repeats);
    origins_[kept.batch.origin]->opened = kept.batch.last;
    safe[kept.batch.origin] = {.message = kept.batch.last, .call = kept.batch.call};
  }
  for (std::size_t i = 0; i < origins_.size(); ++i) origins_[i]->confirm(safe[i]);
  return true;
}

/// The lines behind the first `lines_before` are of this batch of take(), whose caller waits for them.
void Intake::mark_guests(const MessageBatch& batch, std::uint64_t number, std::size_t lines_before,
                         const Repeats& repeats) {
  if (repeats.events > 0) {
    if (lines_.size() == lines_before)
      lines_.push_back({.type = types_[origins_[batch.origin]->types.front()].get(),
                        .number = number,
                        .open_before = copy_of_open_records()});
    lines_[lines_before].repeats = repeats;
  }
  for (std::size_t i = lines_before; i < lines_.size(); ++i) {
    lines_[i].guest = batch.last + batch.following;
    lines_[i].following = batch.following;
  }
}

Result<void> Intake::record(std::uint8_t kind, std::string_view bytes) {
  if (options_.recording == nullptr) return {};
  const journal::Entry entry{.number = number_, .kind = kind, .bytes = bytes};
  VARPULIS_TRY(const std::optional<std::uint64_t> appended, options_.recording->append_copy(entry));
  if (!appended) {
    const MutexLock lock(mutex_);
    news_.emplace_back(
        "no space left for the recording; recording has stopped, and the pipeline continues. Hint: free disk space, "
        "then start a new recording");
    options_.recording = nullptr;
    return {};
  }
  return options_.recording->write();
}

/// Before the entry, so that a replay does without them too.
Result<void> Intake::record_left_out(std::uint64_t entry) {
  std::string bytes;
  for (const JournalRecord& each : options_.left_out) {
    if (each.entry == entry) bytes.append(reinterpret_cast<const char*>(&each.left), sizeof each.left);
  }
  return bytes.empty() ? Result<void>() : record(left_out_entry, bytes);
}

Result<void> Intake::note_end() { return record(end_entry, {}); }

Result<bool> Intake::note_tick(EventTime clock) {
  // Messages on their way may say that it was not silent.
  if (!batches_.empty() || !kept_.empty() || open_records_.has_event()) return false;
  if (options_.awaits_peers && options_.awaits_peers()) return false;
  // A replay has the ticks of then, and no others.
  if (options_.is_replay) return false;
  if (holds_clock() || (is_merging() && !merge_->horizon_admits(clock.ns))) return false;
  if (const MutexLock lock(mutex_); queue_wait_list() || !waiting_.empty() || splits_->is_waiting()) return false;
  return enter_tick(clock);
}

/// True: there is no journal, so the tick takes effect at once.
Result<bool> Intake::enter_tick(EventTime clock) {
  if (!keeps()) {
    VARPULIS_CHECK(record_tick(clock));
    return true;
  }
  Kept kept{.batch = {}, .tick = clock};
  VARPULIS_TRY(const bool has_room, enter(kept, tick_entry, bytes_of(clock)));
  if (!has_room) return false;
  kept_.push_back(std::move(kept));
  VARPULIS_CHECK(sync());
  return false;
}

Result<void> Intake::record_tick(EventTime clock) { return record(tick_entry, bytes_of(clock)); }

}  // namespace varpulis::live
