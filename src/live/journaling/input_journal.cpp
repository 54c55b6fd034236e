#include "live/journaling/input_journal.h"

#include <cstring>

#include <fmt/format.h>

namespace varpulis::live {

EventTime tick_time(std::string_view bytes) {
  EventTime clock;
  std::memcpy(&clock.ns, bytes.data(), sizeof clock.ns);
  return clock;
}

InputJournal::~InputJournal() {
  if (options_.journal != nullptr) options_.journal->forget(*this);
}

std::size_t InputJournal::free_bytes() const {
  return is_disk_full_ ? 0 : options_.kept_bytes_max - std::min(written_bytes_, options_.kept_bytes_max);
}

Result<bool> InputJournal::append(MessageBatch& batch) {
  std::optional<std::uint64_t> number = 0;
  if (is_written()) { VARPULIS_TRY(number, options_.journal->append(batch.kind, batch.bytes)); }
  if (!number) return false;
  written_bytes_ += batch.bytes.size();
  written_.push_back({.batch = std::move(batch), .number = *number});
  return true;
}

Result<void> InputJournal::write() {
  if (unwritten_.empty()) return {};
  for (; !unwritten_.empty(); unwritten_.pop_front()) {
    VARPULIS_TRY(const bool has_space, append(unwritten_.front()));
    if (!has_space) break;
  }
  if (std::exchange(is_disk_full_, !unwritten_.empty()) != !unwritten_.empty()) {
    notes_.push_back(is_disk_full_ ? fmt::format("no disk space left for the journal in {}; ingestion is paused. Hint: "
                                                 "free disk space to resume",
                                                 options_.journal->where())
                                   : std::string("the journal has free space again"));
  }
  return written_.empty() || !is_written() ? Result<void>() : options_.journal->sync_soon(*this);
}

Result<bool> InputJournal::write_tick(EventTime clock) {
  MessageBatch tick{.kind = tick_entry, .bytes = {reinterpret_cast<const char*>(&clock.ns), sizeof clock.ns}};
  if (!is_written()) {
    VARPULIS_CHECK(record(tick.kind, tick.bytes));
    return true;
  }
  VARPULIS_TRY(const bool has_space, append(tick));
  if (has_space) VARPULIS_CHECK(options_.journal->sync_soon(*this));
  return false;
}

Result<void> InputJournal::sync() { return is_written() ? options_.journal->sync() : Result<void>(); }

bool InputJournal::has_durable() const {
  if (written_.empty()) return false;
  return written_.front().number == 0 || written_.front().number <= options_.journal->durable_up_to();
}

Result<void> InputJournal::check() const {
  return written_.empty() || !is_written() ? Result<void>() : options_.journal->check();
}

Result<InputJournal::Entry> InputJournal::take() {
  Entry& next = written_.front();
  if (next.number > 0) number_ = next.number;
  VARPULIS_CHECK(record(next.batch.kind, next.batch.bytes));
  Entry entry = std::move(next);
  written_.pop_front();
  written_bytes_ -= entry.batch.bytes.size();
  return entry;
}

void InputJournal::take_over_recording(const InputJournal& before) {
  recording_ = before.recording_;
  is_first_recorded_ = true;
}

Result<void> InputJournal::record(std::uint8_t kind, std::string_view bytes) {
  if (recording_ == nullptr) return {};
  const journal::Entry entry{.number = number_, .kind = kind, .bytes = bytes};
  VARPULIS_TRY(const std::optional<std::uint64_t> appended, recording_->append_copy(entry));
  if (appended) return recording_->write();
  notes_.emplace_back(
      "no space left for the recording; recording has stopped, and the pipeline continues. Hint: free disk space, then "
      "start a new recording");
  recording_ = nullptr;
  return {};
}

}  // namespace varpulis::live
