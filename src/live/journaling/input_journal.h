#pragma once
// The second stage of live input: hands on the entries that an earlier run left, and then new batches once they are durable.
#include <deque>

#include "base/time.h"
#include "live/input_spec.h"
#include "live/intake_options.h"
#include "live/message_batch.h"
#include "live/record_isolation.h"

namespace varpulis::live {

/// Without a journal to write to, batches pass at once and have the number 0. A recording gets every entry that passes.
class InputJournal final : journal::ProgramJournal::Waiter {
 public:
  struct Entry {
    MessageBatch batch;
    std::uint64_t number = 0;
  };
  struct Recovered {
    journal::Entry entry;               // its bytes live until the next call
    std::optional<std::uint64_t> left;  // set if the checkpoint was taken in it: the records that remain
  };

  /// The references outlive it. `on_durable` is called on any thread.
  InputJournal(const IntakeOptions& options, RecordIsolation& isolation, std::function<void()> on_durable)
      : options_(options), isolation_(isolation), on_durable_(std::move(on_durable)), recording_(options.recording) {}
  ~InputJournal();
  [[nodiscard]] bool is_written() const { return options_.journal != nullptr && options_.keeps; }

  // input_journal_recovery.cpp
  /// Recovery begins with this record, and needs the answers of lookups from `first_answers` on.
  void seek(const JournalRecord& next, std::uint64_t first_answers);
  /// Does nothing after the first call. Errors: the entries are missing or corrupt.
  [[nodiscard]] Result<void> open();
  [[nodiscard]] bool is_open() const { return is_open_; }
  [[nodiscard]] bool is_recovering() const { return reader_ != nullptr; }
  /// The next entry of an earlier run, which need not be input. None: there are no more.
  [[nodiscard]] Result<std::optional<Recovered>> recover();
  void end_recovery() { reader_.reset(); }
  /// Advances both by the entries that were not handed on yet.
  [[nodiscard]] Result<void> look_ahead(SourceOffsets& offsets, std::int64_t& last_arrival) const;
  /// The number of the last entry that was handed on.
  [[nodiscard]] std::uint64_t last_number() const { return number_; }
  /// The records that remain in that entry, until recover() has returned it.
  [[nodiscard]] std::optional<std::uint64_t> records_left() const { return records_left_; }
  /// Returns the error, and notes that a repair of the journal is the remedy.
  [[nodiscard]] Error missing_entries(std::string message);
  [[nodiscard]] bool has_missing_entries() const { return has_missing_entries_; }

  /// Batches for the next write(). They stay here while the disk is full.
  [[nodiscard]] std::deque<MessageBatch>& unwritten() { return unwritten_; }
  /// How many more bytes it accepts.
  [[nodiscard]] std::size_t free_bytes() const;
  [[nodiscard]] bool is_disk_full() const { return is_disk_full_; }
  [[nodiscard]] Result<void> write();
  /// True: no journal is written, so the tick takes effect at once. Otherwise it becomes an entry if there is space.
  [[nodiscard]] Result<bool> write_tick(EventTime clock);
  /// Blocks until all written entries are durable.
  [[nodiscard]] Result<void> sync();

  [[nodiscard]] bool empty() const { return unwritten_.empty() && written_.empty(); }
  /// Not handed on yet, and not necessarily durable.
  [[nodiscard]] const std::deque<Entry>& written() const { return written_; }
  [[nodiscard]] std::size_t written_bytes() const { return written_bytes_; }
  [[nodiscard]] bool has_durable() const;
  /// Errors: written entries can no longer become durable.
  [[nodiscard]] Result<void> check() const;
  /// Requires has_durable().
  [[nodiscard]] Result<Entry> take();

  [[nodiscard]] Result<void> record_end() { return record(end_entry, {}); }
  /// Continues the recording of the stage that this one replaces.
  void take_over_recording(const InputJournal& before);
  [[nodiscard]] std::vector<std::string> take_notes() { return std::exchange(notes_, {}); }

 private:
  void synced() override { on_durable_(); }
  /// False: the disk is full.
  [[nodiscard]] Result<bool> append(MessageBatch& batch);
  [[nodiscard]] Result<void> record(std::uint8_t kind, std::string_view bytes);

  const IntakeOptions& options_;
  RecordIsolation& isolation_;
  std::function<void()> on_durable_;
  journal::ProgramJournal* recording_;

  std::unique_ptr<journal::ProgramJournal::Reader> reader_;
  std::uint64_t number_ = 0, first_answers_ = 0;
  std::optional<std::uint64_t> records_left_;
  bool is_open_ = false, has_missing_entries_ = false;
  bool is_first_recorded_ = false;  // the entry of the checkpoint, by the stage before

  std::deque<MessageBatch> unwritten_;
  std::deque<Entry> written_;
  std::size_t written_bytes_ = 0;
  bool is_disk_full_ = false;
  std::vector<std::string> notes_;
};

/// The clock in the bytes of a `tick_entry`.
[[nodiscard]] EventTime tick_time(std::string_view bytes);

}  // namespace varpulis::live
