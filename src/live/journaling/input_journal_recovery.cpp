// Reads the entries that the latest checkpoint does not cover.
#include <fmt/format.h>

#include "live/answer_journal.h"
#include "live/journaling/input_journal.h"

namespace varpulis::live {

void InputJournal::seek(const JournalRecord& next, std::uint64_t first_answers) {
  number_ = next.entry;
  records_left_ = next.left;
  first_answers_ = first_answers;
}

Error InputJournal::missing_entries(std::string message) {
  has_missing_entries_ = true;
  return {ErrorCode::invalid_data, std::move(message)};
}

Result<void> InputJournal::open() {
  if (std::exchange(is_open_, true) || options_.journal == nullptr) return {};
  if (number_ == 0) records_left_.reset();
  const std::uint64_t next = options_.journal->next_number();
  if (number_ > 0 && number_ >= next) {
    return missing_entries(
        fmt::format("the latest checkpoint covers {} journal entries, but the journal has only {}: the journal was "
                    "deleted or replaced by an older copy",
                    number_, next - 1));
  }
  const std::uint64_t first = std::max<std::uint64_t>(number_, 1);
  Result<std::unique_ptr<journal::ProgramJournal::Reader>> reader = options_.journal->read_from(first);
  if (!reader && reader.error().code() == ErrorCode::not_found) {
    return missing_entries(
        number_ == 0 ? "no checkpoint exists, and the journal no longer contains the pipeline's first entries"
                     : fmt::format("the checkpoint resumes from journal entry {}, which no longer exists", number_));
  }
  if (!reader) return missing_entries(reader.error().message());
  reader_ = std::move(*reader);
  if (options_.dead_letters != nullptr) VARPULIS_CHECK(options_.dead_letters->recover(first));
  // Answers follow the messages that caused them.
  return options_.answers == nullptr ? Result<void>() : options_.answers->go_on_from(std::max(first, first_answers_));
}

Result<std::optional<InputJournal::Recovered>> InputJournal::recover() {
  const Result<std::optional<journal::Entry>> next = reader_->next();
  if (!next) return missing_entries(next.error().message());
  if (!*next) return std::optional<Recovered>();
  Recovered recovered{.entry = **next, .left = std::nullopt};
  const journal::Entry& entry = recovered.entry;
  number_ = entry.number;
  if (entry.kind == left_out_entry) {
    isolation_.add_skipped(entry.number + 1, entry.bytes);
    return std::optional(recovered);
  }
  recovered.left = std::exchange(records_left_, std::nullopt);
  if (is_input(entry.kind) && (!recovered.left || (*recovered.left > 0 && !is_first_recorded_))) {
    // A replay must skip the same records.
    if (const std::string skipped = isolation_.encode_skipped(number_); !skipped.empty())
      VARPULIS_CHECK(record(left_out_entry, skipped));
    VARPULIS_CHECK(record(entry.kind, entry.bytes));
  }
  return std::optional(recovered);
}

Result<void> InputJournal::look_ahead(SourceOffsets& offsets, std::int64_t& last_arrival) const {
  if (options_.journal == nullptr || options_.journal->next_number() <= number_ + 1) return {};
  VARPULIS_TRY(const auto reader, options_.journal->read_from(number_ + 1));
  for (;;) {
    VARPULIS_TRY(const std::optional<journal::Entry> entry, reader->next());
    if (!entry) return {};
    if (!has_messages(entry->kind)) continue;
    const MessageBatchView batch = MessageBatchView::of(entry->kind, entry->bytes);
    offsets[{std::string(batch.connector), std::string(batch.part)}] = batch.place;
    last_arrival = std::max(last_arrival, batch.arrival);
  }
}

}  // namespace varpulis::live
